package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.PlanId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Decides whose STOP and START commands a member buffers. A mandate can span many chunks, so the
 * member first needs a small proof that the sender's key is authorized: approvals from more than f
 * voting power. Every mandate has that many from honest members alone, and Byzantine members cannot
 * produce them.
 */
final class CoordinatorGate {
  /** The number of plans remembered per approving member, those with the highest serials. */
  private static final int PLANS_MAX = 16;

  private final ChangeSignatures signatures;
  private final List<TreeSet<PlanId>> approved = new ArrayList<>();

  CoordinatorGate(ChangeSignatures signatures) {
    this.signatures = signatures;
    signatures.committee().members().forEach(_ -> approved.add(new TreeSet<>()));
  }

  /** Records approvals, or none of them if one is forged. */
  void add(List<Approval> approvals) throws InvalidChangeException {
    for (Approval approval : approvals) {
      if (approval.authority() >= approved.size()
          || (!approved.get(approval.authority()).contains(approval.plan())
              && !approval.isGenuine(signatures))) {
        throw new InvalidChangeException("an approval is forged or belongs to another epoch");
      }
    }
    for (Approval approval : approvals) {
      TreeSet<PlanId> plans = approved.get(approval.authority());
      if (plans.add(approval.plan()) && plans.size() > PLANS_MAX) {
        plans.removeFirst();
      }
    }
  }

  boolean admits(PlanId plan) {
    return VotingPower.exceedsFaulty(
        signatures.committee(), index -> approved.get(index).contains(plan));
  }
}
