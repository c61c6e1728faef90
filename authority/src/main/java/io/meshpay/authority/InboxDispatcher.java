package io.meshpay.authority;

import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.authority.peer.PeerMessageHandler;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.message.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Queues the peers' messages in a {@link PeerInbox}, and delivers them on the event loop in bounded
 * batches. Thread-safe.
 */
final class InboxDispatcher {
  /** Each delivery takes about 0.1 ms, and clients share this event loop. */
  private static final int DELIVERIES_PER_TURN = 32;

  private final PeerInbox inbox;
  private final Consumer<Runnable> eventLoop;
  private final AtomicBoolean isDeliveryScheduled = new AtomicBoolean();
  private final AtomicLong gossipDropped = new AtomicLong();

  InboxDispatcher(PeerInbox inbox, Consumer<Runnable> eventLoop) {
    this.inbox = inbox;
    this.eventLoop = eventLoop;
  }

  /** Returns the handler for the heartbeats and gossip of an epoch. */
  MessageHandler handler(long epoch) {
    return new PeerMessageHandler(
        epoch,
        (link, beat) -> {
          if (inbox.offerHeartbeat(link, beat)) {
            scheduleDelivery();
          }
        },
        (link, gossip) -> {
          if (inbox.offerGossip(link, gossip)) {
            scheduleDelivery();
          } else {
            countGossipDropped(1);
          }
        });
  }

  void onResponse(int authority, Message.Response response) {
    if (inbox.offerResponse(authority, response)) {
      scheduleDelivery();
    }
  }

  void countGossipDropped(long count) {
    gossipDropped.addAndGet(count);
  }

  /** Returns how much gossip was dropped since the last call. */
  long takeGossipDropped() {
    return gossipDropped.getAndSet(0);
  }

  private void scheduleDelivery() {
    if (isDeliveryScheduled.compareAndSet(false, true)) {
      eventLoop.accept(this::deliver);
    }
  }

  private void deliver() {
    isDeliveryScheduled.set(false);
    for (int delivered = 0; delivered < DELIVERIES_PER_TURN; delivered++) {
      if (!inbox.deliverNext()) {
        return;
      }
    }
    scheduleDelivery();
  }
}
