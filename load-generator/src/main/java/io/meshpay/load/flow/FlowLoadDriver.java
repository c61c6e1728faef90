package io.meshpay.load.flow;

import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.PhaseTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives the load engine of one thread, on the event loop of the clients that make its payments.
 */
final class FlowLoadDriver {

  private final ScheduledExecutorService thread;
  private final LongSupplier nanoClock;
  private final PhaseTimer timer;
  private @Nullable LoadEngine engine;

  FlowLoadDriver(ScheduledExecutorService thread, LongSupplier nanoClock) {
    this.thread = thread;
    this.nanoClock = nanoClock;
    timer = new PhaseTimer(thread, this::turn);
  }

  /** Runs a load phase; the future completes when nothing is in flight any more. */
  CompletableFuture<@Nullable Void> run(LoadEngine phase) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    thread.execute(() -> {
      engine = phase;
      timer.begin(done);
    });
    return done;
  }

  /** Runs a task on the thread, followed by a turn. */
  void execute(Runnable task) {
    thread.execute(() -> {
      task.run();
      turn();
    });
  }

  /** Starts the payments that are due, and ends the phase when it is over. */
  void turn() {
    LoadEngine current = engine;
    if (current == null) {
      return;
    }
    try {
      long now = nanoClock.getAsLong();
      long next = current.pump(now);
      if (current.isOver(now)) {
        end(null);
      } else {
        timer.wakeAt(next, now);
      }
    } catch (RuntimeException bug) {
      end(bug);
    }
  }

  private void end(@Nullable Throwable failure) {
    engine = null;
    timer.end(failure);
  }
}
