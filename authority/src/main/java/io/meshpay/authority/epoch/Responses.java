package io.meshpay.authority.epoch;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Decodes and answers single requests on a link's event loop. */
final class Responses {
  private Responses() {}

  /** Decodes a message that the routing table has validated. */
  static Message decode(DirectBuffer buffer, int offset, int length) {
    try {
      return MessageCodec.decode(buffer, offset, length);
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("cannot decode a message that passed validation", e);
    }
  }

  static ErrorMessage refusal(Message.Request request, ErrorCode code) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), 0);
  }

  /** Sends the response, or an error if it exceeds the link's limit, and completes the request. */
  static void send(Link link, Message.Request request, Message.Response response) {
    byte[] bytes = MessageCodec.encode(response);
    if (bytes.length > link.messageBytesMax()) {
      bytes =
          MessageCodec.encode(
              new ErrorMessage(
                  request.requestId(),
                  ErrorCode.MESSAGE_TOO_LARGE,
                  request.templateId(),
                  bytes.length));
    }
    link.send(new UnsafeBuffer(bytes), 0, bytes.length);
    link.flush();
    link.completed(1);
  }
}
