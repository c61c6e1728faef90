package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.PipelineLedger;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedAuthorityStorage;
import io.meshpay.simulator.replica.SimulatedHistoryService;
import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The authority of one epoch on one machine: the production lifecycle, pipeline and journal on a
 * simulated disk.
 */
final class AuthorityNode {
  private static final int SLOTS = 8;
  private static final int BATCH_SLOTS_MAX = 4;
  private static final int LEAVES_MAX = 2;

  /** In runs with batches, this replaces both of the limits above. */
  private static final int BATCH_ORDERS_MAX = 6;

  private static final int RESPONSES_PER_DURABILITY_CHECK = 200;
  private static final int RESPONSES_PER_CORRUPTION = 50;

  private final SimulatedWorld world;
  private final AuthorityHost host;
  private final SimulatedEpoch epoch;
  private final int index;
  private final SplittableRandom random;
  private final Signer signer;

  private final SimulatedAuthorityStorage storage;
  private final Map<Node, Link> links = new HashMap<>();

  private final int messageBytesMax;
  private @Nullable Incarnation incarnation;

  /** Whether the disk has failed, after which the authority serves only reads. */
  private boolean hasDiskFailed;

  private boolean hasCompleteHistory;

  /** Whether the running process has heard its peers, and whether it has then tried to vote. */
  private boolean isDeciding;

  private boolean isDecided;

  /** The contents of its {@code peers} file. */
  private SimulatedPeerServices.SavedProgress saved = SimulatedPeerServices.SavedProgress.NONE;

  /**
   * When the authority started refusing withdrawals because of a partition; {@code Long.MAX_VALUE}
   * while it accepts them.
   */
  private long partitionedSinceMicros;

  AuthorityNode(
      SimulatedWorld world,
      AuthorityHost host,
      SimulatedEpoch epoch,
      SigningKey key,
      SplittableRandom random) {
    this.world = world;
    this.host = host;
    this.epoch = epoch;
    this.random = random;
    index = epoch.indexOf(host);
    signer = world.scenario().signatures().signer(key);
    messageBytesMax = MessageLimits.of(epoch.committee()).messageBytesMax();
    storage =
        new SimulatedAuthorityStorage(
            host.machine(), "", epoch.start(), index, messageBytesMax, random.split());
  }

  String name() {
    return host.name();
  }

  /** Returns the index in the committee of this epoch. */
  int index() {
    return index;
  }

  AuthorityHost host() {
    return host;
  }

  SimulatedEpoch epoch() {
    return epoch;
  }

  @Nullable ByzantineAuthority byzantine() {
    return epoch.byzantine(index);
  }

  SimulatedAuthorityStorage storage() {
    return storage;
  }

  boolean hasDiskFailed() {
    return hasDiskFailed;
  }

  boolean isRunning() {
    return incarnation != null;
  }

  void setWithdrawing(boolean isWithdrawing) {
    partitionedSinceMicros =
        isWithdrawing
            ? Long.MAX_VALUE
            : Math.min(partitionedSinceMicros, world.scheduler().nowMicros());
  }

  /**
   * Returns whether the authority has refused all withdrawals as PARTITIONED since before the given
   * time.
   */
  boolean isPartitionedSince(long micros) {
    return partitionedSinceMicros < micros;
  }

  /** Signals that a peer has started and is reachable. */
  void connected(AuthorityNode other) {
    Incarnation current = incarnation;
    if (current != null) {
      current.peers.connected(other.index);
    }
  }

  /** Returns whether the authority has finished starting. */
  boolean isReady() {
    return incarnation != null && !hasDiskFailed && isDecided;
  }

  Lifecycle lifecycle() {
    return requireNonNull(incarnation, "the authority is not running").lifecycle;
  }

