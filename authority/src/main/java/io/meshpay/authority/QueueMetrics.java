package io.meshpay.authority;

import io.meshpay.authority.epoch.ChangeService;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.node.run.FunctionCounters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Counts the messages that the fair-share queues have dropped or refused. */
public final class QueueMetrics {
  private QueueMetrics() {}

  public static void register(
      MeterRegistry registry, PeerInbox inbox, HistoryService history, ChangeService change) {
    for (PeerInbox.Lane lane : PeerInbox.Lane.values()) {
      register(registry, lane.name().toLowerCase(Locale.ROOT), inbox, each -> each.dropped(lane));
    }
    register(registry, "history", history, HistoryService::refusedRequests);
    register(registry, "long_polls", history, HistoryService::refusedLongPolls);
    register(registry, "change", change, ChangeService::refusedRequests);
  }

  private static <T> void register(
      MeterRegistry registry, String queue, T owner, ToDoubleFunction<T> count) {
    FunctionCounters.builder("meshpay.queue.refused", () -> count.applyAsDouble(owner))
        .description("Messages dropped or refused because their sender had used up its share")
        .tag("queue", queue)
        .register(registry);
  }
}
