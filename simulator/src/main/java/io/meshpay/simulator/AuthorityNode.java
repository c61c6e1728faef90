package io.meshpay.simulator;

import static java.util.Objects.requireNonNull;

import io.meshpay.authority.peer.PeerMessages;
import io.meshpay.pipeline.AnsweringMember;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.drive.TurnDriver;
import io.meshpay.pipeline.request.Service;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.Network.Node;
import io.meshpay.state.recovery.Rebuild;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An authority: the product's pipeline, journal and recovery on a simulated disk. Its stages take
 * turns on the timeline, so that a crash can come between any two of them.
 */
final class AuthorityNode implements Node {
  private static final int SLOTS = 8;
  private static final int BATCH_SLOTS_MAX = 4;
  private static final int LEAVES_MAX = 2;
  private static final int ANSWERS_PER_POWER_CHECK = 200;
  private static final long TURN_MICROS = 5;
  private static final long TURN_MICROS_MAX = 500;
  private static final long RESTART_MICROS = TimeUnit.MILLISECONDS.toMicros(10);

  /** An authority from its start to its end. */
  private static final class Life {
    final Pipeline pipeline;
    final TurnDriver driver;
    final Ledger ledger;
    final FrameReceiver receiver;
    final AuthorityPeers peers;
    final CheckedHistoryQueue history;

    Life(
        Pipeline pipeline,
        TurnDriver driver,
        Ledger ledger,
        CheckedHistoryQueue history,
        AuthorityPeers peers) {
      this.pipeline = pipeline;
      this.driver = driver;
      this.ledger = ledger;
      this.peers = peers;
      this.history = history;
      receiver =
          pipeline.receiver(
              Map.of(
                  Service.HISTORY,
                  history,
                  Service.CHAINS,
                  peers.chainMessages(),
                  Service.PEERS,
                  new PeerMessages(peers.inbox()::offerHeartbeat, peers.inbox()::offerGossip)));
    }
  }

  private final World world;
  private final int index;
  private final SplittableRandom random;
  private final Signer signer;
  private final Timeline.Clock clock;
  private final AuthorityStorage storage;
  private final Map<Node, Link> links = new HashMap<>();
  private final List<Boolean> isTurnPlanned = new ArrayList<>();
  private final int messageBytesMax;
  private @Nullable Life life;

  /** Whether its disk has failed: from then on it only answers questions. */
  private boolean isBroken;

  private boolean isRetired;

  /** The contents of its {@code peers} file. */
  private AuthorityPeers.SavedProgress saved = AuthorityPeers.SavedProgress.NONE;

  /** Since when it has refused withdrawals for lack of contact; the maximum while it takes them. */
  private long partitionedSinceMicros;

  /** How much slower its disk is than others. */
  private int slowness = 1;

  AuthorityNode(World world, int index) {
    this.world = world;
    this.index = index;
    random = world.chance().of(name());
    signer = world.scenario().signatures().signer(world.founding().members().get(index));
    clock = world.timeline().new Clock();
    storage = new AuthorityStorage(world.founding(), index, random);
    messageBytesMax = MessageLimits.of(world.founding().committee()).messageBytesMax();
  }

  @Override
  public String name() {
    return "authority-" + (index + 1);
  }

  @Override
  public int id() {
    return index;
  }

  Timeline.Clock clock() {
    return clock;
  }

  AuthorityStorage storage() {
    return storage;
  }

  /** Whether it runs and can vote. */
  boolean isUp() {
    return life != null && !isBroken;
  }

  boolean isRunning() {
    return life != null;
  }

  void setWithdrawing(boolean isWithdrawing) {
    partitionedSinceMicros =
        isWithdrawing
            ? Long.MAX_VALUE
            : Math.min(partitionedSinceMicros, world.timeline().nowMicros());
  }

  /** Whether it has refused all withdrawals as PARTITIONED since before that time. */
  boolean isPartitionedSince(long micros) {
    return partitionedSinceMicros < micros;
  }

  /** Another one has been started, and can be told something. */
  void connected(AuthorityNode other) {
    Life living = life;
    if (living != null) {
      living.peers.connected(other.id());
    }
  }

  /** Whether it does what it can: all that is left of a retired one is nothing. */
  boolean isReady() {
    return isRetired || (life != null && !isBroken && life.peers.isDecided());
  }

  /** Never comes back. */
  void retire() {
    isRetired = true;
    life = null;
  }

  /** From now on each force of its disk takes so many times as long. */
  void slow(int times) {
    slowness = times;
  }

