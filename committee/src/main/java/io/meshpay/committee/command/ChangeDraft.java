package io.meshpay.committee.command;

import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.MemberFile;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Edits a copy of the committee, and writes the directories of the new authorities and gateways.
 * Every edit throws an {@link IllegalArgumentException} with a message for the operator if it is
 * impossible.
 */
final class ChangeDraft {
  private final Committee base;
  private final NewMemberFiles files;
  private final Map<String, ChangePlan.Member> members = new LinkedHashMap<>();
  private final List<GatewayMember> gateways;
  private final Set<Integer> retired;
  private List<Token> tokens;

  ChangeDraft(Committee base, NewMemberFiles files) {
    this.base = base;
    this.files = files;
    for (AuthorityMember each : base.members()) {
      members.put(
          each.name(),
          new ChangePlan.Member(each.name(), each.endpoint(), each.votingPower(), null));
    }
    gateways = new ArrayList<>(base.gateways());
    retired = new HashSet<>(base.retiredGateways());
    tokens = base.tokens();
  }

  void remove(String name) {
    members.remove(member(name).name());
  }

  /**
   * Gives a member a new key and an empty data directory.
   *
   * @param host the new {@code HOST[:PORT]}, or empty to keep the address
   * @param key null to generate one
   */
  void replace(String name, String host, @Nullable PublicKey key) throws IOException {
    ChangePlan.Member old = member(name);
    join(
        name,
        host.isEmpty() ? old.endpoint().toString() : host,
        old.endpoint().port(),
        old.votingPower(),
        key);
    requireReachable(old);
  }

  /** Replaces a member by one whose operator has made its directory. */
  void replace(MemberFile member) {
    ChangePlan.Member old = member(member.name());
    put(member.name(), member.endpoint(), old.votingPower(), member.key());
    requireReachable(old);
  }

  private void requireReachable(ChangePlan.Member old) {
    String name = old.name();
    Endpoint endpoint = member(name).endpoint();
    if (!endpoint.equals(old.endpoint())
        && base.members().stream()
            .anyMatch(each ->
                each.name().equals(name) && endpoint.equals(base.originalEndpoint(each.key())))) {
      // The link would show no change, so everybody would keep the address that it has moved to.
      throw new IllegalArgumentException(
          "%s has moved away from %s in this epoch, so clients would not return there; give another port"
              .formatted(name, endpoint));
    }
  }

  void add(String name, String host, @Nullable PublicKey key) throws IOException {
    requireNewAuthority(name);
    join(name, host, AuthorityPorts.DEFAULT_BASE_PORT, 1, key);
  }

  /** Adds an authority or gateway whose operator has made its directory. */
  void add(MemberFile member) {
    if (member.role() == MemberFile.Role.GATEWAY) {
      requireFreeName(member.name());
      gateways.add(member.asGateway());
    } else {
      requireNewAuthority(member.name());
      requireFreeName(member.name());
      put(member.name(), member.endpoint(), 1, member.key());
    }
  }

  private void requireNewAuthority(String name) {
    if (base.members().stream().anyMatch(each -> each.name().equals(name))) {
      throw new IllegalArgumentException(
          "authority " + name + " exists already; use --replace, or another name");
    }
  }

  private void join(String name, String host, int defaultPort, long power, @Nullable PublicKey key)
      throws IOException {
    AuthorityAddresses place = files.place(name, host, defaultPort);
    put(name, place.endpoint(), power, files.writeAuthority(name, place, key));
  }

  private void put(String name, Endpoint endpoint, long power, PublicKey key) {
    for (ChangePlan.Member other : members.values()) {
      if (!other.name().equals(name)
          && other.endpoint().equals(endpoint)
          && !endpoint.isAnywhere()) {
        throw new IllegalArgumentException(
            "%s cannot listen on %s, because %s does; give another port"
                .formatted(name, endpoint, other.name()));
      }
    }
    members.put(name, new ChangePlan.Member(name, endpoint, power, key));
  }

  void setWeight(String name, long power) {
    ChangePlan.Member old = member(name);
    members.put(name, new ChangePlan.Member(name, old.endpoint(), power, old.key()));
  }

  void revokeGateway(String name) {
    List<String> names = base.gateways().stream().map(GatewayMember::name).toList();
    if (!names.contains(name)) {
      throw unknown("gateway", name, names);
    }
    if (!retired.add(names.indexOf(name))) {
      throw new IllegalArgumentException("gateway " + name + " is already revoked");
    }
  }

  void addGateway(String name, @Nullable Endpoint endpoint) throws IOException {
    requireFreeName(name);
    gateways.add(new GatewayMember(name, files.writeGateway(name, gateways.size()), endpoint));
  }

  private void requireFreeName(String name) {
    if (members.containsKey(name) || gateways.stream().anyMatch(each -> each.name().equals(name))) {
      throw new IllegalArgumentException(
          "the name " + name + " is taken, also if that gateway is revoked; choose another name");
    }
  }

  void addTokens(List<String> texts) {
    tokens = TokenList.append(tokens, "--add-token", texts);
  }

  /** Returns the validated plan. */
  ChangePlan plan(long serial, PublicKey coordinator) throws InvalidChangeException {
    ChangePlan plan =
        new ChangePlan(
            base.id(),
            base.epoch(),
            serial,
            coordinator,
            List.copyOf(members.values()),
            gateways,
            retired,
            tokens);
    plan.validate(base);
    return plan;
  }

  private ChangePlan.Member member(String name) {
    ChangePlan.Member member = members.get(name);
    if (member == null) {
      throw unknown("authority", name, List.copyOf(members.keySet()));
    }
    return member;
  }

  private static IllegalArgumentException unknown(String what, String name, List<String> names) {
    return new IllegalArgumentException(
        "the committee has no %s named %s; it has %s"
            .formatted(what, name, names.isEmpty() ? "none" : String.join(", ", names)));
  }
}
