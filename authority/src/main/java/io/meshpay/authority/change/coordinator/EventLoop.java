package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.net.Requests;
import java.util.function.BooleanSupplier;

/** Runs requests and timers on the calling thread while it waits for a condition. */
final class EventLoop {
  private final ChangeNetwork network;
  private final Requests requests;

  EventLoop(ChangeNetwork network) {
    this.network = network;
    requests = new Requests(network, network::nowMicros);
  }

  Requests requests() {
    return requests;
  }

  long nowMicros() {
    return network.nowMicros();
  }

  /** Returns whether the condition was met before the deadline. */
  boolean awaitUntil(BooleanSupplier condition, long deadlineMicros) throws InterruptedException {
    while (true) {
      long dueMicros = requests.tick();
      if (condition.getAsBoolean()) {
        return true;
      }
      if (nowMicros() >= deadlineMicros) {
        return false;
      }
      ChangeNetwork.Reply reply = network.receive(Math.min(dueMicros, deadlineMicros));
      if (reply != null) {
        requests.onResponse(reply.from(), reply.response());
      }
    }
  }

  /** Returns whether the condition was met within the given time. */
  boolean await(BooleanSupplier condition, long micros) throws InterruptedException {
    return awaitUntil(condition, nowMicros() + micros);
  }
}
