package io.meshpay.site.forwarding;

import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.api.ApiServer.Call;
import io.meshpay.web.relay.TokenBucket;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * Forwards {@code POST /api/card/NAME} to the gateway's {@code /till/card-NAME}, and likewise for
 * {@code wallet}. The only credential is the card's code or the wallet's signature in the body.
 * Each source address has a rate limit. The gateway limits wrong stub codes for each card.
 */
public final class VisitorApi implements AutoCloseable {
  private static final int REQUESTS_PER_SECOND = 1;
  private static final int BURST_REQUESTS = 20;
  private static final int SOURCES_MAX = 10_000;
  private static final int BODY_BYTES_MAX = 1_024;

  private final String name;
  private final Forwarder forwarder;
  private final ApiServer server;

  /** By source address, least recently used first. */
  private final SequencedMap<String, TokenBucket> rates = new LinkedHashMap<>();

  /**
   * @param forwarder has the slots that all visitors share, and no till uses
   */
  public VisitorApi(
      String name, List<String> operations, Forwarder forwarder, MeterRegistry registry) {
    this.name = name;
    this.forwarder = forwarder;
    server = new ApiServer(name, operations, BODY_BYTES_MAX, _ -> null, this::forward, registry);
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    String source = NodeHttpServer.source(request);
    server.serve(request, _ -> source);
  }

  private JsonNode forward(Call call) throws ApiRefusal, IOException, InterruptedException {
    if (!isWithinRate(call.caller())) {
      throw new ApiRefusal(
          429, "OVERLOADED", "too many requests from this address; repeat this one later");
    }
    return forwarder.forwardInTurn(name + "-" + call.operation(), "", call.body());
  }

  private synchronized boolean isWithinRate(String source) {
    long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    TokenBucket rate = rates.remove(source);
    if (rate == null) {
      rate = new TokenBucket(REQUESTS_PER_SECOND, BURST_REQUESTS, nowMillis);
    }
    rates.put(source, rate);
    if (rates.size() > SOURCES_MAX) {
      rates.pollFirstEntry();
    }
    return rate.tryTake(nowMillis);
  }

  /** Lets running requests finish. The connection stays open. */
  @Override
  public void close() {
    server.close();
  }
}
