package io.meshpay.cluster.route;

import io.meshpay.pipeline.admission.RequestOrigin;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;

/** The receivers of a shard's leader, one for each {@link RequestOrigin}. */
public record ShardReceivers(
    FrameReceiver client, FrameReceiver catchUp, FrameReceiver coordinator) {
  FrameReceiver of(RequestOrigin origin) {
    return switch (origin) {
      case CLIENT -> client;
      case CATCH_UP -> catchUp;
      case COORDINATOR -> coordinator;
    };
  }

  void onClosed(Link link) {
    client.onClosed(link);
    catchUp.onClosed(link);
    coordinator.onClosed(link);
  }
}