  /** Recovers from disk and starts. It votes later, in {@link #decide}. */
  void start(Lifecycle.Start kind) throws IOException {
    if (storage.markers().isNew() && !host.machine().hasNewerData()) {
      if (storage.markers().isBackup() && hasJournaled()) {
        // Revoked before its first vote, it has followed a change. The refusal gives this advice.
        storage.markers().markVoting();
      } else {
        unmarkBackup(); // Such a backup has nothing to serve, and would never start.
      }
    }
    if (world.has(Fault.DISK_FAILURE) && world.isInFaultPhase() && SeededRandom.oneIn(8, random)) {
      storage.failDisk();
    }
    Incarnation launched = open(storage.newLifecycle(Lifecycle.Mode.SINGLE, kind));
    incarnation = launched;
    hasDiskFailed = false;
    isDeciding = false;
    isDecided = false;
    links.clear();
    trace(
        "starts epoch "
            + epoch.committee().epoch()
            + " at position "
            + launched.ledger.journalPosition());
    epoch.checker().checkAfterRestart(index, launched.ledger, new AccountView(storage.tokens()));
    launched.peers.start(saved);
    if (!launched.lifecycle.isReadOnly()) {
      host.machine().onAccepted(name());
    }
    if (!launched.lifecycle.awaitsPeers()) {
      decideSoon();
    }
  }

  private boolean hasJournaled() {
    try (JournalReader reader = storage.openReader()) {
      return reader.findEnd(0).position() > 0;
    } catch (IOException noJournal) {
      return false;
    }
  }

  /** Ends the wait for the peers, in an event of its own because the process may crash in it. */
  void decideSoon() {
    if (!isDeciding) {
      isDeciding = true;
      afterUnlessHalted(0, () -> host.run(this::decide));
    }
  }

  private void decide() throws IOException {
    Lifecycle lifecycle = lifecycle();
    lifecycle.onPeersHeard();
    if (lifecycle.isReadOnly() || !lifecycle.revocation().isEmpty()) {
      var _ = lifecycle.beginVoting();
    } else {
      host.machine().runAndOutdateCopies(lifecycle::beginVoting);
    }
    trace(lifecycle.mayVote() ? "votes" : "does not vote");
    isDecided = true;
    if (lifecycle.isReadOnly() || host.machine().hasNewerData()) {
      afterUnlessHalted(host.restartMicros(), this::replaceBackup);
    }
    if (!lifecycle.isReadOnly()) {
      host.startChanges();
    }
  }

  /** The operator puts the newest data back or, if the copy has displaced it, unmarks the copy. */
  private void replaceBackup() {
    host.restart();
    host.machine().putNewestBack();
    host.run(this::unmarkBackup);
  }

  private void unmarkBackup() throws IOException {
    host.machine().files().disk(storage.folder()).delete(DataMarkerFiles.BACKUP);
  }

  void revoke(String evidence) {
    lifecycle().revoke(evidence);
    decideSoon();
  }

  private void afterUnlessHalted(long micros, Runnable task) {
    Incarnation current = incarnation;
    world
        .scheduler()
        .after(
            micros,
            () -> {
              if (incarnation == current && current != null) {
                task.run();
              }
            });
  }

  /** Stops once the pipeline has drained: cleanly, or sometimes as after a fatal error. */
  void stop() throws IOException {
    Incarnation current = requireNonNull(incarnation);
    boolean hasFailed = world.has(Fault.RESTART) && SeededRandom.oneIn(8, random);
    if (hasFailed) {
      current.lifecycle.halt();
    }
    current.pipeline.close();
    saved = current.peers.progress();
    storage.stop(current.lifecycle, current.state, hasFailed);
  }

  /** Requires that a second process cannot use the key of the running one. */
  void checkSecondStart() {
    Lifecycle second = storage.newLifecycle(Lifecycle.Mode.SINGLE, Lifecycle.Start.NORMAL);
    try {
      if (random.nextBoolean()) {
        second.inspect();
      } else {
        var _ = second.open(() -> storage);
      }
    } catch (IOException refusal) {
      return;
    }
    if (!second.isReadOnly()) {
      throw Invariant.ONE_VOTE.violation("two processes run the key of " + name());
    }
  }

