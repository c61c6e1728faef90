package io.meshpay.core.change.plan;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import org.jspecify.annotations.Nullable;

/**
 * A member's consent to a plan. The member continues to vote until it receives a {@link Mandate}.
 *
 * @param authority the member's index in the current committee
 * @param next the key of a continuing member in the next epoch, or null if it leaves or is replaced
 * @param signature by the member's current key
 */
public record Approval(PlanId plan, int authority, @Nullable NextKey next, Signature signature) {
  /**
   * A continuing member's next key.
   *
   * @param proof the next key's signature, which proves that the member holds it
   */
  public record NextKey(PublicKey key, Signature proof) {}

  /**
   * Approves a plan. Store the next private key durably before the approval is published.
   *
   * @param next required if the member continues, and null otherwise
   */
  public static Approval sign(
      Committee base, ChangePlan plan, Signer current, @Nullable Signer next)
      throws InvalidChangeException {
    plan.validate(base);
    int authority = base.indexOf(current.publicKey());
    if (authority < 0) {
      throw new InvalidChangeException(
          "key " + current.publicKey() + " does not belong to a member of " + base);
    }
    if (plan.continues(base.members().get(authority).name()) != (next != null)) {
      throw new IllegalArgumentException("exactly the continuing members need a next key");
    }
    PlanId id = plan.id();
    PublicKey nextKey = next == null ? null : next.publicKey();
    FieldWriter body = body(id, authority, nextKey);
    return new Approval(
        id,
        authority,
        next == null
            ? null
            : new NextKey(
                next.publicKey(), ChangeSignatures.sign(next, base, Domain.CHANGE_KEY, body)),
        ChangeSignatures.sign(current, base, Domain.CHANGE_APPROVAL, body));
  }

  public @Nullable PublicKey nextKey() {
    return next == null ? null : next.key;
  }

  /** Returns whether the member's current key, and its next key if any, signed this approval. */
  public boolean isGenuine(ChangeSignatures signatures) {
    FieldWriter body = body(plan, authority, nextKey());
    return signatures.isSignedByMember(authority, signature, Domain.CHANGE_APPROVAL, body)
        && (next == null || signatures.isSigned(next.key, next.proof, Domain.CHANGE_KEY, body));
  }

  private static FieldWriter body(PlanId plan, int authority, @Nullable PublicKey nextKey) {
    FieldWriter out = new FieldWriter();
    plan.write(out);
    return out.u8(authority).optional(nextKey, (key, to) -> to.fixed(key));
  }

  public static Approval read(FieldReader in) {
    return new Approval(
        PlanId.read(in),
        in.u8(),
        in.optional(from -> new NextKey(from.key(), from.signature())),
        in.signature());
  }

  public void write(FieldWriter out) {
    plan.write(out);
    out.u8(authority).optional(next, (value, to) -> to.fixed(value.key).fixed(value.proof));
    out.fixed(signature);
  }
}
