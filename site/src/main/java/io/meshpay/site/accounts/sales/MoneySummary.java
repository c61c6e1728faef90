package io.meshpay.site.accounts.sales;

import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who is owed what, against the money that the organiser should hold.
 *
 * @param flow how money came in and went out, according to the ledger
 * @param visitorsUnits the money in circulation that no stall, voucher or fee account has, and the
 *     top-ups that are not paid yet. Visitors' accounts are not read one by one.
 * @param feesUnits the fees and the {@linkplain #cupDepositsUnits cup deposits} that the site has
 *     kept
 * @param signedUnits the money in circulation according to a quorum; null without one
 */
public record MoneySummary(
    Status status,
    CashFlow flow,
    long visitorsUnits,
    long stallsUnits,
    long vouchersUnits,
    long feesUnits,
    @Nullable Long signedUnits,
    List<Reason> reasons) {
  /** Whether the figures add up. */
  public enum Status {
    BALANCED,
    /** There is a difference, but payments in flight may explain it. */
    CHECKING,
    UNBALANCED,
    /** No quorum has responded, so the figures come from the ledger alone. */
    UNKNOWN
  }

  /** Why the figures do not add up, or need attention. The console translates these names. */
  public enum Code {
    NO_QUORUM("no quorum has confirmed these figures; check the authorities and the network"),
    LEDGER_LACKS_TOP_UPS(
        "%s more is in circulation than the ledger shows; run \"sudo meshpay site restore\""),
    LEDGER_LACKS_WITHDRAWALS(
        "%s less is in circulation than the ledger shows; run \"sudo meshpay site restore\""),
    STALL_DIFFERS(
        "the signed balance of %2$s differs from its recorded sales by %1$s; check that the"
            + " authorities have their whole history"),
    MORE_HELD_THAN_ISSUED(
        "stalls, fees and vouchers hold %s more than was topped up; some accounts had money in the"
            + " genesis"),
    RECOVERED_TOP_UPS(
        "top-ups of %s were recovered after a restore, and may be cash or bank; replay the desk's"
            + " journal and import the bank files again"),
    WITHDRAWALS_ON_HOLD(
        "withdrawals of %s are on hold and may have been paid; resolve them under Payouts in the console"),
    PAID_TWICE(
        "%s was paid twice or was not owed, and is missing until you have reclaimed it; the journal lists it under assets:overpayments");

    private final String explanation;

    Code(String explanation) {
      this.explanation = explanation;
    }

    /** Returns whether the totals add up all the same. */
    public boolean isWarning() {
      return this == RECOVERED_TOP_UPS || this == WITHDRAWALS_ON_HOLD || this == PAID_TWICE;
    }
  }

  /** A finding, with its amount and the stall that it concerns, if any. */
  public record Reason(Code code, long units, @Nullable StallAccount stall) {
    /** Explains the finding in English. */
    public String text(Token token) {
      return code.explanation.formatted(
          token.format(units) + " " + token.symbol(), stall == null ? "" : stall.name());
    }
  }

  public MoneySummary {
    reasons = List.copyOf(reasons);
  }

  /** Returns the deposits that stalls have handed over, less those that the site has advanced. */
  public long cupDepositsUnits() {
    return flow.units(CashFlow.Item.CUPS_COLLECTED) - flow.units(CashFlow.Item.CUPS_ADVANCED);
  }

  /** Returns the organiser's share: the fees, the cup deposits and the donations. */
  long incomeUnits() {
    return feesUnits + flow.donatedUnits();
  }

  /** Returns the settled withdrawals that are not paid yet. */
  public long withdrawalsUnits() {
    return flow.units(CashFlow.Item.UNPAID);
  }

  /** Returns all that is owed. It equals {@link CashFlow#fundsUnits} if the figures add up. */
  public long owedUnits() {
    return visitorsUnits + stallsUnits + vouchersUnits + incomeUnits() + withdrawalsUnits();
  }
}
