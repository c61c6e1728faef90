package io.meshpay.core.change.plan;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The proposed next committee. It contains no secret.
 *
 * @param committeeId the id of the committee that it changes
 * @param epoch the epoch of that committee
 * @param serial at least 1; a plan with a higher serial supersedes this one
 * @param coordinator the key that may carry out the plan once it is approved
 * @param retired the indexes of all revoked gateways, including those revoked earlier
 */
public record ChangePlan(
    Digest committeeId,
    long epoch,
    long serial,
    PublicKey coordinator,
    List<Member> members,
    List<GatewayMember> gateways,
    Set<Integer> retired,
    List<Token> tokens) {

  /**
   * A member of the next committee.
   *
   * @param key the key of a new or replaced member; null for a continuing member, which is matched
   *     by name and generates its next key when it approves
   */
  public record Member(String name, Endpoint endpoint, long votingPower, @Nullable PublicKey key) {
    /** Returns the committee entry of this member with the given key. */
    public AuthorityMember withKey(PublicKey nextKey) {
      return new AuthorityMember(name, nextKey, endpoint, votingPower);
    }

    private static Member read(FieldReader in) {
      return new Member(
          in.text(), Endpoint.parse(in.text()), in.i64(), in.optional(FieldReader::key));
    }

    private void write(FieldWriter out) {
      out.text(name).text(endpoint.toString()).i64(votingPower);
      out.optional(key, (value, to) -> to.fixed(value));
    }
  }

  /** Copies the collections. */
  public ChangePlan {
    members = List.copyOf(members);
    gateways = List.copyOf(gateways);
    retired = Collections.unmodifiableSet(new TreeSet<>(retired));
    tokens = List.copyOf(tokens);
  }

  /** Returns the plan that rotates every member's key and changes nothing else. */
  public static ChangePlan unchanged(Committee base, long serial, PublicKey coordinator) {
    return new ChangePlan(
        base.id(),
        base.epoch(),
        serial,
        coordinator,
        base.members().stream()
            .map(each -> new Member(each.name(), each.endpoint(), each.votingPower(), null))
            .toList(),
        base.gateways(),
        base.retiredGateways(),
        base.tokens());
  }

  /** Returns the SHA-256 of the binary encoding, which does not depend on the JSON layout. */
  public Digest digest() {
    FieldWriter out = new FieldWriter();
    write(out);
    return BlobId.sha256(out.toBytes());
  }

  public PlanId id() {
    return new PlanId(serial, digest(), coordinator);
  }

  /** Returns whether the member of this name stays, with a key that it generates itself. */
  public boolean continues(String name) {
    return members.stream().anyMatch(member -> member.key == null && member.name.equals(name));
  }

  /** Returns the new and replaced members. */
  public List<AuthorityMember> newMembers() {
    List<AuthorityMember> result = new ArrayList<>();
    for (Member member : members) {
      if (member.key != null) {
        result.add(member.withKey(member.key));
      }
    }
    return List.copyOf(result);
  }

  /** Checks that this plan is for {@code base} and yields a valid successor. */
  public void validate(Committee base) throws InvalidChangeException {
    if (epoch != base.epoch()) {
      throw new InvalidChangeException(
          ("the plan changes epoch %d, but the committee is in epoch %d; create a new plan from the"
                  + " current committee file")
              .formatted(epoch, base.epoch()));
    }
    if (!committeeId.equals(base.id())) {
      throw new InvalidChangeException(
          "the plan is for committee %s, not for %s".formatted(committeeId, base.id()));
    }
    if (serial < 1 || !AccountKeys.isAcceptable(coordinator)) {
      throw new InvalidChangeException(
          "the plan needs a serial of at least 1 and a valid coordinator key");
    }
    List<AuthorityMember> next = new ArrayList<>();
    for (Member member : members) {
      if (member.key != null) {
        requireUnusedKey(base, member.name, member.key);
      }
      next.add(member.withKey(member.key != null ? member.key : placeholderKey(base, member.name)));
    }
    var _ = draft(base, base.id(), next);
  }

  /** Returns whether {@code next} is what this plan asks for, whichever plan created it. */
  public boolean isFulfilledBy(Committee next) {
    if (next.members().size() != members.size()) {
      return false;
    }
    for (int index = 0; index < members.size(); index++) {
      Member planned = members.get(index);
      AuthorityMember actual = next.members().get(index);
      if (!planned.name.equals(actual.name())
          || planned.votingPower != actual.votingPower()
          || (planned.key != null && !planned.key.equals(actual.key()))) {
        return false;
      }
    }
    return next.issuers().equals(gateways.stream().map(GatewayMember::key).toList())
        && next.retiredGateways().equals(retired)
        && next.tokens().equals(tokens);
  }

  /** Returns one line for each difference between {@code base} and the planned committee. */
  public List<String> describe(Committee base) {
    return PlanDifferences.of(base, this);
  }

  Committee draft(Committee base, Digest opening, List<AuthorityMember> next)
      throws InvalidChangeException {
    try {
      return base.successor(opening, next, gateways, retired, tokens);
    } catch (InvalidCommitteeException e) {
      throw new InvalidChangeException("the planned committee is invalid: " + e.getMessage());
    }
  }

  /** An epoch's keys are erased when it ends, so no key may serve in two epochs. */
  static void requireUnusedKey(Committee base, String name, PublicKey key)
      throws InvalidChangeException {
    for (Committee earlier : base.chain().committees()) {
      if (earlier.indexOf(key) >= 0) {
        throw new InvalidChangeException(
            "the next key of %s was already used in epoch %d; generate a new key"
                .formatted(name, earlier.epoch()));
      }
    }
  }

  /** Returns a valid key that stands in for a continuing member's next key during validation. */
  private static PublicKey placeholderKey(Committee base, String name)
      throws InvalidChangeException {
    if (base.members().stream().noneMatch(member -> member.name().equals(name))) {
      throw new InvalidChangeException(
          "the plan gives no key for " + name + ", which is not a member of the current committee");
    }
    byte[] candidate = new FieldWriter().fixed(base.id()).text(name).toBytes();
    do {
      candidate = BlobId.sha256(candidate).toBytes();
    } while (!AccountKeys.isAcceptable(candidate));
    return PublicKey.of(candidate);
  }

  public static ChangePlan read(FieldReader in) {
    return new ChangePlan(
        in.digest(),
        in.i64(),
        in.i64(),
        in.key(),
        in.list(Committee.AUTHORITIES_MAX, Member::read),
        in.list(Committee.GATEWAYS_MAX, ChangePlan::readGateway),
        new TreeSet<>(in.list(Committee.GATEWAYS_MAX, FieldReader::i32)),
        in.list(Committee.TOKENS_MAX, from -> new Token(from.i32(), from.text(), from.u8())));
  }

  private static GatewayMember readGateway(FieldReader in) {
    return new GatewayMember(in.text(), in.key(), in.optional(from -> Endpoint.parse(from.text())));
  }

  public void write(FieldWriter out) {
    out.fixed(committeeId).i64(epoch).i64(serial).fixed(coordinator);
    out.list(members, Member::write);
    out.list(gateways, ChangePlan::writeGateway);
    out.list(retired, (index, to) -> to.i32(index));
    out.list(tokens, (token, to) -> to.i32(token.id()).text(token.symbol()).u8(token.decimals()));
  }

  private static void writeGateway(GatewayMember gateway, FieldWriter out) {
    out.text(gateway.name()).fixed(gateway.key());
    out.optional(gateway.endpoint(), (endpoint, to) -> to.text(endpoint.toString()));
  }

  /** Returns how many members of the current committee may fail. */
  public int faultsToleratedBefore(Committee base) {
    return FaultTolerance.of(base).faults();
  }

  /** Returns how many members of the planned committee may fail. */
  public int faultsToleratedAfter() {
    return FaultTolerance.of(this).faults();
  }

  /** States the fault tolerance before and after the change. */
  public String describeTolerance(Committee base) {
    return FaultTolerance.of(this).describeAfter(FaultTolerance.of(base));
  }

  /** Returns a warning for each way in which the change endangers the committee. */
  public List<String> toleranceWarnings(Committee base) {
    return FaultTolerance.of(this).warningsAfter(FaultTolerance.of(base));
  }
}
