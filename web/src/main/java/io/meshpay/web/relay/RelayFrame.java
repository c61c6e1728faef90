package io.meshpay.web.relay;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageShape;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The layout of a WebSocket message: a node address (u16) followed by one protocol message. The low
 * byte of the address is a node index. The high byte names the epoch to which that index refers,
 * because a committee change can give it to another node.
 */
final class RelayFrame {
  static final int NODE_BYTES = Short.BYTES;
  private static final int TEMPLATE_OFFSET = 2;

  private RelayFrame() {}

  /** Returns the address of a node of this committee. In the genesis epoch, it equals the index. */
  static int address(Committee committee, int node) {
    return Byte.toUnsignedInt((byte) (committee.epoch() - committee.genesisEpoch())) << Byte.SIZE
        | node;
  }

  /** Returns the node index in an address. */
  static int node(int address) {
    return Byte.toUnsignedInt((byte) address);
  }

  static byte[] of(int address, byte[] message) {
    byte[] frame = new byte[NODE_BYTES + message.length];
    Buffers.of(frame).putShort(0, (short) address, ByteOrder.LITTLE_ENDIAN);
    System.arraycopy(message, 0, frame, NODE_BYTES, message.length);
    return frame;
  }

  static byte[] of(int address, Message message) {
    return of(address, MessageCodec.encode(message));
  }

  static int address(byte[] frame) {
    return Layout.unsignedShort(Buffers.of(frame), 0);
  }

  static byte[] message(byte[] frame) {
    return Arrays.copyOfRange(frame, NODE_BYTES, frame.length);
  }

  /** Decodes a message from a node that has passed {@link MessageShape#check}. */
  static Message decodeValidated(byte[] message) {
    try {
      return MessageCodec.decode(Buffers.of(message), 0, message.length);
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("cannot decode a message that passed validation", e);
    }
  }

  /** Returns the request id of any bytes, or 0 if they are too short to have one. */
  static long requestId(byte[] message) {
    return message.length < MessageShape.REQUEST_ID_OFFSET + Long.BYTES
        ? 0
        : Buffers.of(message).getLong(MessageShape.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Builds the ERROR for any bytes; see "Fields echoed in an ERROR" in docs/spec/errors.md. */
  static ErrorMessage error(byte[] message, ErrorCode code, long detail) {
    int template =
        message.length < Layout.HEADER_BYTES
            ? 0
            : Layout.unsignedShort(Buffers.of(message), TEMPLATE_OFFSET);
    return new ErrorMessage(requestId(message), code, template, detail);
  }
}
