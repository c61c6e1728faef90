package io.meshpay.authority.status;

import io.meshpay.authority.state.ChangeProgress;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.json.JsonObject;
import java.util.Locale;

/** Reports an authority's epoch and its progress in a committee change. */
final class ChangeMetrics {
  private ChangeMetrics() {}

  static void register(MeterRegistry registry, long epoch, ChangeProgress change) {
    Gauge.builder("meshpay.epoch", () -> epoch)
        .description("The authority's epoch; for a standby or retired one, the newest it knows.")
        .register(registry);
    for (ChangeProgress.Phase phase : ChangeProgress.Phase.values()) {
      Gauge.builder("meshpay.change.phase", change, now -> now.phase() == phase ? 1 : 0)
          .tag("phase", phase.name().toLowerCase(Locale.ROOT))
          .description("1 for the authority's phase in a committee change, otherwise 0.")
          .register(registry);
    }
    Gauge.builder("meshpay.change.phase.age.seconds", change, ChangeProgress::ageSeconds)
        .description("Time in the current phase of a committee change; 0 without a change.")
        .register(registry);
  }

  /** Returns the fields for {@code /status}. */
  static JsonObject status(ChangeProgress change) {
    return new JsonObject()
        .put("changePhase", change.phase().name())
        .put("changePhaseSeconds", Long.toString(change.ageSeconds()));
  }
}