  /**
   * Checks, on a copy of cleanly stopped data, that one damaged file either prevents the start or
   * loses nothing. The operator may first check the data, or only read it.
   */
  void checkDamagedStart() {
    SimulatedAuthorityStorage copy = storage.copy(false);
    Lifecycle.Mode mode =
        SeededRandom.oneIn(4, random) ? Lifecycle.Mode.READ_ONLY : Lifecycle.Mode.SINGLE;
    try {
      trace("tries a copy of its data with " + copy.damage());
      if (random.nextBoolean()) {
        Lifecycle check = copy.newLifecycle(mode, Lifecycle.Start.NORMAL);
        check.inspect();
        check.checkForRollback(copy);
        var _ = check.verify(copy);
      }
      Ledger ledger = copy.recover(copy.newLifecycle(mode, Lifecycle.Start.NORMAL)).ledger();
      if (mode == Lifecycle.Mode.SINGLE) {
        epoch.checker().checkAfterRestart(index, ledger, new AccountView(copy.tokens()));
      }
    } catch (IOException refusal) {
      trace("refuses the copy: " + refusal.getMessage());
    }
  }

  private Incarnation open(Lifecycle lifecycle) throws IOException {
    SteppedPipeline opened =
        SteppedPipeline.open(
            storage.recover(lifecycle),
            new AuthorityIdentity(epoch.committee(), index, signer),
            world.scenario().signatures().verifier(),
            limits(),
            host.clock()::epochMicros,
            new FailureListeners(broken -> onDiskFailure(), failure -> {}),
            LocalCommit::new);
    lifecycle.attach(opened);
    if (world.has(Fault.RECYCLED_CENT) && !world.has(Fault.FULL_ACCOUNT_MAP)) {
      opened
          .ledger()
          .limiter()
          .enforce(CentRecycler.QUOTAS, 0, world.scheduler()::nowMicros, random::nextLong);
    }
    Pipeline pipeline = opened.pipeline();
    SimulatedPeerServices peers =
        new SimulatedPeerServices(world, this, signer, pipeline, messageBytesMax);
    CheckedHistoryQueue history =
        new CheckedHistoryQueue(
            world,
            name(),
            new SimulatedHistoryService(storage, pipeline, host.historyBefore(epoch)),
            peers.inbox()::memberOf,
            () -> isCurrentIncarnation(peers),
            this::planTurn);
    return new Incarnation(world, this, lifecycle, opened, history, peers, random);
  }

  private PipelineLimits limits() {
    // Only a ring of this size or more reserves a slot for the authority's own tasks.
    int reserving = SlotQueue.SLOTS_PER_RESERVED;
    boolean isFlooded = world.has(Fault.CLIENT_FLOOD);
    if (!world.has(Fault.BATCH_SENDER)) {
      return new PipelineLimits(
          isFlooded ? reserving : SLOTS,
          messageBytesMax,
          BATCH_SLOTS_MAX,
          LEAVES_MAX,
          random.nextBoolean());
    }
    // The smaller ring takes batches of four and remembers one, so members differ in their limits.
    int slots = isFlooded || random.nextBoolean() ? reserving : 2 * reserving;
    return new PipelineLimits(
        slots, messageBytesMax, BATCH_ORDERS_MAX, BATCH_ORDERS_MAX, random.nextBoolean());
  }

  /** Returns whether {@code peers} belongs to the currently running process. */
  boolean isCurrentIncarnation(SimulatedPeerServices peers) {
    return incarnation != null && incarnation.peers == peers;
  }

  /** Handles a disk error by scheduling a restart, as an operator would. */
  private void onDiskFailure() {
    trace("has a disk failure");
    hasDiskFailed = true;
    afterUnlessHalted(host.restartMicros(), () -> host.stop(random.nextBoolean()));
  }

  /** The {@code peers} file is saved now and then, so it may be recent after a crash. */
  void onCrash() {
    if (incarnation != null && !hasDiskFailed && random.nextBoolean()) {
      saved = incarnation.peers.progress();
    }
  }

