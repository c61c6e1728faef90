package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.site.accounts.plan.StallSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Compares the journal and the reports with the physical money and the signed balances. */
record EventAudit(EventWorld world) {
  static void requireEqual(String what, long booked, long counted) {
    if (booked != counted) {
      throw Invariant.BOOKS_BALANCE.violation(
          "%s is booked as %d, but is %d".formatted(what, booked, counted));
    }
  }

  /** Checks every account. All statements are imported, and the gateway has no work left. */
  void checkJournal() {
    Map<String, Long> counted = new TreeMap<>(world.count.held);
    world.cashiers.forEach(each -> each.addTo(counted));
    ClientCalls calls = world.phones.calls(FlowSettings.DEFAULT);
    long feeUnits = Phone.signedUnits(calls, world.keys.feeAccount());
    long handedOverUnits = depositUnits(order -> order.recipient().equals(world.keys.feeAccount()));
    long advancedUnits =
        depositUnits(order -> world.mesh.committee().issuers().contains(order.payer()));
    counted.put(Posting.FEES, handedOverUnits - feeUnits);
    counted.put(Posting.CUP_DEPOSITS, advancedUnits - handedOverUnits);
    counted.put(
        Posting.CIRCULATION,
        Phone.signedUnits(calls, world.mesh.committee().issuers().getFirst()) + feeUnits);
    counted.put(Posting.PAYOUTS_DUE, -world.parties().stream().mapToLong(Party::dueUnits).sum());
    Map<String, Long> booked =
        world.gateway.command(ledger -> ledger.journal().balances(EventWorld.EURO.symbol()));
    requireEqual(
        "the sum of all accounts", booked.values().stream().mapToLong(Long::longValue).sum(), 0);
    requireSame(booked, counted);
  }

  private long depositUnits(Predicate<TransferOrder> filter) {
    return world.mesh.orders().stream()
        .filter(each ->
            each instanceof TransferOrder order && CupDepositId.marks(order) && filter.test(order))
        .mapToLong(Order::amount)
        .sum();
  }

  /** A stall that is owed nothing may still hold the site's deposits. */
  boolean areStallsEmpty() {
    ClientCalls calls = world.phones.calls(FlowSettings.DEFAULT);
    return world.stalls.stream().allMatch(each -> Phone.signedUnits(calls, each.account) == 0);
  }

  private static void requireSame(Map<String, Long> booked, Map<String, Long> counted) {
    Stream.concat(booked.keySet().stream(), counted.keySet().stream())
        .forEach(each ->
            requireEqual(each, booked.getOrDefault(each, 0L), counted.getOrDefault(each, 0L)));
  }

  /** Checks that everybody has got exactly what the replies have promised. */
  void checkParties() {
    world.leftovers.checkCrewOrders();
    for (Party each : world.parties()) {
      long units = each.owedUnits();
      if (units < 0) {
        throw Invariant.NO_OVERPAYMENT.violation(
            "%s has received %d too much".formatted(each.name, -units));
      }
    }
    for (Party each : world.parties()) {
      if (each.owedUnits() > 0) {
        throw Invariant.PAID_IN_FULL.violation(
            "%s is still owed %d".formatted(each.name, each.owedUnits()));
      }
    }
    world.stalls.forEach(this::checkFee);
  }

  /** Each period rounds down. A refund between a fee and its payout does not reduce that fee. */
  private void checkFee(Stall stall) {
    long periods =
        world.mesh.orders().stream()
            .filter(each -> each instanceof WithdrawalOrder && each.payer().equals(stall.account))
            .count();
    long units = stall.party.feeUnits();
    long exemptUnits = world.gateway.plan.feeOnTips() ? 0 : stall.tipUnits;
    if (units
            < (stall.party.creditUnits - exemptUnits)
                    * stall.feeBasisPoints
                    / StallSettings.FEE_BASIS_POINTS_MAX
                - periods
        || units > stall.grossUnits * stall.feeBasisPoints / StallSettings.FEE_BASIS_POINTS_MAX) {
      throw Invariant.BOOKS_BALANCE.violation(
          "%s has paid a fee of %d on %d, at %d basis points"
              .formatted(stall.id, units, stall.party.creditUnits, stall.feeBasisPoints));
    }
  }

