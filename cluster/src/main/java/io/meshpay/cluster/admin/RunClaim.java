package io.meshpay.cluster.admin;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.util.regex.Pattern;

/**
 * A machine's request to the STATUS service, which identifies the data that it is running on. The
 * response is a {@link Verdict} byte, the highest generation known for the machine as an i64, and
 * the {@link MachineStatus}.
 *
 * @param machine the machine's id
 * @param incarnation from the machine's identity file
 * @param generation orders the machine's incarnations; 0 for the first one, and for a replacement
 *     until it is admitted
 * @param run a random number that identifies this opening of the data
 * @param firstCount the count that the data had when it was opened
 * @param count the count that is durable now
 */
public record RunClaim(
    int machine, String incarnation, long generation, long run, long firstCount, long count) {
  private static final Pattern INCARNATION = Pattern.compile("[0-9a-f]{0,16}");

  /** Another machine's assessment of a claim. The ordinal is sent on the wire. */
  public enum Verdict {
    ACCEPTED,
    /** Another run of the same machine had reached a higher count than this run's data. */
    OLDER_COPY,
    /** The machine has been replaced since. */
    REPLACED
  }

  public byte[] toBytes() {
    return new FieldWriter()
        .i32(machine)
        .text(incarnation)
        .i64(generation)
        .i64(run)
        .i64(firstCount)
        .i64(count)
        .toBytes();
  }

  public static RunClaim parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "run claim",
        in -> {
          RunClaim claim =
              new RunClaim(in.i32(), in.text(), in.i64(), in.i64(), in.i64(), in.i64());
          FieldReader.require(
              INCARNATION.matcher(claim.incarnation).matches(), "its incarnation is invalid");
          return claim;
        });
  }
}
