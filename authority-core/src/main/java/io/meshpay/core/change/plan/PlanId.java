package io.meshpay.core.change.plan;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The part of a plan that approvals and ballots refer to. It lets a member authenticate the
 * coordinator before it has received the plan. Plans with a higher serial supersede others, and the
 * digest breaks ties.
 */
public record PlanId(long serial, Digest digest, PublicKey coordinator)
    implements Comparable<PlanId> {
  private static final Comparator<PlanId> ORDER =
      Comparator.comparingLong(PlanId::serial)
          .thenComparing(id -> id.digest.toBytes(), Arrays::compareUnsigned)
          .thenComparing(id -> id.coordinator.toBytes(), Arrays::compareUnsigned);

  public static PlanId read(FieldReader in) {
    return new PlanId(in.i64(), in.digest(), in.key());
  }

  public void write(FieldWriter out) {
    out.i64(serial).fixed(digest).fixed(coordinator);
  }

  @Override
  public int compareTo(PlanId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return "plan " + serial + " (" + digest.toHex().substring(0, 8) + ")";
  }
}
