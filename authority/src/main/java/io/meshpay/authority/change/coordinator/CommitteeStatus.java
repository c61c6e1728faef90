package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The status that each authority reports.
 *
 * @param newest the newest committee to which any of them has a valid link
 * @param members that committee's members in order, followed by the new members of the plan, if any
 */
public record CommitteeStatus(Committee newest, List<Entry> members) {
  /** A Byzantine member can raise the next serial by no more than this. */
  private static final long SERIAL_LEAD_MAX = 1000;

  static final String HISTORY_GAP_TEXT =
      "it lacks history that the others have deleted. A change that they complete without it gives it"
          + " their state; see docs/operate/recovery.md#a-gap-in-the-history";

  /**
   * One authority.
   *
   * @param isNew whether it is only planned
   * @param status null if it has not answered
   * @param hasApproved whether its approval of the plan has been obtained
   */
  public record Entry(
      AuthorityMember member, boolean isNew, @Nullable MemberStatus status, boolean hasApproved) {

    /** Returns the status if it comes from the process that holds this member's key. */
    public @Nullable MemberStatus ownStatus() {
      return status != null && member.key().equals(status.key()) ? status : null;
    }

    /** Describes the authority's state in a few words, without its name. */
    public String describe() {
      return stateText() + (hasApproved ? "; has approved the plan" : "");
    }

    String stateText() {
      if (status == null) {
        return "no answer";
      }
      if (status.phase() == MemberPhase.FOLLOWING) {
        return "moving to epoch " + status.newestEpoch();
      }
      if (ownStatus() == null) {
        return switch (status.phase()) {
          case RETIRED -> "a retired authority answers at its address";
          case STANDBY -> "gone; a new member waits in standby at its address";
          default -> "answers with another key, in epoch " + status.epoch();
        };
      }
      SignedBallot promise = status.promise();
      String plan = promise == null ? "" : " by " + promise.ballot().plan();
      return switch (status.phase()) {
        case STOPPED -> "stopped" + plan;
        case LOCKED -> "stopped" + plan + ", and has sealed a successor";
        case STANDBY -> "in standby";
        default -> healthText(status.health());
      };
    }

    private static String healthText(MemberHealth health) {
      if (health.hasLostData()) {
        return "not voting: it has lost data and must be replaced";
      }
      return (health.canVote() ? "voting" : "not voting")
          + (health.hearsQuorum() ? "" : ", not in contact with a quorum")
          + switch (health.sync()) {
            case IN_SYNC -> "";
            case CATCHING_UP -> ", still catching up";
            case HISTORY_GAP -> ", but " + HISTORY_GAP_TEXT;
          };
    }
  }

  /** Copies the entries. */
  public CommitteeStatus {
    members = List.copyOf(members);
  }

  /** Returns whether any member says that a change has stopped it. */
  public boolean isChanging() {
    return members.stream().anyMatch(entry -> entry.status != null && entry.status.isChanging());
  }

  /**
   * Returns whether so many members have stopped that only completing a change resumes payments.
   */
  public boolean isHalted() {
    return power(MemberStatus::isChanging) > newest.totalPower() - newest.quorum();
  }

  /** Returns a serial with which a new plan supersedes all known ones. */
  public long nextSerial() {
    long limit = vouched(MemberStatus::highestSerial);
    long highest = limit;
    for (long claim : claims(MemberStatus::highestSerial).values()) {
      if (claim - limit <= SERIAL_LEAD_MAX) {
        highest = Math.max(highest, claim);
      }
    }
    return highest == Long.MAX_VALUE ? highest : highest + 1;
  }

  /** Describes the committee's state in one or two sentences. */
  public String summary() {
    long voting =
        power(status -> status.phase() == MemberPhase.VOTING && status.health().canVote());
    String power =
        "Epoch %d: voting power %d of %d is voting, and payments need %d."
            .formatted(newest.epoch(), voting, newest.totalPower(), newest.quorum());
    if (power(status -> status.promise() != null) > 0) {
      return power
          + " A change is in progress. If nobody is applying it, repeat `meshpay committee change"
          + " apply`; if its coordinator key is lost, create a new plan.";
    }
    return isChanging() ? power + " Some members are still moving to this epoch." : power;
  }

  /** Returns the power of the current members whose own status matches. */
  long power(Predicate<MemberStatus> matches) {
    return newest.power(index -> {
      MemberStatus status = members.get(index).ownStatus();
      return status != null && matches.test(status);
    });
  }

  long vouched(ToLongFunction<MemberStatus> value) {
    return VotingPower.vouched(newest, claims(value));
  }

  private Map<Integer, Long> claims(ToLongFunction<MemberStatus> value) {
    Map<Integer, Long> claims = new TreeMap<>();
    for (int index = 0; index < newest.members().size(); index++) {
      MemberStatus status = members.get(index).ownStatus();
      if (status != null) {
        claims.put(index, value.applyAsLong(status));
      }
    }
    return claims;
  }
}
