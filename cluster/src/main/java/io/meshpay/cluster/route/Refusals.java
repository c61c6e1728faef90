package io.meshpay.cluster.route;

import io.meshpay.pipeline.request.ErrorResponseWriter;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.GossipDecoder;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.PeerDiscoveryDecoder;
import io.meshpay.protocol.transport.Link;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** Sends the router's own ERROR responses, in the form that a single machine uses. Thread-safe. */
final class Refusals {
  /**
   * The answer to a frame that cannot reach its leader. Released clients and peers repeat any
   * request after this code, and none takes it as proof that the request had no effect.
   */
  static final ErrorCode RETRY = ErrorCode.OVERLOADED;

  private static final ThreadLocal<ErrorResponseWriter> WRITERS =
      ThreadLocal.withInitial(ErrorResponseWriter::new);

  private Refusals() {}

  /** Answers and completes a frame. An error is never answered, or it could bounce forever. */
  static void refuse(
      Link link, DirectBuffer buffer, int offset, int length, ErrorCode code, long detail) {
    int template = template(buffer, offset, length);
    boolean hasId = hasRequestId(template, length);
    if (template != ErrorDecoder.TEMPLATE_ID && (hasId || code != RETRY)) {
      send(link, hasId ? requestId(buffer, offset) : 0, template, code, detail);
      link.flush();
    }
    link.completed(1);
  }

  static void send(Link link, long requestId, int template, ErrorCode code, long detail) {
    WRITERS.get().send(link, requestId, template, code, detail);
  }

  /** Returns the template id of untrusted bytes, or 0 if they are too short. */
  static int template(DirectBuffer buffer, int offset, int length) {
    return length < Layout.HEADER_BYTES
        ? 0
        : Layout.unsignedShort(buffer, offset + MessageHeaderDecoder.templateIdEncodingOffset());
  }

  static boolean hasRequestId(int template, int length) {
    return length >= MessageShape.REQUEST_ID_OFFSET + Long.BYTES
        && template != PeerDiscoveryDecoder.TEMPLATE_ID
        && template != HeartbeatDecoder.TEMPLATE_ID
        && template != GossipDecoder.TEMPLATE_ID;
  }

  static long requestId(DirectBuffer buffer, int offset) {
    return buffer.getLong(offset + MessageShape.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }
}
