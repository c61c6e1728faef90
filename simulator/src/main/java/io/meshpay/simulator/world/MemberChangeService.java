package io.meshpay.simulator.world;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.member.ChangeHost;
import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.member.ChangePorts;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedAuthorityStorage;
import io.meshpay.simulator.replica.SimulatedMachine;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.epoch.EpochState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link ChangeParticipant} of one machine, and keeps what the authority
 * process stores beside its epochs: the committee file, its keys, and the directory of change
 * records.
 */
final class MemberChangeService implements ChangeHost {
  private static final long SWITCH_MICROS_MIN = 100;
  private static final long SWITCH_MICROS_MAX = TimeUnit.MILLISECONDS.toMicros(50);

  private final SimulatedWorld world;
  private final AuthorityHost host;
  private final SplittableRandom random;
  private final EpochDirectories directories;
  private final SimulatedDisk disk;
  private final Set<PublicKey> keys = new HashSet<>();
  private final MemberDialer dialer;

  /** The contents of the committee file. */
  private Committee committee;

  /** The plan that a new member waits for; null once it has started an epoch. */
  private @Nullable ChangePlan standbyPlan;

  private PublicKey key;
  private @Nullable ChangeParticipant participant;
  private long wakeAtMicros = Long.MAX_VALUE;
  private boolean isDiskFailing;

  /** The phase that the lifecycle knows of. */
  private MemberPhase phase = MemberPhase.VOTING;

  /** Whether this process has seen its epoch stop, and whether any has. */
  private boolean hasSeenStop;

  private boolean hasStopped;

  /** The committee that the machine last tried to store. */
  private @Nullable Committee storing;

  MemberChangeService(
      SimulatedWorld world,
      AuthorityHost host,
      Committee committee,
      PublicKey key,
      @Nullable ChangePlan standbyPlan,
      SplittableRandom random) {
    this.world = world;
    this.host = host;
    this.committee = committee;
    this.key = key;
    this.standbyPlan = standbyPlan;
    this.random = random;
    directories = SimulatedAuthorityStorage.directories(host.machine(), committee);
    disk = host.machine().files().disk(directories.change());
    dialer = new MemberDialer(world, host);
    keys.add(key);
  }

  /** Enters the next epoch if the switch has reached its commit point. */
  void enterStoredEpoch() throws IOException {
    if (storing != null
        && EpochDirectories.laterEpochs(directories.disk(), directories.data())
            .contains(storing.epoch())
        && directories.disk().exists(directories.committee(storing.epoch()))) {
      host.leaveEpoch(directories);
      committee = storing;
      storing = null;
      standbyPlan = null;
      hasStopped = false;
      if (directories.hasRetired(committee.epoch())) {
        keys.clear();
      } else {
        SimulatedEpoch epoch = world.epoch(committee.epoch());
        key = committee.members().get(epoch.indexOf(host)).key();
        keys.retainAll(Set.of(key));
        host.join(epoch, world.keys().of(key));
      }
    }
  }

  /** Loses the records of a change that has stopped this member, at most once for each step. */
  boolean loseRecords() {
    if (!hasStopped) {
      return false;
    }
    hasStopped = false;
    host.machine().lose(directories.change());
    return true;
  }

  /**
   * @param authority the running authority, or null if this machine is not a member
   */
  void start(@Nullable AuthorityNode authority) throws IOException {
    ChangePorts ports =
        new ChangePorts(
            disk,
            this,
            dialer,
            world.scenario().signatures().verifier(),
            world.scheduler()::nowMicros);
    if (authority != null) {
      participant =
          ChangeParticipant.member(
              committee, world.signerOf(key), authority.changeLedger(this::execute), ports);
    } else if (standbyPlan != null) {
      participant = ChangeParticipant.standby(committee, standbyPlan, key, ports);
    } else {
      participant = ChangeParticipant.retired(committee, ports);
    }
    phase = participant.phase();
    hasSeenStop = false;
    wakeAtMicros = Long.MAX_VALUE;
    execute(() -> {});
  }

  /** Queues a task for the participant's thread. */
  private void execute(Runnable task) {
    afterUnlessHalted(
        0,
        () -> {
          task.run();
          tick();
        });
  }

  private void afterUnlessHalted(long micros, Runnable task) {
    ChangeParticipant current = participant;
    world
        .scheduler()
        .after(
            micros,
            () -> {
              if (participant == current && current != null) {
                task.run();
              }
            });
  }

  void halt() {
    participant = null;
    isDiskFailing = false;
  }

  /** Lets the given number of disk operations succeed; the machine loses power during the next. */
  void failDiskAfter(long operations) {
    disk.failAfter(operations);
    isDiskFailing = true;
  }

  void repairDisk() {
    disk.failAfter(Long.MAX_VALUE);
    crashIfDiskFailed();
  }

  private void crashIfDiskFailed() {
    try {
      var _ = isDiskFailing && disk.exists("any");
    } catch (IOException failed) {
      host.stop(true);
    }
  }

