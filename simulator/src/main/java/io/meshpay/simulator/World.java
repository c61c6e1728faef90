package io.meshpay.simulator;

import io.meshpay.authority.peer.PeerSettings;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.Network.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All that there is in one run. */
final class World {
  private static final long TROUBLED_MICROS_MIN = TimeUnit.SECONDS.toMicros(5);
  private static final long TROUBLED_MICROS_MAX = TimeUnit.MINUTES.toMicros(2);

  /** In so many parts of the troubled time something goes wrong, at least. */
  private static final int PARTS = 4;

  private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(5);
  private static final long CONNECTING_MICROS_MAX = TimeUnit.SECONDS.toMicros(1);

  /** How often authorities tell of themselves in the troubled time, and how seldom in any case. */
  private static final int BEATS_MAX = 32;

  private static final int BEATS_MIN = 4;
  private static final long BEAT_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

  private final Scenario scenario;
  private final Chance chance;
  private final Founding founding;
  private final Story story;
  private final Timeline timeline = new Timeline();
  private final Network network;
  private final Witness witness;
  private final SplittableRandom connections;

  /** How long anything may go wrong, and the wallets pay. */
  private final long troubledMicros;

  private final List<AuthorityNode> authorities = new ArrayList<>();

  /** Who answers under the authorities' addresses. */
  private final List<Node> hosts = new ArrayList<>();

  private final List<WalletNode> wallets = new ArrayList<>();

  private final List<GatewayNode> gateways = new ArrayList<>();

  /** The faults of this run, each with its own random numbers. */
  private final Map<Trouble, SplittableRandom> faults;

  private final PeerSettings peerSettings;

  World(Scenario scenario, Founding founding, long seed, Story story)
      throws IOException, WalletException {
    this.scenario = scenario;
    this.story = story;
    chance = new Chance(seed);
    story.of(timeline);
    faults = scenario.faults(chance);
    this.founding = has(Trouble.FULL_ACCOUNT_MAP) ? founding.crowded() : founding;
    connections = chance.of("connections");
    troubledMicros = Chance.spread(TROUBLED_MICROS_MIN, TROUBLED_MICROS_MAX, chance.of("duration"));
    long slowestMicros = Math.min(troubledMicros / BEATS_MIN, BEAT_MICROS_MAX);
    peerSettings =
        PeerSettings.of(
            Chance.spread(troubledMicros / BEATS_MAX, slowestMicros, chance.of("heartbeats")),
            chance.of("radio").nextBoolean());
    witness = new Witness(this.founding.committee(), scenario.signatures().verifier());
    network = new Network(timeline, chance.of("network"), story, nodes());
    for (int i = 0; i < scenario.authorities(); i++) {
      authorities.add(new AuthorityNode(this, i));
    }
    hosts.addAll(authorities);
    for (int i = 0; i < scenario.wallets(); i++) {
      wallets.add(new WalletNode(this, i));
    }
    GatewayLedger shared = new GatewayLedger(this);
    for (int i = 0; i < founding.committee().gateways().size(); i++) {
      boolean isSeparate = i > 0 && has(Trouble.SEPARATE_LEDGERS);
      gateways.add(new GatewayNode(this, i, isSeparate ? new GatewayLedger(this) : shared));
    }
  }

  /** Whether a fault occurs in this run. */
  boolean has(Trouble fault) {
    return faults.containsKey(fault);
  }

  Chance chance() {
    return chance;
  }

  Founding founding() {
    return founding;
  }

  Scenario scenario() {
    return scenario;
  }

  /** The wallet that a certificate pays; null if that is somebody outside of the mesh. */
  @Nullable WalletNode payee(Certificate certificate) {
    return certificate.order() instanceof TransferOrder order
        ? wallets.get(founding.walletOf(order.recipient()))
        : null;
  }

  /** The gateways, in the committee's order; there may be none. */
  List<GatewayNode> gateways() {
    return gateways;
  }

  Story story() {
    return story;
  }

  Timeline timeline() {
    return timeline;
  }

  Network network() {
    return network;
  }

  Witness witness() {
    return witness;
  }

  List<AuthorityNode> authorities() {
    return authorities;
  }

  List<WalletNode> wallets() {
    return wallets;
  }

  /** How many nodes there are: authorities, wallets, gateways, and one for all attackers. */
  int nodes() {
    return scenario.authorities() + scenario.wallets() + founding.committee().gateways().size() + 1;
  }

  PeerSettings peerSettings() {
    return peerSettings;
  }

  /** Who answers under an authority's address, or a gateway's behind these. */
  Node host(int node) {
    return node < hosts.size() ? hosts.get(node) : gateways.get(node - hosts.size());
  }

  /** Has somebody else answer under an authority's address. */
  void replace(AuthorityNode authority, Node other) {
    witness.distrust(authority.id());
    authority.retire();
    hosts.set(authority.id(), other);
  }

