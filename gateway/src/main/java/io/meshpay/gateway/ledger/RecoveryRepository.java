package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * After a restore, compares the ledger with the payments that the gateways have made on the mesh,
 * and records those that are missing.
 *
 * <p>A payment that matches no booked credit becomes a <em>recovered credit</em>: a paid credit
 * under a placeholder idempotency key. When the original credit request is repeated, the request's
 * key replaces the placeholder and nothing is paid again.
 */
public final class RecoveryRepository {
  private static final String RECORDED =
      """
      SELECT number FROM deposit WHERE gateway = ? AND number >= ? AND number < ? %s
      UNION SELECT number FROM other_order WHERE gateway = ? AND number >= ? AND number < ?\
      """;

  static final String GAP = "SELECT revision FROM rollback_marker WHERE id = 'gap'";

  private static final String RELEASE =
      "DELETE FROM deposit WHERE gateway = ? AND number = ? AND receipt IS NULL";

  private final TransactionRunner transactions;

  public RecoveryRepository(PrimaryLedger ledger) {
    transactions = ledger.transactions();
  }

  /** The addresses of the gateways that use this ledger. */
  public List<String> gateways() throws LedgerException {
    return transactions.query(
        "SELECT gateway FROM ledger_gateway ORDER BY gateway", row -> row.getString(1));
  }

  /** The addresses of all accounts that the ledger mentions. */
  public List<String> accounts() throws LedgerException {
    return transactions.query(
        """
        SELECT account FROM withdrawal UNION SELECT account FROM credit
        UNION SELECT payer FROM refund\
        """,
        row -> row.getString(1));
  }

  /** Records that a gateway uses this ledger. */
  public void register(String gateway) throws LedgerException {
    transactions.update(
        "INSERT INTO ledger_gateway (gateway) VALUES (?) ON CONFLICT DO NOTHING", gateway);
  }

  /** Records the operator's decision not to take over a revoked gateway's ledger. */
  public void keepSeparate(String gateway) throws LedgerException {
    transactions.update(
        "INSERT INTO separate_gateway (gateway) VALUES (?) ON CONFLICT DO NOTHING", gateway);
  }

  /** Whether {@link #keepSeparate} was called for a gateway. */
  public boolean isSeparate(String gateway) throws LedgerException {
    return transactions.exists("SELECT 1 FROM separate_gateway WHERE gateway = ?", gateway);
  }

  /** Counts the sequence numbers in {@code [from, end)} that are not recorded in the ledger. */
  public long countUnknown(String gateway, long from, long end) throws LedgerException {
    String sql = "SELECT COUNT(*) FROM (" + RECORDED.formatted("") + ") AS recorded";
    return end - from - numbers(sql, gateway, from, end).getFirst();
  }

  /** Returns the total of a token that a gateway has paid from this sequence number on. */
  public long paidUnitsFrom(String gateway, long number, String token) throws LedgerException {
    return transactions.number(
        """
        SELECT SUM(amount) FROM deposit JOIN credit ON id = credit_id
        WHERE gateway = ? AND number >= ? AND token = ? AND receipt IS NOT NULL\
        """,
        gateway,
        number,
        token);
  }

  /** The sequence numbers below {@code end} whose outcome the ledger lacks, in ascending order. */
  public List<Long> unconfirmed(String gateway, long end) throws LedgerException {
    Set<Long> confirmed =
        new HashSet<>(numbers(RECORDED.formatted("AND receipt IS NOT NULL"), gateway, 0, end));
    return LongStream.range(0, end).boxed().filter(each -> !confirmed.contains(each)).toList();
  }

  private List<Long> numbers(String sql, String gateway, long from, long end)
      throws LedgerException {
    return transactions.query(sql, row -> row.getLong(1), gateway, from, end, gateway, from, end);
  }

  /** Returns whether a restore has begun to add what the site's log lacks, and has not ended. */
  public boolean isRebuilding() throws LedgerException {
    return transactions.exists("SELECT 1 FROM rollback_marker WHERE id = 'rebuilding'");
  }

  /** The row is replicated, so it holds for a restore on another machine too. */
  public void setRebuilding(boolean isRebuilding) throws LedgerException {
    transactions.update(
        isRebuilding
            ? "INSERT INTO rollback_marker VALUES ('rebuilding', 0) ON CONFLICT DO NOTHING"
            : "DELETE FROM rollback_marker WHERE id = 'rebuilding'");
  }

