package io.meshpay.simulator.cluster;

import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.simulator.replica.EpochStart;
import io.meshpay.simulator.replica.SimulatedAuthorityStorage;
import io.meshpay.simulator.replica.SimulatedMachine;
import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One replica of a shard: its disks, and the process that currently runs on them. */
final class SimulatedReplica {
  private static final long RESTART_MICROS_MAX = 40_000;

  private final SimulatedCluster cluster;
  private final int shard;
  private final String name;
  private final SimulatedGroup.Member member;
  private final SplittableRandom random;
  private final SimulatedMachine machine;
  private final SimulatedAuthorityStorage storage;
  private final SimulatedDisk files;

  /** The checkpoint on disk, from which the next process starts. */
  private Checkpoint checkpoint = Checkpoint.initial(0);

  private @Nullable ReplicaProcess process;
  private boolean isFinalized = true;
  private boolean keepsOlderJournal;
  private boolean isTailDoomed;
  private SimulatedMachine.@Nullable Image olderJournal;

  SimulatedReplica(SimulatedCluster cluster, int shard, SimulatedGroup.Member member) {
    this.cluster = cluster;
    this.shard = shard;
    this.member = member;
    name = "shard-" + shard + "/" + member.number();
    random = cluster.random().streamFor(name);
    machine = new SimulatedMachine(random.split());
    machine.segmentScale(cluster.segmentScale());
    storage =
        new SimulatedAuthorityStorage(
            machine,
            "replica",
            EpochStart.of(cluster.genesis(), Shard.of(cluster.map(), shard), cluster.entriesMax()),
            0,
            cluster.pipelineLimits().messageBytesMax(),
            random.split());
    files = machine.files().disk(storage.folder().resolve("files"));
  }

  SimulatedMachine machine() {
    return machine;
  }

  /** Returns whether this replica's machine has finalized its upgrade. That survives a crash. */
  boolean isFinalized() {
    return isFinalized;
  }

  /** Has the machine keep the formats of the previous release for some time. */
  void finalizeAfter(long micros) {
    isFinalized = false;
    cluster
        .scheduler()
        .after(
            micros,
            () -> {
              cluster.trace().log(name, "finalizes the upgrade");
              isFinalized = true;
            });
  }

  /** Has later starts find an older journal, which only the mark reveals. */
  void allowOlderJournal() {
    keepsOlderJournal = true;
  }

  /** Notes that no Raft log covers the journal from now on. */
  void onOpenedUnreplicated() {
    if (keepsOlderJournal) {
      olderJournal = machine.image();
    }
  }

  /** Sometimes restores the journal with which the previous process began. */
  boolean restoreOlderJournal() {
    SimulatedMachine.Image image = olderJournal;
    if (image == null || random.nextBoolean()) {
      return false;
    }
    machine.restore(image, storage.folder().resolve(DataMarkerFiles.JOURNAL));
    return true;
  }

  /** Cuts the power, and has the next start find a flipped bit at the end of the journal. */
  void crashAndCorrupt() {
    isTailDoomed |= opened() != null;
    crash(true);
  }

  /** Flips that bit. If the start refuses the journal, the operator repairs it. */
  void corruptDoomedTail() throws IOException {
    if (isTailDoomed && !machine.hasNewerData()) {
      cluster.trace().log(name, "finds its last commit corrupt");
      machine.restore(machine.image(), storage.folder().resolve(DataMarkerFiles.JOURNAL));
      storage.corruptTail();
    }
    isTailDoomed = false;
  }

  int shard() {
    return shard;
  }

  String name() {
    return name;
  }

  SimulatedGroup.Member member() {
    return member;
  }

  SimulatedAuthorityStorage storage() {
    return storage;
  }

  SimulatedDisk files() {
    return files;
  }

  /** Returns the running process, or null while the replica is down. */
  @Nullable ReplicaProcess process() {
    return process;
  }

  /** Returns the pipeline, or null while the replica is down or rebuilds its state. */
  @Nullable SteppedPipeline opened() {
    return process == null ? null : process.opened();
  }

  /** Starts a process. The log may deliver entries from before the checkpoint again. */
  void start() {
    if (process == null) {
      cluster.trace().log(name, "starts from " + checkpoint);
      ReplicaProcess started = new ReplicaProcess(cluster, this, checkpoint, random.split());
      process = started;
      member.start(started, checkpoint.index() - random.nextInt(4));
      started.start();
    }
  }

  /** Stops the process cleanly, and starts another one soon. */
  void restart() {
    if (process != null) {
      process.stop();
    }
  }

  void saveCheckpoint(Checkpoint durable) {
    checkpoint = durable;
  }

  /** Ends the process abruptly, and starts another one soon. */
  void crash(boolean losesPower) {
    crash(losesPower, random.nextLong(RESTART_MICROS_MAX));
  }

  void crash(boolean losesPower, long downMicros) {
    ReplicaProcess crashed = process;
    if (crashed == null) {
      return;
    }
    cluster.trace().log(name, losesPower ? "loses power" : "is killed");
    process = null;
    crashed.kill();
    member.stop();
    if (losesPower) {
      machine.files().crash();
    } else {
      machine.files().kill();
    }
    cluster.scheduler().after(downMicros, this::start);
  }

  /** Loses the disks, and restarts from a copy whose checkpoint is older than its data. */
  void replaceWithCopyOf(SimulatedReplica donor) {
    crash(true);
    copy(donor, donor.checkpoint);
  }

  /** Replaces the data, which must not be open. */
  void copy(SimulatedReplica donor, Checkpoint copied) {
    cluster.trace().log(name, "becomes a copy of " + donor.name + " at " + copied);
    checkpoint = copied;
    machine.putNewestBack();
    machine.files().restore(donor.machine.files(), storage.folder());
  }
}
