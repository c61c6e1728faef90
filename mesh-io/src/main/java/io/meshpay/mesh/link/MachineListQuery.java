package io.meshpay.mesh.link;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.LinkDownload;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageShape;
import io.vertx.core.Context;
import java.nio.ByteOrder;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.DirectBuffer;

/**
 * Asks one authority for its {@link MachineList} whenever it becomes reachable, until it has sent
 * one. It passes all other events of the link on. Confined to the link's event loop.
 *
 * <p>A machine may still be in the previous epoch, so the question is repeated with backoff. Only
 * the first valid list counts, so a faulty member cannot keep its clients reconnecting.
 */
final class MachineListQuery implements AuthorityLink.Events {
  private static final long RETRY_MILLIS_MIN = 1_000;
  private static final long RETRY_MILLIS_MAX = 60_000;
  private static final int ATTEMPTS_MAX = 8;
  private static final long NO_TIMER = -1;

  /** The pool that owns the link. */
  interface Owner {
    /** Sends a request, unless the link has left the pool. */
    void send(LinkRequest request, boolean overStream);

    void onList(MachineList list);
  }

  private final Committee committee;
  private final int authority;
  private final Context context;
  private final AuthorityLink.Events events;
  private final Owner owner;

  /** Random, because a web node's link also carries the request ids that phones choose. */
  private final long requestId = ThreadLocalRandom.current().nextLong();

  private LinkDownload download = new LinkDownload(MachineList.REQUEST_EPOCH);
  private int attempts;
  private long timer = NO_TIMER;
  private boolean isAwaited;
  private boolean hasList;

  MachineListQuery(
      Committee committee,
      int authority,
      Context context,
      AuthorityLink.Events events,
      Owner owner) {
    this.committee = committee;
    this.authority = authority;
    this.context = context;
    this.events = events;
    this.owner = owner;
  }

  @Override
  public void onReachable(int node) {
    attempts = 0;
    ask();
    events.onReachable(node);
  }

  private void ask() {
    cancelRetry();
    if (hasList || attempts == ATTEMPTS_MAX) {
      return;
    }
    download = new LinkDownload(MachineList.REQUEST_EPOCH);
    long millis = Backoff.doubled(RETRY_MILLIS_MIN, RETRY_MILLIS_MAX, attempts++);
    timer = context.owner().setTimer(millis, _ -> context.runOnContext(_ -> ask()));
    requestChunk();
  }

  private void requestChunk() {
    isAwaited = true;
    // The first attempt may have failed because the response does not fit into a datagram.
    owner.send(download.nextRequest(requestId), attempts > 1);
  }

  private void cancelRetry() {
    if (timer != NO_TIMER) {
      var _ = context.owner().cancelTimer(timer);
      timer = NO_TIMER;
    }
  }

  @Override
  public void onFrame(int node, DirectBuffer buffer, int offset, int length) {
    if (length < MessageShape.REQUEST_ID_OFFSET + Long.BYTES
        || buffer.getLong(offset + MessageShape.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN)
            != requestId) {
      events.onFrame(node, buffer, offset, length);
      return;
    }
    try {
      if (isAwaited && MessageCodec.decode(buffer, offset, length) instanceof LinkResponse chunk) {
        isAwaited = false;
        onChunk(chunk);
      }
    } catch (MalformedMessageException e) {
      events.onMalformed(node);
    }
  }

  private void onChunk(LinkResponse chunk) {
    switch (download.accept(chunk)) {
      case MORE -> requestChunk();
      case COMPLETE -> {
        MachineList list =
            MachineList.verify(committee, authority, download.bytes(), SignatureVerifiers.ready());
        if (list != null) {
          hasList = true;
          cancelRetry();
          owner.onList(list);
        }
      }
      case NONE -> {
        // A single machine that becomes a cluster restarts, and is then asked again.
        if (chunk.epoch() == committee.epoch() && committee.machines(authority).isEmpty()) {
          cancelRetry();
        }
      }
      case IGNORED -> isAwaited = true;
      case INVALID -> {}
    }
  }

  @Override
  public void onConnected(int node) {
    events.onConnected(node);
  }

  @Override
  public void onDisconnected(int node) {
    events.onDisconnected(node);
  }

  @Override
  public void onSessionLost(int node) {
    events.onSessionLost(node);
  }

  @Override
  public void onMalformed(int node) {
    events.onMalformed(node);
  }

  @Override
  public void onExcluded(int node) {
    events.onExcluded(node);
  }

  @Override
  public void onUnsent(int node) {
    events.onUnsent(node);
  }

  @Override
  public void onUnreachable(int node) {
    events.onUnreachable(node);
  }
}
