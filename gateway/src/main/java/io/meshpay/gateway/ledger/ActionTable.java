package io.meshpay.gateway.ledger;

import io.meshpay.protocol.text.SavedText;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The table {@code site_action}: the action log, which records who did what for the console. */
public record ActionTable(TransactionRunner transactions) {
  private static final int CALLER_CHARACTERS_MAX = 200;
  private static final String INSERT =
      """
      INSERT INTO site_action (id, request_key, at_millis, steady_millis, caller, action, stall_id, units, details, stall_json)
      VALUES (COALESCE(CAST(? AS BIGINT), (SELECT COALESCE(MAX(id), 0) + 1 FROM site_action)), ?, ?, ?, ?, ?, ?, ?, ?, ?)
      ON CONFLICT (request_key) DO NOTHING\
      """;

  /**
   * What somebody did.
   *
   * @param key an action with the same key is recorded once
   * @param subject the stall, card or cashier that it concerns; may be empty
   * @param units the amount that it moved, or 0
   * @param details a short text without sentences, which the console shows in any language
   */
  public record Action(
      String key, String caller, String name, String subject, long units, String details) {
    /** Takes the values for the fields of the kind's details. */
    public Action(
        String key, String caller, ActionKind kind, String subject, long units, Object... details) {
      this(key, caller, kind.text(), subject, units, kind.details(details));
    }
  }

  /** Returns the caller of what this process does as a command. */
  public static String commandLineUser() {
    return System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"))
        + " (command line)";
  }

  /** Records an action that no limit counts, and that changes no stall or card. */
  public void append(Action action, long atMillis) throws LedgerException {
    append(action, "", atMillis, 0);
  }

  /**
   * Records an action.
   *
   * @param state the whole stall or card afterwards, in JSON; empty if it changed none
   */
  public void append(Action action, String state, long atMillis, long steadyMillis)
      throws LedgerException {
    String caller = action.caller();
    String name =
        SavedText.visible(caller.substring(0, Math.min(caller.length(), CALLER_CHARACTERS_MAX)));
    transactions.update(
        INSERT,
        null,
        action.key(),
        atMillis,
        steadyMillis,
        name,
        action.name(),
        action.subject(),
        action.units(),
        action.details(),
        state);
  }

  /** Adds an action that only the log's copy has. */
  public void restore(SiteAction lost, long steadyMillis) throws LedgerException {
    // An id is taken if the backup predates an earlier restore. The copy is then the newer one.
    Long id = first("id = ?", lost.id()) == null ? lost.id() : null;
    transactions.update(
        INSERT,
        id,
        lost.key(),
        lost.atMillis(),
        steadyMillis,
        lost.caller(),
        lost.action(),
        lost.stallId(),
        lost.units(),
        lost.details(),
        lost.stallJson());
  }

  public List<String> keys() throws LedgerException {
    return transactions.query("SELECT request_key FROM site_action", row -> row.getString(1));
  }

  /** Returns the action with this key, or null. */
  public @Nullable SiteAction find(String key) throws LedgerException {
    return first("request_key = ?", key);
  }

  /** Returns the last action that changed a stall or card, or null. */
  public @Nullable SiteAction lastChange(String subject) throws LedgerException {
    return first("stall_id = ? AND stall_json <> '' ORDER BY id DESC LIMIT 1", subject);
  }

  /** Returns the last action before another that changed a stall or card, or null. */
  public @Nullable SiteAction changeBefore(String subject, SiteAction action)
      throws LedgerException {
    return first(
        "stall_id = ? AND stall_json <> '' AND id < ? ORDER BY id DESC LIMIT 1",
        subject,
        action.id());
  }

  /** Returns the last action of one kind about a stall or card, or null. */
  public @Nullable SiteAction last(String subject, ActionKind kind) throws LedgerException {
    return first("stall_id = ? AND action = ? ORDER BY id DESC LIMIT 1", subject, kind.text());
  }

  /** Returns the newest actions before an id, newest first. Times can tie, so they cannot page. */
  public List<SiteAction> before(long endId, int actionsMax) throws LedgerException {
    return select("id < ? ORDER BY id DESC LIMIT ?", endId, actionsMax);
  }

  /** Returns the last action without a subject that has this {@link ActionKind#keyPrefix}. */
  public @Nullable SiteAction lastWithKey(ActionKind kind, Object... values)
      throws LedgerException {
    String prefix = kind.keyPrefix(values);
    String condition = "stall_id = '' AND action = ? AND SUBSTR(request_key, 1, LENGTH(?)) = ?";
    return first(condition + " ORDER BY id DESC LIMIT 1", kind.text(), prefix, prefix);
  }

  public List<SiteAction> all(String subject, ActionKind kind) throws LedgerException {
    return select("stall_id = ? AND action = ?", subject, kind.text());
  }

  public List<SiteAction> since(String subject, ActionKind kind, long steadyMillis)
      throws LedgerException {
    String condition = "stall_id = ? AND action = ? AND steady_millis > ?";
    return select(condition, subject, kind.text(), steadyMillis);
  }

  public List<SiteAction> after(long id, int actionsMax) throws LedgerException {
    return select("id > ? ORDER BY id LIMIT ?", id, actionsMax);
  }

  private @Nullable SiteAction first(String condition, Object... parameters)
      throws LedgerException {
    return select(condition, parameters).stream().findFirst().orElse(null);
  }

  private List<SiteAction> select(String condition, Object... parameters) throws LedgerException {
    return transactions.query(
        "SELECT * FROM site_action WHERE " + condition, ActionTable::read, parameters);
  }

  private static SiteAction read(ResultSet row) throws SQLException {
    return new SiteAction(
        row.getLong("id"),
        row.getString("request_key"),
        row.getLong("at_millis"),
        row.getString("caller"),
        row.getString("action"),
        row.getString("stall_id"),
        row.getLong("units"),
        row.getString("details"),
        row.getString("stall_json"));
  }
}
