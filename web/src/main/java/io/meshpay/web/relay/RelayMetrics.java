package io.meshpay.web.relay;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** The relay's metrics. Every series exists from the start, so that rates see its first event. */
final class RelayMetrics {
  private static final String PREFIX = "meshpay.web.relay.";

  final Counter requests;
  final Counter requestsDropped;
  final Counter responsesDropped;
  final Counter connectionsRefused;
  final Counter linkResets;
  private final MeterRegistry registry;
  private final List<Counter> refused;
  private final List<Counter> closed;
  private final List<Counter> sent;

  RelayMetrics(MeterRegistry registry) {
    this.registry = registry;
    requests = counter("requests", "Requests received from phones");
    requestsDropped = counter("requests.dropped", "Requests dropped because a node is unreachable");
    responsesDropped =
        counter("responses.dropped", "Malformed, oversized or unrequested responses from nodes");
    connectionsRefused = counter("connections.refused", "WebSockets refused at a connection limit");
    linkResets = counter("link.resets", "Links reset because a node stopped responding");
    refused = counters("refused", "Requests refused, by reason", "reason", RelayRefusal.values());
    closed =
        counters(
            "closed", "WebSockets closed by the node, by reason", "reason", CloseReason.values());
    sent = counters("sent", "Requests sent to nodes, by lane", "lane", Lane.values());
  }

  private Counter counter(String name, String description, String... tags) {
    return Counter.builder(PREFIX + name).description(description).tags(tags).register(registry);
  }

  private List<Counter> counters(String name, String description, String label, Enum<?>[] values) {
    return Arrays.stream(values)
        .map(value -> counter(name, description, label, value.name().toLowerCase(Locale.ROOT)))
        .toList();
  }

  /** Registers the gauges, which read the status on the scraping thread. */
  void observe(Supplier<RelayStatus> status) {
    gauge("phones", "Open WebSockets", () -> status.get().phones());
    gauge(
        "requests.in.flight",
        "Requests that wait for a node's response",
        () -> status.get().requestsInFlight());
    gauge("long.polls", "Long polls held for phones", () -> status.get().longPolls());
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    Gauge.builder(PREFIX + name, value).description(description).register(registry);
  }

  void countRefused(RelayRefusal refusal) {
    refused.get(refusal.ordinal()).increment();
  }

  void countClosed(CloseReason reason) {
    closed.get(reason.ordinal()).increment();
  }

  void countSent(Lane lane) {
    sent.get(lane.ordinal()).increment();
  }
}
