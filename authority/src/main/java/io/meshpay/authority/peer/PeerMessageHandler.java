package io.meshpay.authority.peer;

import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decodes incoming heartbeats and gossip and passes them to callbacks. Its only response is
 * WRONG_EPOCH to a heartbeat of an earlier epoch, so that a member that was down during a change
 * learns of it. It never responds to a datagram, so these messages cannot be used for reflection
 * attacks.
 */
public final class PeerMessageHandler implements MessageHandler {
  private final long epoch;
  private final BiConsumer<Link, Heartbeat> onHeartbeat;
  private final BiConsumer<Link, Gossip> onGossip;

  /** Creates a handler. Both callbacks run on the transport's threads. */
  public PeerMessageHandler(
      long epoch, BiConsumer<Link, Heartbeat> onHeartbeat, BiConsumer<Link, Gossip> onGossip) {
    this.epoch = epoch;
    this.onHeartbeat = onHeartbeat;
    this.onGossip = onGossip;
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    try {
      switch (MessageCodec.decode(buffer, offset, length)) {
        case Heartbeat beat when beat.epoch() < epoch && link.isConnection() -> refuse(link, beat);
        case Heartbeat beat -> onHeartbeat.accept(link, beat);
        case Gossip gossip -> onGossip.accept(link, gossip);
        default -> {} // The frame table routes no other message type here.
      }
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("cannot decode a message that passed validation", e);
    } finally {
      link.completed(1);
    }
  }

  private void refuse(Link link, Heartbeat beat) {
    byte[] error =
        MessageCodec.encode(new ErrorMessage(0, ErrorCode.WRONG_EPOCH, beat.templateId(), epoch));
    link.send(new UnsafeBuffer(error), 0, error.length);
    link.flush();
  }
}
