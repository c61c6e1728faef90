package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.replica.JournalHistory;
import io.meshpay.simulator.replica.SimulatedMachine;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The machine at one endpoint, and the authority process on it. The process runs an {@link
 * AuthorityNode} for the newest epoch that it has started.
 */
final class AuthorityHost implements Node {
  private static final long RESTART_MICROS = TimeUnit.MILLISECONDS.toMicros(10);

  private final SimulatedWorld world;
  private final String name;
  private final int id;
  private final Endpoint endpoint;
  private final SplittableRandom random;
  private final EventScheduler.Clock clock;
  private final SimulatedMachine machine;

  /** One authority for each epoch that this machine has started, oldest first. */
  private final List<AuthorityNode> authorities = new ArrayList<>();

  /** The authority of the epoch in the committee file; null on a standby or retired machine. */
  private @Nullable AuthorityNode current;

  /** Null in a run without changes. */
  private @Nullable MemberChangeService changes;

  private boolean isRunning;
  private boolean isDestroyed;

  /** The factor by which this disk is slower than normal. */
  private int diskSlowdown = 1;

  /** Whether it answers batches as a release that does not know them, until the faults stop. */
  private boolean isOlderRelease;

  AuthorityHost(SimulatedWorld world, String name, int id, Endpoint endpoint) {
    this.world = world;
    this.name = name;
    this.id = id;
    this.endpoint = endpoint;
    random = world.seededRandom().streamFor(name);
    clock = world.scheduler().new Clock();
    machine = new SimulatedMachine(random.split());
    machine.allowCrashes(world.has(Fault.LIFECYCLE_CRASH) ? random.nextInt(2) : 0);
    if (world.has(Fault.BATCH_SENDER)) {
      // A whole batch must fit, but runs must still fill segments.
      machine.segmentScale(
          Math.clamp(world.scenario().authorities() / 2, 2, 4) + random.nextInt(2));
    }
  }

