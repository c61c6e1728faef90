package io.meshpay.gateway.ledger;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/** All money of one token that has entered and left, summed from the {@link Journal}. */
public final class CashFlow {
  /**
   * The sums. Each top-up is in one {@code _IN}, and each payout that was made in one {@code _OUT}
   * unless it has a method of its own.
   */
  public enum Item {
    /** Less the corrections, for which no cash has moved. */
    CASH_IN,
    BANK_IN,

    /** Top-ups by bank card, less their corrections. */
    TERMINAL_IN,
    VOUCHERS_IN,
    AID_IN,
    RECOVERED_IN,
    OTHER_IN,
    VISITORS_CASH_OUT,
    VISITORS_BANK_OUT,
    STALLS_CASH_OUT,
    STALLS_BANK_OUT,
    /** Payments to a gateway's account. */
    RETURNED,
    /** The cash payouts and corrections that were not made from a drawer. */
    FROM_SAFE,
    /** What has gone from the safe to the bank account, less what has come back. */
    SAFE_TO_BANK,
    TERMINAL_TO_BANK,

    /** What was paid twice, or was not owed. */
    OVERPAID,
    FEES,
    /** The cup deposits that stalls have handed over to the fee account. */
    CUPS_COLLECTED,
    /** The credits with which stalls pay cup deposits back. No money comes in for them. */
    CUPS_ADVANCED,
    /** All credits, whether or not they are paid on the mesh or corrected. */
    CREDITED,
    /** The credits that are known to be paid on the mesh. */
    ISSUED,
    WITHDRAWN,
    /** Settled withdrawals that are not paid yet. */
    UNPAID,
    /** The part of {@link #UNPAID} that is on hold. */
    ON_HOLD,
    /** Settled withdrawals whose receipt the authorities may not have yet. */
    UNACKNOWLEDGED,
    /** Credits that a gateway is paying, and that the mesh may or may not show yet. */
    IN_FLIGHT
  }

  /**
   * Each row is a kind of posting or an item. One statement sees a concurrent booking in all sums
   * or in none.
   */
  private static final String SUMS =
      """
      SELECT kind, channel, SUM(amount) FROM journal WHERE token = ? GROUP BY kind, channel
      UNION ALL SELECT 'TO_STALLS', journal.channel, SUM(journal.amount)
        FROM payee JOIN withdrawal ON withdrawal.account = payee.account JOIN journal ON withdrawal_id = withdrawal.id
        WHERE journal.token = ? AND kind = 'PAYOUT' GROUP BY journal.channel
      UNION ALL SELECT 'DECLINED', '', SUM(journal.amount) FROM withdrawal JOIN journal ON withdrawal_id = withdrawal.id
        JOIN credit ON request_id = '%3$s' || withdrawal.account || ':' || withdrawal.number
        WHERE journal.token = ? AND kind = 'PAYOUT' AND journal.channel = 'TERMINAL'
      UNION ALL SELECT 'CREW_IN', '', SUM(amount) FROM journal WHERE debit = '%1$s' AND token = ?
      UNION ALL SELECT 'CREW_OUT', '', SUM(amount) FROM journal WHERE credit = '%1$s' AND token = ?
      UNION ALL SELECT 'DONATED', '', SUM(amount) FROM journal WHERE credit = '%2$s' AND token = ?
      UNION ALL SELECT 'IN_FLIGHT', '', SUM(amount) FROM deposit JOIN credit ON id = credit_id WHERE token = ? AND receipt IS NULL
      UNION ALL SELECT 'ON_HOLD', '', SUM(amount) FROM withdrawal
        WHERE token = ? AND outcome = 'settled' AND paid_millis IS NULL AND hold <> 'NONE'
      UNION ALL SELECT 'UNACKNOWLEDGED', '', SUM(amount) FROM withdrawal WHERE token = ? AND outcome = 'settled' AND told_millis IS NULL\
      """
          .formatted(Posting.CREW, Posting.DONATIONS, Credit.REVERSAL_PREFIX);

  private record Row(String kind, Channel channel, long units) {
    static Row of(ResultSet row) throws SQLException {
      Channel channel =
          row.getString(2).isEmpty() ? Channel.OTHER : Channel.valueOf(row.getString(2));
      return new Row(row.getString(1), channel, row.getLong(3));
    }
  }

  private final Map<Item, Long> sums = new EnumMap<>(Item.class);
  private long terminalRefundUnits;
  private long crewInUnits;
  private long crewOutUnits;
  private long donatedUnits;

  private CashFlow() {}

  /** Reads the sums of a token, which is given by its symbol. */
  public static CashFlow read(PrimaryLedger ledger, String token) throws LedgerException {
    CashFlow flow = new CashFlow();
    ledger
        .transactions()
        .query(SUMS, Row::of, token, token, token, token, token, token, token, token, token)
        .forEach(flow::add);
    return flow;
  }

