package io.meshpay.site.accounts.custody;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code held_order}: every order of every custodial account. {@link AccountOrders} has
 * their states and invariants.
 */
final class Outbox {
  /** A thaw may add to the number before it, and a lagging authority may lack a certificate. */
  private static final int RECENT_NUMBERS = 2;

  private static final String SELECT =
      "SELECT signed_order, certificate, unfinished, payout_code, payout_text FROM held_order WHERE ";

  /** What an order is for. The ledger stores these names. */
  enum Kind {
    /** From a card to a stall. It counts against the card's limit. */
    SALE,
    /** A till's refund. It counts against the stall's refund limit. */
    REFUND,
    /** A till's payout of deposits. It counts against the stall's return limit. */
    DEPOSIT_RETURN,
    /** Deposits that go from a stall to the site. */
    DEPOSIT_HANDOVER,
    FEE,
    /** Any other transfer, such as a refund that the gateway has decided. */
    TRANSFER,
    WITHDRAWAL,
    /** A thaw, or a transfer to the account itself that takes the number of a refused order. */
    UNBLOCKING
  }

  /**
   * An order and how far it has come.
   *
   * @param certificate its own, or that of the thaw which paid it; null if it is only signed
   * @param details what a withdrawal's hash commits to
   */
  record Entry(
      Order order,
      @Nullable Certificate certificate,
      boolean isFinished,
      @Nullable PayoutDetails details) {
    long number() {
      return order.sequenceNumber();
    }

    boolean isCertified() {
      return certificate != null;
    }
  }

  /** Who asked for an order, what for, and when in steady time. */
  record Origin(String caller, Kind kind, long steadyMillis) {}

  private final TransactionRunner ledger;

  Outbox(TransactionRunner ledger) {
    this.ledger = ledger;
  }

  /** Returns an account's last finished orders and all later ones, by sequence number. */
  List<Entry> recent(String account) throws LedgerException {
    return select(
        """
        account = ? AND number > COALESCE((SELECT number FROM held_order
          WHERE account = ? AND unfinished = 0 ORDER BY number DESC LIMIT 1), -1) - ?
        ORDER BY number, part\
        """,
        account,
        account,
        RECENT_NUMBERS);
  }

  /** Reads an account's history from a sequence number on, which no ordinary payment does. */
  List<Entry> since(String account, long number) throws LedgerException {
    return select("account = ? AND number >= ? ORDER BY number, part", account, number);
  }

