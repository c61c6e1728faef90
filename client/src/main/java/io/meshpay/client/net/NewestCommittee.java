package io.meshpay.client.net;

import io.meshpay.mesh.link.CommitteeWatcher;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Follows the chain of committees on an event loop of its own, for programs that do not use a
 * {@link CommitteeClient}, which follows it by itself. Thread-safe.
 */
public final class NewestCommittee implements AutoCloseable {
  private final ClientLoops loops;
  private final CommitteeWatcher watcher;

  private NewestCommittee(ClientLoops loops, CommitteeWatcher watcher) {
    this.loops = loops;
    this.watcher = watcher;
  }

  /**
   * Polls for later committees until it is closed.
   *
   * @param onChange called with each verified successor, on the event loop
   */
  public static NewestCommittee watch(
      Committee committee, ClientOptions options, Consumer<Committee> onChange)
      throws NoTransportException {
    ClientLoops loops = ClientLoops.open(options, 1);
    return new NewestCommittee(
        loops,
        CommitteeWatcher.start(
            committee,
            loops.loops().getFirst().network(),
            options.meshKeys(),
            options.interfaceName(),
            onChange));
  }

  /**
   * Returns the newest committee that can be verified. Blocks until a quorum has reported that
   * there is no later one, or until the timeout.
   *
   * @throws CommitteeForkException if the chain has forked
   */
  public static Committee fetch(Committee committee, ClientOptions options, long timeoutMillis)
      throws NoTransportException {
    try (NewestCommittee newest = watch(committee, options, _ -> {})) {
      Throwable failure =
          newest
              .watcher
              .synced()
              .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
              .handle((_, cause) -> cause)
              .join();
      if (failure != null && failure.getCause() instanceof InvalidLinkException fork) {
        throw new CommitteeForkException(fork);
      }
      return newest.committee();
    }
  }

  /** Returns the newest verified committee. */
  public Committee committee() {
    return watcher.committee();
  }

  /** Polls rapidly for a few seconds, because a response suggests a change. */
  public void pollNow() {
    watcher.pollNow();
  }

  /** Stops polling. Must not be called on the event loop. */
  @Override
  public void close() {
    watcher.close();
    loops.close();
  }
}
