package io.meshpay.core.change.plan;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the plan file. Authorities, gateways and tokens have the fields of the committee
 * file, except that a continuing authority has no {@code key}.
 */
public final class ChangePlanJson {
  private ChangePlanJson() {}

  /** Parses a plan file. Use {@link ChangePlan#validate} to check it against a committee. */
  public static ChangePlan parse(String text) throws InvalidChangeException {
    Draft draft = new Draft();
    try {
      StrictJson.read(new StringReader(text), draft::fields);
      return draft.plan();
    } catch (IllegalArgumentException e) {
      throw new InvalidChangeException("the plan is malformed: " + e.getMessage());
    }
  }

  /** Returns the JSON form of a valid plan, none of whose strings needs escaping. */
  public static String write(ChangePlan plan) {
    return """
    {
      "committeeId": "%s",
      "epoch": "%d",
      "serial": "%d",
      "coordinator": "%s",
      "authorities": [%s],
      "gateways": [%s],
      "retiredGateways": %s,
      "tokens": [%s]
    }
    """
        .formatted(
            plan.committeeId().toHex(),
            plan.epoch(),
            plan.serial(),
            plan.coordinator().toHex(),
            lines(plan.members(), ChangePlanJson::writeMember),
            lines(plan.gateways(), ChangePlanJson::writeGateway),
            plan.retired(),
            lines(plan.tokens(), ChangePlanJson::writeToken));
  }

  private static String writeMember(ChangePlan.Member member) {
    return "{\"name\": \"%s\", \"endpoint\": \"%s\", \"votingPower\": \"%d\"%s}"
        .formatted(
            member.name(), member.endpoint(), member.votingPower(), optional("key", member.key()));
  }

  private static String writeGateway(GatewayMember gateway) {
    return "{\"name\": \"%s\", \"key\": \"%s\"%s}"
        .formatted(gateway.name(), gateway.key().toHex(), optional("endpoint", gateway.endpoint()));
  }

  private static String writeToken(Token token) {
    return "{\"id\": %d, \"symbol\": \"%s\", \"decimals\": %d}"
        .formatted(token.id(), token.symbol(), token.decimals());
  }

  private static String optional(String name, @Nullable Object value) {
    String text = value instanceof PublicKey key ? key.toHex() : String.valueOf(value);
    return value == null ? "" : ", \"" + name + "\": \"" + text + "\"";
  }

  private static <T> String lines(List<T> values, Function<T, String> write) {
    return values.isEmpty()
        ? ""
        : values.stream().map(write).collect(Collectors.joining(",\n    ", "\n    ", "\n  "));
  }

  /** Mutable parser state. Required fields overwrite their placeholders before they are used. */
  private static final class Draft {
    private final List<ChangePlan.Member> members = new ArrayList<>();
    private final List<GatewayMember> gateways = new ArrayList<>();
    private final List<Integer> retired = new ArrayList<>();
    private final List<Token> tokens = new ArrayList<>();
    private Digest committeeId = Digest.of(new byte[Digest.BYTES]);
    private PublicKey coordinator = PublicKey.of(new byte[PublicKey.BYTES]);
    private long epoch;
    private long serial;
    private String name = "";
    private @Nullable PublicKey key;
    private @Nullable Endpoint endpoint;
    private long votingPower;
    private int id;
    private int decimals;

    Map<String, Runnable> fields(StrictJson json) {
      return Map.of(
          "committeeId", () -> committeeId = json.text(Digest::fromHex),
          "epoch", () -> epoch = json.decimal(),
          "serial", () -> serial = json.decimal(),
          "coordinator", () -> coordinator = json.text(PublicKey::fromHex),
          "authorities", () -> list(json, members, () -> readMember(json)),
          "gateways", () -> list(json, gateways, () -> readGateway(json)),
          "retiredGateways", () -> list(json, retired, json::integer),
          "tokens", () -> list(json, tokens, () -> readToken(json)));
    }

    ChangePlan plan() {
      return new ChangePlan(
          committeeId,
          epoch,
          serial,
          coordinator,
          members,
          gateways,
          new TreeSet<>(retired),
          tokens);
    }

    private ChangePlan.Member readMember(StrictJson json) {
      key = null;
      json.object(
          Map.of(
              "name", () -> name = json.text(),
              "endpoint", () -> endpoint = json.text(Endpoint::parse),
              "votingPower", () -> votingPower = json.decimal()),
          Map.of("key", () -> key = json.text(PublicKey::fromHex)));
      return new ChangePlan.Member(name, Objects.requireNonNull(endpoint), votingPower, key);
    }

    private GatewayMember readGateway(StrictJson json) {
      endpoint = null;
      json.object(
          Map.of(
              "name", () -> name = json.text(), "key", () -> key = json.text(PublicKey::fromHex)),
          Map.of("endpoint", () -> endpoint = json.text(Endpoint::parse)));
      return new GatewayMember(name, Objects.requireNonNull(key), endpoint);
    }

    private Token readToken(StrictJson json) {
      json.object(
          Map.of(
              "id", () -> id = json.integer(),
              "symbol", () -> name = json.text(),
              "decimals", () -> decimals = json.integer()));
      return new Token(id, name, decimals);
    }

    /** Bounds every list by the longest; validation applies the exact limits. */
    private static <T> void list(StrictJson json, List<T> into, Supplier<T> read) {
      json.array(() -> {
        if (into.size() == Committee.AUTHORITIES_MAX) {
          throw json.wrong("more than " + Committee.AUTHORITIES_MAX + " entries");
        }
        into.add(read.get());
      });
    }
  }
}
