package io.meshpay.authority;

import io.meshpay.authority.data.EquivocationFile;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.protocol.address.Address;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Persists equivocation proofs (two payments signed with the same sequence number) and logs them.
 * Writes are rate-limited, because a payer can create any number of proofs. Confined to one event
 * loop.
 */
final class EquivocationRecorder {
  private static final long PAUSE_MILLIS = TimeUnit.SECONDS.toMillis(10);

  private final String name;
  private final EquivocationFile file;
  private final Context context;
  private List<Equivocation> recorded = List.of();
  private boolean isPausing;

  /**
   * @param name the authority's name
   */
  EquivocationRecorder(String name, EquivocationFile file, Context context) {
    this.name = name;
    this.file = file;
    this.context = context;
  }

  /** Returns the proofs stored in the file. */
  List<Equivocation> read() {
    return file.readIfPossible();
  }

  /** Marks these proofs as already persisted. */
  void resume(List<Equivocation> known) {
    recorded = known;
  }

  /**
   * Persists the proofs if they have changed and the rate limit allows it. Runs {@code later} when
   * the next write is allowed.
   */
  void recordProofs(List<Equivocation> known, Runnable later) {
    if (isPausing || known.equals(recorded)) {
      return;
    }
    isPausing = true;
    if (!recorded.containsAll(known)) {
      Authority.LOG.warn(
          "{} knows of {} accounts that signed two payments with the same sequence"
              + " number, most recently {}: run \"meshpay authority equivocations\" for details",
          name,
          known.size(),
          Address.format(known.getLast().payer()));
    }
    write(known)
        .onComplete(_ ->
            context
                .owner()
                .setTimer(
                    PAUSE_MILLIS,
                    _ ->
                        context.runOnContext(_ -> {
                          isPausing = false;
                          later.run();
                        })));
  }

  /** Writes any proofs that are not yet persisted. */
  Future<Void> finish(List<Equivocation> known) {
    return known.equals(recorded) ? Future.succeededFuture() : write(known);
  }

  /** Writes on a worker thread, because the disk may be slow. */
  private Future<Void> write(List<Equivocation> known) {
    recorded = known;
    return context
        .owner()
        .executeBlocking(() -> {
          file.write(known);
          return null;
        });
  }
}