  /** Gives the change protocol access to the running pipeline. */
  ChangeLedger changeLedger(Consumer<Runnable> thread) {
    return new PipelineLedger(requireNonNull(incarnation).pipeline, thread);
  }

  MemberHealth health() {
    Incarnation current = incarnation;
    if (current == null) {
      return new MemberHealth(false, false, false);
    }
    Lifecycle lifecycle = current.lifecycle;
    return new MemberHealth(
        lifecycle.isEnabled() && !hasDiskFailed,
        !lifecycle.revocation().isEmpty(),
        current.peers.allowsWithdrawals());
  }

  /** Keeps the data of an ended epoch for history requests, if it is complete. */
  void archive(EpochDirectories directories) throws IOException {
    long number = epoch.committee().epoch();
    hasCompleteHistory = directories.epochs().contains(number) && directories.isComplete(number);
  }

  boolean hasCompleteHistory() {
    return hasCompleteHistory;
  }

  /** Discards everything in memory. */
  void halt() {
    incarnation = null;
  }

  /** A restore replaces the {@code peers} file too, and may fill the disk. */
  void onRestored() {
    if (world.has(Fault.FULL_DISK)) {
      host.machine().files().disk(storage.folder()).fill();
    }
    saved = SimulatedPeerServices.SavedProgress.NONE;
  }

  private Link newLink(Node to) {
    return new SimulatedResponseLink(
        Math.max(messageBytesMax, BatchShape.requestBytesMax(epoch.members().size())),
        response -> {
          epoch.checker().onResponse(index, response);
          world.network().send(host, to, response);
        },
        () -> {
          if (SeededRandom.oneIn(RESPONSES_PER_DURABILITY_CHECK, random)) {
            checkDurability(false);
          }
          if (world.has(Fault.CORRUPT_COMMIT)
              && SeededRandom.oneIn(RESPONSES_PER_CORRUPTION, random)) {
            checkDurability(true);
          }
        });
  }

  /**
   * Checks that a power loss at this moment would preserve the state behind every response sent.
   *
   * @param corruptsTail whether the disk also corrupts the last commit, so that the start may be
   *     refused
   */
  private void checkDurability(boolean corruptsTail) {
    SimulatedAuthorityStorage left = storage.copy(true);
    if (left.markers().isNew() && left.markers().isBackup()) {
      return; // Data that was revoked before its first vote has signed nothing, and does not start.
    }
    try {
      if (corruptsTail) {
        left.corruptTail();
      }
      Ledger ledger =
          left.recover(left.newLifecycle(Lifecycle.Mode.SINGLE, Lifecycle.Start.NORMAL)).ledger();
      epoch.checker().checkDurable(index, ledger, new AccountView(left.tokens()));
    } catch (IOException e) {
      if (!corruptsTail || !(e instanceof DataRefusedException)) {
        throw Invariant.DURABLE_VOTE.violation(name() + " could not restart: " + e, e);
      }
      trace("refuses a copy with a corrupt last commit");
    }
  }

  /** Writes a periodic snapshot of the accounts. */
  void writeSnapshot() {
    Incarnation current = incarnation;
    if (current != null) {
      try {
        storage.writeSnapshot(current.pipeline.durablePosition());
        trace("writes a snapshot at position " + current.pipeline.durablePosition());
      } catch (IOException e) {
        trace("cannot write a snapshot: " + e.getMessage());
      }
    }
  }

  /** Writes a snapshot and deletes the segments before it, as {@code segments = "delete"} does. */
  void pruneJournal() {
    Incarnation current = incarnation;
    if (current != null) {
      try {
        int deleted = storage.prune(current.pipeline.durablePosition(), current.peers.pruneGuard());
        if (deleted > 0) {
          trace("has deleted " + deleted + " journal segments");
        }
      } catch (IOException e) {
        trace("cannot delete journal segments: " + e.getMessage());
      }
    }
  }

