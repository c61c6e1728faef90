package io.meshpay.simulator.world;

import io.meshpay.authority.peer.sync.PeerSettings;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.InvariantChecker;
import io.meshpay.simulator.replica.EpochStart;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds all components of one simulation run: nodes, network, scheduler, faults and invariant
 * checker.
 */
public final class SimulatedWorld {
  private static final long FAULT_PHASE_MICROS_MIN = TimeUnit.SECONDS.toMicros(5);
  private static final long FAULT_PHASE_MICROS_MAX = TimeUnit.MINUTES.toMicros(2);

  /**
   * Runs with changes are shorter, because stopped members and waiting clients poll for links. So
   * are those of the batch scenario.
   */
  private static final int CHANGE_PHASE_DIVISOR = 6;

  private static final long CALM_PAUSE_MICROS_MAX = TimeUnit.SECONDS.toMicros(2);

  /** The fault phase spans at least this many intervals between recurring faults. */
  private static final int FAULT_INTERVALS_MIN = 4;

  private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(5);
  private static final long BATCH_MICROS = TimeUnit.MILLISECONDS.toMicros(8);
  private static final long CONNECTING_MICROS_MAX = TimeUnit.SECONDS.toMicros(1);

  /** The maximum and minimum number of heartbeats during the fault phase. */
  private static final int BEATS_MAX = 32;

  private static final int BEATS_MIN = 4;
  private static final long BEAT_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

  private final Scenario scenario;
  private final SeededRandom seededRandom;
  private final SimulatedGenesis genesis;
  private final EventTrace trace;
  private final EventScheduler scheduler = new EventScheduler();
  private final SimulatedNetwork network;
  private final InvariantChecker checker;
  private final SplittableRandom connections;

  /** The duration of the phase in which faults are injected while wallets pay. */
  private final long faultPhaseMicros;

  private final Topology topology = new Topology(this);
  private final SimulatedKeys keys;

  /** The epochs that some machine has started, oldest first. */
  private final List<SimulatedEpoch> epochs = new ArrayList<>();

  private final ChangeSchedule changes;

  /** The ordinary wallets, followed by the devices of the shared account, if any. */
  private final List<WalletNode> wallets = new ArrayList<>();

  private final List<GatewayNode> gateways = new ArrayList<>();

  private final List<ClientNode> clients = new ArrayList<>();
  private final @Nullable BatchSender sender;

  /** The faults of this run, each with its own random stream. */
  private final Map<Fault, SplittableRandom> faults;

  private final PeerSettings peerSettings;

