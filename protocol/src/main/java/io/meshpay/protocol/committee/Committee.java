package io.meshpay.protocol.committee;

import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The authorities, gateways and tokens of a MeshPay network for one epoch. This is the public
 * configuration that every node and client needs, and it is sufficient to verify a receipt.
 * Instances are immutable, and the constructor rejects invalid ones.
 *
 * <p>A committee knows its predecessors; see {@link #chain}. The first one is the genesis
 * committee.
 */
public final class Committee {
  /** The maximum number of authorities. */
  public static final int AUTHORITIES_MAX = 100;

  /** The maximum number of gateways. */
  public static final int GATEWAYS_MAX = 16;

  /** The maximum number of tokens. */
  public static final int TOKENS_MAX = 64;

  /** The maximum number of machines that are listed for one authority. */
  public static final int MACHINES_MAX = 255;

  private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");

  private final long epoch;
  private final Digest genesisDigest;
  private final List<AuthorityMember> members;
  private final List<GatewayMember> gateways;
  private final List<Token> tokens;
  private final Map<Integer, Token> tokensById = new HashMap<>();
  private final Map<String, Token> tokensBySymbol = new HashMap<>();
  private final Map<String, List<Endpoint>> machinesByName;
  private final Lineage lineage;
  private final Committee genesis;
  private final long totalPower;
  private final Digest id;
  private final SigningContext signingContext;

  /**
   * Creates and validates a genesis committee.
   *
   * @param epoch at least 1; every membership change starts a new epoch
   * @param genesisDigest the digest of the opening balances, see {@link Genesis#digest()}
   * @throws InvalidCommitteeException if a rule is violated; the message names the rule and the
   *     entry
   */
  public Committee(
      long epoch,
      Digest genesisDigest,
      List<AuthorityMember> members,
      List<GatewayMember> gateways,
      List<Token> tokens) {
    this(epoch, genesisDigest, members, gateways, tokens, Map.of(), Lineage.GENESIS);
  }

  private Committee(
      long epoch,
      Digest genesisDigest,
      List<AuthorityMember> members,
      List<GatewayMember> gateways,
      List<Token> tokens,
      Map<String, List<Endpoint>> machinesByName,
      Lineage lineage) {
    this.machinesByName = Map.copyOf(machinesByName);
    this.lineage = lineage;
    Committee previous = lineage.previous();
    genesis = previous == null ? this : previous.genesis;
    this.epoch = epoch;
    this.genesisDigest = genesisDigest;
    this.members = List.copyOf(members);
    this.gateways = List.copyOf(gateways);
    this.tokens = List.copyOf(tokens);
    check(epoch >= 1, "epoch " + epoch + " is outside the range 1..2^63-1");
    checkCount(this.members, 1, AUTHORITIES_MAX, "authorities");
    checkCount(this.gateways, 0, GATEWAYS_MAX, "gateways");
    checkCount(this.tokens, 1, TOKENS_MAX, "tokens");
    checkNames(this.members, AuthorityMember::name, "authority");
    checkNames(this.gateways, GatewayMember::name, "gateway");
    checkKeys();
    totalPower = addPowers();
    indexTokens();
    id = CommitteeId.compute(this);
    signingContext = new SigningContext(epoch, id, genesis.epoch, genesis.id);
  }

  /**
   * Returns this genesis committee with unfreezing enabled. It has another id, and clients of
   * versions without epochs refuse its file.
   */
  public Committee withEpochs() {
    return requiresEpochs()
        ? this
        : with(new Lineage(null, null, Set.of(), true, lineage.originalEndpoints()));
  }

  /**
   * Returns the same committee with other endpoints. An authority keeps its {@link #machines}
   * unless it moves to an endpoint that is not among them.
   *
   * @throws InvalidCommitteeException if anything but endpoints differs
   */
  public Committee withEndpointsOf(List<AuthorityMember> members, List<GatewayMember> gateways) {
    Committee moved =
        new Committee(
            epoch, genesisDigest, members, gateways, tokens, machinesKeptBy(members), lineage);
    check(moved.id.equals(id), "only the endpoints of a committee can change within an epoch");
    return moved;
  }

  /**
   * Returns the endpoint that a member or gateway had when this committee was created or sealed,
   * before any local edit. It is null if there was none, or if a genesis file does not record it.
   */
  public @Nullable Endpoint originalEndpoint(PublicKey key) {
    return lineage.originalEndpoints().get(key);
  }

  /** Returns this new committee with its endpoints recorded as the {@link #originalEndpoint}s. */
  public Committee withEndpointsRecorded() {
    return withOriginalEndpoints(endpointsByKey());
  }

  Committee withOriginalEndpoints(Map<PublicKey, Endpoint> originals) {
    return with(
        new Lineage(
            lineage.previous(),
            lineage.link(),
            lineage.retired(),
            requiresEpochs(),
            Map.copyOf(originals)));
  }

  private Map<PublicKey, Endpoint> endpointsByKey() {
    Map<PublicKey, Endpoint> endpoints = new HashMap<>();
    members.forEach(member -> endpoints.put(member.key(), member.endpoint()));
    for (GatewayMember gateway : gateways) {
      Endpoint endpoint = gateway.endpoint();
      if (endpoint != null) {
        endpoints.put(gateway.key(), endpoint);
      }
    }
    return Map.copyOf(endpoints);
  }

  /**
   * Returns this committee with the edited endpoints and the {@link #machines} of a copy of an
   * earlier one, except those that a change has replaced since.
   */
  public Committee withLocalEndpointsOf(Committee earlier) {
    Committee merged = earlier;
    for (Committee each : chain().committees()) {
      merged = each.epoch > earlier.epoch ? EndpointMerge.carryOver(merged, each) : merged;
    }
    return epoch > earlier.epoch ? merged : this;
  }

  /**
   * Returns the same committee with another list of an authority's machines.
   *
   * @param machines see {@link #machines}; empty to remove the list
   * @throws InvalidCommitteeException if the list is too long or repeats an endpoint
   */
  public Committee withMachines(int authority, List<Endpoint> machines) {
    String name = members.get(authority).name();
    check(
        machines.size() <= MACHINES_MAX,
        "authority " + name + " lists more than " + MACHINES_MAX + " machines");
    check(
        Set.copyOf(machines).size() == machines.size(),
        "authority " + name + " lists a machine twice");
    check(
        machines.stream().noneMatch(Endpoint::isAnywhere),
        "authority " + name + " lists a machine with the unspecified address");
    if (machines.equals(machines(authority))) {
      return this;
    }
    Map<String, List<Endpoint>> next = new HashMap<>(machinesByName);
    next.put(name, List.copyOf(machines));
    next.values().removeIf(List::isEmpty);
    return new Committee(epoch, genesisDigest, members, gateways, tokens, next, lineage);
  }

  /**
   * Returns this committee with the {@link #machines} that another one lists, for the authorities
   * that have none here and that the other one knows under the same name and address.
   */
  public Committee withMachinesOf(Committee other) {
    Map<String, List<Endpoint>> merged = other.machinesKeptBy(members);
    merged.putAll(machinesByName);
    return merged.equals(machinesByName)
        ? this
        : new Committee(epoch, genesisDigest, members, gateways, tokens, merged, lineage);
  }

  /** Returns the lists that still apply. Keys are not compared, because members rotate them. */
  private Map<String, List<Endpoint>> machinesKeptBy(List<AuthorityMember> next) {
    Map<String, List<Endpoint>> kept = new HashMap<>();
    for (AuthorityMember member : members) {
      List<Endpoint> machines = machinesByName.get(member.name());
      if (machines != null
          && next.stream()
              .filter(each -> each.name().equals(member.name()))
              .map(AuthorityMember::endpoint)
              .anyMatch(at -> at.equals(member.endpoint()) || machines.contains(at))) {
        kept.put(member.name(), machines);
      }
    }
    return kept;
  }

  /**
   * Returns a draft of the next epoch's committee. It joins the chain when a quorum of this
   * committee has sealed it; see {@link CommitteeChain#extend}.
   *
   * @param openingDigest the digest of the state with which the epoch starts
   * @param retired the indexes of all revoked gateways, including those revoked earlier
   * @throws InvalidCommitteeException if the committee is invalid, or may not follow this one
   */
  public Committee successor(
      Digest openingDigest,
      List<AuthorityMember> members,
      List<GatewayMember> gateways,
      Set<Integer> retired,
      List<Token> tokens) {
    Lineage next = new Lineage(this, null, Set.copyOf(retired), true, Map.of());
    Committee draft =
        new Committee(
            epoch + 1, openingDigest, members, gateways, tokens, machinesKeptBy(members), next);
    SuccessionRules.check(this, draft);
    return draft;
  }

  /** Returns this draft with the link that seals it, which the caller has verified. */
  Committee sealedBy(CommitteeLink link) {
    return with(new Lineage(lineage.previous(), link, lineage.retired(), true, endpointsByKey()));
  }

  private Committee with(Lineage other) {
    return new Committee(epoch, genesisDigest, members, gateways, tokens, machinesByName, other);
  }

  Lineage lineage() {
    return lineage;
  }

  Committee genesis() {
    return genesis;
  }

  /** Returns the chain of committees that ends with this one. */
  public CommitteeChain chain() {
    return new CommitteeChain(this);
  }

  /**
   * Returns whether clients must support epochs, and may therefore unfreeze accounts. This holds
   * after the first change, and for a genesis committee that was created {@link #withEpochs}.
   */
  public boolean requiresEpochs() {
    return lineage.requiresEpochs();
  }

  /** Returns the digest that identifies the ledger in all epochs: that of the opening balances. */
  public Digest ledgerId() {
    return genesis.genesisDigest;
  }

  /** Returns the id of the genesis committee, for which orders are signed in all epochs. */
  public Digest genesisId() {
    return genesis.id;
  }

  /** Returns the epoch of the genesis committee. */
  public long genesisEpoch() {
    return genesis.epoch;
  }

  /** Returns whether the gateway at this index has been revoked. The index may be untrusted. */
  public boolean isRetired(int gatewayIndex) {
    return lineage.retired().contains(gatewayIndex);
  }

  /** Returns the indexes of the revoked gateways, which stay in {@link #gateways}. */
  public Set<Integer> retiredGateways() {
    return lineage.retired();
  }

  /** Returns whether {@code text} is a valid authority or gateway name. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  public long epoch() {
    return epoch;
  }

  /**
   * Returns the digest of the state with which this epoch starts: the opening balances in the
   * genesis epoch, and the opening in later ones. To identify the ledger, use {@link #ledgerId}.
   */
  public Digest genesisDigest() {
    return genesisDigest;
  }

  /** Returns the authorities. An authority's index is its position in the list. */
  public List<AuthorityMember> members() {
    return members;
  }

  /** Returns the authority at an index, or null if there is none. The index may be untrusted. */
  public @Nullable AuthorityMember member(int index) {
    return index >= 0 && index < members.size() ? members.get(index) : null;
  }

  /**
   * Returns the endpoints of an authority's machines if it runs on several, and otherwise an empty
   * list. The list is not part of the committee id or of links. A successor inherits it unless the
   * authority moves to an endpoint that is not in the list.
   */
  public List<Endpoint> machines(int authority) {
    return machinesByName.getOrDefault(members.get(authority).name(), List.of());
  }

  /** Returns the index of the authority with this key, or -1 if there is none. */
  public int indexOf(PublicKey key) {
    for (int index = 0; index < members.size(); index++) {
      if (members.get(index).key().equals(key)) {
        return index;
      }
    }
    return -1;
  }

  /** Returns the gateways. A gateway's index is its position in the list. */
  public List<GatewayMember> gateways() {
    return gateways;
  }

  /** Returns the gateways' accounts, the only accounts that may be overdrawn. */
  public List<PublicKey> issuers() {
    return gateways.stream().map(GatewayMember::key).toList();
  }

  /** Returns the tokens in ascending order of id. */
  public List<Token> tokens() {
    return tokens;
  }

  /** Returns the token with this id, or null if there is none. The id may be untrusted. */
  public @Nullable Token token(int tokenId) {
    return tokensById.get(tokenId);
  }

  /** Returns the token with this upper-case symbol, or null if there is none. */
  public @Nullable Token tokenBySymbol(String symbol) {
    return tokensBySymbol.get(symbol);
  }

  /** Returns W, the total voting power of all authorities. */
  public long totalPower() {
    return totalPower;
  }

  /** Returns the voting power of the members whose index matches. */
  public long power(IntPredicate isCounted) {
    long power = 0;
    for (int index = 0; index < members.size(); index++) {
      if (isCounted.test(index)) {
        power += members.get(index).votingPower();
      }
    }
    return power;
  }

  /**
   * Returns f, the maximum Byzantine voting power that is tolerated: the largest integer below W/3.
   */
  public long faultyMax() {
    return (totalPower - 1) / 3;
  }

  /**
   * Returns Q, the voting power required for a certificate: the smallest integer above 2W/3, for
   * example 3 of 4.
   */
  public long quorum() {
    // floor(2W/3) = W - ceil(W/3), which doesn't overflow.
    long thirdRoundedUp = totalPower / 3 + (totalPower % 3 == 0 ? 0 : 1);
    return totalPower - thirdRoundedUp + 1;
  }

  /** Returns the committee id, a digest that is included in every signed message. */
  public Digest id() {
    return id;
  }

  /** Returns the signing context, which binds signatures to this committee and epoch. */
  public SigningContext signingContext() {
    return signingContext;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Committee that
        && id.equals(that.id)
        && members.equals(that.members)
        && machinesByName.equals(that.machinesByName)
        && gateways.equals(that.gateways);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return "committee " + id + " of epoch " + epoch;
  }

  private void checkKeys() {
    Set<PublicKey> keys = new HashSet<>();
    for (AuthorityMember member : members) {
      checkKey(keys, member.key(), "authority " + member.name());
    }
    for (GatewayMember gateway : gateways) {
      checkKey(keys, gateway.key(), "gateway " + gateway.name());
    }
  }

  private static void checkKey(Set<PublicKey> keys, PublicKey key, String owner) {
    check(AccountKeys.isAcceptable(key), owner + ": " + key + " is not an acceptable Ed25519 key");
    check(keys.add(key), owner + ": key " + key + " is already used by another member");
  }

  private long addPowers() {
    long sum = 0;
    for (AuthorityMember member : members) {
      long power = member.votingPower();
      check(power >= 1, "authority " + member.name() + ": votingPower " + power + " is below 1");
      check(power <= Long.MAX_VALUE - sum, "the voting powers add up to more than 2^63-1");
      sum += power;
    }
    return sum;
  }

  private void indexTokens() {
    int before = 0;
    for (Token token : tokens) {
      check(
          token.id() > before,
          "token "
              + token.symbol()
              + ": tokens must have distinct ids and be listed in ascending order of id");
      before = token.id();
      tokensById.put(token.id(), token);
      check(
          tokensBySymbol.put(token.symbol(), token) == null,
          "token symbol " + token.symbol() + " appears twice");
    }
  }

  private static void checkCount(List<?> list, int min, int max, String what) {
    check(
        list.size() >= min && list.size() <= max,
        "the committee has " + list.size() + " " + what + ", expected " + min + ".." + max);
  }

  private static <T> void checkNames(List<T> list, Function<T, String> nameOf, String what) {
    Set<String> names = new HashSet<>();
    for (T item : list) {
      String name = nameOf.apply(item);
      check(
          isName(name), what + " name \"" + name + "\" is not 1..32 characters of a-z, 0-9 and -");
      check(names.add(name), what + " name \"" + name + "\" appears twice");
    }
  }

  static void check(boolean holds, String message) {
    if (!holds) {
      throw new InvalidCommitteeException(message);
    }
  }
}