  /** Checks the reports of an event in which everybody has been paid. */
  void checkReports() {
    JsonNode report = world.site.query(Call.console("organiser", "final-report")).required();
    if (!report.required("problems").isEmpty() || !report.required("notes").isEmpty()) {
      throw Invariant.BOOKS_BALANCE.violation(
          "the final report says " + report.get("problems") + report.get("notes"));
    }

    Map<String, Long> counted = new TreeMap<>(world.count.rows);
    counted.put("fees/fees", world.stalls.stream().mapToLong(each -> each.party.feeUnits()).sum());
    requireSame(rows(report.required("sections")), counted);
    checkClosing(rows(report.required("closing")));
    checkBank(report.required("bank"));
    checkTakings(report);
    if (SeededRandom.oneIn(4, world.random("audit"))) {
      checkConsole();
    }
  }

  private void checkTakings(JsonNode report) {
    for (int i = 0; i < world.stalls.size(); i++) {
      JsonNode figures = report.required("stalls").required(i);
      Party stall = world.stalls.get(i).party;
      requireEqual(
          "the takings of " + stall.name,
          units(figures, "salesUnits")
              - units(figures, "refundsUnits")
              - units(figures, "depositsUnits"),
          stall.creditUnits);
    }
  }

  /**
   * Checks that a restored ledger is called balanced only if it has the real figures again.
   *
   * @param hasWrongBooking whether the backup has one, which no statement can disprove
   */
  void checkRestoredVerdict(boolean hasWrongBooking) {
    JsonNode report = world.site.query(Call.console("organiser", "final-report")).required();
    if (report
        .required("checks")
        .valueStream()
        .filter(each -> List.of("mesh", "tills").contains(each.required("id").asString()))
        .allMatch(each -> each.required("result").asString().equals("agrees"))) {
      checkRestoredTakings(report);
    }
    if (!report.required("problems").isEmpty()) {
      return;
    }
    Map<String, Long> reported = rows(report.required("closing"));
    requireEqual(
        "the safe of a balanced report",
        reported.getOrDefault("holdings/safe", 0L),
        world.count.held.getOrDefault(Channel.SAFE.account(), 0L));
    requireEqual(
        "the open drawers of a balanced report",
        reported.getOrDefault("holdings/drawers", 0L),
        world.cashiers.stream().mapToLong(Cashier::recordedUnits).sum());
    if (!hasWrongBooking && report.requiredAt("/bank/status").asString().equals("AGREES")) {
      requireEqual(
          "the bank account of a balanced report",
          reported.getOrDefault("holdings/bank", 0L),
          world.count.held.getOrDefault(Channel.BANK.account(), 0L));
    }
  }

  /** Checks the accounts that need no physical count, and that the report blames the gap. */
  void checkOpenGap() {
    ClientCalls calls = world.phones.calls(FlowSettings.DEFAULT);
    Map<String, Long> booked =
        world.gateway.command(ledger -> ledger.journal().balances(EventWorld.EURO.symbol()));
    requireEqual(
        "the sum of all accounts", booked.values().stream().mapToLong(Long::longValue).sum(), 0);
    requireEqual(
        Posting.CIRCULATION,
        booked.getOrDefault(Posting.CIRCULATION, 0L),
        Phone.signedUnits(calls, world.mesh.committee().issuers().getFirst())
            + Phone.signedUnits(calls, world.keys.feeAccount()));
    JsonNode report = world.site.query(Call.console("organiser", "final-report")).required();
    if (report.required("moneyStatus").asString().equals("balanced")
        || !report.required("problems").toString().contains("The only machine is lost")) {
      throw Invariant.BOOKS_BALANCE.violation("the final report ignores the open gap");
    }
  }

  private void checkRestoredTakings(JsonNode report) {
    checkTakings(report);
    // Everything was settled before the restore, so a deposit that is due again is a wrong one.
    requireEqual("the deposits that are due", units(report, "stallDepositsUnits"), 0);
    for (JsonNode each : report.required("stalls")) {
      requireEqual("the unsettled deposits", units(each, "unsettledDepositsUnits"), 0);
    }
  }

