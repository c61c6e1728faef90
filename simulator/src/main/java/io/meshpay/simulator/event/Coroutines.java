package io.meshpay.simulator.event;

import static java.util.Objects.requireNonNull;

import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.invariant.Invariant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The threads of a run, of which one runs at a time. An exception in any of them ends the run. */
final class Coroutines {
  /** Unwinds a thread when the run is over. */
  private static final class StoppedError extends Error {
    private static final long serialVersionUID = 1;

    StoppedError() {
      super("the run is over", null, false, false);
    }
  }

  private final EventScheduler scheduler;
  private final Set<SimulatedThread> live = new LinkedHashSet<>();
  private @Nullable SimulatedThread current;

  Coroutines(EventScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Starts a thread with the next event, and returns its end. */
  CompletableFuture<?> start(Runnable body) {
    return startAfter(0, body);
  }

  CompletableFuture<?> startAfter(long micros, Runnable body) {
    CompletableFuture<?> end = new CompletableFuture<>();
    SimulatedThread thread =
        new SimulatedThread(
            scheduler,
            self -> {
              current = self;
              body.run();
              live.remove(self);
              end.complete(null);
            },
            new SimulatedThread.Observer() {
              @Override
              public void onBlocked() {}

              @Override
              public void onExited(@Nullable Throwable why) {
                if (why instanceof Invariant.ViolationException broken) {
                  throw broken;
                } else if (why != null) {
                  throw Invariant.NO_EXCEPTION.violation(why.toString(), why);
                }
              }
            });
    scheduler.after(
        micros,
        () -> {
          live.add(thread);
          thread.start();
        });
    return end;
  }

  /** Runs tasks at once, and returns when all have ended. */
  void runAll(List<Runnable> tasks) {
    tasks.stream().map(this::start).toList().forEach(this::await);
  }

  void sleep(long micros) {
    await(new CompletableFuture<>(), micros);
  }

  void await(CompletableFuture<?> outcome) {
    await(outcome, Long.MAX_VALUE);
  }

  void await(CompletableFuture<?> outcome, long microsMax) {
    if (outcome.isDone()) {
      return;
    }
    SimulatedThread self = requireNonNull(current);
    boolean[] isWaiting = {true};
    Runnable wake =
        () -> {
          if (isWaiting[0]) {
            self.wake();
          }
        };
    var _ = outcome.whenComplete((_, _) -> scheduler.after(0, wake));
    if (microsMax != Long.MAX_VALUE) {
      scheduler.after(microsMax, wake);
    }
    try {
      self.sleepUntilWoken();
    } catch (SimulatedThread.TerminatedException _) {
      throw new StoppedError();
    } finally {
      isWaiting[0] = false;
      current = self;
    }
  }

  void stopAll() {
    List.copyOf(live).forEach(SimulatedThread::end);
  }
}
