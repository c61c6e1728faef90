package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberHealth.Sync;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.Committee;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a change may begin. A stop is final, so it begins only if it can complete. */
final class PreflightCheck {
  static final String UNSEALED_ADVICE =
      "Start them with `meshpay authority run`. If they are lost, write, approve and apply a new"
          + " plan without them";

  static final String SEALED_ADVICE =
      "Members have already sealed a next committee, so start its members, and all current ones."
          + " If its members are lost, see docs/operate/committee-change.md#a-change-is-stuck";

  private final Committee base;
  private final ChangePlan plan;
  private final Mandate mandate;
  private final CommitteeStatus status;
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private PreflightCheck(Mandate mandate, CommitteeStatus status) {
    this.mandate = mandate;
    this.status = status;
    base = status.newest();
    plan = mandate.plan();
  }

  /**
   * Runs all checks.
   *
   * @param mandate has only genuine approvals, but perhaps too few
   */
  static Preflight run(Mandate mandate, CommitteeStatus status) {
    PreflightCheck check = new PreflightCheck(mandate, status);
    check.checkApprovals();
    check.checkSerial();
    // Once payments have halted, waiting for current members cannot make things worse. Sealing a
    // committee that lacks a quorum can: no later plan could repair it.
    check.checkCurrentQuorum(status.isHalted() ? check.warnings : check.problems);
    check.checkNextQuorum();
    return new Preflight(status, check.problems, check.warnings.stream().distinct().toList());
  }

  private List<CommitteeStatus.Entry> current() {
    return status.members().subList(0, base.members().size());
  }

  private void checkApprovals() {
    List<String> missing = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (CommitteeStatus.Entry entry : current()) {
      String name = entry.member().name();
      if (!entry.hasApproved()) {
        (plan.continues(name) ? missing : others)
            .add(entry.ownStatus() == null ? name + " (" + entry.stateText() + ")" : name);
      }
    }
    if (!missing.isEmpty()) {
      problems.add(
          "every member that stays must approve, and no approval was obtained from "
              + String.join(", ", missing)
              + ". Run `meshpay committee change approve` there while the authority runs, or create"
              + " a plan that replaces the member");
    } else if (!mandate.hasQuorum(base)) {
      problems.add(
          "the approvals have voting power %d, but %d is needed. These members can also approve: %s"
              .formatted(
                  base.power(index -> current().get(index).hasApproved()),
                  base.quorum(),
                  String.join(", ", others)));
    } else {
      try {
        var _ = mandate.successor(base, base.id());
      } catch (InvalidChangeException e) {
        problems.add(e.getMessage() + ". Create a new plan");
      }
    }
  }

  private void checkSerial() {
    long promised =
        status.power(each -> {
          SignedBallot promise = each.promise();
          return promise != null && promise.ballot().plan().compareTo(plan.id()) > 0;
        });
    long approved = status.power(each -> each.highestSerial() > plan.serial());
    if (promised > base.faultyMax()) {
      problems.add(
          "a plan that supersedes this one is being applied. Complete that plan, or create a new one");
    } else if (approved > base.faultyMax() && !status.isChanging()) {
      problems.add(
          "members have approved a later plan (serial %d; this plan has %d). Apply that plan, or create a new one"
              .formatted(status.vouched(MemberStatus::highestSerial), plan.serial()));
    } else if (promised > 0 || approved > 0) {
      warnings.add("some members know a later plan, whose coordinator can take over this change");
    }
  }

  private void checkCurrentQuorum(List<String> findings) {
    long power = 0;
    List<String> reasons = new ArrayList<>();
    List<String> unexpected = new ArrayList<>();
    for (CommitteeStatus.Entry entry : current()) {
      String reason = whyUnableToClose(entry);
      if (reason == null) {
        power += entry.member().votingPower();
        warnIfCatchingUp(entry);
      } else {
        reasons.add(entry.member().name() + ": " + reason);
        // A leaving member is expected to be down: its failure is the usual reason for a change.
        if (plan.continues(entry.member().name())) {
          unexpected.add(reasons.getLast());
        }
      }
    }
    if (power >= base.quorum()) {
      warnings.addAll(unexpected);
    } else {
      findings.add(
          "the current members that are ready have voting power %d, but %d is needed (%s). Start them and let them catch up"
              .formatted(power, base.quorum(), String.join("; ", reasons)));
    }
  }

  private void warnIfCatchingUp(CommitteeStatus.Entry entry) {
    MemberStatus own = entry.ownStatus();
    if (own != null && !own.isChanging() && own.health().sync() == Sync.CATCHING_UP) {
      warnings.add(
          entry.member().name()
              + " is still catching up, which can lengthen the pause. Let it finish first");
    }
  }

  private static @Nullable String whyUnableToClose(CommitteeStatus.Entry entry) {
    MemberStatus own = entry.ownStatus();
    if (own == null || own.phase() == MemberPhase.STANDBY) {
      return entry.stateText();
    }
    MemberHealth health = own.health();
    if (health.sync() == Sync.HISTORY_GAP) {
      // It votes, but its state can never equal that of the others.
      return CommitteeStatus.HISTORY_GAP_TEXT;
    }
    boolean isReady = !health.hasLostData() && (own.isChanging() || health.canVote());
    return isReady ? null : entry.stateText();
  }

  private void checkNextQuorum() {
    long total = 0;
    long power = 0;
    List<String> reasons = new ArrayList<>();
    for (ChangePlan.Member member : plan.members()) {
      total += member.votingPower();
      String reason = whyUnableToStart(entryOf(member));
      if (reason == null) {
        power += member.votingPower();
      } else {
        reasons.add(member.name() + ": " + reason);
      }
    }
    long quorum = total - Math.ceilDiv(total, 3) + 1;
    boolean isSealed = status.power(each -> each.phase() == MemberPhase.LOCKED) > base.faultyMax();
    if (power < quorum) {
      problems.add(
          "the next members that are ready have voting power %d, but payments will need %d (%s). %s"
              .formatted(
                  power,
                  quorum,
                  String.join("; ", reasons),
                  isSealed ? SEALED_ADVICE : UNSEALED_ADVICE));
      return;
    }
    warnings.addAll(reasons);
    if (isSealed) {
      warnings.add(
          "members have already sealed a next committee. Only that one can take effect, even if it"
              + " is another plan's, and only when a quorum of its members runs");
    }
  }

  private CommitteeStatus.Entry entryOf(ChangePlan.Member member) {
    return status.members().stream()
        .filter(entry ->
            entry.member().name().equals(member.name()) && entry.isNew() == (member.key() != null))
        .findFirst()
        .orElseThrow();
  }

  private @Nullable String whyUnableToStart(CommitteeStatus.Entry entry) {
    MemberStatus own = entry.ownStatus();
    if (own == null) {
      return entry.stateText();
    }
    if (!own.health().obstacle().isEmpty()) {
      return own.health().obstacle();
    }
    long gatewayEntries = (long) plan.gateways().size() * plan.tokens().size();
    long entries = status.vouched(each -> each.health().entries());
    return own.health().entriesMax() - gatewayEntries >= entries
        ? null
        : "it cannot hold the accounts; raise limits.accountsMax from %d to at least %d"
            .formatted(own.health().entriesMax(), entries + gatewayEntries);
  }
}