  private void checkBank(JsonNode reported) {
    List<Long> balances = world.bank.main.lastBalances();
    String status = reported.required("status").asString();
    boolean isTrue =
        balances.isEmpty()
            ? status.equals("UNKNOWN")
            : status.equals("AGREES")
                && balances.contains(units(reported.required("statements"), "closingUnits"));
    if (!isTrue) {
      throw Invariant.BOOKS_BALANCE.violation(
          "the bank has closed at " + balances + ", but the final report says " + reported);
    }
  }

  /** Checks, at any time, that the final report says "balanced" only if the statements agree. */
  void checkVerdict(boolean isAnyListedAsWaiting) {
    List<ModelEntry> imported =
        world.bank.entries.values().stream().filter(each -> each.isImported).toList();
    JsonNode report = world.site.query(Call.console("organiser", "final-report")).required();
    if (!report.required("moneyStatus").asString().equals("balanced")
        && !report.required("problems").isEmpty()) {
      return;
    }
    if (isAnyListedAsWaiting) {
      throw Invariant.NO_GUESS.violation("the final report is balanced while an entry waits");
    }
    if (imported.stream().noneMatch(each -> each.iban.equals(world.bank.main.iban))) {
      return; // There is no balance to compare yet.
    }
    requireEqual(
        "the bank account of a balanced report",
        rows(report.required("closing")).getOrDefault("holdings/bank", 0L),
        imported.stream()
            .filter(each -> each.bookedAs != ModelEntry.Meaning.NOT_OURS)
            .mapToLong(each -> each.units)
            .sum());
  }

  private static Map<String, Long> rows(JsonNode sections) {
    Map<String, Long> rows = new TreeMap<>();
    for (JsonNode section : sections) {
      for (JsonNode row : section.required("rows")) {
        rows.put(
            section.required("id").asString() + "/" + row.required("id").asString(),
            units(row, "units"));
      }
    }
    return rows;
  }

  private void checkClosing(Map<String, Long> reported) {
    Map.of("holdings/safe", Channel.SAFE.account(), "holdings/bank", Channel.BANK.account())
        .forEach((row, account) ->
            requireEqual(
                row, reported.getOrDefault(row, 0L), world.count.held.getOrDefault(account, 0L)));
    Map.of(
            "differences/drawers",
            Posting.CASH_DIFFERENCES,
            "differences/terminal",
            Posting.TERMINAL_DIFFERENCES,
            "differences/bankCharges",
            Posting.BANK_CHARGES,
            "differences/terminalCharges",
            Posting.TERMINAL_CHARGES,
            "differences/writtenOff",
            Posting.WRITE_OFFS)
        .forEach((row, account) ->
            requireEqual(
                row, reported.getOrDefault(row, 0L), -world.count.held.getOrDefault(account, 0L)));
  }

  private void checkConsole() {
    Map<String, Long> exported = new TreeMap<>();
    for (Journal.Entry each :
        world.gateway.command(ledger -> ledger.journal().after(0, Integer.MAX_VALUE))) {
      exported.merge(each.posting().debit(), each.posting().units(), Long::sum);
      exported.merge(each.posting().credit(), -each.posting().units(), Long::sum);
    }
    requireSame(
        exported,
        world.gateway.command(ledger -> ledger.journal().balances(EventWorld.EURO.symbol())));

    JsonNode drawers = world.site.query(Call.console("organiser", "drawers")).required();
    requireEqual(
        "the drawers' difference",
        units(drawers, "differenceUnits"),
        -world.count.held.getOrDefault(Posting.CASH_DIFFERENCES, 0L));
    JsonNode payouts = world.site.query(Call.console("organiser", "payouts")).required();
    requireEqual("the next bank file", units(payouts.required("forBank"), "units"), 0);
    requireEqual(
        "the number of unpaid withdrawals",
        payouts.required("manual").size() + payouts.required("held").size(),
        0);
  }
}
