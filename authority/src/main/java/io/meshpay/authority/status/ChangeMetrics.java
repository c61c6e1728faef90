package io.meshpay.authority.status;

import io.meshpay.authority.state.ChangeProgress;
import io.meshpay.node.http.JsonTrees;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/** Reports an authority's epoch and its progress in a committee change. */
final class ChangeMetrics {
  private ChangeMetrics() {}

  static void register(MeterRegistry registry, long epoch, ChangeProgress change) {
    Gauge.builder("meshpay.epoch", () -> epoch)
        .description("The authority's epoch; for a standby or retired one, the newest it knows.")
        .register(registry);
    for (ChangeProgress.Phase phase : ChangeProgress.Phase.values()) {
      Gauge.builder("meshpay.change.phase", () -> change.phase() == phase ? 1 : 0)
          .tag("phase", phase.name().toLowerCase(Locale.ROOT))
          .description("1 for the authority's phase in a committee change, otherwise 0.")
          .register(registry);
    }
    Gauge.builder("meshpay.change.phase.age.seconds", change::ageSeconds)
        .description("Time in the current phase of a committee change; 0 without a change.")
        .register(registry);
  }

  /** Returns the fields for {@code /status}. */
  static ObjectNode status(ChangeProgress change) {
    return JsonTrees.object()
        .put("changePhase", change.phase().name())
        .put("changePhaseSeconds", Long.toString(change.ageSeconds()));
  }
}
