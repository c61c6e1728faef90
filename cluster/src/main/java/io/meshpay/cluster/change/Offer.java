package io.meshpay.cluster.change;

import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;

/**
 * An approval that one machine has signed, with the shape of the next epoch. The primary publishes
 * it to the coordinator once the machines have it.
 *
 * <p>Every offer has a next key of its own, and is written once, before that key is stored
 * anywhere. The sealed committee names exactly one key of this member. All machines therefore
 * derive the same shape from it, even if operators approved on several machines at once.
 */
record Offer(ChangePlan plan, Approval approval, Shape shape) {
  Offer {
    FieldReader.require(approval.plan().equals(plan.id()), "the approval is of another plan");
  }

  /** Identifies the offer by its next key, or by its plan if the member leaves. */
  Digest id() {
    PublicKey next = approval.nextKey();
    return next == null ? plan.digest() : Digest.of(next.toBytes());
  }

  static Offer read(FieldReader in) {
    return new Offer(ChangePlan.read(in), Approval.read(in), Shape.read(in));
  }

  FieldWriter write(FieldWriter out) {
    plan.write(out);
    approval.write(out);
    return shape.write(out);
  }
}