  void receive(Node from, byte[] message) {
    Incarnation current = incarnation;
    if (current != null) {
      int member = epoch.indexOf(from);
      if (member >= 0 && SimulatorMessages.isResponse(message)) {
        current.peers.inbox().offerAnswer(member, SimulatorMessages.response(message));
      } else {
        Link link = links.computeIfAbsent(from, this::newLink);
        current.receiver.onFrame(link, new UnsafeBuffer(message), 0, message.length);
      }
      current.planTurn();
      current.peers.scheduleWakeup();
    }
  }

  /** Makes another member flood the peer inbox for {@code beats} heartbeat intervals. */
  void floodInbox(Node member, int beats) {
    Link link = links.get(member);
    if (incarnation != null && link != null && epoch.indexOf(member) >= 0) {
      trace("is flooded by " + member.name());
      incarnation.peers.inbox().flood(epoch.indexOf(member), link, beats);
    }
  }

  /**
   * Makes a client flood the history service and the pipeline for {@code beats} heartbeat
   * intervals.
   */
  void floodAsClient(int beats) {
    if (incarnation != null) {
      trace("is flooded by a client");
      incarnation.history.flood(beats);
      world
          .scheduler()
          .after(
              random.nextLong(beats * world.peerSettings().heartbeatMicros()), this::floodPipeline);
    }
  }

  private void floodPipeline() {
    Incarnation current = incarnation;
    if (current != null && current.driver.depth() < SlotQueue.SLOTS_PER_RESERVED) {
      FloodLink.fillPipeline(name(), current.pipeline, current.receiver);
      planTurn();
    }
  }

  /** Schedules a pipeline step because work is waiting. */
  void planTurn() {
    if (incarnation != null) {
      incarnation.planTurn();
    }
  }

  /** Clears write errors and the space limit, and returns false if the disk has already failed. */
  boolean repairDisk() {
    storage.journalDisk().failAfter(Long.MAX_VALUE);
    freeDiskSpace();
    try {
      var _ = storage.journalDisk().list();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Frees disk space and lets the pipeline detect it. */
  void freeDiskSpace() {
    storage.journalDisk().limit(Long.MAX_VALUE);
    Incarnation current = incarnation;
    if (current != null) {
      var _ = current.pipeline.retryJournalShortage();
      current.planTurn();
    }
  }

  /** Returns the orders voted for but not yet executed; empty if the authority is not running. */
  List<Order> pendingOrders() {
    List<Order> pending = new ArrayList<>();
    Incarnation current = incarnation;
    if (current != null) {
      var _ = current.ledger.forEachPending(0, pending::add);
    }
    return pending;
  }

  /** Returns the accounts known to have equivocated; empty if the authority is not running. */
  List<PublicKey> equivocators() {
    Incarnation current = incarnation;
    return current == null ? List.of() : current.peers.equivocators();
  }

  /** Returns the state digest, or null if the authority is not running. */
  @Nullable Digest stateDigest() {
    Incarnation current = incarnation;
    return current == null ? null : StateRebuilder.digestOf(current.ledger);
  }

  /** Processes all queued work immediately and returns the ledger for inspection. */
  Ledger drainAndGetLedger() {
    Incarnation current = requireNonNull(incarnation, "the authority is not running");
    current.driver.run();
    return current.ledger;
  }

  private void trace(String what) {
    world.trace().log(name(), what);
  }

  /** Processes one request immediately, bypassing the network, and returns the response. */
  Message.Response call(Message request) {
    Incarnation current = requireNonNull(incarnation, "the authority is not running");
    current.driver.run(); // A busy authority could otherwise refuse the request.
    List<byte[]> responses = new ArrayList<>();
    byte[] bytes = SimulatorMessages.encode(request);
    Link link = new SimulatedResponseLink(messageBytesMax, responses::add, () -> {});
    current.receiver.onFrame(link, new UnsafeBuffer(bytes), 0, bytes.length);
    current.driver.run();
    epoch.checker().onResponse(index, responses.getFirst());
    return SimulatorMessages.response(responses.getFirst());
  }
}