  private void tick() {
    ChangeParticipant current = participant;
    if (current == null) {
      return;
    }
    Committee next = current.chain().of(committee.epoch() + 1);
    if (next != null) {
      world.changes().checkLink(next);
    }
    long dueMicros = current.tick();
    if (!recordPhase(current.phase())) {
      return;
    }
    host.withAuthority(AuthorityNode::planTurn);
    if (dueMicros < wakeAtMicros) {
      wakeAtMicros = dueMicros;
      afterUnlessHalted(
          dueMicros - world.scheduler().nowMicros(),
          () -> {
            if (wakeAtMicros == dueMicros) {
              wakeAtMicros = Long.MAX_VALUE;
              tick();
            }
          });
    }
    crashIfDiskFailed();
  }

  /** Tells the lifecycle of a new phase, and returns false if the process crashes meanwhile. */
  private boolean recordPhase(MemberPhase now) {
    AuthorityNode authority = host.authority();
    if (now == phase || authority == null) {
      return true;
    }
    hasSeenStop |= phase == MemberPhase.VOTING && now == MemberPhase.STOPPED;
    phase = now;
    SimulatedMachine.DiskAction step = () -> authority.lifecycle().onChangeStep(now);
    if (now == MemberPhase.FOLLOWING) {
      return host.run(step);
    }
    boolean isRecorded = host.run(() -> host.machine().runAndOutdateCopies(step));
    hasStopped |= isRecorded;
    return isRecorded;
  }

  /** Returns the chain from which this machine serves links. */
  CommitteeChain chain() {
    return participant == null ? committee.chain() : participant.chain();
  }

  void onRequest(ChangeRequest request, Consumer<ChangeResponse> reply) {
    ChangeParticipant current = participant;
    if (current != null) {
      List<ChangeResponse> responses = new ArrayList<>();
      current.onRequest(request, responses::add);
      if (recordPhase(current.phase())) {
        responses.forEach(reply);
        tick();
      }
    }
  }

  /** Returns a blob that this machine serves, or less if it does not have it. */
  byte[] storedBlob(BlobId id) {
    ByteArrayOutputStream blob = new ByteArrayOutputStream();
    for (int offset = 0;
        participant != null && offset < id.bytes();
        offset += Answer.BlobChunk.DATA_BYTES) {
      participant.onRequest(
          new ChangeRequest(0, new Query.Blob(id.hash(), offset).toBytes()),
          response -> {
            if (ChangeMessages.answer(response) instanceof Answer.BlobChunk chunk) {
              blob.writeBytes(chunk.data());
            }
          });
    }
    return blob.toByteArray();
  }

  /** Returns false if the response is not for the participant. */
  boolean onResponse(Node from, Message.Response response) {
    AuthorityMember member = dialer.askedFor(from, response);
    if (participant != null && member != null) {
      participant.onResponse(member, response);
      tick();
    }
    return member != null;
  }

  /** Does what {@code committee change approve} does; returns false if the disk fails. */
  boolean approve(ChangePlan plan) {
    try {
      if (ApprovalFiles.find(disk, plan) == null) {
        Signer next =
            plan.continues(host.name()) ? world.signerOf(world.keys().fresh().publicKey()) : null;
        if (next != null) {
          keys.add(next.publicKey());
        }
        ApprovalFiles.save(disk, plan, Approval.sign(committee, plan, world.signerOf(key), next));
      }
      return true;
    } catch (IOException e) {
      host.trace("cannot approve: " + e.getMessage());
      crashIfDiskFailed();
      return false;
    } catch (InvalidChangeException e) {
      throw Invariant.NO_EXCEPTION.violation(host.name() + " refuses a valid plan: " + e, e);
    }
  }

  @Override
  public MemberHealth health() {
    AuthorityNode authority = host.authority();
    return authority == null ? new MemberHealth(false, false, false) : authority.health();
  }

  @Override
  public boolean hasKeyIn(Committee next) {
    return next.members().stream().anyMatch(member -> keys.contains(member.key()));
  }

  @Override
  public void start(Committee next, Opening opening, EpochState state, boolean isHistoryComplete) {
    var _ = world.changes().open(next, opening, state);
    AuthorityNode authority = host.authority();
    switchTo(
        next,
        isHistoryComplete,
        authority == null
            ? () -> directories.install(next, opening, state)
            : () -> authority.lifecycle().switchEpoch(next, opening, state));
  }

  @Override
  public void retire(Committee next, boolean isHistoryComplete) {
    world.changes().checkLink(next);
    AuthorityNode authority = host.authority();
    switchTo(
        next,
        isHistoryComplete,
        authority == null
            ? () -> directories.install(next)
            : () -> authority.lifecycle().retire(next));
  }

  /** The switch takes time, and the process can crash at each of its steps. */
  private void switchTo(
      Committee next, boolean isHistoryComplete, SimulatedMachine.DiskAction store) {
    afterUnlessHalted(
        SeededRandom.logUniform(SWITCH_MICROS_MIN, SWITCH_MICROS_MAX, random),
        () -> {
          storing = next;
          AuthorityNode authority = host.authority();
          if ((authority == null
                  || host.run(() -> authority.lifecycle().endEpoch(isHistoryComplete)))
              && host.run(store)) {
            host.moveOn(hasSeenStop ? Lifecycle.Start.WITNESSED : Lifecycle.Start.NORMAL);
          }
        });
  }
}
