package io.meshpay.authority.peer;

import io.meshpay.mesh.fair.FairShare;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Takes requests for {@link Chains} from the transport, so many at a time, and sends the answers.
 */
public final class ChainMessages implements MessageHandler {
  /**
   * The most that one sender gets, a third of the table; more than the air has room for. A client
   * that is refused asks each authority directly.
   */
  static final int UNDER_WAY_MAX = 128;

  private final BiConsumer<ChainRequest, Consumer<Message.Response>> chains;
  private final Consumer<Runnable> answeringThread;
  private final FairShare underWay = new FairShare(3 * UNDER_WAY_MAX);

  /**
   * @param chains is called on the transport's threads
   * @param answeringThread the one that may use links beside these; it may drop a task
   */
  public ChainMessages(
      BiConsumer<ChainRequest, Consumer<Message.Response>> chains,
      Consumer<Runnable> answeringThread) {
    this.chains = chains;
    this.answeringThread = answeringThread;
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    try {
      take(link, (ChainRequest) MessageCodec.decode(buffer, offset, length));
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("a message that was found well formed", e);
    } finally {
      link.completed(1); // It waits for others.
    }
  }

  private void take(Link link, ChainRequest request) {
    Sender sender = Sender.ofLink(link);
    if (!acquire(sender)) {
      send(link, request, Chains.refusal(request, ErrorCode.OVERLOADED, 0));
      return;
    }
    chains.accept(
        request,
        answer -> {
          release(sender);
          answeringThread.accept(() -> send(link, request, answer));
        });
  }

  private synchronized boolean acquire(Sender sender) {
    return underWay.tryAcquire(sender);
  }

  private synchronized void release(Sender sender) {
    underWay.release(sender);
  }

  private static void send(Link link, ChainRequest request, Message.Response answer) {
    byte[] bytes = MessageCodec.encode(answer);
    if (bytes.length > link.messageBytesMax()) {
      bytes =
          MessageCodec.encode(Chains.refusal(request, ErrorCode.MESSAGE_TOO_LARGE, bytes.length));
    }
    link.send(new UnsafeBuffer(bytes), 0, bytes.length);
    link.flush();
  }
}
