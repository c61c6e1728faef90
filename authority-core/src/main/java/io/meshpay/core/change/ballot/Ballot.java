package io.meshpay.core.change.ballot;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.plan.PlanId;
import io.meshpay.protocol.value.Digest;

/** One attempt of a coordinator to complete a change. Ballots are ordered by plan, then attempt. */
public record Ballot(PlanId plan, long attempt) implements Comparable<Ballot> {
  /** Returns the digest by which seals and links name this ballot. */
  public Digest digest() {
    return BlobId.sha256(encoded().toBytes());
  }

  @Override
  public int compareTo(Ballot other) {
    int order = plan.compareTo(other.plan);
    return order != 0 ? order : Long.compare(attempt, other.attempt);
  }

  public boolean isAbove(Ballot other) {
    return compareTo(other) > 0;
  }

  public static Ballot read(FieldReader in) {
    return new Ballot(PlanId.read(in), in.i64());
  }

  public void write(FieldWriter out) {
    plan.write(out);
    out.i64(attempt);
  }

  FieldWriter encoded() {
    FieldWriter out = new FieldWriter();
    write(out);
    return out;
  }
}