  /** Starts with what its disk holds; if that fails somebody tries again later. */
  void start() {
    if (life != null || isRetired) {
      return;
    }
    try {
      Life born = open();
      life = born;
      isBroken = false;
      links.clear();
      tell("starts at position " + born.ledger.journalPosition());
      world.witness().started(index, born.ledger, new AccountView(storage.tokens()));
      world.reachable(this);
      born.peers.start(saved);
    } catch (IOException e) {
      tell("can't start: " + e.getMessage());
      stop(true);
    }
  }

  private Life open() throws IOException {
    // Only a ring of this size or more reserves a slot for the authority's own tasks.
    int slots = world.has(Trouble.CLIENT_FLOOD) ? SlotQueue.SLOTS_PER_RESERVED : SLOTS;
    DrivenPipeline opened =
        DrivenPipeline.open(
            storage,
            new AnsweringMember(world.founding().committee(), index, signer),
            world.scenario().signatures().verifier(),
            new PipelineLimits(
                slots, messageBytesMax, BATCH_SLOTS_MAX, LEAVES_MAX, random.nextBoolean(), 0),
            clock::epochMicros,
            new FailureListeners(broken -> onBroken(), failure -> {}));
    Pipeline pipeline = opened.pipeline();
    TurnDriver driver = opened.driver();
    isTurnPlanned.clear();
    for (int group = 0; group < driver.groups(); group++) {
      isTurnPlanned.add(false);
    }
    AuthorityPeers peers = new AuthorityPeers(world, this, signer, pipeline, messageBytesMax);
    CheckedHistoryQueue history =
        new CheckedHistoryQueue(
            world,
            name(),
            new JournalAnswers(storage, pipeline),
            peers.inbox()::memberOf,
            () -> has(peers),
            this::planTurn);
    return new Life(pipeline, driver, opened.ledger(), history, peers);
  }

  /** Whether it is the life in which it looks after the others with this. */
  boolean has(AuthorityPeers peers) {
    return life != null && life.peers == peers;
  }

  /** The disk has refused something. Whoever looks after the machine starts the authority again. */
  private void onBroken() {
    tell("its disk has failed");
    isBroken = true;
    Life broken = life;
    world
        .timeline()
        .after(
            Chance.spread(RESTART_MICROS, world.pauseMicrosMax(), random),
            () -> {
              if (life == broken) {
                stop(random.nextBoolean());
              }
            });
  }

  /**
   * Ends at once, and comes back after a while.
   *
   * @param isPowerCut whether the machine goes off, too
   */
  void stop(boolean isPowerCut) {
    tell(isPowerCut ? "loses its power" : "is killed");
    if (life != null && !isBroken && random.nextBoolean()) {
      saved = life.peers.progress();
    }
    life = null;
    if (isPowerCut) {
      storage.crash();
    } else {
      storage.kill();
    }
    world
        .timeline()
        .after(Chance.spread(RESTART_MICROS, world.pauseMicrosMax(), random), this::start);
  }

  /**
   * Somebody puts back what its disk had some time ago, though the manual forbids it. So it is one
   * of the faulty ones from now on, and votes again under numbers that it has voted for.
   */
  void restoreLater(long micros) {
    AuthorityStorage backup = storage.copy(random);
    world.witness().distrust(index);
    world
        .timeline()
        .after(
            micros,
            () -> {
              tell("gets an old copy of its data");
              storage.restore(backup);
              saved = AuthorityPeers.SavedProgress.NONE;
              life = null;
              start();
            });
  }

  private Link newLink(Node to) {
    return new AnswerLink(
        world,
        this,
        to,
        messageBytesMax,
        () -> {
          if (Chance.oneIn(ANSWERS_PER_POWER_CHECK, random)) {
            checkPowerCut();
          }
        });
  }

  /** What a power cut would leave now must have all that was told. */
  private void checkPowerCut() {
    AuthorityStorage left = storage.copy(random.split());
    left.crash();
    try {
      Ledger ledger = left.rebuild(left.openJournal(messageBytesMax).position()).ledger();
      world.witness().wouldStart(index, ledger, new AccountView(left.tokens()));
    } catch (IOException e) {
      throw Rule.DURABLE_VOTE.broken(name() + " couldn't start: " + e, e);
    }
  }

  /** Writes down its accounts, as it does now and then. */
  void writeSnapshot() {
    Life living = life;
    if (living != null) {
      try {
        storage.writeSnapshot(living.pipeline.durablePosition());
        tell("has written a snapshot at " + living.pipeline.durablePosition());
      } catch (IOException e) {
        tell("can't write a snapshot: " + e.getMessage());
      }
    }
  }