  private void add(Row row) {
    long units = row.units();
    boolean isCash = row.channel() == Channel.DESK || row.channel() == Channel.SAFE;
    Item toVisitors = isCash ? Item.VISITORS_CASH_OUT : Item.VISITORS_BANK_OUT;
    switch (row.kind()) {
      case "TOP_UP" -> add(Item.CREDITED, units).add(itemIn(row.channel()), units);
      case "ISSUE" -> add(Item.ISSUED, units);
      case "RETURN" -> add(Item.RETURNED, units);
      case "FEE" -> add(Item.FEES, units);
      case "CUP_DEPOSITS" -> add(Item.CUPS_COLLECTED, units);
      case "WITHDRAWAL" -> add(Item.WITHDRAWN, units).add(Item.UNPAID, units);
      case "PAYOUT", "CORRECTION" -> {
        add(Item.UNPAID, -units).add(Item.FROM_SAFE, row.channel() == Channel.SAFE ? units : 0);
        if (row.kind().equals("PAYOUT") && row.channel() == Channel.TERMINAL) {
          terminalRefundUnits += units;
        } else if (row.kind().equals("PAYOUT")) {
          add(toVisitors, units);
        } else {
          add(row.channel() == Channel.TERMINAL ? Item.TERMINAL_IN : Item.CASH_IN, -units);
        }
      }
      case "TO_STALLS" ->
          add(toVisitors, -units).add(isCash ? Item.STALLS_CASH_OUT : Item.STALLS_BANK_OUT, units);
      // A refund that the terminal has declined and the top-up that reverses it cancel out.
      case "DECLINED" -> terminalRefundUnits -= splitOff(Item.TERMINAL_IN, units);
      case "CREW_IN" -> crewInUnits = splitOff(Item.AID_IN, units);
      case "CREW_OUT" -> crewOutUnits = splitOff(toVisitors, units);
      case "DONATED" -> donatedUnits = splitOff(toVisitors, units);
      case "TO_BANK" -> add(isCash ? Item.SAFE_TO_BANK : Item.TERMINAL_TO_BANK, units);
      case "OVERPAYMENT" -> add(Item.OVERPAID, units);
      case "IN_FLIGHT", "ON_HOLD", "UNACKNOWLEDGED" -> add(Item.valueOf(row.kind()), units);
      default -> {} // Nothing has entered or left.
    }
  }

  private CashFlow add(Item item, long units) {
    sums.merge(item, units, Math::addExact);
    return this;
  }

  /** Takes the postings of one account out of the item that their channel has put them in. */
  private long splitOff(Item item, long units) {
    add(item, -units);
    return units;
  }

  private static Item itemIn(Channel channel) {
    return switch (channel) {
      case DESK, SAFE -> Item.CASH_IN;
      case BANK -> Item.BANK_IN;
      case VOUCHER -> Item.VOUCHERS_IN;
      case AID -> Item.AID_IN;
      case CUPS -> Item.CUPS_ADVANCED;
      case RECOVERED -> Item.RECOVERED_IN;
      case TERMINAL -> Item.TERMINAL_IN;
      case OTHER -> Item.OTHER_IN;
    };
  }

  /** Returns the face value of each funded voucher, by address. */
  public static Map<String, Long> vouchers(PrimaryLedger ledger, String token)
      throws LedgerException {
    String sql =
        """
        SELECT account, SUM(amount) FROM credit WHERE token = ? AND channel = 'VOUCHER'
        AND EXISTS (SELECT 1 FROM deposit WHERE credit_id = id AND receipt IS NOT NULL) GROUP BY account\
        """;
    return ledger.transactions().queryMap(sql, row -> row.getLong(2), token);
  }

  /** Returns the sum of the credits to an account that are booked but not yet paid. */
  public static long unpaidCreditUnits(PrimaryLedger ledger, String account, String token)
      throws LedgerException {
    String sql =
        """
        SELECT COALESCE(SUM(amount), 0) FROM credit LEFT JOIN deposit ON credit_id = id
        WHERE account = ? AND token = ? AND receipt IS NULL\
        """;
    return ledger.transactions().number(sql, account, token);
  }

  /** Returns the total of some items. */
  public long units(Item... items) {
    return Stream.of(items)
        .mapToLong(each -> sums.getOrDefault(each, 0L))
        .reduce(0, Math::addExact);
  }

  /** Returns all that came in. */
  public long inUnits() {
    return crewInUnits
        + units(
            Item.CASH_IN,
            Item.BANK_IN,
            Item.TERMINAL_IN,
            Item.VOUCHERS_IN,
            Item.AID_IN,
            Item.RECOVERED_IN,
            Item.OTHER_IN);
  }

  /** Returns the withdrawals that were paid as refunds on the card terminal. */
  public long terminalRefundUnits() {
    return terminalRefundUnits;
  }

  /** Returns what the organiser has put on crew cards. */
  public long crewInUnits() {
    return crewInUnits;
  }

  /** Returns what the organiser has taken back from crew cards. */
  public long crewOutUnits() {
    return crewOutUnits;
  }

  /** Returns the withdrawals that visitors have donated. No money goes out for them. */
  public long donatedUnits() {
    return donatedUnits;
  }

  /** Returns all payouts that were made, and what was returned to a gateway. */
  public long outUnits() {
    return terminalRefundUnits
        + crewOutUnits
        + units(
            Item.VISITORS_CASH_OUT,
            Item.VISITORS_BANK_OUT,
            Item.STALLS_CASH_OUT,
            Item.STALLS_BANK_OUT,
            Item.RETURNED);
  }

  /** Returns the organiser's funds: the money that they should have. */
  public long fundsUnits() {
    return inUnits() - outUnits();
  }

  /** Returns the credits that are known to be paid on the mesh. */
  public long issuedUnits() {
    return units(Item.ISSUED);
  }

  /** Returns the money that has left the mesh, whether or not it is paid out yet. */
  public long redeemedUnits() {
    return units(Item.WITHDRAWN, Item.RETURNED);
  }
}
