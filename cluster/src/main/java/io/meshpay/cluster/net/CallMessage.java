package io.meshpay.cluster.net;

import java.net.ProtocolException;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A request or a response of a call: the call's id (i64), a code (u8) and the body.
 *
 * @param code in a request, the ordinal of the service; in a response, {@link #SUCCEEDED} or {@link
 *     #FAILED}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and copying 8 MiB would be wasteful
record CallMessage(long id, int code, byte[] body) {
  static final int SUCCEEDED = 0;

  /** The body is the failure's message in UTF-8. */
  static final int FAILED = 1;

  /** The limit on unwritten bytes in each direction of a connection. */
  static final int QUEUED_BYTES_MAX = 8 * MachineCalls.MESSAGE_BYTES_MAX;

  private static final int HEADER_BYTES = Long.BYTES + 1;

  /** Returns false if the connection is closed or its queue is full. */
  boolean sendOn(MachineStreams.Stream stream) {
    UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_BYTES]);
    header.putLong(0, id, ByteOrder.LITTLE_ENDIAN);
    header.putByte(Long.BYTES, (byte) code);
    boolean isQueued =
        stream.send(header, HEADER_BYTES, new UnsafeBuffer(body), 0, body.length, QUEUED_BYTES_MAX);
    stream.flush();
    return isQueued;
  }

  static CallMessage decode(DirectBuffer buffer, int offset, int length) throws ProtocolException {
    if (length < HEADER_BYTES) {
      throw new ProtocolException("the header of a call is truncated");
    }
    byte[] body = new byte[length - HEADER_BYTES];
    buffer.getBytes(offset + HEADER_BYTES, body);
    return new CallMessage(
        buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN),
        Byte.toUnsignedInt(buffer.getByte(offset + Long.BYTES)),
        body);
  }
}
