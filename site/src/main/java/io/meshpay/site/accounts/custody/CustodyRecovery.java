package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the orders of custodial accounts that a kill or a time-out has interrupted, and finds
 * the stalls that a restore has lost. A running gateway does both on one background thread.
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
  private final Thread thread = Thread.ofPlatform().daemon().name("held").unstarted(this::run);

  CustodyRecovery(CustodialKeys keys, ActionLog actions, CustodialAccounts accounts) {
    this.keys = keys;
    this.actions = actions;
    this.accounts = accounts;
  }

  void restore() throws LedgerException, IOException {
    markRestored();
    findStalls(RESTORE_LOOKAHEAD);
  }

  /** Records a restore, and has every account checked for lost orders. */
  private void markRestored() throws LedgerException {
    accounts.suspect(CustodialKeys.FEES);
    for (CustodialStall each : actions.state().stalls()) {
      accounts.suspect(CustodialKeys.STALL_PREFIX + each.id());
    }
    actions.record(SiteAction.GATEWAY, SiteAction.RESTORE, "", "");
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
        actions.atomically(
            () -> {
              SiteState state = actions.refresh();
              if (state.find(id) != null) {
                return false;
              }
              if (number > state.lastAddedNumber()) {
                markRestored();
              }
              accounts.suspect(CustodialKeys.STALL_PREFIX + id);
              StallSettings unknown = StallSettings.named("Recovered stall " + number);
              actions.change(
                  SiteAction.GATEWAY,
                  SiteAction.RECOVER_STALL,
                  CustodialStall.create(keys, id, CustodialStall.Status.RECOVERED, unknown),
                  "");
              return true;
            });
  }

  void start() {
    thread.start();
  }

  private void run() {
    boolean hasSearched = false;
    try {
      long poll = 0;
      do {
        try {
          finishOrders();
          if (!hasSearched || poll++ % POLLS_PER_SEARCH == 0) {
            findStalls(hasSearched ? 0 : START_LOOKAHEAD);
            hasSearched = true;
          }
        } catch (LedgerException | IOException | RuntimeException e) {
          warn("the held accounts", e);
        }
      } while (!closed.await(POLL_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void finishOrders() throws LedgerException {
    for (String name : accounts.unfinished()) {
      try {
        if (closed.getCount() > 0) {
          var _ = accounts.with(name, CustodialAccount::address);
        }
      } catch (SiteRefusal | IOException | RuntimeException e) {
        warn(name, e);
      }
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
      if (thread.isAlive() && !thread.join(CLOSE_WAIT)) {
        thread.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