  SimulatedMachine machine() {
    return machine;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int id() {
    return id;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  EventScheduler.Clock clock() {
    return clock;
  }

  /** Creates the empty data directory of an epoch in which this machine is a member. */
  void join(SimulatedEpoch epoch, SigningKey key) {
    current = new AuthorityNode(world, this, epoch, key, random.split());
    authorities.add(current);
    machine.onNewKey();
    if (changes == null && world.changes().count() > 0) {
      changes =
          new MemberChangeService(
              world, this, epoch.committee(), key.publicKey(), null, random.split());
    }
  }

  /** Starts a new machine that waits for the change that makes it a member. */
  void standBy(Committee old, ChangePlan plan, SigningKey key) {
    changes = new MemberChangeService(world, this, old, key.publicKey(), plan, random.split());
    start();
  }

  /** Leaves the epoch of the current authority, which is not running. */
  void leaveEpoch(EpochDirectories directories) throws IOException {
    if (current != null) {
      current.archive(directories);
    }
    current = null;
  }

  /**
   * Approves a plan, as this member's operator would; returns false if that is not possible now.
   */
  boolean approve(SimulatedEpoch base, ChangePlan plan) {
    return changes != null && !isDestroyed && authorityIn(base) != null && changes.approve(plan);
  }

  /** Cuts the power after the given number of further writes of change records. */
  void failChangeDisk(int operations) {
    if (changes != null) {
      changes.failDiskAfter(operations);
    }
  }

  /** Returns the authority of the epoch that this machine is in; null if it is not a member. */
  @Nullable AuthorityNode authority() {
    return current;
  }

  /** Returns this machine's authority in an epoch, if that is the newest that it has started. */
  @Nullable AuthorityNode authorityIn(SimulatedEpoch epoch) {
    AuthorityNode authority = authority();
    return authority != null && authority.epoch() == epoch ? authority : null;
  }

  /** Returns this machine's authority in any epoch that it has started. */
  @Nullable AuthorityNode authorityOf(SimulatedEpoch epoch) {
    return authorities.stream().filter(each -> each.epoch() == epoch).findFirst().orElse(null);
  }

  /** Applies an action to the current authority, if there is one. */
  void withAuthority(Consumer<AuthorityNode> action) {
    AuthorityNode authority = authority();
    if (authority != null) {
      action.accept(authority);
    }
  }

  /** Returns whether the process is running and its disk works. */
  boolean isUp() {
    AuthorityNode authority = authority();
    return isRunning && (authority == null || !authority.hasDiskFailed());
  }

  /** Returns whether this member has finished starting an epoch, or is not expected to. */
  boolean isReadyIn(SimulatedEpoch epoch) {
    AuthorityNode authority = authorityIn(epoch);
    return isDestroyed
        || epoch.byzantine(epoch.indexOf(this)) != null
        || (authority != null && authority.isReady());
  }

  boolean isByzantine() {
    return current != null && current.byzantine() != null;
  }

  boolean isDestroyed() {
    return isDestroyed;
  }

  /** Stops the process permanently. */
  void destroy() {
    isDestroyed = true;
    halt();
  }

  /** Multiplies the duration of every later fsync by {@code times}. */
  void slowDisk(int times) {
    diskSlowdown = times;
  }

  void runOlderRelease() {
    isOlderRelease = true;
  }

  int diskSlowdown() {
    return diskSlowdown;
  }

  /** Recovers from disk and starts. If that fails, schedules another attempt. */
  void start() {
    start(Lifecycle.Start.NORMAL);
  }

  private void start(Lifecycle.Start kind) {
    if (isRunning || isDestroyed) {
      return;
    }
    isRunning = true;
    if (changes != null && !run(changes::enterStoredEpoch)) {
      return;
    }
    if (world.has(Fault.OLD_COPY)
        && current != null
        && current.epoch().isHonest(this)
        && random.nextBoolean()
        && ((changes != null && changes.loseRecords()) || machine.restoreOutdatedCopy())) {
      trace("is given outdated data");
    }
    AuthorityNode authority = current;
    if (run(authority == null ? this::startChanges : () -> authority.start(kind))) {
      world.reachable(this);
    }
  }

  /** A member takes part in changes only once it has decided whether it votes. */
  void startChanges() throws IOException {
    if (changes != null) {
      changes.start(current);
    }
  }

  /** Runs calls of the lifecycle, and returns false if the process has ended in them. */
  boolean run(SimulatedMachine.DiskAction calls) {
    try {
      machine.run(calls);
      return true;
    } catch (IOException | SimulatedMachine.StepCrash failure) {
      trace("fails: " + failure.getMessage());
      stop(random.nextBoolean());
      if (failure instanceof DataRefusedException refusal && !refusal.isTransient()) {
        machine.onRefused(name, refusal);
      }
      return false;
    }
  }

  /**
   * Crashes immediately and restarts after a random delay.
   *
   * @param isPowerLoss whether the machine also loses power
   */
  void stop(boolean isPowerLoss) {
    trace(isPowerLoss ? "loses power" : "is killed");
    withAuthority(AuthorityNode::onCrash);
    halt();
    if (isPowerLoss) {
      machine.files().crash();
    } else {
      machine.files().kill();
    }
    world.scheduler().after(restartMicros(), this::start);
  }

  /** Stops cleanly and restarts after a random delay. */
  void restart() {
    withAuthority(AuthorityNode::checkSecondStart);
    if (stopCleanly()) {
      if (SeededRandom.oneIn(8, random)) {
        machine.moveKey();
      }
      withAuthority(AuthorityNode::checkDamagedStart);
      world.scheduler().after(restartMicros(), this::start);
    }
  }

  /** Stops cleanly and starts the epoch that has just been stored. */
  void moveOn(Lifecycle.Start kind) {
    if (stopCleanly()) {
      start(kind);
    }
  }

  private boolean stopCleanly() {
    trace("stops");
    withAuthority(AuthorityNode::drainAndGetLedger);
    if (current != null && !run(current::stop)) {
      return false;
    }
    halt();
    machine.files().kill(); // The disk faults of a process end with it.
    return true;
  }

  private void halt() {
    isRunning = false;
    withAuthority(AuthorityNode::halt);
    if (changes != null) {
      changes.halt();
    }
  }

  /** Returns how long the operator takes to restart the process. */
  long restartMicros() {
    return SeededRandom.logUniform(RESTART_MICROS, world.pauseMicrosMax(), random);
  }

  /**
   * Copies the machine now and restores the copy later in the same epoch, an operator error that
   * the manual forbids. The authority must count as faulty: if the copy includes the key's marker,
   * or its run has crashed, only the peers can notice the loss, and it may vote twice before they
   * do.
   */
  void restoreLater(SimulatedEpoch epoch, long micros) {
    AuthorityNode authority = authorityIn(epoch);
    if (authority == null) {
      return;
    }
    SimulatedMachine.Image backup = machine.image();
    world
        .scheduler()
        .after(
            micros,
            () -> {
              if (authority() == authority && isUp()) {
                stop(false);
                trace("is restored from an old backup");
                machine.restore(backup, random.nextBoolean());
                authority.onRestored();
              }
            });
  }

  /** Clears all disk faults: slowness, write errors and the space limit. */
  void repairDisk() {
    slowDisk(1);
    if (changes != null) {
      changes.repairDisk();
    }
    AuthorityNode authority = authority();
    if (authority != null && !authority.repairDisk() && isUp()) {
      // The disk failed outside the pipeline, which would notice only at its next write.
      stop(true);
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (isOlderRelease
        && isRunning
        && world.isInFaultPhase()
        && BatchMessage.decodeOrNull(message) instanceof BatchMessage.Request) {
      world.checker().batches().count(BatchEvent.UNKNOWN_MESSAGE);
      send(from, requireNonNull(SimulatorMessages.refusal(message, ErrorCode.MALFORMED)));
      return;
    }
    ByzantineAuthority byzantine = current == null ? null : current.byzantine();
    if (changes == null) {
      // Without a change, a Byzantine member runs no production code.
      if (byzantine != null) {
        byzantine.receive(from, message);
      } else if (current != null) {
        current.receive(from, message);
      }
    } else if (isRunning && !serveChange(changes, from, message, byzantine)) {
      if (current == null) {
        serveAsNonMember(from, message);
        return;
      }
      if (byzantine == null || byzantine.receiveOrPass(from, message)) {
        current.receive(from, message);
      }
    }
  }

  /** Returns false if the message is not about links or changes. */
  private boolean serveChange(
      MemberChangeService service,
      Node from,
      byte[] message,
      @Nullable ByzantineAuthority byzantine) {
    if (!SimulatorMessages.concernsChanges(message)) {
      return false;
    }
    switch (SimulatorMessages.decodeOrNull(message)) {
      case ChangeRequest request ->
          service.onRequest(request, response -> replyToChange(from, request, response, byzantine));
      case LinkRequest request -> {
        boolean isForged =
            byzantine != null || (world.has(Fault.FORGED_LINKS) && world.isInFaultPhase());
        CommitteeChain chain = service.chain();
        send(
            from,
            isForged && random.nextBoolean()
                ? LinkForger.answer(world, chain, request, random)
                : LinkResponse.of(chain, request));
      }
      case Message.Response response -> {
        return service.onResponse(from, response);
      }
      case null, default -> {}
    }
    return true;
  }

  private void replyToChange(
      Node to,
      ChangeRequest request,
      ChangeResponse response,
      @Nullable ByzantineAuthority byzantine) {
    if (byzantine != null) {
      Answer answer =
          byzantine
              .changes()
              .alter(
                  ChangeMessages.query(request), ChangeMessages.answer(response), this::storedBlob);
      if (answer != null) {
        send(to, new ChangeResponse(response.requestId(), answer.toBytes()));
      }
      return;
    }
    if (current != null) {
      current.epoch().seals().onReply(current.index(), response);
    }
    send(to, response);
  }

  byte[] storedBlob(BlobId id) {
    return changes == null ? new byte[0] : changes.storedBlob(id);
  }

  /** A standby or retired machine votes for nothing; no client asks it for history. */
  private void serveAsNonMember(Node from, byte[] message) {
    ErrorMessage error = SimulatorMessages.refusal(message, ErrorCode.NOT_VOTING);
    if (error != null) {
      send(from, error);
    }
  }

  /** Returns what this machine has kept of the epochs before one. */
  List<JournalHistory.StoredEpoch> historyBefore(SimulatedEpoch epoch) {
    List<JournalHistory.StoredEpoch> storedEpochs = new ArrayList<>();
    for (SimulatedEpoch ended : world.epochs().subList(0, world.epochs().indexOf(epoch))) {
      AuthorityNode archive = authorityOf(ended);
      boolean isKept = archive != null && archive.hasCompleteHistory();
      storedEpochs.add(
          new JournalHistory.StoredEpoch(
              ended.start(), archive != null && isKept ? archive.storage() : null, -1));
    }
    return storedEpochs;
  }

  private void send(Node to, Message message) {
    world.network().send(this, to, SimulatorMessages.encode(message));
  }

  void trace(String what) {
    world.trace().log(name(), what);
  }
}
