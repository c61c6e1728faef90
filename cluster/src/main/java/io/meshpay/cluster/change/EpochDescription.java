package io.meshpay.cluster.change;

import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.state.epoch.EpochState;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What a machine needs to store an epoch, apart from its opening and state.
 *
 * @param committeeJson the committee file, whose links the receiver verifies
 * @param seat null if the cluster is not a member of the epoch
 * @param end the end of the epoch that the receiver is leaving, if its history is complete
 */
record EpochDescription(String committeeJson, @Nullable Seat seat, @Nullable EpochEnd end) {
  /**
   * The cluster's membership in an epoch.
   *
   * @param keyDocument the content of the key file, which is encrypted if the member's key is;
   *     empty in the genesis epoch, and from a machine that the epoch has removed
   * @param openingBytes 0 in the genesis epoch, like {@code stateBytes}
   */
  record Seat(Shape shape, String keyDocument, int openingBytes, int stateBytes) {
    Seat {

      FieldReader.require(
          Math.max(openingBytes, stateBytes) <= EpochState.BYTES_MAX, "a file is too long");
    }

    /** Omits the key, so that it cannot reach a log. */
    @Override
    public String toString() {
      return "Seat[" + shape + "]";
    }
  }

  static EpochDescription read(FieldReader in) {
    return new EpochDescription(
        readText(in),
        in.optional(from -> new Seat(Shape.read(from), readText(from), from.i32(), from.i32())),
        in.optional(EpochEnd::parse));
  }

  static String readText(FieldReader in) {
    return new String(in.bytes(), StandardCharsets.UTF_8);
  }

  byte[] toBytes() {
    return new FieldWriter()
        .text(committeeJson)
        .optional(
            seat,
            (own, out) ->
                own.shape
                    .write(out)
                    .text(own.keyDocument)
                    .i32(own.openingBytes)
                    .i32(own.stateBytes))
        .optional(end, EpochEnd::write)
        .toBytes();
  }
}
