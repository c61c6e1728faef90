package io.meshpay.system.event;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The test's own accounting, in cents. It shares no code with the gateway and reads nothing. */
final class ExpectedBooks {
  /** A stall, with what it has earned since its last payout. */
  static final class StallBook {
    final String id;
    final int feeBasisPoints;

    /** Empty for cash. */
    String iban;

    /** The sales, refunds, deposits, fee and payout of each settled period. */
    final List<List<Long>> periods = new ArrayList<>();

    long sales;
    long refunds;
    long deposits;
    long tips;

    StallBook(String id, int feeBasisPoints, String iban) {
      this.id = id;
      this.feeBasisPoints = feeBasisPoints;
      this.iban = iban;
    }
  }

  /** The sales less refunds of each business day. */
  final Map<String, Long> netByDay = new TreeMap<>();

  /** What the bank must have paid to each IBAN at the end. */
  final Map<String, Long> owedByIban = new TreeMap<>();

  /** What each cashier's drawer holds. */
  final Map<String, Long> drawers = new TreeMap<>();

  /** What each cashier has taken on the card terminal in the open shift. */
  final Map<String, Long> terminals = new TreeMap<>();

  long terminalIn;
  long cashIn;
  long cashToVisitors;

  /** What visitors have got from the safe, and not from a drawer. */
  long cashFromSafe;

  long bankToVisitors;
  long cashToStalls;
  long bankToStalls;
  long fees;
  long donations;
  long crewFunded;
  long crewTakenBack;
  long deposits;

  void topUp(String cashier, long cents) {
    cashIn += cents;
    drawers.merge(cashier, cents, Long::sum);
  }

  void topUpOnTerminal(String cashier, long cents) {
    terminalIn += cents;
    terminals.merge(cashier, cents, Long::sum);
  }

  void cashOut(String cashier, long cents) {
    cashToVisitors += cents;
    drawers.merge(cashier, -cents, Long::sum);
  }

  void withdrawToBank(String iban, long cents) {
    bankToVisitors += cents;
    owedByIban.merge(iban, cents, Long::sum);
  }

  void sale(String day, StallBook stall, long cents) {
    stall.sales += cents;
    netByDay.merge(day, cents, Long::sum);
  }

  void refund(String day, StallBook stall, long cents) {
    stall.refunds += cents;
    netByDay.merge(day, -cents, Long::sum);
  }

  /** Cups have gone out, or have come back if the amount is negative. */
  void deposit(StallBook stall, long cents) {
    stall.deposits += cents;
    deposits += cents;
  }

  /** Ends a stall's period, and pays it out. Tips bear no fee. */
  void settle(StallBook stall) {
    long net = stall.sales - stall.refunds - stall.deposits;
    long fee = (net - stall.tips) * stall.feeBasisPoints / 10_000;
    stall.periods.add(List.of(stall.sales, stall.refunds, stall.deposits, fee, net - fee));
    stall.deposits = 0;
    stall.tips = 0;
    stall.sales = 0;
    stall.refunds = 0;
    fees += fee;
    if (stall.iban.isEmpty()) {
      cashToStalls += net - fee;
    } else {
      bankToStalls += net - fee;
      owedByIban.merge(stall.iban, net - fee, Long::sum);
    }
  }
}
