package io.meshpay.web.status;

import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.FunctionCounters;
import io.meshpay.node.tls.CertificateStatus;
import io.meshpay.web.relay.RelayStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The metrics of the web node itself. The relay and the desk API register their own. */
public final class WebMetrics {
  /** What happened to an HTTP request. */
  public enum Outcome {
    FILE,
    RELAY,
    DESK,
    TILL,
    CARD,
    WALLET,
    CONSOLE,
    FOREIGN_ORIGIN,
    NOT_FOUND,
    WRONG_METHOD
  }

  private final MeterRegistry registry;
  private final Map<Outcome, Counter> requests = new EnumMap<>(Outcome.class);
  private final List<Gauge> links = new ArrayList<>();

  public WebMetrics(MeterRegistry registry) {
    this.registry = registry;
    for (Outcome outcome : Outcome.values()) {
      requests.put(
          outcome,
          Counter.builder("meshpay.web.http.requests")
              .description("HTTP requests of phones, by route or reason for refusal")
              .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
  }

  public void count(Outcome outcome) {
    Objects.requireNonNull(requests.get(outcome)).increment();
  }

  /** Registers the node's identity and state, and the connections of its server for phones. */
  public void watchNode(boolean isDemo, Supplier<WebState> state, NodeHttpServer server) {
    Gauge.builder("meshpay.web.info", () -> 1)
        .description("Always 1; the labels describe the web node")
        .tags("version", BuildVersion.number(), "demo", Boolean.toString(isDemo))
        .register(registry);
    for (WebState each : WebState.values()) {
      Gauge.builder("meshpay.web.state", () -> state.get() == each ? 1 : 0)
          .description("1 for the web node's current state, 0 for the others")
          .tag("state", each.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    Gauge.builder("meshpay.web.http.connections", server::openConnections)
        .description("Open HTTP connections of phones, with TLS handshakes and without WebSockets")
        .register(registry);
    FunctionCounters.builder("meshpay.web.http.connections.refused", server::refusedConnections)
        .description("Connections closed because of a connection limit or the memory budget")
        .register(registry);
    FunctionCounters.builder("meshpay.web.http.connections.timed.out", server::timedOutConnections)
        .description(
            "Connections closed because a request or WebSocket message did not end in time")
        .register(registry);
    Gauge.builder("meshpay.web.http.buffered", server::bufferedBytes)
        .description("Memory held for the input and output of all phones' connections")
        .baseUnit("bytes")
        .register(registry);
  }

  /** Registers the reachability of the current committee's nodes, in place of any earlier ones. */
  public void watchLinks(Supplier<RelayStatus> relay) {
    links.forEach(registry::remove);
    links.clear();
    for (String name : relay.get().reachableByName().keySet()) {
      links.add(
          Gauge.builder(
                  "meshpay.web.node.reachable",
                  () -> relay.get().reachableByName().getOrDefault(name, false) ? 1 : 0)
              .description("1 while the relay is connected to this authority or gateway")
              .tag("node", name)
              .register(registry));
    }
  }

  /** Registers the metrics of a node that serves HTTPS. */
  public void watchCertificate(Supplier<CertificateStatus> certificate) {
    Gauge.builder(
            "meshpay.web.certificate.expiry.timestamp",
            () -> certificate.get().expiry().getEpochSecond())
        .description("When the TLS certificate in use expires, as Unix time")
        .baseUnit("seconds")
        .register(registry);
    Gauge.builder(
            "meshpay.web.certificate.reload.failing",
            () -> certificate.get().reloadProblem().isEmpty() ? 0 : 1)
        .description("1 while the certificate and key on disk are unusable")
        .register(registry);
  }
}
