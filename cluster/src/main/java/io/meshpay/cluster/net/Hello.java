package io.meshpay.cluster.net;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The first message in each direction. Its first two bytes are the range of protocol versions that
 * the sender supports, and keep that meaning in all versions. Two sides can communicate if their
 * ranges overlap, so a release that adds a version keeps the previous one for rolling upgrades. It
 * adds its fields to the extension at the end, which older releases skip. The extension begins with
 * the machine's id, unless that equals its index.
 *
 * @param lane the purpose of the connection, which the connecting side chooses
 */
record Hello(int versionMin, int versionMax, Lane lane, Handshake handshake) {
  static final int VERSION_MIN = 1;
  static final int VERSION_MAX = 1;

  /** Forwarded frames have their own connection, so that large calls do not delay payments. */
  enum Lane {
    CALLS,
    STREAM
  }

  Hello(Lane lane, Handshake handshake) {
    this(VERSION_MIN, VERSION_MAX, lane, handshake);
  }

  byte[] encode() {
    return new FieldWriter()
        .u8(versionMin)
        .u8(versionMax)
        .u8(lane.ordinal())
        .bytes(handshake.clusterId().getBytes(StandardCharsets.UTF_8))
        .bytes(handshake.layout().getBytes(StandardCharsets.UTF_8))
        .i32(handshake.machine() - Handshake.COMMAND)
        .optional(
            handshake.epoch(),
            (epoch, out) -> out.i64(epoch.number()).i32(epoch.shards()).fixed(epoch.memberKey()))
        .bytes(
            handshake.machineId() == handshake.machine()
                ? new byte[0]
                : new FieldWriter().i32(handshake.machineId()).toBytes())
        .toBytes();
  }

  /** Parses a message, and rejects it if this release supports none of its versions. */
  static Hello decode(byte[] bytes) throws ProtocolException {
    if (bytes.length >= 2) {
      int min = Byte.toUnsignedInt(bytes[0]);
      int max = Byte.toUnsignedInt(bytes[1]);
      if (min > VERSION_MAX || max < VERSION_MIN) {
        throw new ProtocolException(
            ("it supports cluster protocol versions %d to %d, but this release supports %d to %d;"
                    + " upgrade the older side, one release at a time")
                .formatted(min, max, VERSION_MIN, VERSION_MAX));
      }
    }
    try {
      return FieldReader.parse(bytes, "handshake", Hello::read);
    } catch (InvalidChangeException e) {
      throw new ProtocolException(e.getMessage());
    }
  }

  private static Hello read(FieldReader in) {
    int min = in.u8();
    int max = in.u8();
    Lane lane = in.oneOf(Lane.values());
    String clusterId = text(in);
    String layout = text(in);
    int machine = in.i32() + Handshake.COMMAND;
    Handshake.Epoch epoch =
        in.optional(each -> new Handshake.Epoch(each.i64(), each.i32(), each.key()));
    ByteBuffer extension = ByteBuffer.wrap(in.bytes()).order(ByteOrder.LITTLE_ENDIAN);
    int machineId = extension.remaining() < Integer.BYTES ? machine : extension.getInt();
    return new Hello(min, max, lane, new Handshake(clusterId, layout, machine, machineId, epoch));
  }

  /** A layout may be longer than {@link FieldReader#text} allows. */
  private static String text(FieldReader in) {
    return new String(in.bytes(), StandardCharsets.UTF_8);
  }
}