  public SimulatedWorld(Scenario scenario, SimulatedGenesis genesis, long seed, EventTrace trace)
      throws IOException, WalletException {
    this.scenario = scenario;
    this.trace = trace;
    seededRandom = new SeededRandom(seed);
    trace.attach(scheduler);
    faults = scenario.faults(seededRandom);
    changes = new ChangeSchedule(this);
    boolean isOffline = scenario.kind() == Scenario.Kind.OFFLINE;
    SimulatedGenesis funded = genesis;
    if (isOffline) {
      funded = genesis.withPayers(SimulatedGenesis.OFFLINE_PAYERS);
    } else if (has(Fault.BATCH_SENDER)) {
      funded =
          genesis.withPayers(
              Stream.of(SimulatedGenesis.BATCH_PAYERS, SimulatedGenesis.EQUIVOCATING_BATCH_PAYERS)
                  .flatMap(List::stream)
                  .toList());
    }
    SimulatedGenesis sized = has(Fault.FULL_ACCOUNT_MAP) ? genesis.crowded() : funded;
    this.genesis = changes.allowsThawsFromGenesis() ? sized.withEpochs() : sized;
    keys = new SimulatedKeys(genesis.members());
    connections = seededRandom.streamFor("connections");
    long durationMicros =
        SeededRandom.logUniform(
            FAULT_PHASE_MICROS_MIN, FAULT_PHASE_MICROS_MAX, seededRandom.streamFor("duration"));
    boolean isShort = changes.count() > 0 || scenario.kind() == Scenario.Kind.BATCHES;
    faultPhaseMicros = isShort ? durationMicros / CHANGE_PHASE_DIVISOR : durationMicros;
    // Such a run outlasts its short fault phase, so it gets slower heartbeats.
    long beatsMicros = isShort ? 3 * faultPhaseMicros : faultPhaseMicros;
    long slowestMicros = Math.min(faultPhaseMicros / BEATS_MIN, BEAT_MICROS_MAX);
    peerSettings =
        PeerSettings.of(
            SeededRandom.logUniform(
                beatsMicros / BEATS_MAX, slowestMicros, seededRandom.streamFor("heartbeats")),
            seededRandom.streamFor("radio").nextBoolean());
    checker = new InvariantChecker(scenario.signatures().verifier());
    network =
        new SimulatedNetwork(scheduler, seededRandom.streamFor("network"), trace, topology.nodes());
    Committee committee = this.genesis.committee();
    committee.members().forEach(member -> topology.addHost(member.endpoint()));
    epochs.add(
        new SimulatedEpoch(
            EpochStart.of(this.genesis), checker.begin(committee, List.of()), topology.hosts()));
    for (int i = 0; i < scenario.authorities(); i++) {
      topology.hosts().get(i).join(epoch(), genesis.members().get(i));
    }
    for (int i = 0; i < scenario.wallets(); i++) {
      wallets.add(WalletNode.ordinary(this, i));
    }
    for (int i = 0; i < Topology.DEVICES && has(Fault.TWO_DEVICES); i++) {
      wallets.add(WalletNode.device(this, i));
    }
    if (isOffline) {
      List<OfflineTill> tills =
          IntStream.range(0, Topology.TILLS).mapToObj(i -> new OfflineTill(this, i)).toList();
      clients.addAll(tills);
      for (int i = 0; i < SimulatedGenesis.OFFLINE_PAYERS.size(); i++) {
        clients.add(new OfflinePayer(this, i, tills));
      }
    }
    sender = has(Fault.BATCH_SENDER) ? new BatchSender(this) : null;
    withSender(clients::add);
    SimulatedGatewayLedger shared = new SimulatedGatewayLedger(this);
    // The gateways that a change may add exist from the start, but do not run.
    int machines =
        changes.count() > 0 ? SimulatedGenesis.GATEWAYS_MAX : committee.gateways().size();
    for (int i = 0; i < machines; i++) {
      boolean isSeparate = i == 1 && has(Fault.SEPARATE_LEDGERS);
      gateways.add(
          new GatewayNode(this, i, isSeparate ? new SimulatedGatewayLedger(this) : shared));
    }
  }

  /** Returns whether a fault occurs in this run. */
  boolean has(Fault fault) {
    return faults.containsKey(fault);
  }

  SeededRandom seededRandom() {
    return seededRandom;
  }

  SimulatedGenesis genesis() {
    return genesis;
  }

  Scenario scenario() {
    return scenario;
  }

  /** Returns the wallet that a certificate pays, or null if the recipient is outside the mesh. */
  @Nullable WalletNode payee(Certificate certificate) {
    int index =
        certificate.order() instanceof TransferOrder order
            ? genesis.walletOf(order.recipient())
            : -1;
    return index < 0 ? null : wallets.get(index);
  }

  /** Returns the gateways in committee order; possibly empty. */
  List<GatewayNode> gateways() {
    return gateways;
  }

  EventTrace trace() {
    return trace;
  }

  public EventScheduler scheduler() {
    return scheduler;
  }

  SimulatedNetwork network() {
    return network;
  }

  public InvariantChecker checker() {
    return checker;
  }

  Topology topology() {
    return topology;
  }

  SimulatedKeys keys() {
    return keys;
  }

  /** Returns the signer of any authority or coordinator key of this run. */
  Signer signerOf(PublicKey key) {
    return scenario.signatures().signer(keys.of(key));
  }

  ChangeSchedule changes() {
    return changes;
  }

  List<SimulatedEpoch> epochs() {
    return epochs;
  }

  /** Returns the newest epoch that some machine has started. */
  SimulatedEpoch epoch() {
    return epochs.getLast();
  }

  /** Returns the epoch of a committee that some machine has started. */
  SimulatedEpoch epoch(long number) {
    return epochs.get((int) (number - genesis.committee().epoch()));
  }