  @Nullable Entry find(String account, UUID orderId) throws LedgerException {
    List<Entry> found = select("order_id = ? AND account = ?", orderId.toString(), account);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the orders of all accounts with this id. */
  List<Entry> find(UUID orderId) throws LedgerException {
    return select("order_id = ?", orderId.toString());
  }

  /** Returns the accounts that have signed an order with this id. */
  List<String> signersOf(UUID orderId) throws LedgerException {
    return ledger.query(
        "SELECT account FROM held_order WHERE order_id = ? ORDER BY account",
        row -> row.getString(1),
        orderId.toString());
  }

  /** Returns the accounts that have an order to finish. */
  List<String> unfinished() throws LedgerException {
    return ledger.query(
        "SELECT DISTINCT account FROM held_order WHERE unfinished = 1 ORDER BY account",
        row -> row.getString(1));
  }

  List<Order> refundsOf(Order payment) throws LedgerException {
    return select("refund_group = ? ORDER BY number, part", RefundId.group(payment).toString())
        .stream()
        .map(Entry::order)
        .filter(each -> RefundId.isRefund(each, payment))
        .toList();
  }

  /** Returns the withdrawals after a sequence number that are not known to be voided. */
  List<WithdrawalOrder> withdrawalsAfter(String account, long number) throws LedgerException {
    return select(
            "account = ? AND number > ? AND kind = 'WITHDRAWAL' AND COALESCE(outcome, '') <> 'VOIDED' ORDER BY number",
            account,
            number)
        .stream()
        .map(each -> (WithdrawalOrder) each.order())
        .toList();
  }

  /** Sums an account's orders of one kind since a steady time, including unfinished ones. */
  long unitsSince(String account, Kind kind, long steadyMillis) throws LedgerException {
    return sum(account, kind, "steady_millis >= ?", steadyMillis);
  }

  /** Sums an account's orders of one kind below a sequence number. */
  long unitsBefore(String account, Kind kind, long number) throws LedgerException {
    return sum(account, kind, "number < ?", number);
  }

  private long sum(String account, Kind kind, String condition, long bound) throws LedgerException {
    return ledger.number(
        "SELECT COALESCE(SUM(units), 0) FROM held_order WHERE account = ? AND kind = ? AND "
            + condition,
        account,
        kind.name(),
        bound);
  }

  /**
   * Adds an order.
   *
   * @param isNew true if it has just been signed, so that it must fail if its number or id is
   *     taken; false if the mesh has it anyway
   */
  void insert(String account, Entry entry, Origin origin, boolean isNew) throws LedgerException {
    Order order = entry.order();
    Certificate certificate = entry.certificate();
    PayoutDetails details = entry.details();
    ledger.update(
        """
        INSERT INTO held_order (account, number, part, order_id, refund_group, kind, units, steady_millis, caller,
          signed_order, certificate, unfinished, payout_code, payout_text)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)\
        """,
        account,
        entry.number(),
        isNew ? 0 : nextPart(account, entry.number()),
        isNew || find(account, order.orderId()) == null ? order.orderId().toString() : null,
        RefundId.isLikely(order) ? RefundId.group(order.orderId()).toString() : null,
        origin.kind().name(),
        order.amount(),
        origin.steadyMillis(),
        origin.caller(),
        order.toBytes(),
        certificate == null ? null : certificate.toBytes(),
        entry.isFinished() ? 0 : 1,
        details == null ? null : details.code(),
        details == null ? null : details.text());
  }

  private long nextPart(String account, long number) throws LedgerException {
    return ledger.number(
        "SELECT COALESCE(MAX(part), -1) + 1 FROM held_order WHERE account = ? AND number = ?",
        account,
        number);
  }

  /** Records how far an order has come. */
  void update(String account, Entry entry) throws LedgerException {
    Certificate certificate = entry.certificate();
    ledger.update(
        "UPDATE held_order SET certificate = ?, unfinished = ? WHERE account = ? AND number = ? AND signed_order = ?",
        certificate == null ? null : certificate.toBytes(),
        entry.isFinished() ? 0 : 1,
        account,
        entry.number(),
        entry.order().toBytes());
  }

  void delete(String account, Order order) throws LedgerException {
    ledger.update(
        "DELETE FROM held_order WHERE account = ? AND number = ? AND signed_order = ?",
        account,
        order.sequenceNumber(),
        order.toBytes());
  }

  String caller(String account, Order order) throws LedgerException {
    return ledger
        .query(
            "SELECT caller FROM held_order WHERE account = ? AND number = ? AND signed_order = ?",
            row -> row.getString(1),
            account,
            order.sequenceNumber(),
            order.toBytes())
        .getFirst();
  }

  /** Returns how a withdrawal has ended, or null if that is not recorded. */
  @Nullable Outcome outcome(String account, long number) throws LedgerException {
    return ledger.first(
        "SELECT outcome FROM held_order WHERE account = ? AND number = ? AND outcome IS NOT NULL",
        row -> Outcome.valueOf(row.getString(1)),
        account,
        number);
  }

  /** Records how a withdrawal has ended. As at the authorities, a void takes precedence. */
  void end(String account, Settlement receipt) throws LedgerException {
    ledger.update(
        """
        UPDATE held_order SET outcome = ?
        WHERE account = ? AND number = ? AND kind = 'WITHDRAWAL' AND COALESCE(outcome, '') <> 'VOIDED'\
        """,
        receipt.outcome().name(),
        account,
        receipt.sequenceNumber());
  }

  /** Returns how many restores the site had had when an account was searched for lost orders. */
  int checkedRestores(String account) throws LedgerException {
    List<Integer> found =
        ledger.query(
            "SELECT restores FROM held_check WHERE account = ?", row -> row.getInt(1), account);
    return found.isEmpty() ? 0 : found.getFirst();
  }

  void markChecked(String account, int restores) throws LedgerException {
    ledger.update(
        "INSERT INTO held_check VALUES (?, ?) ON CONFLICT (account) DO UPDATE SET restores = excluded.restores",
        account,
        restores);
  }

  private List<Entry> select(String condition, Object... parameters) throws LedgerException {
    return ledger.query(SELECT + condition, Outbox::read, parameters);
  }

  private static Entry read(ResultSet row) throws SQLException {
    byte[] order = row.getBytes(1);
    byte[] certificate = row.getBytes(2);
    String code = row.getString(4);
    OrderKind kind =
        order.length == TransferOrder.BYTES
            ? OrderKind.TRANSFER
            : order.length == WithdrawalOrder.BYTES ? OrderKind.WITHDRAWAL : OrderKind.THAW;
    try {
      return new Entry(
          Order.read(kind, Buffers.of(order), 0),
          certificate == null
              ? null
              : Certificate.decode(Buffers.of(certificate), 0, certificate.length),
          row.getInt(3) == 0,
          code == null ? null : new PayoutDetails(code, row.getString(5)));
    } catch (MalformedMessageException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new SQLException("a row of held_order is corrupt; restore the ledger from a backup", e);
    }
  }
}