  /** Has all of them start, and the troubles begin. */
  void begin() {
    authorities.forEach(AuthorityNode::start);
    wallets.forEach(WalletNode::start);
    gateways.forEach(GatewayNode::start);
    faults.forEach(
        (fault, random) -> {
          story.tell("troubles", fault.name());
          fault.begin(this, random);
        });
    SplittableRandom upkeep = chance.of("upkeep");
    for (AuthorityNode authority : authorities) {
      timeline.after(upkeep.nextLong(2 * troubledMicros), authority::writeSnapshot);
    }
    timeline.after(troubledMicros, this::calm);
  }

  private void calm() {
    story.tell("troubles", "are over");
    network.calm();
    authorities.forEach(AuthorityNode::mend);
    wallets.forEach(WalletNode::mend);
    reachableAgain();
  }

  boolean isTroubled() {
    return timeline.nowMicros() < troubledMicros;
  }

  /** How long ago the troubles ended; negative before. */
  long troubleFreeMicros() {
    return timeline.nowMicros() - troubledMicros;
  }

  /** Whether nobody wants anything any more, and all authorities are there. */
  boolean isSettled() {
    return !isTroubled()
        && wallets.stream().allMatch(WalletNode::hasFinished)
        && authorities.stream().allMatch(AuthorityNode::isReady)
        && gateways.stream().allMatch(gateway -> gateway.ledger().isIdle())
        && areLevel();
  }

  /** Whether all honest authorities have executed the same, though nobody pays any more. */
  private boolean areLevel() {
    return authorities.stream()
            .filter(authority -> witness.isHonest(authority.id()))
            .map(AuthorityNode::stateDigest)
            .distinct()
            .count()
        <= 1;
  }

  /** Whether no quorum could have voted for a withdrawal at any moment since that time. */
  boolean refusesWithdrawalsSince(long micros) {
    Committee committee = founding.committee();
    long power =
        authorities.stream()
            .filter(each -> !witness.isHonest(each.id()) || !each.isPartitionedSince(micros))
            .mapToLong(each -> committee.members().get(each.id()).votingPower())
            .sum();
    return power < committee.quorum();
  }

  /** Who wants something, or isn't there. */
  String unfinished() {
    Stream<Node> waiting =
        wallets.stream().filter(wallet -> !wallet.hasFinished()).map(Node.class::cast);
    Stream<Node> away =
        authorities.stream().filter(authority -> !authority.isReady()).map(Node.class::cast);
    Stream<Node> busy =
        gateways.stream().filter(gateway -> !gateway.ledger().isIdle()).map(Node.class::cast);
    List<String> names =
        Stream.of(waiting, away, busy).flatMap(nodes -> nodes).map(Node::name).toList();
    return (names.isEmpty() ? "the authorities differ " : names + " haven't finished ")
        + TimeUnit.MICROSECONDS.toSeconds(troubleFreeMicros())
        + " s after the last trouble";
  }

  /** Ends what still waits. */
  void end() {
    wallets.forEach(WalletNode::end);
    gateways.forEach(GatewayNode::end);
  }

  /** The longest that one trouble lasts, or a wallet's owner waits between two payments. */
  long pauseMicrosMax() {
    return troubledMicros / PARTS;
  }

  /** Does something again and again until the troubles are over. */
  void nowAndThen(SplittableRandom random, Runnable what) {
    timeline.after(
        Chance.spread(PAUSE_MICROS, pauseMicrosMax(), random),
        () -> {
          if (isTroubled()) {
            what.run();
            nowAndThen(random, what);
          }
        });
  }

  /** Chooses one that runs, if the one that chance picks does. */
  void anyAuthority(SplittableRandom random, Consumer<AuthorityNode> what) {
    AuthorityNode node = authorities.get(random.nextInt(authorities.size()));
    if (node.isUp()) {
      what.accept(node);
    }
  }

  void anyWallet(SplittableRandom random, Consumer<WalletNode> what) {
    what.accept(wallets.get(random.nextInt(wallets.size())));
  }

  void anyGateway(SplittableRandom random, Consumer<GatewayNode> what) {
    if (!gateways.isEmpty()) {
      what.accept(gateways.get(random.nextInt(gateways.size())));
    }
  }

  void anyClock(SplittableRandom random, Consumer<Timeline.Clock> what) {
    List<Timeline.Clock> clocks = new ArrayList<>();
    authorities.forEach(authority -> clocks.add(authority.clock()));
    wallets.forEach(wallet -> clocks.add(wallet.clock()));
    gateways.forEach(gateway -> clocks.add(gateway.clock()));
    what.accept(clocks.get(random.nextInt(clocks.size())));
  }

  /** Wallets reach an authority again, as their connections find out sooner or later. */
  void reachable(AuthorityNode authority) {
    for (WalletNode wallet : wallets) {
      timeline.after(
          Chance.spread(1, CONNECTING_MICROS_MAX, connections),
          () -> {
            if (network.connects(wallet, authority)) {
              wallet.reaches(authority);
            }
          });
    }
  }

  void reachableAgain() {
    authorities.forEach(this::reachable);
  }
}
