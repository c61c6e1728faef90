package io.meshpay.simulator.world;

import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes a human-readable trace of a simulation run, one line per event. */
public final class EventTrace {
  /** A trace that discards all events. */
  public static final EventTrace DISABLED = new EventTrace(null, line -> true);

  private static final long SECOND_MICROS = 1_000_000;

  private final @Nullable Consumer<String> sink;
  private final Predicate<String> filter;
  private @Nullable EventScheduler timeline;

  /**
   * @param sink receives the lines; null disables tracing
   * @param filter selects the lines to emit
   */
  public EventTrace(@Nullable Consumer<String> sink, Predicate<String> filter) {
    this.sink = sink;
    this.filter = filter;
  }

  /** Attaches the trace to a run's clock. */
  public void attach(EventScheduler clock) {
    if (sink != null) {
      timeline = clock;
    }
  }

  public boolean isEnabled() {
    return sink != null;
  }

  public void log(String who, String what) {
    EventScheduler clock = timeline;
    if (sink == null || clock == null) {
      return;
    }
    long micros = clock.nowMicros();
    String line =
        String.format(
            Locale.ROOT,
            "%4d.%06d %-12s %s",
            micros / SECOND_MICROS,
            micros % SECOND_MICROS,
            who,
            what);
    if (filter.test(line)) {
      sink.accept(line);
    }
  }

  void message(Node from, Node to, byte[] message, String fate) {
    if (sink != null) {
      log(
          from.name(),
          "-> "
              + to.name()
              + " "
              + SimulatorMessages.describe(message)
              + (fate.isEmpty() ? "" : " (" + fate + ")"));
    }
  }
}
