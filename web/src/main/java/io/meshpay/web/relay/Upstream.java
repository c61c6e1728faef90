package io.meshpay.web.relay;

import io.meshpay.mesh.fair.FairQueue;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.committee.Committee;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes the requests of all phones onto the link to one node. Each {@link Lane} sends a
 * window of requests and queues the rest fairly. Not thread-safe.
 *
 * <p>A request id stays reserved until its response arrives or the connection ends, even if its
 * phone has left. A response can therefore reach only the sender of the request. For the same
 * reason, an overdue request resets the connection instead of expiring.
 */
final class Upstream {
  /** The port to the connections. */
  interface Links {
    void send(int node, byte[] message);

    /** Abandons the connection, delivers none of its responses, and opens another. */
    void reset(int node);

    /** Abandons all connections in the same way, and opens those to the nodes of a later epoch. */
    void switchTo(Committee committee);

    /** Asks the nodes soon whether a later epoch has begun. The rate of such polls is limited. */
    void suspectChange();
  }

  static final long RESPONSE_MILLIS_MAX = 15_000;

  private final int node;
  private final int queuedMax;
  private final Links links;
  private final LongSupplier milliClock;
  private final RelayMetrics metrics;
  private final Map<Long, Exchange> exchanges = new LinkedHashMap<>();
  private final List<FairQueue<Exchange>> queues = new ArrayList<>();
  private final int[] sent = new int[Lane.values().length];
  private boolean isConnected;

  /**
   * Creates a disconnected upstream.
   *
   * @param queuedMax the capacity of each lane's queue
   */
  Upstream(int node, int queuedMax, Links links, LongSupplier milliClock, RelayMetrics metrics) {
    this.node = node;
    this.queuedMax = queuedMax;
    this.links = links;
    this.milliClock = milliClock;
    this.metrics = metrics;
    resetLanes();
  }

  private void resetLanes() {
    Arrays.fill(sent, 0);
    queues.clear();
    for (int i = 0; i < sent.length; i++) {
      queues.add(new FairQueue<>(queuedMax, 0));
    }
  }

  boolean isConnected() {
    return isConnected;
  }

  /** Returns whether this sender already awaits the response to exactly this request. */
  boolean isPending(Sender sender, byte[] request) {
    Exchange pending = exchanges.get(RelayFrame.requestId(request));
    return pending != null
        && pending.sender.equals(sender)
        && Arrays.equals(pending.request, request);
  }

  /** Sends or queues a request on a connected link. Returns the reason for refusing it, or null. */
  @Nullable RelayRefusal submit(Exchange exchange) {
    if (exchanges.containsKey(exchange.requestId)) {
      return RelayRefusal.ID_IN_USE;
    }
    if (!queues.get(exchange.lane.ordinal()).offer(exchange.sender, exchange)) {
      return RelayRefusal.QUEUE_FULL;
    }
    exchanges.put(exchange.requestId, exchange);
    sendNext(exchange.lane);
    return null;
  }

  private void sendNext(Lane lane) {
    Exchange next = sent[lane.ordinal()] < lane.window() ? queues.get(lane.ordinal()).poll() : null;
    if (next != null) {
      sent[lane.ordinal()]++;
      next.isSent = true;
      next.sentAtMillis = milliClock.getAsLong();
      metrics.countSent(next.lane);
      links.send(node, next.request);
    }
  }

  /** Delivers a well-formed response. Returns false if no sent request has its id. */
  boolean onResponse(byte[] response) {
    Exchange exchange = exchanges.get(RelayFrame.requestId(response));
    if (exchange == null || !exchange.isSent) {
      return false;
    }
    exchanges.remove(exchange.requestId);
    sent[exchange.lane.ordinal()]--;
    sendNext(exchange.lane);
    exchange.listener.onEnded(response);
    return true;
  }

  /** Returns whether the node has left a request unanswered for too long. */
  boolean isStalled() {
    long nowMillis = milliClock.getAsLong();
    for (Exchange exchange : exchanges.values()) {
      long waitMillis = exchange.lane == Lane.LONG_POLL ? ArrivalHub.LONG_POLL_MILLIS : 0;
      if (exchange.isSent && nowMillis - exchange.sentAtMillis > waitMillis + RESPONSE_MILLIS_MAX) {
        return true;
      }
    }
    return false;
  }

  void onConnected() {
    isConnected = true;
  }

  /** Ends all requests without a response. Their phones resend them. */
  void onDisconnected() {
    isConnected = false;
    List<Exchange> lost = List.copyOf(exchanges.values());
    exchanges.clear();
    resetLanes();
    lost.forEach(exchange -> exchange.listener.onEnded(null));
  }
}
