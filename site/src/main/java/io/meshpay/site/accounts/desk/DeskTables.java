package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The tables {@code cashier} and {@code desk_entry}. */
record DeskTables(TransactionRunner transactions) {
  /** Returns all cashiers, including revoked ones. */
  List<CashierLogin> cashiers() throws LedgerException {
    return CashierLogin.merge(logins(true), logins(false));
  }

  /** Returns the logins of the site's plan, or those that override them. */
  List<CashierLogin> logins(boolean arePlanned) throws LedgerException {
    return transactions.query(
        "SELECT name, token, limit_units, code_hash FROM cashier WHERE is_planned = ? ORDER BY position",
        row ->
            new CashierLogin(row.getString(1), row.getString(2), row.getLong(3), row.getString(4)),
        arePlanned ? 1 : 0);
  }

  /** Returns the cashiers, followed by those whom only entries of version 1.0 name, as revoked. */
  List<CashierLogin> drawerOwners() throws LedgerException {
    List<CashierLogin> owners = new ArrayList<>(cashiers());
    owners.addAll(
        transactions.query(
            "SELECT cashier, MIN(token) FROM desk_entry WHERE cashier NOT IN (SELECT name FROM cashier) GROUP BY cashier ORDER BY cashier",
            row -> new CashierLogin(row.getString(1), row.getString(2), 0, "")));
    return owners;
  }

  /** Adds an entry, and the login that it has changed. */
  void add(DeskRecord record) throws LedgerException {
    DeskEntry entry = record.entry();
    transactions.update(
        """
        INSERT INTO desk_entry (request_key, kind, cashier, token, shift, address, units, top_up, steady_millis, is_missing, document)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, 0, ?)\
        """,
        entry.key(),
        entry.kind().name(),
        entry.cashier(),
        entry.token(),
        record.shift(),
        entry.address(),
        entry.units(),
        Objects.requireNonNullElse(entry.topUp(), ""),
        record.steadyMillis(),
        SiteJson.write(record));
    CashierLogin login = record.login();
    if (login != null) {
      transactions.update(
          """
          INSERT INTO cashier VALUES (?, ?, (SELECT COUNT(*) FROM cashier), ?, ?, ?) ON CONFLICT (name, is_planned)
          DO UPDATE SET token = excluded.token, limit_units = excluded.limit_units, code_hash = excluded.code_hash\
          """,
          login.name(),
          record.isPlanned() ? 1 : 0,
          login.token(),
          login.limitUnits(),
          login.codeHash());
    }
  }

  @Nullable DeskRecord find(String key) throws LedgerException {
    return select("request_key = ?", key).stream().findAny().orElse(null);
  }

  /** Returns all entries, oldest first. */
  List<DeskRecord> all() throws LedgerException {
    return select("1 = 1 ORDER BY id");
  }

  Set<String> keys() throws LedgerException {
    return new HashSet<>(
        transactions.query("SELECT request_key FROM desk_entry", row -> row.getString(1)));
  }

  /** Returns the number of the cashier's open shift. The first is 1. */
  long openShift(String cashier) throws LedgerException {
    return 1
        + transactions.number(
            "SELECT MAX(shift) FROM desk_entry WHERE cashier = ? AND kind IN ('CLOSE_SHIFT', 'COUNT')",
            cashier);
  }

  /** Returns the entry that closed a shift, and then its recounts. */
  List<DeskRecord> closings(String cashier, long shift) throws LedgerException {
    return select(
        "cashier = ? AND kind IN ('CLOSE_SHIFT', 'COUNT') AND shift = ? ORDER BY id",
        cashier,
        shift);
  }

  long count(String cashier, long shift, EntryKind kind) throws LedgerException {
    return transactions.number(
        "SELECT COUNT(*) FROM desk_entry WHERE cashier = ? AND kind = ? AND shift = ?",
        cashier,
        kind.name(),
        shift);
  }

  /**
   * Counts those of a shift's top-ups or corrections whose credit came by bank card, as that of
   * every reversal does.
   */
  long countOnTerminal(String cashier, long shift, EntryKind kind) throws LedgerException {
    return transactions.number(
        """
        SELECT COUNT(*) FROM desk_entry AS counted WHERE cashier = ? AND kind = ? AND shift = ? AND EXISTS (
          SELECT 1 FROM desk_entry AS paid LEFT JOIN credit ON request_id = 'desk:' || paid.request_key
          WHERE paid.request_key = CASE counted.kind WHEN 'TOP_UP' THEN counted.request_key ELSE counted.top_up END
            AND (channel = 'TERMINAL' OR paid.top_up <> ''))\
        """,
        cashier,
        kind.name(),
        shift);
  }

  /** Returns a shift's cash-outs and corrections that were reversed. */
  List<DeskRecord> reversed(String cashier, long shift) throws LedgerException {
    return select(
        "request_key IN (SELECT top_up FROM desk_entry WHERE cashier = ? AND kind = 'TOP_UP' AND shift = ?)",
        cashier,
        shift);
  }

