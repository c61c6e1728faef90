package io.meshpay.gateway.ledger;

import java.math.BigInteger;
import java.util.List;

/**
 * The credits whose certificates are lost. Such a credit is assigned to a sequence number in a gap
 * that a restore has accepted, so the ledger cannot tell whether that order has paid it.
 */
public record LostCreditRepository(PrimaryLedger ledger) {
  /** A credit, and the order that may have paid it. */
  public record LostCredit(long id, Credit credit, String gateway, long number) {}

  /**
   * What a gateway has put into circulation according to the ledger.
   *
   * @param unacknowledged how many of its withdrawals the mesh may or may not show
   * @param undecided how many of its sequence numbers have no known payment
   */
  public record Circulation(BigInteger units, long unacknowledged, long undecided) {}

  /** Returns them, oldest first. */
  public List<LostCredit> all() throws LedgerException {
    return ledger
        .transactions()
        .query(
            """
            SELECT id, request_id, account, token, amount, name, gateway, number
            FROM other_order JOIN deposit USING (gateway, number) JOIN credit ON id = credit_id
            WHERE receipt IS NULL ORDER BY id\
            """,
            row ->
                new LostCredit(
                    row.getLong("id"),
                    PrimaryLedger.credit(row),
                    row.getString("gateway"),
                    row.getLong("number")));
  }

  public Circulation circulation(String gateway, String token) throws LedgerException {
    BigInteger units =
        ledger.turnoverOf(gateway).stream()
            .filter(each -> each.token().equals(token))
            .map(Turnover::circulating)
            .reduce(BigInteger.ZERO, BigInteger::add);
    return ledger
        .transactions()
        .query(
            """
            SELECT (SELECT COUNT(*) FROM withdrawal WHERE gateway = ? AND told_millis IS NULL),
              (SELECT COUNT(*) FROM (SELECT number FROM other_order WHERE gateway = ?
                UNION SELECT number FROM deposit WHERE gateway = ? AND receipt IS NULL) AS undecided)\
            """,
            row -> new Circulation(units, row.getLong(1), row.getLong(2)),
            gateway,
            gateway,
            gateway)
        .getFirst();
  }

  /**
   * Posts a credit as paid, with an empty receipt, or frees it to be paid with another order. The
   * action log records either.
   *
   * @return false if the credit is no longer lost; nothing is changed then
   */
  public boolean close(LostCredit lost, boolean wasReceived, String caller, long nowMillis)
      throws LedgerException {
    return ledger
        .transactions()
        .atomically(() -> {
          if (!all().contains(lost)) {
            return false;
          }
          if (wasReceived) {
            ledger.paid(lost.id(), "");
          } else {
            new RecoveryRepository(ledger).release(lost.gateway(), lost.number());
          }
          ActionKind kind = wasReceived ? ActionKind.CLOSE_CREDIT : ActionKind.REISSUE_CREDIT;
          String key = kind.key(lost.gateway(), lost.number());
          var action =
              new ActionTable.Action(
                  key, caller, kind, "", lost.credit().amount(), lost.credit().account());
          new ActionTable(ledger.transactions()).append(action, nowMillis);
          return true;
        });
  }
}
