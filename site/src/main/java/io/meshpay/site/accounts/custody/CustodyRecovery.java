package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.StallSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the orders of custodial accounts that a kill or a time-out has interrupted, and finds
 * the stalls that a restore has lost. A running gateway runs a round every few seconds on one
 * thread.
 */
final class CustodyRecovery implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CustodyRecovery.class);
  private static final long POLL_SECONDS = 5;
  private static final int POLLS_PER_SEARCH = 12;
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(3);

  // How far a search looks beyond the last known stall, to bridge what lost restores have skipped.
  private static final int START_LOOKAHEAD = 2 * SiteState.NUMBERS_SKIPPED;
  private static final int RESTORE_LOOKAHEAD = 8 * SiteState.NUMBERS_SKIPPED;

  private final CustodialKeys keys;
  private final ActionLog actions;
  private final CustodialAccounts accounts;
  private final CountDownLatch closed = new CountDownLatch(1);
  private @Nullable Thread thread;

  // Used by the thread that runs the rounds.
  private final Map<String, Integer> checkedRestores = new HashMap<>();
  private boolean hasSearched;
  private long rounds;

  CustodyRecovery(CustodialKeys keys, ActionLog actions, CustodialAccounts accounts) {
    this.keys = keys;
    this.actions = actions;
    this.accounts = accounts;
  }

  void restore() throws LedgerException, IOException {
    markRestored();
    findStalls(RESTORE_LOOKAHEAD);
  }

  /** Records a restore, after which every account is checked for lost orders. */
  private void markRestored() throws LedgerException {
    actions.record(SiteAction.GATEWAY, ActionKind.RESTORE, "");
  }

  /**
   * Adopts the stalls from the console whose accounts are in use and that the action log lacks.
   *
   * @param lookahead 0 to check only the numbers that a restore has skipped
   */
  private void findStalls(int lookahead) throws LedgerException, IOException {
    for (int number = 1;
        number <= actions.state().lastAddedNumber() + lookahead && closed.getCount() > 0;
        number++) {
      String id = CustodialStall.addedId(number);
      if (actions.state().find(id) == null && isInUse(id)) {
        adopt(id, number);
      }
    }
  }

  private boolean isInUse(String stallId) throws IOException {
    QueryOutcome.Answered state = accounts.query(keys.stallAccount(stallId));
    return state.nextSequenceNumber() > 0 || !state.balances().isEmpty();
  }

  private void adopt(String id, int number) throws LedgerException {
    var _ =
        actions.atomically(() -> {
          SiteState state = actions.refresh();
          if (state.find(id) != null) {
            return false;
          }
          if (number > state.lastAddedNumber()) {
            markRestored();
          }

          StallSettings unknown = StallSettings.named("Recovered stall " + number);
          actions.change(
              SiteAction.GATEWAY,
              ActionKind.RECOVER_STALL,
              CustodialStall.create(keys, id, CustodialStall.Status.RECOVERED, unknown));
          return true;
        });
  }

  void start() {
    thread = Thread.ofPlatform().daemon().name("outbox").start(this::run);
  }

  private void run() {
    try {
      do {
        runRound();
      } while (!closed.await(POLL_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void finishOrders() throws LedgerException {
    for (String name : accounts.unfinished()) {
      var _ = finish(name);
    }
  }

  /** Logs what fails, and leaves it to the next round. */
  void runRound() {
    try {
      finishOrders();
      findLostOrders();
      if (!hasSearched || rounds++ % POLLS_PER_SEARCH == 0) {
        findStalls(hasSearched ? 0 : START_LOOKAHEAD);
        hasSearched = true;
      }
    } catch (LedgerException | IOException | RuntimeException e) {
      warn("the held accounts", e);
    }
  }

  /**
   * Checks each stall once before a restore is confirmed, and once afterwards. A card is checked
   * when it is next used.
   */
  private void findLostOrders() throws LedgerException {
    SiteState state = actions.state();
    int stage = state.isRestoreUnconfirmed() ? -state.restores() : state.restores();
    List<String> names = new ArrayList<>(List.of(CustodialKeys.FEES));
    state.stalls().forEach(each -> names.add(CustodialKeys.STALL_PREFIX + each.id()));
    for (String name : names) {
      if (checkedRestores.getOrDefault(name, 0) != stage
          && (!accounts.isUnchecked(name) || finish(name))) {
        checkedRestores.put(name, stage);
      }
    }
  }

  private boolean finish(String name) throws LedgerException {
    try {
      return closed.getCount() > 0 && accounts.with(name, _ -> true);
    } catch (SiteRefusal | IOException | RuntimeException e) {
      warn(name, e);
      return false;
    }
  }

  private void warn(String what, Exception failure) {
    if (closed.getCount() > 0) {
      LOG.warn(
          "cannot check {}, will retry: {}",
          what,
          FailureText.describe(failure),
          failure instanceof RuntimeException ? failure : null);
    }
  }

  /** Stops the thread. An order in flight is finished by the next start. */
  @Override
  public void close() {
    closed.countDown();
    try {
      if (thread != null && !thread.join(CLOSE_WAIT)) {
        thread.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