  /** Writes a snapshot and deletes the segments before it, as {@code segments = "delete"} does. */
  void pruneJournal() {
    Life living = life;
    if (living != null) {
      try {
        int deleted = storage.prune(living.pipeline.durablePosition(), living.peers.pruneGuard());
        if (deleted > 0) {
          tell("has deleted " + deleted + " journal segments");
        }
      } catch (IOException e) {
        tell("can't delete journal segments: " + e.getMessage());
      }
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    Life living = life;
    if (living != null) {
      if (from.id() < world.authorities().size() && Messages.isAnswer(message)) {
        living.peers.inbox().offerAnswer(from.id(), Messages.answer(message));
      } else {
        Link link = links.computeIfAbsent(from, this::newLink);
        living.receiver.onFrame(link, new UnsafeBuffer(message), 0, message.length);
      }
      planTurn(living, 0);
      living.peers.planWake();
    }
  }

  /** Another member floods its peer inbox for so many heartbeat intervals. */
  void floodInbox(Node member, int beats) {
    Link link = links.get(member);
    if (life != null && link != null) {
      tell("is flooded by " + member.name());
      life.peers.inbox().flood(member.id(), link, beats);
    }
  }

  /** A client floods its history service and its pipeline for so many heartbeat intervals. */
  void floodAsClient(int beats) {
    if (life != null) {
      tell("is flooded by a client");
      life.history.flood(beats);
      world
          .timeline()
          .after(random.nextLong(beats * world.peerSettings().beatMicros()), this::floodPipeline);
    }
  }

  private void floodPipeline() {
    Life living = life;
    if (living != null && living.driver.depth() < SlotQueue.SLOTS_PER_RESERVED) {
      FloodLink.fillPipeline(name(), living.pipeline, living.receiver);
      planTurn();
    }
  }

  /** Its stages have something to do. */
  void planTurn() {
    if (life != null) {
      planTurn(life, 0);
    }
  }

  private void planTurn(Life living, int group) {
    if (living.driver.isAwaited(group) && !isTurnPlanned.get(group)) {
      isTurnPlanned.set(group, true);
      long slowest =
          group == living.driver.groups() - 1 ? TURN_MICROS_MAX * slowness : TURN_MICROS_MAX;
      world
          .timeline()
          .after(Chance.spread(TURN_MICROS, slowest, random), () -> turn(living, group));
    }
  }

  /** Its disk takes in everything again, and at once. */
  void mend() {
    slow(1);
    storage.journalDisk().failAfter(Long.MAX_VALUE);
    makeRoom();
    try {
      var _ = storage.journalDisk().list();
    } catch (IOException e) {
      // It failed outside the pipeline, which would notice only at its next write.
      if (isUp()) {
        stop(true);
      }
    }
  }

  /** There is room on its disk again, as it finds out by itself. */
  void makeRoom() {
    storage.journalDisk().limit(Long.MAX_VALUE);
    Life living = life;
    if (living != null) {
      var _ = living.pipeline.retryJournalShortage();
      planTurn(living, 0);
    }
  }

  private void turn(Life living, int group) {
    if (life != living) {
      return;
    }
    isTurnPlanned.set(group, false);
    boolean _ = living.driver.turn(group);
    planTurn(living, group);
    if (group + 1 < living.driver.groups()) {
      planTurn(living, group + 1);
    }
  }

  /** The orders that it has voted for, and hasn't executed; none if it doesn't run. */
  List<Order> pendingOrders() {
    List<Order> pending = new ArrayList<>();
    Life living = life;
    if (living != null) {
      var _ = living.ledger.forEachPending(0, pending::add);
    }
    return pending;
  }

  /** Whom it knows to have signed two orders under one number; nobody if it doesn't run. */
  List<PublicKey> equivocators() {
    Life living = life;
    return living == null ? List.of() : living.peers.equivocators();
  }

  /** What it has executed, as one number; null if it doesn't run. */
  @Nullable Digest stateDigest() {
    Life living = life;
    return living == null ? null : Rebuild.digestOf(living.ledger);
  }

  /** Has everything handled at once, and gives its ledger, to be read. */
  Ledger settled() {
    Life living = requireNonNull(life, "it doesn't run");
    living.driver.run();
    return living.ledger;
  }

  private void tell(String what) {
    world.story().tell(name(), what);
  }
}