  /** Returns the honest authorities that have started the newest epoch. */
  List<AuthorityNode> honestAuthorities() {
    return epoch().honestMembers().stream()
        .map(host -> host.authorityIn(epoch()))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Applies an action to the current authority of every machine. */
  void forEachAuthority(Consumer<AuthorityNode> action) {
    topology.hosts().forEach(host -> host.withAuthority(action));
  }

  List<WalletNode> wallets() {
    return wallets;
  }

  List<ClientNode> clients() {
    return clients;
  }

  /** Applies an action to the honest sender of batches, if this run has one. */
  void withSender(Consumer<BatchSender> action) {
    if (sender != null) {
      action.accept(sender);
    }
  }

  /** Returns whether a change would be too early for the batch scenario. */
  boolean awaitsFirstBatch() {
    return scenario.kind() == Scenario.Kind.BATCHES && sender != null && !sender.hasBatched();
  }

  /** Runs an action while some of the batches of the fault phase are in flight. */
  void duringBatches(SplittableRandom random, Runnable action) {
    withSender(each ->
        each.onBatch(() -> {
          if (isInFaultPhase() && SeededRandom.oneIn(3, random)) {
            scheduler.after(random.nextLong(BATCH_MICROS), action);
          }
        }));
  }

  PeerSettings peerSettings() {
    return peerSettings;
  }

  /** Sends an attacker's message to a member of the newest epoch. */
  void sendToMember(Node from, int member, byte[] message) {
    network.send(from, epoch().members().get(member), message);
  }

  /** Starts all nodes and the fault phase. */
  public void start() {
    topology.hosts().forEach(AuthorityHost::start);
    wallets.forEach(WalletNode::start);
    gateways.forEach(GatewayNode::start);
    clients.forEach(ClientNode::start);
    faults.forEach((fault, random) -> {
      trace.log("troubles", fault.name());
      fault.inject(this, random);
    });
    SplittableRandom upkeep = seededRandom.streamFor("upkeep");
    for (AuthorityHost host : topology.hosts()) {
      scheduler.after(
          upkeep.nextLong(2 * faultPhaseMicros),
          () -> host.withAuthority(AuthorityNode::writeSnapshot));
    }
    scheduler.after(faultPhaseMicros, this::endFaultPhase);
  }

  private void endFaultPhase() {
    trace.log("troubles", "stop");
    network.clearFaults();
    topology.hosts().forEach(AuthorityHost::repairDisk);
    wallets.forEach(WalletNode::freeDiskSpace);
    reachableAgain();
  }

  boolean isInFaultPhase() {
    return scheduler.nowMicros() < faultPhaseMicros;
  }

  /** Returns the time since the fault phase ended; negative during the phase. */
  public long microsSinceFaultPhase() {
    return scheduler.nowMicros() - faultPhaseMicros;
  }

  /** Returns whether all operations are complete, and all authorities are running and in sync. */
  public boolean isQuiescent() {
    return isIdle() && admitsCarriedWithdrawals();
  }

  /** Like {@link #isQuiescent}, but an authority may still consider itself partitioned. */
  boolean isIdle() {
    return !isInFaultPhase()
        && wallets.stream().allMatch(wallet -> wallet.owner().hasFinished())
        && clients.stream().allMatch(ClientNode::hasFinished)
        && changes.areComplete()
        && epoch().isReady()
        && gateways.stream().allMatch(GatewayNode::isIdle)
        && areInSync();
  }

  /**
   * The final check shows hidden certificates of carried withdrawals, which authorities refuse
   * until they hear a quorum again.
   */
  private boolean admitsCarriedWithdrawals() {
    return honestAuthorities().stream().noneMatch(node -> node.isPartitionedSince(Long.MAX_VALUE))
        || checker.certificates().stream()
            .noneMatch(each ->
                each instanceof WithdrawalCertificate
                    && each.epoch() < epoch().committee().epoch()
                    && epoch().start().carried().contains(each.order())
                    && checker.thawOf(InvariantChecker.OrderNumber.of(each.order())) == null);
  }

  /** Returns whether all honest authorities have the same state digest. */
  private boolean areInSync() {
    return honestAuthorities().stream().map(AuthorityNode::stateDigest).distinct().count() <= 1;
  }

  /**
   * Returns whether no quorum could have voted for a withdrawal at any moment since the given time.
   */
  boolean refusesWithdrawalsSince(long micros) {
    return IntStream.range(0, epochs.size())
        .noneMatch(i ->
            epochs.get(i).admitsWithdrawalsSince(micros, epochs.subList(i + 1, epochs.size())));
  }

  /** Returns the violation of a run that does not finish. */
  public Invariant.ViolationException unfinished() {
    boolean isChanging = !changes.areComplete() || !epoch().isReady();
    if (changes.count() > 0 && isChanging) {
      return Invariant.CHANGE_COMPLETES.violation(changes.describe() + "; " + describeUnfinished());
    }
    boolean isFrozen =
        wallets.stream().anyMatch(each -> each.owner().isShared() && !each.owner().hasFinished());
    return (isFrozen ? Invariant.CHANGE_COMPLETES : Invariant.LIVENESS)
        .violation(describeUnfinished());
  }

  /** Describes the nodes that are unfinished or down. */
  private String describeUnfinished() {
    Stream<Node> waiting =
        wallets.stream().filter(wallet -> !wallet.owner().hasFinished()).map(Node.class::cast);
    Stream<Node> away =
        epoch().members().stream().filter(host -> !host.isReadyIn(epoch())).map(Node.class::cast);
    Stream<Node> busy =
        gateways.stream().filter(gateway -> !gateway.isIdle()).map(Node.class::cast);
    Stream<Node> offline =
        clients.stream().filter(device -> !device.hasFinished()).map(Node.class::cast);
    List<String> names =
        Stream.of(waiting, offline, away, busy).flatMap(nodes -> nodes).map(Node::name).toList();
    return (names.isEmpty() ? "the authorities still differ " : names + " have not finished ")
        + TimeUnit.MICROSECONDS.toSeconds(microsSinceFaultPhase())
        + " s after the last fault";
  }

  /** Terminates all client processes. */
  public void stop() {
    wallets.forEach(WalletNode::end);
    gateways.forEach(GatewayNode::end);
    clients.forEach(ClientNode::end);
    changes.stop();
  }

  /**
   * Returns the maximum duration of one fault, which is also a wallet's maximum pause between
   * payments.
   */
  public long pauseMicrosMax() {
    return faultPhaseMicros / FAULT_INTERVALS_MIN;
  }

  /** Returns how long a person or process pauses. Pauses are short once the faults have stopped. */
  long pauseMicros(long min, SplittableRandom random) {
    long max =
        isInFaultPhase() ? pauseMicrosMax() : Math.min(pauseMicrosMax(), CALM_PAUSE_MICROS_MAX);
    return SeededRandom.logUniform(min, max, random);
  }

  /** Repeats an action at random intervals until the fault phase ends. */
  void repeatDuringFaultPhase(SplittableRandom random, Runnable what) {
    scheduler.after(
        SeededRandom.logUniform(PAUSE_MICROS, pauseMicrosMax(), random),
        () -> {
          if (isInFaultPhase()) {
            if (strikes(random)) {
              what.run();
            }
            repeatDuringFaultPhase(random, what);
          }
        });
  }

  /**
   * With changes, faults are half as frequent, or few changes would complete among them. The batch
   * scenario is mostly idle, and aims its faults {@linkplain #duringBatches at the batches}.
   */
  private boolean strikes(SplittableRandom random) {
    return scenario.kind() == Scenario.Kind.BATCHES
        ? SeededRandom.oneIn(4, random)
        : changes.count() == 0 || random.nextBoolean();
  }

  /** Applies an action to a random machine, if that machine is up. */
  void anyHost(SplittableRandom random, Consumer<AuthorityHost> what) {
    AuthorityHost host = topology.hosts().get(random.nextInt(topology.hosts().size()));
    if (host.isUp()) {
      what.accept(host);
    }
  }

  void anyAuthority(SplittableRandom random, Consumer<AuthorityNode> what) {
    anyHost(random, host -> host.withAuthority(what));
  }

  void anyWallet(SplittableRandom random, Consumer<WalletNode> what) {
    what.accept(wallets.get(random.nextInt(wallets.size())));
  }

  void anyGateway(SplittableRandom random, Consumer<GatewayNode> what) {
    if (!gateways.isEmpty()) {
      what.accept(gateways.get(random.nextInt(gateways.size())));
    }
  }

  void anyClock(SplittableRandom random, Consumer<EventScheduler.Clock> what) {
    List<EventScheduler.Clock> clocks = new ArrayList<>();
    topology.hosts().forEach(host -> clocks.add(host.clock()));
    wallets.forEach(wallet -> clocks.add(wallet.clock()));
    gateways.forEach(gateway -> clocks.add(gateway.clock()));
    what.accept(clocks.get(random.nextInt(clocks.size())));
  }

  /**
   * Notifies each wallet and the batch sender, after a random reconnect delay, that an authority is
   * reachable.
   */
  void reachable(AuthorityHost authority) {
    wallets.forEach(wallet -> reconnect(wallet, authority, wallet::onReachable));
    // The sender forgets a member's batch limit at each reconnection, and the first start is none.
    if (scheduler.nowMicros() > 0) {
      withSender(each -> reconnect(each, authority, each::onReachable));
    }
  }

  private void reconnect(Node client, AuthorityHost authority, Consumer<AuthorityHost> listener) {
    scheduler.after(
        SeededRandom.logUniform(1, CONNECTING_MICROS_MAX, connections),
        () -> {
          if (network.connects(client, authority)) {
            listener.accept(authority);
          }
        });
  }

  void reachableAgain() {
    epoch().members().forEach(this::reachable);
  }
}
