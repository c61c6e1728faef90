package io.meshpay.protocol.committee;

import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the JSON committee file:
 *
 * <pre>{@code
 * {"epoch":"1","genesisDigest":"<64 hex digits>",
 *  "authorities":[{"name":"authority-1","key":"<64 hex digits>","endpoint":"10.0.0.1:7001","votingPower":"1"}],
 *  "gateways":[{"name":"gateway-1","key":"<64 hex digits>","endpoint":"10.0.0.9:7400"}],
 *  "tokens":[{"id":1,"symbol":"USD","decimals":2}]}
 * }</pre>
 *
 * <p>64-bit numbers are decimal strings. All fields are required except a gateway's endpoint and an
 * authority's {@code "machines"}, an array of endpoints. Unknown fields are skipped for forward
 * compatibility (see {@link StrictJson}) and do not affect the committee id.
 *
 * <p>In a genesis file, an authority or gateway may have {@code "original":{"endpoint":"..."}}; see
 * {@link Committee#originalEndpoint}.
 *
 * <p>The file of a later epoch also has {@code "requires":["epochs"]}, the genesis committee as
 * {@code "genesis"}, the chain's links in base64url as {@code "links"}, and {@code "retired":true}
 * in revoked gateways. The links are verified, and must lead to the committee that the file
 * describes; only its endpoints may be edited.
 */
public final class CommitteeJson {
  private static final String EPOCHS = "epochs";

  private CommitteeJson() {}

  /**
   * Parses a committee file.
   *
   * @throws InvalidCommitteeException if the text is invalid; the message gives the location and
   *     the reason
   */
  public static Committee parse(String text) {
    return read(new StringReader(text));
  }

  /** Like {@link #parse(String)}, but verifies the links with the given verifier. */
  public static Committee parse(String text, SignatureVerifier verifier) {
    return read(new StringReader(text), () -> verifier);
  }

  /** Like {@link #parse(String)}, but reads from a reader, which is left open. */
  public static Committee read(Reader reader) {
    return read(reader, SignatureVerifiers::ready);
  }

  private static Committee read(Reader reader, Supplier<SignatureVerifier> verifier) {
    Draft draft = new Draft();
    CommitteeFileParser.read(reader, draft::fields, draft::chainFields);
    return draft.genesis == null
        ? draft.genesisCommittee()
        : draft.laterCommittee(draft.genesis, verifier.get());
  }

  /** Returns the JSON form that {@link #parse} reads. None of the strings needs escaping. */
  public static String write(Committee committee) {
    List<String> fields = new ArrayList<>();
    if (committee.requiresEpochs()) {
      fields.add("\"requires\": [\"" + EPOCHS + "\"]");
    }
    fields.add("\"epoch\": \"" + committee.epoch() + "\"");
    fields.add("\"genesisDigest\": \"" + committee.genesisDigest().toHex() + "\"");
    fields.add(
        array(
            "authorities",
            IntStream.range(0, committee.members().size())
                .mapToObj(index -> writeMember(committee, index))));
    fields.add(
        array(
            "gateways",
            IntStream.range(0, committee.gateways().size())
                .mapToObj(index -> writeGateway(committee, index))));
    fields.add(array("tokens", committee.tokens().stream().map(CommitteeJson::write)));
    if (committee.lineage().previous() != null) {
      Committee.check(
          committee.lineage().link() != null, "a draft cannot be written before it is sealed");
      fields.add("\"genesis\": " + write(committee.genesis()).strip().replace("\n", "\n  "));
      fields.add(array("links", committee.chain().links().stream().map(CommitteeJson::write)));
    }
    return "{\n  " + String.join(",\n  ", fields) + "\n}\n";
  }

  private static String write(CommitteeLink link) {
    return '"' + Base64.getUrlEncoder().withoutPadding().encodeToString(link.toBytes()) + '"';
  }

  private static String writeMember(Committee committee, int index) {
    AuthorityMember member = committee.members().get(index);
    List<Endpoint> machines = committee.machines(index);
    String machinesField =
        machines.isEmpty()
            ? ""
            : machines.stream()
                .map(machine -> "\"" + machine + "\"")
                .collect(Collectors.joining(", ", ", \"machines\": [", "]"));
    return "{\"name\": \"%s\", \"key\": \"%s\", \"endpoint\": \"%s\", \"votingPower\": \"%d\"%s}"
        .formatted(
            member.name(),
            member.key().toHex(),
            member.endpoint(),
            member.votingPower(),
            machinesField + originalField(committee, member.key()));
  }

  private static String writeGateway(Committee committee, int index) {
    GatewayMember gateway = committee.gateways().get(index);
    Endpoint endpoint = gateway.endpoint();
    return "{\"name\": \"%s\", \"key\": \"%s\"%s%s}"
        .formatted(
            gateway.name(),
            gateway.key().toHex(),
            endpoint == null ? "" : ", \"endpoint\": \"" + endpoint + "\"",
            committee.isRetired(index)
                ? ", \"retired\": true"
                : originalField(committee, gateway.key()));
  }

  /** A later epoch's original endpoints are in its link. */
  private static String originalField(Committee committee, PublicKey key) {
    Endpoint original = committee.originalEndpoint(key);
    return original == null || committee.lineage().previous() != null
        ? ""
        : ", \"original\": {\"endpoint\": \"" + original + "\"}";
  }

  private static String write(Token token) {
    return "{\"id\": %d, \"symbol\": \"%s\", \"decimals\": %d}"
        .formatted(token.id(), token.symbol(), token.decimals());
  }

  private static String array(String name, Stream<String> elements) {
    String lines = elements.collect(Collectors.joining(",\n    "));
    return "\"" + name + "\": [" + (lines.isEmpty() ? "" : "\n    " + lines + "\n  ") + "]";
  }

  /**
   * Mutable parser state. The initial values are placeholders that are always overwritten before
   * use.
   */
  private static final class Draft {
    private static final Digest NO_DIGEST = Digest.of(new byte[Digest.BYTES]);
    private static final PublicKey NO_KEY = PublicKey.of(new byte[PublicKey.BYTES]);
    private static final Endpoint NO_ENDPOINT = new Endpoint("nowhere", 1);

    private final List<AuthorityMember> members = new ArrayList<>();
    private final List<List<Endpoint>> machines = new ArrayList<>();
    private final List<GatewayMember> gateways = new ArrayList<>();
    private final List<Token> tokens = new ArrayList<>();
    private final Set<Integer> retired = new HashSet<>();
    private final List<byte[]> links = new ArrayList<>();
    private final Map<PublicKey, Endpoint> originals = new HashMap<>();
    private boolean requiresEpochs;
    private @Nullable Endpoint original;
    private @Nullable Draft genesis;
    private long epoch;
    private Digest genesisDigest = NO_DIGEST;
    private String name = "";
    private PublicKey key = NO_KEY;
    private Endpoint endpoint = NO_ENDPOINT;
    private @Nullable Endpoint gatewayEndpoint;
    private long votingPower;
    private int id;
    private String symbol = "";
    private int decimals;

    Map<String, Runnable> fields(StrictJson json) {
      return Map.of(
          "epoch", () -> epoch = json.decimal(),
          "genesisDigest", () -> genesisDigest = json.text(Digest::fromHex),
          "authorities", () -> json.array(() -> readMember(json)),
          "gateways", () -> json.array(() -> readGateway(json)),
          "tokens", () -> json.array(() -> readToken(json)));
    }

    Map<String, Runnable> chainFields(StrictJson json) {
      return Map.of(
          "requires", () -> requiresEpochs = json.requires(EPOCHS),
          "genesis", () -> genesis = readGenesis(json),
          "links", () -> json.array(() -> links.add(json.text(Base64.getUrlDecoder()::decode))));
    }

    private static Draft readGenesis(StrictJson json) {
      Draft first = new Draft();
      json.object(
          first.fields(json),
          Map.of("requires", () -> first.requiresEpochs = json.requires(EPOCHS)));
      return first;
    }

    Committee genesisCommittee() {
      Committee.check(links.isEmpty(), "the file has links, but field \"genesis\" is missing");
      Committee.check(retired.isEmpty(), "only \"meshpay committee change\" can revoke a gateway");
      Committee committee =
          withMachines(new Committee(epoch, genesisDigest, members, gateways, tokens))
              .withOriginalEndpoints(originals);
      return requiresEpochs ? committee.withEpochs() : committee;
    }

    Committee laterCommittee(Draft first, SignatureVerifier verifier) {
      CommitteeChain chain = first.genesisCommittee().chain();
      try {
        for (byte[] link : links) {
          chain = chain.extend(CommitteeLink.parse(link), verifier);
        }
      } catch (InvalidLinkException e) {
        throw new InvalidCommitteeException(String.valueOf(e.getMessage()), e);
      }
      Committee sealed = chain.current();
      Committee.check(
          sealed.epoch() == epoch,
          "it is the file of epoch " + epoch + ", but its links end in epoch " + sealed.epoch());
      Committee.check(
          requiresEpochs
              && sealed.genesisDigest().equals(genesisDigest)
              && sealed.tokens().equals(tokens)
              && sealed.retiredGateways().equals(retired),
          "it differs from the committee that its last link seals; only endpoints may be edited");
      return withMachines(sealed.withEndpointsOf(members, gateways));
    }

    private Committee withMachines(Committee committee) {
      Committee result = committee;
      for (int index = 0; index < machines.size(); index++) {
        result = result.withMachines(index, machines.get(index));
      }
      return result;
    }

    private void readMember(StrictJson json) {
      checkRoom(json, members, Committee.AUTHORITIES_MAX);
      List<Endpoint> listed = new ArrayList<>();
      json.object(
          Map.of(
              "name", () -> name = json.text(),
              "key", () -> key = json.text(PublicKey::fromHex),
              "endpoint", () -> endpoint = json.text(Endpoint::parse),
              "votingPower", () -> votingPower = json.decimal()),
          Map.of(
              "machines",
              () -> json.array(() -> readMachine(json, listed)),
              "original",
              () -> readOriginal(json)));
      recordOriginal();
      members.add(new AuthorityMember(name, key, endpoint, votingPower));
      machines.add(listed);
    }

    private static void readMachine(StrictJson json, List<Endpoint> listed) {
      checkRoom(json, listed, Committee.MACHINES_MAX);
      listed.add(json.text(Endpoint::parse));
    }

    private void readGateway(StrictJson json) {
      checkRoom(json, gateways, Committee.GATEWAYS_MAX);
      gatewayEndpoint = null;
      json.object(
          Map.of(
              "name", () -> name = json.text(), "key", () -> key = json.text(PublicKey::fromHex)),
          Map.of(
              "endpoint",
              () -> gatewayEndpoint = json.text(Endpoint::parse),
              "retired",
              () -> readRetired(json),
              "original",
              () -> readOriginal(json)));
      recordOriginal();
      gateways.add(new GatewayMember(name, key, gatewayEndpoint));
    }

    private void readOriginal(StrictJson json) {
      json.object(Map.of(), Map.of("endpoint", () -> original = json.text(Endpoint::parse)));
    }

    /** Call after an entry, whose key may follow its original endpoint. */
    private void recordOriginal() {
      if (original != null) {
        originals.put(key, original);
        original = null;
      }
    }

    private void readRetired(StrictJson json) {
      if (json.bool()) {
        retired.add(gateways.size());
      }
    }

    private void readToken(StrictJson json) {
      checkRoom(json, tokens, Committee.TOKENS_MAX);
      json.object(
          Map.of(
              "id", () -> id = json.integer(),
              "symbol", () -> symbol = json.text(),
              "decimals", () -> decimals = json.integer()));
      tokens.add(new Token(id, symbol, decimals));
    }

    private static void checkRoom(StrictJson json, List<?> list, int max) {
      if (list.size() == max) {
        throw json.wrong("more than " + max + " entries");
      }
    }
  }
}
