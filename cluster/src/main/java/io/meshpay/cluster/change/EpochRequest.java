package io.meshpay.cluster.change;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import org.jspecify.annotations.Nullable;

/**
 * A request of the EPOCHS service.
 *
 * @param epoch for DESCRIBE, the caller's epoch; for OPENING and STATE, the described epoch
 * @param offset for OPENING and STATE
 * @param offer for OFFER
 */
record EpochRequest(Kind kind, long epoch, int offset, @Nullable Digest offer) {
  /** The position is the wire code. */
  enum Kind {
    /** Returns the {@link Inventory}. */
    INVENTORY,
    /** Announces that the caller's inventory has changed. The response is empty. */
    WAKE,
    /** Returns an {@link Offer} and the content of its key file. */
    OFFER,
    /** Returns the {@link EpochDescription} of the newest stored epoch. */
    DESCRIBE,
    /** Returns a piece of an epoch's opening. */
    OPENING,
    /** Returns a piece of an epoch's initial state. */
    STATE
  }

  static EpochRequest of(Kind kind) {
    return new EpochRequest(kind, 0, 0, null);
  }

  static EpochRequest read(FieldReader in) {
    return new EpochRequest(
        in.oneOf(Kind.values()), in.i64(), in.i32(), in.optional(FieldReader::digest));
  }

  @SuppressWarnings("EnumOrdinal") // The position is the wire code.
  byte[] toBytes() {
    return new FieldWriter()
        .u8(kind.ordinal())
        .i64(epoch)
        .i32(offset)
        .optional(offer, (id, out) -> out.fixed(id))
        .toBytes();
  }
}
