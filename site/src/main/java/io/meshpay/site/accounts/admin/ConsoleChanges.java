package io.meshpay.site.accounts.admin;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.SiteState;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Makes each of an organiser's changes to the action log in one transaction, once per key. */
record ConsoleChanges(ActionLog actions, Requests requests) {
  /** Decides from the current state what to record. */
  @FunctionalInterface
  interface Change {
    /** Records its first action, if any, with the given key. */
    void apply(SiteState state, String actionKey) throws SiteRefusal, LedgerException;
  }

  /** Describes the state after a change. The result is stored, so it must contain no secret. */
  @FunctionalInterface
  interface Reply<R> {
    R of(SiteState state) throws SiteRefusal, LedgerException;
  }

  /**
   * One request.
   *
   * @param key null if the caller has sent none
   * @param kind with the arguments, what a repeat has in common with it
   * @param isOwn whether it can have logged an action. The action log has the keys of 1.0.0, and
   *     those that a restored ledger has lost
   */
  record Call(
      String caller,
      @Nullable String key,
      ActionKind kind,
      Object arguments,
      Predicate<SiteAction> isOwn) {
    Call {
      if (caller.isBlank()) {
        throw new IllegalArgumentException("the header X-Caller must name the organiser");
      }
    }

    /** Describes a request that logs an action of the first kind, or of one of the others. */
    static Call of(String caller, @Nullable String key, Object arguments, ActionKind... kinds) {
      return new Call(
          caller, key, kinds[0], arguments, logged -> List.of(kinds).contains(logged.kind()));
    }
  }

  /** Makes a change that has nothing to report. */
  Request.Done once(Call call, Change change) throws SiteRefusal, LedgerException, IOException {
    return once(call, Request.Done.class, change, _ -> new Request.Done());
  }

  <R> R once(Call call, Class<R> type, Change change, Reply<R> reply)
      throws SiteRefusal, LedgerException, IOException {
    String key = call.key();
    String actionKey = key == null ? ActionLog.randomKey() : key;
    TransactionRunner.Decision<R, SiteRefusal> decision =
        () -> {
          if (actions.find(actionKey) == null) {
            change.apply(actions.refresh(), actionKey);
          }
          return reply.of(actions.refresh());
        };
    if (key == null) {
      return actions.atomically(decision);
    }
    // This refusal is not stored, because the key belongs to the request that was logged.
    SiteAction logged = actions.find(key);
    if (logged != null && !call.isOwn().test(logged)) {
      throw SiteRefusal.keyReused();
    }

    Requests.Key request =
        Requests.Key.of(key, call.caller(), call.kind().text(), call.arguments());
    return requests.decide(request, type, decision).reply();
  }
}
