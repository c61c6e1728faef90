package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Sql;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The record of who did what at a site, from which the {@link SiteState} follows. An action is
 * durable in the ledger and in the {@link ActionLogCopy} before its caller gets a response.
 *
 * <p>Thread-safe. A caller that decides an action from the state holds this object's monitor from
 * {@link #refresh} until the action is recorded.
 */
public final class ActionLog {
  private static final int CALLER_CHARACTERS_MAX = 200;
  private static final int PAGE_ACTIONS_MAX = 1_000;

  private final TransactionRunner ledger;
  private final ActionLogCopy copy;
  private final LongSupplier clockMillis;
  private volatile SiteState state = SiteState.EMPTY;

  // Guarded by this.
  private long lastId;
  private final List<SiteAction> uncopied = new ArrayList<>();

  private ActionLog(TransactionRunner ledger, ActionLogCopy copy, LongSupplier clockMillis) {
    this.ledger = ledger;
    this.copy = copy;
    this.clockMillis = clockMillis;
  }

  /**
   * Opens the log, and gives the ledger and the copy each what only the other has.
   *
   * @param site identifies the site; a new log records it
   * @throws IllegalArgumentException if either belongs to another site; nothing is changed
   */
  static ActionLog open(
      TransactionRunner ledger, ActionLogCopy copy, String site, LongSupplier clockMillis)
      throws LedgerException, IOException {
    ActionLog log = new ActionLog(ledger, copy, clockMillis);
    requireSite(site, log.find(SiteAction.OPEN_SITE), "the ledger");
    log.reconcile(site);
    log.replay();
    log.record(SiteAction.OPEN_SITE, SiteAction.GATEWAY, SiteAction.OPEN_SITE, "", 0, site);
    return log;
  }

  private static void requireSite(String site, @Nullable SiteAction action, String source) {
    if (action != null
        && action.action().equals(SiteAction.OPEN_SITE)
        && !action.details().equals(site)) {
      throw new IllegalArgumentException(
          source + " belongs to a site with another secret or currency");
    }
  }

  /** A site with many cards has a long log, so only its keys and the lost actions are in memory. */
  private void reconcile(String site) throws LedgerException, IOException {
    Map<String, Boolean> isCopied = new HashMap<>();
    ledger
        .query("SELECT request_key FROM site_action", row -> row.getString(1))
        .forEach(key -> isCopied.put(key, false));
    List<SiteAction> lost = new ArrayList<>();
    copy.read(
        each -> {
          requireSite(site, each, copy.file().toString());
          if (isCopied.put(each.key(), true) == null) {
            lost.add(each);
          }
        });
    var _ = ledger.commit(connection -> restore(connection, lost));
    if (isCopied.containsValue(false)) {
      for (List<SiteAction> page = after(0); !page.isEmpty(); page = after(page.getLast().id())) {
        copy.append(
            page.stream().filter(each -> !isCopied.getOrDefault(each.key(), true)).toList());
      }
    }
  }

  private static int restore(Connection connection, List<SiteAction> lost) throws SQLException {
    int restored = 0;
    for (SiteAction each : lost) {
      // An id is taken if the backup predates an earlier restore. The copy is then the newer one.
      List<Long> next =
          Sql.query(
              connection,
              "SELECT (SELECT MAX(id) FROM site_action) + 1 FROM site_action WHERE id = ?",
              row -> row.getLong(1),
              each.id());
      restored += insert(connection, next.isEmpty() ? each.id() : next.getFirst(), each);
    }
    return restored;
  }

  private synchronized void replay() throws LedgerException {
    for (List<SiteAction> page = after(0); !page.isEmpty(); page = after(lastId)) {
      apply(page);
    }
  }

  /** Returns the state after the last action that this process has seen. It never blocks. */
  SiteState state() {
    return state;
  }

  /** Returns the state, including any action whose commit seemed to fail but succeeded. */
  synchronized SiteState refresh() throws LedgerException {
    List<SiteAction> added = after(lastId);
    apply(added);
    uncopied.addAll(added);
    try {
      copy.append(uncopied);
    } catch (IOException e) {
      throw new LedgerException("cannot write " + copy.file() + ": " + FailureText.describe(e), e);
    }
    uncopied.clear();
    return state;
  }

  private synchronized void apply(List<SiteAction> actions) {
    state = state.after(actions);
    lastId = actions.isEmpty() ? lastId : actions.getLast().id();
  }

  /**
   * Records an action, unless one with this key is recorded.
   *
   * @param stallId empty if the action concerns no stall
   * @param units the amount that it moved, or 0
   * @param details a short text without sentences, which the console shows in any language
   */
  public void record(
      String key, String caller, String action, String stallId, long units, String details)
      throws LedgerException {
    append(key, caller, action, stallId, units, details, "");
  }

  /** Records an action that needs no idempotency key and moves no money. */
  void record(String caller, String action, String stallId, String details) throws LedgerException {
    record(randomKey(), caller, action, stallId, 0, details);
  }

  /** Records a restore that nobody has announced, unless one is waiting for confirmation. */
  synchronized void suspectRollback() throws LedgerException {
    if (!refresh().isRestoreUnconfirmed()) {
      record(SiteAction.GATEWAY, SiteAction.RESTORE, "", "");
    }
  }

  /** Records an action that creates or changes a stall. */
  void change(String key, String caller, String action, CustodialStall stall, String details)
      throws LedgerException {
    append(
        key, caller, action, stall.id(), 0, details, CustodyJson.MAPPER.writeValueAsString(stall));
  }

  void change(String caller, String action, CustodialStall stall, String details)
      throws LedgerException {
    change(randomKey(), caller, action, stall, details);
  }

  /** Records an action that changes a card. */
  void change(String key, String caller, String action, CustodialCard card, String details)
      throws LedgerException {
    append(
        key,
        caller,
        action,
        card.subject(),
        0,
        details,
        CustodyJson.MAPPER.writeValueAsString(card));
  }

  static String randomKey() {
    return UUID.randomUUID().toString();
  }

  private synchronized void append(
      String key,
      String caller,
      String action,
      String stallId,
      long units,
      String details,
      String stallJson)
      throws LedgerException {
    var _ = refresh();
    String who =
        SavedText.visible(caller.substring(0, Math.min(caller.length(), CALLER_CHARACTERS_MAX)));
    SiteAction next =
        new SiteAction(
            lastId + 1, key, nowMillis(), who, action, stallId, units, details, stallJson);
    var _ = ledger.commit(connection -> insert(connection, next.id(), next));
    var _ = refresh();
  }

  long nowMillis() {
    return clockMillis.getAsLong();
  }

  /** Returns the action with this key, or null. */
  public @Nullable SiteAction find(String key) throws LedgerException {
    List<SiteAction> found = select("request_key = ?", key);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the last action that changed a stall or card, or null. */
  @Nullable SiteAction lastChange(String subject) throws LedgerException {
    List<SiteAction> found =
        select("stall_id = ? AND stall_json <> '' ORDER BY id DESC LIMIT 1", subject);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the last action of one kind about a stall or card, or null. */
  @Nullable SiteAction last(String subject, String action) throws LedgerException {
    List<SiteAction> found =
        select("stall_id = ? AND action = ? ORDER BY id DESC LIMIT 1", subject, action);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the newest actions before an id, newest first. Times can tie, so they cannot page. */
  List<SiteAction> before(long endId, int actionsMax) throws LedgerException {
    return select("id < ? ORDER BY id DESC LIMIT ?", endId, actionsMax);
  }

  /** Returns a stall's actions of one kind, from one time up to but excluding another. */
  List<SiteAction> of(String stallId, String action, long fromMillis, long toMillis)
      throws LedgerException {
    return select(
        "stall_id = ? AND action = ? AND at_millis >= ? AND at_millis < ?",
        stallId,
        action,
        fromMillis,
        toMillis);
  }

  private List<SiteAction> after(long id) throws LedgerException {
    return select("id > ? ORDER BY id LIMIT ?", id, PAGE_ACTIONS_MAX);
  }

  private List<SiteAction> select(String condition, Object... parameters) throws LedgerException {
    return ledger.query(
        "SELECT * FROM site_action WHERE " + condition, ActionLog::read, parameters);
  }

  private static int insert(Connection connection, long id, SiteAction action) throws SQLException {
    return Sql.update(
        connection,
        """
        INSERT INTO site_action
          (id, request_key, at_millis, caller, action, stall_id, units, details, stall_json)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (request_key) DO NOTHING""",
        id,
        action.key(),
        action.atMillis(),
        action.caller(),
        action.action(),
        action.stallId(),
        action.units(),
        action.details(),
        action.stallJson());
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