  long countTerminalRefunds(String cashier, long shift) throws LedgerException {
    return select("cashier = ? AND kind = 'CASH_OUT' AND shift = ?", cashier, shift).stream()
        .filter(each -> each.entry().onTerminal() != null)
        .count();
  }

  /**
   * Sums an account's held withdrawals that a treasurer has recorded as refunded on the terminal,
   * less the reversals whose entries are lost too.
   */
  long terminalRefundsWithoutEntryUnits(String account, String token) throws LedgerException {
    long refundedUnits =
        transactions.number(
            """
            SELECT SUM(journal.amount) FROM withdrawal JOIN journal ON withdrawal_id = withdrawal.id
            WHERE withdrawal.account = ? AND journal.token = ? AND journal.credit = ?\
            """,
            account,
            token,
            Channel.TERMINAL.account());
    long reversedUnits =
        transactions.number(
            """
            SELECT SUM(journal.amount) FROM credit JOIN journal ON credit_id = credit.id
            WHERE credit.account = ? AND request_id LIKE ? AND journal.token = ? AND journal.debit = ?\
            """,
            account,
            Credit.REVERSAL_PREFIX + "%",
            token,
            Channel.TERMINAL.account());
    return refundedUnits - reversedUnits;
  }

  long countTopUps() throws LedgerException {
    return transactions.number("SELECT COUNT(*) FROM desk_entry WHERE kind = 'TOP_UP'");
  }

  /** Returns a shift's newest entries that moved a visitor's cash. */
  List<DeskRecord> recent(String cashier, long shift, int entriesMax) throws LedgerException {
    return select(
        "cashier = ? AND kind IN ('TOP_UP', 'CASH_OUT', 'CORRECTION') AND shift = ? ORDER BY id DESC LIMIT ?",
        cashier,
        shift,
        entriesMax);
  }

  /** Returns a cashier's oldest top-ups whose credits are not paid on the mesh yet. */
  List<DeskRecord> notArrived(String cashier, long sinceMillis, int entriesMax)
      throws LedgerException {
    // The query cannot name the credit of a reversal, so it returns all of them.
    List<DeskRecord> candidates =
        select(
            """
            cashier = ? AND kind = 'TOP_UP' AND steady_millis > ? AND NOT EXISTS (SELECT 1 FROM credit JOIN deposit ON credit_id = credit.id
              WHERE request_id = 'desk:' || request_key AND receipt IS NOT NULL) ORDER BY id\
            """,
            cashier,
            sinceMillis);
    List<DeskRecord> waiting = new ArrayList<>();
    for (DeskRecord each : candidates) {
      if (waiting.size() < entriesMax && !hasArrived(each)) {
        waiting.add(each);
      }
    }
    return waiting;
  }

  /** Returns whether a top-up's credit is paid on the mesh. */
  boolean hasArrived(DeskRecord topUp) throws LedgerException {
    return transactions.exists(
        "SELECT 1 FROM credit JOIN deposit ON credit_id = credit.id WHERE request_id = ? AND receipt IS NOT NULL",
        topUp.credit().requestId());
  }

  /** Returns the entries of a visitor's account, newest first. */
  List<DeskRecord> ofAddress(String address) throws LedgerException {
    return select("address = ? ORDER BY id DESC", address);
  }

  /**
   * Returns a cashier's top-ups after a steady time. A correction reduces only its own top-up, so
   * that of an older one frees nothing. The reversal of a cash-out does not count.
   */
  long toppedUpUnits(String cashier, long sinceMillis) throws LedgerException {
    return transactions.number(
        """
        SELECT SUM(units - (SELECT COALESCE(SUM(units), 0) FROM desk_entry WHERE top_up <> '' AND top_up = paid.request_key))
        FROM desk_entry AS paid WHERE cashier = ? AND kind = 'TOP_UP' AND steady_millis > ?
          AND NOT EXISTS (SELECT 1 FROM desk_entry WHERE request_key = paid.top_up AND kind = 'CASH_OUT')\
        """,
        cashier,
        sinceMillis);
  }

  long correctedUnits(String topUpKey) throws LedgerException {
    return transactions.number(
        "SELECT SUM(units) FROM desk_entry WHERE top_up <> '' AND top_up = ?", topUpKey);
  }

  /** Returns the entries whose credit or payout the ledger lacks, oldest first. */
  List<DeskRecord> missing() throws LedgerException {
    return select("is_missing = 1 ORDER BY id");
  }

  /** Returns whether that has changed the entry. */
  boolean setMissing(DeskRecord record, boolean isMissing) throws LedgerException {
    return transactions.update(
            "UPDATE desk_entry SET is_missing = 1 - is_missing WHERE request_key = ? AND is_missing = ?",
            record.entry().key(),
            isMissing ? 0 : 1)
        > 0;
  }

  private List<DeskRecord> select(String condition, Object... parameters) throws LedgerException {
    return transactions.query(
        "SELECT document FROM desk_entry WHERE " + condition,
        row -> SiteJson.read(row.getString(1), DeskRecord.class),
        parameters);
  }
}
