package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.GROUP_DIMENSION_BYTES;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.ChangeRequestDecoder;
import io.meshpay.protocol.sbe.ChangeRequestEncoder;
import io.meshpay.protocol.sbe.ChangeResponseDecoder;
import io.meshpay.protocol.sbe.ChangeResponseEncoder;
import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.sbe.ConflictRequestEncoder;
import io.meshpay.protocol.sbe.ConflictResponseDecoder;
import io.meshpay.protocol.sbe.ConflictResponseEncoder;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.LinkRequestEncoder;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import io.meshpay.protocol.sbe.LinkResponseEncoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.ThawRequestDecoder;
import io.meshpay.protocol.sbe.ThawRequestEncoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes and decodes the messages for committee changes and thaws. Each {@code put} method returns
 * the position after the message. The decoders expect bytes that {@link MessageShape} has
 * validated.
 */
final class EpochMessageCodec {
  private EpochMessageCodec() {}

  static int put(LinkRequest request, MutableDirectBuffer buffer, int offset) {
    LinkRequestEncoder encoder =
        new LinkRequestEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    return encoder
        .requestId(request.requestId())
        .epoch(request.epoch())
        .byteOffset(request.offset())
        .limit();
  }

  static int put(LinkResponse response, MutableDirectBuffer buffer, int offset) {
    LinkResponseEncoder encoder =
        new LinkResponseEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    byte[] chunk = response.chunk();
    return encoder
        .requestId(response.requestId())
        .epoch(response.epoch())
        .totalBytes(response.totalBytes())
        .byteOffset(response.offset())
        .putChunk(chunk, 0, chunk.length)
        .limit();
  }

  static int put(ChangeRequest request, MutableDirectBuffer buffer, int offset) {
    ChangeRequestEncoder encoder =
        new ChangeRequestEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    byte[] payload = request.payload();
    return encoder.requestId(request.requestId()).putPayload(payload, 0, payload.length).limit();
  }

  static int put(ChangeResponse response, MutableDirectBuffer buffer, int offset) {
    ChangeResponseEncoder encoder =
        new ChangeResponseEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    byte[] payload = response.payload();
    return encoder.requestId(response.requestId()).putPayload(payload, 0, payload.length).limit();
  }

  static int put(ThawRequest request, MutableDirectBuffer buffer, int offset) {
    ThawRequestEncoder encoder =
        new ThawRequestEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    encoder.requestId(request.requestId()).epoch(request.epoch());
    request.order().encode(buffer, encoder.order().offset());
    return encoder.limit();
  }

  static int put(ConflictRequest request, MutableDirectBuffer buffer, int offset) {
    ConflictRequestEncoder encoder =
        new ConflictRequestEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    request
        .account()
        .copyTo(buffer, encoder.offset() + ConflictRequestEncoder.accountEncodingOffset());
    return encoder.requestId(request.requestId()).limit();
  }

  static int put(ConflictResponse response, MutableDirectBuffer buffer, int offset) {
    ConflictResponseEncoder encoder =
        new ConflictResponseEncoder()
            .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
    response
        .account()
        .copyTo(buffer, encoder.offset() + ConflictResponseEncoder.accountEncodingOffset());
    encoder
        .requestId(response.requestId())
        .nextSequenceNumber(response.nextSequenceNumber())
        .ordersCount(response.orders().size());
    int next = encoder.limit();
    for (Order order : response.orders()) {
      buffer.putByte(next, (byte) order.kind().value());
      next = PendingOrderCodec.encode(order, buffer, next + 1);
    }
    return PendingOrderCodec.encode(response.thaw(), buffer, next);
  }

  static LinkRequest linkRequest(DirectBuffer buffer, int offset) {
    LinkRequestDecoder decoder =
        new LinkRequestDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return new LinkRequest(decoder.requestId(), decoder.epoch(), (int) decoder.byteOffset());
  }

  static LinkResponse linkResponse(DirectBuffer buffer, int offset) {
    LinkResponseDecoder decoder =
        new LinkResponseDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return new LinkResponse(
        decoder.requestId(),
        decoder.epoch(),
        (int) decoder.totalBytes(),
        (int) decoder.byteOffset(),
        varData(buffer, decoder.limit()));
  }

  static ChangeRequest changeRequest(DirectBuffer buffer, int offset) {
    ChangeRequestDecoder decoder =
        new ChangeRequestDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return new ChangeRequest(decoder.requestId(), varData(buffer, decoder.limit()));
  }

  static ChangeResponse changeResponse(DirectBuffer buffer, int offset) {
    ChangeResponseDecoder decoder =
        new ChangeResponseDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return new ChangeResponse(decoder.requestId(), varData(buffer, decoder.limit()));
  }

  static ThawRequest thawRequest(DirectBuffer buffer, int offset) {
    ThawRequestDecoder decoder =
        new ThawRequestDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return new ThawRequest(
        decoder.requestId(), decoder.epoch(), ThawOrder.read(buffer, decoder.order().offset()));
  }

  static ConflictRequest conflictRequest(DirectBuffer buffer, int offset) {
    ConflictRequestDecoder decoder =
        new ConflictRequestDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return new ConflictRequest(
        decoder.requestId(),
        PublicKey.read(buffer, decoder.offset() + ConflictRequestDecoder.accountEncodingOffset()));
  }

  static ConflictResponse conflictResponse(DirectBuffer buffer, int offset) {
    ConflictResponseDecoder decoder =
        new ConflictResponseDecoder()
            .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    int count = Layout.groupCount(buffer, decoder.limit());
    int next = decoder.limit() + GROUP_DIMENSION_BYTES;
    List<Order> orders = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      OrderKind kind = OrderKind.get(buffer.getByte(next));
      int order = next + 1 + VAR_DATA_LENGTH_BYTES;
      orders.add(Order.read(kind, buffer, order));
      next = order + Order.bytes(kind);
    }
    boolean hasThaw = Layout.unsignedShort(buffer, next) > 0;
    return new ConflictResponse(
        decoder.requestId(),
        PublicKey.read(buffer, decoder.offset() + ConflictResponseDecoder.accountEncodingOffset()),
        decoder.nextSequenceNumber(),
        orders,
        hasThaw ? ThawOrder.read(buffer, next + VAR_DATA_LENGTH_BYTES) : null);
  }

  private static byte[] varData(DirectBuffer buffer, int position) {
    byte[] bytes = new byte[Layout.unsignedShort(buffer, position)];
    buffer.getBytes(position + VAR_DATA_LENGTH_BYTES, bytes);
    return bytes;
  }
}
