package io.meshpay.simulator.world;

import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Writes random plans for the next committee, and sets up the machines of their new members. */
final class ChangePlanner {
  /** A plan makes up to this many edits; one without any only rotates the keys. */
  private static final int EDITS_MAX = 2;

  private static final int MEMBERS_ADDED_MAX = 1;
  private static final int MEMBERS_MIN = 3;
  private static final int VOTING_POWER_MAX = 3;

  private enum Edit {
    REPLACE,
    ADD,
    REMOVE,
    WEIGHTS,
    ADD_GATEWAY,
    REVOKE_GATEWAY,
    ADD_TOKEN
  }

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final SimulatedEpoch base;
  private final List<ChangePlan.Member> members = new ArrayList<>();
  private final List<GatewayMember> gateways;
  private final Set<Integer> retired;
  private final List<Token> tokens;
  private final Map<AuthorityHost, SigningKey> newMachines = new LinkedHashMap<>();

  ChangePlanner(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    base = world.epoch();
    Committee committee = base.committee();
    for (AuthorityMember member : committee.members()) {
      members.add(
          new ChangePlan.Member(member.name(), member.endpoint(), member.votingPower(), null));
    }
    gateways = new ArrayList<>(committee.gateways());
    retired = new TreeSet<>(committee.retiredGateways());
    tokens = new ArrayList<>(committee.tokens());
  }

  /**
   * Returns a plan that replaces every destroyed member.
   *
   * @param replacesFaulty whether it also replaces the other faulty members
   */
  ChangePlan plan(long serial, PublicKey coordinator, boolean replacesFaulty) {
    for (AuthorityHost host : base.members()) {
      if (host.isDestroyed() || (replacesFaulty && !base.isHonest(host))) {
        replace(base.indexOf(host), host);
      }
    }
    if (world.changes().mayLoseNewMembers()) {
      // The loss matters most if the next quorum needs the new members.
      apply(Edit.REPLACE);
      apply(Edit.REPLACE);
    }
    for (int left = random.nextInt(EDITS_MAX + 1); left > 0; left--) {
      apply(Edit.values()[random.nextInt(Edit.values().length)]);
    }
    Committee committee = base.committee();
    ChangePlan plan =
        new ChangePlan(
            committee.id(),
            committee.epoch(),
            serial,
            coordinator,
            members,
            gateways,
            retired,
            tokens);
    world.changes().planned(plan);
    newMachines.forEach((host, key) -> host.standBy(committee, plan, key));
    return plan;
  }

  private void apply(Edit edit) {
    if (world.has(Fault.FULL_ACCOUNT_MAP) && (edit == Edit.ADD_GATEWAY || edit == Edit.ADD_TOKEN)) {
      return; // Their entries would use up the small map's reserve for credits.
    }
    int index = random.nextInt(members.size());
    ChangePlan.Member member = members.get(index);
    switch (edit) {
      case REPLACE -> {
        if (member.key() == null) {
          replace(index, world.topology().at(member.endpoint()));
        }
      }
      case ADD -> {
        if (members.size() < world.scenario().authorities() + MEMBERS_ADDED_MAX) {
          members.add(
              random.nextInt(members.size() + 1), newMember(world.topology().freshEndpoint(), 1));
        }
      }
      case REMOVE -> {
        if (members.size() > MEMBERS_MIN && member.key() == null) {
          members.remove(index);
        }
      }
      case WEIGHTS ->
          members.replaceAll(each ->
              new ChangePlan.Member(
                  each.name(), each.endpoint(), 1 + random.nextInt(VOTING_POWER_MAX), each.key()));
      case ADD_GATEWAY -> addGateway();
      case REVOKE_GATEWAY -> revokeGateway();
      case ADD_TOKEN -> {
        int id = tokens.getLast().id() + 1;
        tokens.add(new Token(id, "NEW" + id, 0));
      }
    }
  }

  /** A new machine may take over the endpoint of a destroyed one. */
  private void replace(int index, AuthorityHost old) {
    boolean isInPlace =
        old.isDestroyed()
            && world.topology().at(old.endpoint()) == old
            && world.changes().highestSerial() == 0
            && random.nextBoolean();
    Endpoint endpoint = isInPlace ? old.endpoint() : world.topology().freshEndpoint();
    members.set(index, newMember(endpoint, members.get(index).votingPower()));
  }

  private ChangePlan.Member newMember(Endpoint endpoint, long votingPower) {
    AuthorityHost host = world.topology().addHost(endpoint);
    SigningKey key = world.keys().fresh();
    newMachines.put(host, key);
    return new ChangePlan.Member(host.name(), endpoint, votingPower, key.publicKey());
  }

  private void addGateway() {
    int index = gateways.size();
    if (index < SimulatedGenesis.GATEWAYS_MAX) {
      gateways.add(
          new GatewayMember(
              "gateway-" + (index + 1), world.genesis().gatewayKey(index).publicKey()));
    }
  }

  /** One gateway always stays, because open withdrawals could not end otherwise. */
  private void revokeGateway() {
    if (retired.size() + 1 < gateways.size()) {
      retired.add(random.nextInt(base.committee().gateways().size()));
      if (world.has(Fault.SEPARATE_LEDGERS)) {
        // Each ledger may now have been claimed by a gateway that was the first at the time.
        world.checker().withdrawals().distrustGateways();
      }
    }
  }
}
