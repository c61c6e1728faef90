package io.meshpay.cluster.route;

import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;

/** The link of a single request that a service of this machine submits. Thread-safe. */
final class SubmittedRequest implements Link {
  private final int messageBytesMax;
  private final CompletableFuture<Message.Response> response = new CompletableFuture<>();
  private final Message.Response unanswered;

  /**
   * @param unanswered the result if the request is completed without a response
   */
  SubmittedRequest(int messageBytesMax, Message.Response unanswered) {
    this.messageBytesMax = messageBytesMax;
    this.unanswered = unanswered;
  }

  CompletableFuture<Message.Response> response() {
    return response;
  }

  @Override
  public int messageBytesMax() {
    return messageBytesMax;
  }

  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    try {
      response.complete((Message.Response) MessageCodec.decode(buffer, offset, length));
    } catch (MalformedMessageException e) {
      response.completeExceptionally(e);
    }
  }

  @Override
  public void flush() {}

  @Override
  public void completed(int frames) {
    response.complete(unanswered);
  }
}
