package io.meshpay.site.accounts.action;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.ActionTable.Action;
import io.meshpay.gateway.ledger.LedgerClock;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payees;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.plan.StallSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;

/**
 * The record of who did what at a site, from which the {@link SiteState} follows. An action is
 * durable in the ledger and in the {@link LogCopy} before its caller gets a response.
 *
 * <p>Thread-safe. A caller that decides an action from the state does so in one transaction, in
 * which it calls {@link #refresh}.
 */
public final class ActionLog {

  private static final int PAGE_ACTIONS_MAX = 1_000;

  /** Only a stall with a pending payee has that field. */
  private static final ObjectReader STALLS =
      CustodyJson.MAPPER
          .readerFor(CustodialStall.class)
          .withoutFeatures(
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

  private final TransactionRunner ledger;
  private final LogCopy copy;
  private final LedgerClock clock;
  private final TransactionRunner.Task publication = this::refresh;

  /** The state after the committed actions up to an id. */
  private record Snapshot(SiteState state, long lastId) {
    Snapshot after(List<SiteAction> actions) {
      List<SiteAction> added = actions.stream().filter(each -> each.id() > lastId).toList();
      return added.isEmpty() ? this : new Snapshot(state.after(added), added.getLast().id());
    }
  }

  private volatile Snapshot committed = new Snapshot(SiteState.EMPTY, 0);

  // Guarded by this, which no thread holds while it waits for the ledger.
  private final List<SiteAction> uncopied = new ArrayList<>();

  private ActionLog(SiteLedger ledger, LogCopy copy) {
    this.ledger = ledger.transactions();
    this.copy = copy;
    clock = ledger.clock();
  }

  /**
   * Opens the log, and gives the ledger and the copy each what only the other has.
   *
   * @param site identifies the site; a new log records it
   * @throws IllegalArgumentException if either belongs to another site; nothing is changed
   */
  public static ActionLog open(SiteLedger ledger, LogCopy copy, String site)
      throws LedgerException, IOException {
    ActionLog log = new ActionLog(ledger, copy);
    requireSite(site, log.find(ActionKind.OPEN_SITE.key()), "the ledger");
    log.reconcile(site);
    log.committed = log.readAfter(log.committed);
    log.ledger.run(log::restorePayees);
    ledger.requests().beforeRepeat(log.publication);
    log.record(ActionKind.OPEN_SITE.key(), SiteAction.GATEWAY, ActionKind.OPEN_SITE, "", 0, site);
    return log;
  }

  private static void requireSite(String site, @Nullable SiteAction action, String source) {
    if (action != null && action.kind() == ActionKind.OPEN_SITE && !action.hasDetails(site)) {
      throw new IllegalArgumentException(
          source + " belongs to a site with another secret or currency");
    }
  }

  /** A site with many cards has a long log, so only its keys and the lost actions are in memory. */
  private void reconcile(String site) throws LedgerException, IOException {
    Map<String, Boolean> isCopied = new HashMap<>();
    table().keys().forEach(key -> isCopied.put(key, false));
    List<SiteAction> lost = new ArrayList<>();
    copy.read(
        LogCopy.Kind.ACTION,
        json -> {
          SiteAction each = CustodyJson.MAPPER.readValue(json, SiteAction.class);
          requireSite(site, each, "the copy of the action log (the gateway's .site-log file)");
          if (isCopied.put(each.key(), true) == null) {
            lost.add(each);
          }
        });
    long nowMillis = clock.steadyMillis();
    ledger.run(() -> restore(lost, nowMillis));
    if (isCopied.containsValue(false)) {
      for (List<SiteAction> page = after(0); !page.isEmpty(); page = after(page.getLast().id())) {
        copy(page.stream().filter(each -> !isCopied.getOrDefault(each.key(), true)).toList());
      }
    }
  }

  private void restore(List<SiteAction> lost, long nowMillis) throws LedgerException {
    for (SiteAction each : lost) {
      table().restore(each, Math.min(each.atMillis(), nowMillis));
    }
  }

  /** An earlier version kept no payees, and a restore may have added changes of stalls. */
  private void restorePayees() throws LedgerException {
    for (CustodialStall each : state().stalls()) {
      new Payees(ledger).set(each.address(), each.payee());
    }
  }

  private Snapshot readAfter(Snapshot known) throws LedgerException {
    Snapshot snapshot = known;
    for (List<SiteAction> page = after(known.lastId());
        !page.isEmpty();
        page = after(snapshot.lastId())) {
      snapshot = snapshot.after(page);
    }
    return snapshot;
  }

  /** Returns the state after the last action that this process has seen. It never blocks. */
  public SiteState state() {
    return committed.state();
  }

  /** Returns the state that the ledger has now. In a transaction, that includes its own actions. */
  public SiteState refresh() throws LedgerException {
    if (ledger.isInTransaction()) {
      return readAfter(committed).state();
    }
    List<SiteAction> page;
    do {
      page = after(committed.lastId());
      if (!page.isEmpty()) {
        ledger.awaitBarrier();
      }
      publish(page);
    } while (page.size() == PAGE_ACTIONS_MAX);
    return state();
  }

  private synchronized void publish(List<SiteAction> page) throws LedgerException {
    page.stream().filter(each -> each.id() > committed.lastId()).forEach(uncopied::add);
    committed = committed.after(page);
    try {
      copy(uncopied);
    } catch (IOException e) {
      throw new LedgerException(
          "cannot write the copy of the action log: " + FailureText.describe(e), e);
    }
    uncopied.clear();
  }

  private void copy(List<SiteAction> actions) throws IOException {
    copy.append(
        LogCopy.Kind.ACTION, actions.stream().map(CustodyJson.MAPPER::writeValueAsString).toList());
  }

  /** Runs a decision in one transaction of the ledger. */
  public <T, E extends Exception> T atomically(TransactionRunner.Decision<T, E> decision)
      throws E, LedgerException {
    return ledger.atomically(decision);
  }

  boolean isInTransaction() {
    return ledger.isInTransaction();
  }

  /**
   * Records an action, unless one with this key is recorded.
   *
   * @param stallId empty if the action concerns no stall
   * @param units the amount that it moved, or 0
   * @param details the values for the fields of the kind's details
   */
  public void record(
      String key, String caller, ActionKind kind, String stallId, long units, Object... details)
      throws LedgerException {
    append(new Action(key, caller, kind, stallId, units, details), "");
  }

  /** Records an action that needs no idempotency key and moves no money. */
  public void record(String caller, ActionKind kind, String stallId, Object... details)
      throws LedgerException {
    record(randomKey(), caller, kind, stallId, 0, details);
  }

  /** Records a restore that nobody has announced, unless one is waiting for confirmation. */
  public void suspectRollback() throws LedgerException {
    ledger.run(() -> {
      if (!refresh().isRestoreUnconfirmed()) {
        record(SiteAction.GATEWAY, ActionKind.RESTORE, "");
      }
    });
  }

  /** Records an action that creates or changes a stall. */
  public void change(
      String key, String caller, ActionKind kind, CustodialStall stall, Object... details)
      throws LedgerException {
    ledger.run(() -> {
      append(
          new Action(key, caller, kind, stall.id(), 0, details),
          CustodyJson.MAPPER.writeValueAsString(stall));
      CustodialStall recorded = Objects.requireNonNull(refresh().find(stall.id()));
      new Payees(ledger).set(recorded.address(), recorded.payee());
    });
  }

  public void change(String caller, ActionKind kind, CustodialStall stall, Object... details)
      throws LedgerException {
    change(randomKey(), caller, kind, stall, details);
  }

  /** Returns the stall after an action; null if it changed none. */
  public static @Nullable CustodialStall stallAfter(SiteAction action) {
    return action.stallJson().isEmpty() || action.card() != null
        ? null
        : STALLS.readValue(StallSettings.upgrade(CustodyJson.MAPPER.readTree(action.stallJson())));
  }

  /** Records an action that changes a card. */
  public void change(
      String key, String caller, ActionKind kind, CustodialCard card, Object... details)
      throws LedgerException {
    append(
        new Action(key, caller, kind, card.subject(), 0, details),
        CustodyJson.MAPPER.writeValueAsString(card));
  }

  /** Returns a card after its last change. */
  public CustodialCard card(String serial) throws LedgerException {
    SiteAction change = table().lastChange(SiteAction.cardSubject(serial));
    return change == null
        ? CustodialCard.blank(serial)
        : CustodyJson.MAPPER.readValue(change.stallJson(), CustodialCard.class);
  }

  public static String randomKey() {
    return UUID.randomUUID().toString();
  }

  private void append(Action action, String stallJson) throws LedgerException {
    ledger.run(() -> {
      table().append(action, stallJson, nowMillis(), clock.stamp());
      ledger.afterCommit(publication);
    });
  }

  public long nowMillis() {
    return clock.wallMillis();
  }

  /** Returns a subject's actions of one kind in the last so many milliseconds of steady time. */
  public List<SiteAction> recent(String subject, ActionKind kind, long windowMillis)
      throws LedgerException {
    return table().since(subject, kind, clock.steadyMillis() - windowMillis);
  }

  /** Returns the action with this key, or null. */
  public @Nullable SiteAction find(String key) throws LedgerException {
    return table().find(key);
  }

  /** Returns the table, for queries. Record through this class, which also writes the copy. */
  public ActionTable table() {
    return new ActionTable(ledger);
  }

  private List<SiteAction> after(long id) throws LedgerException {
    return table().after(id, PAGE_ACTIONS_MAX);
  }
}
