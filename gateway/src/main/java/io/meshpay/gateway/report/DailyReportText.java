package io.meshpay.gateway.report;

import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.report.DailyTokenReport.PayeeTotals;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Formats the end-of-day report as plain text. */
public final class DailyReportText {
  private static final int NAME_MAX = 40;

  private final Token token;
  private final List<String> lines = new ArrayList<>();

  private DailyReportText(Token token) {
    this.token = token;
  }

  /** Returns the report lines of one token. */
  public static List<String> of(DailyTokenReport day) {
    DailyReportText text = new DailyReportText(day.token());
    text.addLedgerTotals(day);
    if (!day.payees().isEmpty()) {
      text.payees(day);
    }
    return text.lines;
  }

  private void addLedgerTotals(DailyTokenReport day) {
    Turnover booked = day.closing().turnover();
    line(token.symbol() + " on the mesh, per the ledger", "", "");
    line("  opening balance", "", format(day.closing().opening().max(BigInteger.ZERO)));
    line("  + top-ups", booked.topUps(), format(booked.issued()));
    line("  - refunds", booked.redemptions(), format(booked.returned()));
    line("  - withdrawals", booked.withdrawals(), format(booked.withdrawn()));
    // The ledger knows only the money that gateways issued. A balance below zero means that money
    // from the committee's genesis balances has left the mesh.
    BigInteger genesis =
        belowZero(day.closing().closing()).subtract(belowZero(day.closing().opening()));
    if (genesis.signum() != 0) {
      line(
          genesis.signum() > 0 ? "  + covered by genesis money" : "  - replaces genesis money",
          "",
          format(genesis.abs()));
    }
    line("  closing balance", "", format(day.closing().closing().max(BigInteger.ZERO)));
    if (day.closing().closing().signum() < 0) {
      line("  genesis money paid out so far", "", format(belowZero(day.closing().closing())));
    }
    line(token.symbol() + " at the desk", "", "");
    line("  + received", booked.credits(), format(booked.received()));
    line("  - refunds", booked.redemptions(), format(booked.returned()));
    line("  - withdrawals", booked.withdrawals(), format(booked.withdrawn()));
    line("  net for the day", "", format(booked.left()));
  }

  private static BigInteger belowZero(BigInteger balance) {
    return balance.negate().max(BigInteger.ZERO);
  }

  private void payees(DailyTokenReport day) {
    line(token.symbol() + " paid on the mesh, by payee", "", "");
    for (PayeeTotals each : day.payees()) {
      payee(shorten(each.payee().name()), each);
    }
    PayeeTotals all = day.total();
    payee("together", all);
    if (all.fromOthers().payments() > 0) {
      line("    of which between payees", all.fromOthers());
    }
  }

  private void payee(String name, PayeeTotals day) {
    line("  " + name, day.all());
    if (day.refunded().payments() > 0) {
      line("    - given back", day.refunded());
    }
    if (day.otherDays().payments() > 0) {
      line("    on other days", day.otherDays());
    }
  }

  private void line(String what, PaymentTotal sum) {
    line(what, sum.payments(), format(sum.units()));
  }

  private void line(String what, Object count, String amount) {
    lines.add("%-42s %8s %18s".formatted(what, count, amount).stripTrailing());
  }

  private String format(BigInteger units) {
    return token.format(units);
  }

  private static String shorten(String name) {
    String plain = SavedText.printable(name);
    return plain.length() <= NAME_MAX ? plain : plain.substring(0, NAME_MAX - 1) + "…";
  }
}
