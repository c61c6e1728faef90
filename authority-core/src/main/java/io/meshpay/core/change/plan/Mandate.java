package io.meshpay.core.change.plan;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;

/**
 * A plan with the approvals of a quorum and of every continuing member. It authorizes the plan's
 * coordinator to stop the committee, and it fixes every key of the next committee.
 */
public record Mandate(ChangePlan plan, List<Approval> approvals) {
  /** The maximum length of the encoding, which the largest committee stays below. */
  public static final int BYTES_MAX = 96 * 1024;

  /** Copies the approvals. */
  public Mandate {
    approvals = List.copyOf(approvals);
  }

  /** Verifies the plan and all approvals. */
  public void verify(ChangeSignatures signatures) throws InvalidChangeException {
    Committee base = signatures.committee();
    plan.validate(base);
    PlanId id = plan.id();
    for (Approval approval : approvals) {
      if (!approval.plan().equals(id) || !approval.isGenuine(signatures)) {
        throw new InvalidChangeException("an approval is forged or belongs to another plan");
      }
    }
    if (!hasQuorum(base)) {
      throw new InvalidChangeException("the plan is not approved by a quorum");
    }
    var _ = successor(base, base.id());
  }

  /** Returns whether the approving members are a quorum. It verifies no signature. */
  public boolean hasQuorum(Committee base) {
    return VotingPower.isQuorum(
        base, index -> approvals.stream().anyMatch(each -> each.authority() == index));
  }

  /** Returns the unsealed next committee that starts from the given opening. */
  public Committee successor(Committee base, Digest opening) throws InvalidChangeException {
    List<AuthorityMember> next = new ArrayList<>();
    for (ChangePlan.Member member : plan.members()) {
      PublicKey key = member.key();
      next.add(member.withKey(key != null ? key : approvedKey(base, member.name())));
    }
    return plan.draft(base, opening, next);
  }

  private PublicKey approvedKey(Committee base, String name) throws InvalidChangeException {
    for (Approval approval : approvals) {
      AuthorityMember member = base.member(approval.authority());
      PublicKey key = approval.nextKey();
      if (member != null && key != null && member.name().equals(name)) {
        ChangePlan.requireUnusedKey(base, name, key);
        return key;
      }
    }
    throw new InvalidChangeException(
        name + " stays in the committee but has not approved the plan");
  }

  public static Mandate read(FieldReader in) {
    return new Mandate(ChangePlan.read(in), in.list(Committee.AUTHORITIES_MAX, Approval::read));
  }

  public byte[] toBytes() {
    FieldWriter out = new FieldWriter();
    write(out);
    return out.toBytes();
  }

  public void write(FieldWriter out) {
    plan.write(out);
    out.list(approvals, Approval::write);
  }
}