  /**
   * Records that the authorities have lost the payments since a backup. Any balance may then have
   * been spent or paid out already, so every new withdrawal is booked on hold.
   */
  public void openGap(Instant start) throws LedgerException {
    transactions.update(
        "INSERT INTO rollback_marker VALUES ('gap', ?) ON CONFLICT DO NOTHING",
        start.getEpochSecond());
  }

  /** Returns the start of the open gap, or null if there is none. */
  public @Nullable Instant gapStart() throws LedgerException {
    return transactions.first(GAP, row -> Instant.ofEpochSecond(row.getLong(1)));
  }

  /** Returns whether a gap was open. The withdrawals that are on hold remain so. */
  public boolean closeGap() throws LedgerException {
    return transactions.update("DELETE FROM rollback_marker WHERE id = 'gap'") > 0;
  }

  /** Frees a credit from a sequence number under which it was certainly not paid. */
  public void release(String gateway, long number) throws LedgerException {
    transactions.update(RELEASE, gateway, number);
  }

  /** Records a sequence number that paid no known credit. */
  public void recordOtherOrder(String gateway, long number) throws LedgerException {
    transactions.update(
        "INSERT INTO other_order (gateway, number) VALUES (?, ?) ON CONFLICT DO NOTHING",
        gateway,
        number);
  }

  /** Whether {@link #recordOtherOrder} was called for a sequence number. */
  public boolean isOtherOrder(String gateway, long number) throws LedgerException {
    String sql = "SELECT 1 FROM other_order WHERE gateway = ? AND number = ?";
    return transactions.exists(sql, gateway, number);
  }

  /** A credit that is not known to be paid, and the order that was assigned to it, if any. */
  private record Unpaid(long id, Credit credit, @Nullable String gateway, long number) {
    boolean isAssignedTo(MeshPayment payment) {
      return payment.gateway().equals(gateway) && payment.number() == number;
    }
  }

  /**
   * Records payments in one transaction. Each settles the unpaid credit that it matches, or else
   * becomes a recovered credit. Payments that are already recorded are ignored.
   */
  public void adopt(List<MeshPayment> payments) throws LedgerException {
    var _ =
        transactions.commit(connection -> {
          Map<String, List<Unpaid>> unpaid = unpaidByAccount(connection);
          List<MeshPayment> unassigned = new ArrayList<>();
          // Assignments go first, so that an equal payment cannot take their credits.
          for (MeshPayment payment : payments) {
            if (!isRecorded(connection, payment) && !settle(connection, payment, unpaid, true)) {
              Sql.update(connection, RELEASE, payment.gateway(), payment.number());
              unassigned.add(payment);
            }
          }
          for (MeshPayment payment : unassigned) {
            if (!settle(connection, payment, unpaid, false)) {
              recordPaid(connection, insertRecovered(connection, payment), payment);
            }
          }
          return unassigned;
        });
  }

  private static Map<String, List<Unpaid>> unpaidByAccount(Connection connection)
      throws SQLException {
    Map<String, List<Unpaid>> unpaid = new HashMap<>();
    for (Unpaid each :
        Sql.query(
            connection,
            """
            SELECT id, request_id, account, token, amount, name, gateway, number
            FROM credit LEFT JOIN deposit ON credit_id = id WHERE receipt IS NULL ORDER BY id\
            """,
            row ->
                new Unpaid(
                    row.getLong("id"),
                    PrimaryLedger.credit(row),
                    row.getString("gateway"),
                    row.getLong("number")))) {
      unpaid.computeIfAbsent(each.credit().account(), _ -> new ArrayList<>()).add(each);
    }
    return unpaid;
  }

  private static boolean isRecorded(Connection connection, MeshPayment payment)
      throws SQLException {
    String sql =
        "SELECT COUNT(*) FROM deposit WHERE gateway = ? AND number = ? AND receipt IS NOT NULL";
    return Sql.queryLong(connection, sql, payment.gateway(), payment.number()) > 0;
  }

  private static boolean settle(
      Connection connection,
      MeshPayment payment,
      Map<String, List<Unpaid>> unpaid,
      boolean isAssignmentRequired)
      throws SQLException {
    List<Unpaid> candidates = unpaid.getOrDefault(payment.account(), new ArrayList<>());
    for (int i = 0; i < candidates.size(); i++) {
      Unpaid each = candidates.get(i);
      if ((!isAssignmentRequired || each.isAssignedTo(payment)) && payment.pays(each.credit())) {
        recordPaid(connection, candidates.remove(i).id(), payment);
        return true;
      }
    }
    return false;
  }

