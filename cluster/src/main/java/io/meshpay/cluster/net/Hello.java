package io.meshpay.cluster.net;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;

/**
 * The first message in each direction. Its first two bytes are the range of protocol versions that
 * the sender supports, and keep that meaning in all versions. Two sides can communicate if their
 * ranges overlap, so a release that adds a version keeps the previous one for rolling upgrades. It
 * adds its fields to the extension at the end, which older releases skip.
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
        .bytes(new byte[0])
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
    Handshake handshake =
        new Handshake(
            text(in),
            text(in),
            in.i32() + Handshake.COMMAND,
            in.optional(epoch -> new Handshake.Epoch(epoch.i64(), epoch.i32(), epoch.key())));
    var _ = in.bytes();
    return new Hello(min, max, lane, handshake);
  }

  /** A layout may be longer than {@link FieldReader#text} allows. */
  private static String text(FieldReader in) {
    return new String(in.bytes(), StandardCharsets.UTF_8);
  }
}