  private static long insertRecovered(Connection connection, MeshPayment payment)
      throws SQLException {
    String placeholder = "recovered: " + payment.gateway() + "/" + payment.number();
    boolean isAdvance = CupDepositId.marks(payment.orderId());
    String key = isAdvance ? CupDepositId.recoveredAdvanceKey(placeholder) : placeholder;
    Channel channel = isAdvance ? Channel.CUPS : Channel.RECOVERED;
    long id =
        PrimaryLedger.insert(
            connection,
            new Credit(key, payment.account(), payment.token(), payment.amount(), ""),
            new PrimaryLedger.Origin(channel, channel.account()),
            payment.signedMillis());
    if (isAdvance) {
      return id; // Its order id says what it is, and nobody repeats its request.
    }
    Sql.update(
        connection,
        "INSERT INTO recovered_credit (credit_id, order_id) VALUES (?, ?)",
        id,
        CreditOrderId.isDerived(payment.orderId()) ? payment.orderId().toString() : null);
    return id;
  }

  private static void recordPaid(Connection connection, long credit, MeshPayment payment)
      throws SQLException {
    Sql.update(connection, "DELETE FROM deposit WHERE credit_id = ? AND receipt IS NULL", credit);
    Sql.update(
        connection,
        "INSERT INTO deposit (credit_id, gateway, number) VALUES (?, ?, ?)",
        credit,
        payment.gateway(),
        payment.number());
    var _ = PrimaryLedger.markPaid(connection, credit, payment.receipt(), payment.signedMillis());
  }

  /**
   * A recovered credit whose request has not been repeated.
   *
   * @param orderId null unless its payment identifies its request. Without one, it is matched to
   *     the next credit of the same account and amount
   */
  public record Unmatched(long id, Credit credit, long paidMillis, @Nullable String orderId) {
    public boolean isIdentified() {
      return orderId != null;
    }
  }

  /** The recovered credits whose requests have not been repeated, oldest first. */
  public List<Unmatched> unmatched() throws LedgerException {
    return transactions.read(connection -> unmatched(connection, "1 = 1"));
  }

  /** The recovered credits whose requests have not been repeated, by {@link CreditOrderId}. */
  public Map<UUID, Credit> unmatchedByOrderId() throws LedgerException {
    return unmatched().stream()
        .filter(Unmatched::isIdentified)
        .collect(
            Collectors.toMap(
                each -> UUID.fromString(each.orderId()), Unmatched::credit, (first, _) -> first));
  }

  /** Stops matching new credits by account and amount, and returns how many credits were open. */
  public int stopMatchingByAmount() throws LedgerException {
    return transactions.update("DELETE FROM recovered_credit WHERE order_id IS NULL");
  }

  /**
   * Finds the recovered credit that was requested with this key.
   *
   * @param taken ids to leave out
   */
  static @Nullable Unmatched matchByKey(Connection connection, String key, Set<Long> taken)
      throws SQLException {
    return first(unmatched(connection, "order_id = ?", CreditOrderId.of(key).toString()), taken);
  }

  /** Like {@link #matchByKey}, for the payments that do not identify their request. */
  static @Nullable Unmatched matchByAmount(Connection connection, Credit request, Set<Long> taken)
      throws SQLException {
    return first(
        unmatched(
            connection,
            "order_id IS NULL AND account = ? AND token = ? AND amount = ?",
            request.account(),
            request.token(),
            request.amount()),
        taken);
  }

  private static @Nullable Unmatched first(List<Unmatched> candidates, Set<Long> taken) {
    return candidates.stream().filter(each -> !taken.contains(each.id())).findFirst().orElse(null);
  }

  /** Gives a recovered credit the key and name of its request. */
  static void claim(Connection connection, long id, Credit request) throws SQLException {
    Sql.update(connection, "DELETE FROM recovered_credit WHERE credit_id = ?", id);
    Sql.update(
        connection,
        "UPDATE credit SET request_id = ?, name = ? WHERE id = ?",
        request.requestId(),
        request.name(),
        id);
  }

  private static List<Unmatched> unmatched(
      Connection connection, String condition, Object... parameters) throws SQLException {
    // CROSS JOIN fixes SQLite's join order. It would otherwise scan all credits of an account.
    return Sql.query(
        connection,
        """
        SELECT id, request_id, account, token, amount, name, booked_millis, order_id
        FROM recovered_credit CROSS JOIN credit WHERE id = credit_id AND %s ORDER BY id\
        """
            .formatted(condition),
        row ->
            new Unmatched(
                row.getLong("id"),
                PrimaryLedger.credit(row),
                row.getLong("booked_millis"),
                row.getString("order_id")),
        parameters);
  }
}
