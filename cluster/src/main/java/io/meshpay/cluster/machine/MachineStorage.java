package io.meshpay.cluster.machine;

import io.meshpay.authority.StorageComponent;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.EpochOpening;
import io.meshpay.authority.data.LocalLedgerHost;
import io.meshpay.authority.data.ReplicaArchive;
import io.meshpay.authority.data.StoragePreflight;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.status.ClockSkewMonitor;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.MachineIdentity;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.transfer.FileChecksums;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.raft.DamagedLogException;
import io.meshpay.raft.GroupFiles;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A machine's data in one epoch, and the checks that it may run on it. Reading it changes nothing.
 * Besides the files of {@link ClusterLayout}, {@link ReplicaDirectory} and {@link RunLog}:
 *
 * <ul>
 *   <li>{@code joined}, in the data directory: a replacement has taken its place in all its groups;
 *   <li>{@code outdated}, in the data directory: another machine's evidence that this is old data;
 *   <li>{@code ids}, in the epoch's folder: see {@link DataLossGuard};
 *   <li>{@code revoked}, in the epoch's folder: why the member must never vote with this data.
 * </ul>
 */
final class MachineStorage {
  private static final String JOINED = "joined";
  private static final String OUTDATED = "outdated";

  private final ClusterFile cluster;
  private final Path data;
  private final @Nullable Path archive;
  private final AuthorityConfig config;
  private final AuthorityFiles files;
  private final MachineIdentity stored;
  private final MachineIdentity identity;
  private final Placement placement;
  private final List<ReplicaDirectory> replicas;
  private final Lifecycle lifecycle;

  MachineStorage(
      MachineConfig machine, Membership membership, AuthorityFiles files, Lifecycle lifecycle)
      throws OperatorException, IOException {
    this.files = files;
    this.lifecycle = lifecycle;
    cluster = machine.cluster();
    data = machine.authority().data();
    archive = machine.authority().journal().segments().archive();
    config = membership.inEpoch(machine.authority());
    stored = machine.readIdentity(data);
    // The lost machine may have founded this epoch's groups, whichever epoch was current when its
    // replacement was prepared. Only a machine that has been a full member may found groups.
    boolean isJoining = !stored.incarnation().isEmpty() && !Files.exists(data.resolve(JOINED));
    long epoch = files.committee().epoch();
    identity = isJoining ? stored.withJoinEpoch(Math.max(epoch, stored.joinEpoch())) : stored;
    placement = machine.cluster().placement(ClusterLayout.readShape(config.data()).shards());
    replicas =
        placement.shardsOf(machine.index()).stream()
            .map(shard -> new ReplicaDirectory(config.data(), shard))
            .toList();
  }

  /** Returns the configuration with the epoch's folder. */
  AuthorityConfig config() {
    return config;
  }

  MachineIdentity identity() {
    return identity;
  }

  String peerId() {
    return identity.peerId(files.committee().epoch());
  }

  boolean isFounder() {
    return identity.isFounder(files.committee().epoch());
  }

  Placement placement() {
    return placement;
  }

  /** Returns whether this machine has never been in any of the epoch's groups. */
  boolean isFirstStart() {
    return replicas.stream().noneMatch(ReplicaDirectory::hasStarted);
  }

  /** Returns the time of the latest write to a journal; see {@link ClockSkewMonitor}. */
  long writtenMicros() {
    return replicas.stream()
        .map(ReplicaDirectory::journal)
        .mapToLong(ClockSkewMonitor::writtenMicros)
        .max()
        .orElse(0);
  }

  /** Refuses data that is a backup, incomplete, or older than the key's last use. */
  void check() throws OperatorException, IOException {
    if (Files.exists(data.resolve(OUTDATED))) {
      throw outdated(Files.readString(data.resolve(OUTDATED)).strip());
    }
    if (archive != null) {
      ReplicaArchive.requireCreated(archive, data);
    }
    List<Path> folders = new ArrayList<>(List.of(data, config.data()));
    replicas.forEach(replica -> folders.add(replica.folder()));
    for (Path folder : folders) {
      if (DataDirectory.isBackup(folder)) {
        throw unusable(folder + " is a backup, which lacks this replica's later votes");
      }
    }
    // A founder has all its replicas before it is admitted, and a replacement once it has joined.
    boolean hasRun =
        isFounder()
            ? Files.exists(config.data().resolve(DataMarkerFiles.IDS))
            : Files.exists(data.resolve(JOINED));
    long started = 0;
    for (ReplicaDirectory replica : replicas) {
      if (replica.hasStarted() && !replica.hasData()) {
        throw unusable("the replica in " + replica.folder() + " has run, but its data is missing");
      }
      started += replica.hasStarted() ? 1 : 0;
    }
    requireSameShards();
    for (ReplicaDirectory replica : replicas) {
      if (hasRun && !replica.hasData()) {
        throw unusable("this machine has run, but its data is missing from " + replica.folder());
      }
      requireSameAddresses(replica.shard());
    }
    Path raft = ClusterLayout.raft(config.data());
    if (started > 0 && (!Files.isDirectory(raft) || countEntries(raft) < started)) {
      throw unusable("a Raft log is missing from " + raft + ", so this machine has lost votes");
    }
    try {
      lifecycle.checkForRollback(
          replicas.stream().anyMatch(ReplicaDirectory::hasData),
          ClusterLayout.shard(config.data(), 0));
    } catch (DataRefusedException e) {
      throw unusable(DataLossGuard.reasonOf(e));
    }
  }

  /**
   * Requires the replicas on disk to be those of the placement. A founder creates all of them
   * before it starts any. Each journal also names its shard count, which loading it checks.
   */
  private void requireSameShards() throws OperatorException {
    List<Integer> found =
        IntStream.range(0, ShardMap.SHARDS_MAX)
            .filter(shard -> new ReplicaDirectory(config.data(), shard).hasData())
            .boxed()
            .toList();
    List<Integer> wanted = replicas.stream().map(ReplicaDirectory::shard).toList();
    boolean mustBeComplete = !isFirstStart() && isFounder();
    if (!wanted.containsAll(found) || (mustBeComplete && !found.equals(wanted))) {
      throw OperatorException.configuration(
          ("%s has replicas of the shards %s, but the shard map puts %s on this machine. The shard"
                      + " count and the order of the machines are fixed for an epoch: restore %s and the"
                      + " cluster file from another machine")
                  .formatted(config.data(), found, wanted, ClusterLayout.shardsFile(config.data()))
              + ". "
              + ClusterSection.REPLACE_ADVICE);
    }
  }

  /** A group keeps the addresses with which it was founded, whatever the cluster file says. */
  private void requireSameAddresses(int shard) throws OperatorException, IOException {
    List<String> found = raftFiles(shard).addresses();
    List<String> wanted =
        placement.machinesOf(shard).stream()
            .map(machine -> cluster.machines().get(machine).raft().toString())
            .sorted()
            .toList();
    if (!found.isEmpty() && !found.equals(wanted)) {
      throw unusable(
          ("the cluster file gives shard %d the raft addresses %s, but its Raft group has %s. These"
                  + " addresses cannot change after the first start: if you have edited them, put"
                  + " them back")
              .formatted(shard, wanted, found));
    }
  }

  private GroupFiles raftFiles(int shard) {
    return GroupFiles.of(
        ClusterLayout.raft(config.data()), cluster.id(), files.committee().epoch(), shard);
  }

  private static long countEntries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.count();
    }
  }

  private static OperatorException unusable(String reason) {
    return OperatorException.configuration(reason + ". " + ClusterSection.REPLACE_ADVICE);
  }

  /**
   * Durably records that this data is about to be used. Call it only once the other machines have
   * accepted the data: from then on, the key refuses every other copy, even a newer one.
   */
  void beginRun() throws OperatorException {
    try {
      if (!identity.equals(stored)) {
        identity.write(ClusterLayout.identity(data));
      }
      var _ = lifecycle.beginVoting();
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  /** Records that a replacement is a full member, and may found the groups of later epochs. */
  void markJoined() throws IOException {
    if (!identity.incarnation().isEmpty() && !Files.exists(data.resolve(JOINED))) {
      DurableFiles.replace(data.resolve(JOINED), "This machine has joined all its groups.\n");
    }
  }

  /**
   * Keeps the data from starting again while the machine that reported it is down, and returns the
   * refusal.
   */
  OperatorException markOutdated(String evidence) {
    OperatorException refusal = outdated(evidence);
    try {
      DurableFiles.replace(data.resolve(OUTDATED), evidence + "\n");
    } catch (IOException e) {
      refusal.addSuppressed(e);
    }
    return refusal;
  }

  private OperatorException outdated(String evidence) {
    return unusable("data directory " + data + " " + evidence);
  }

  /** Runs the checks of a start, and describes the data. */
  String preflight(Consumer<String> warnings) throws OperatorException, IOException {
    lifecycle.inspect();
    check();
    if (!lifecycle.revocation().isEmpty()) {
      warnings.accept(lifecycle.revocation());
    }
    if (!files.isGenesis()) {
      checkOpeningState(warnings);
    }
    ShardMap map = ShardMap.of(files.committee(), placement.shards());
    List<String> parts = new ArrayList<>();
    for (ReplicaDirectory replica : replicas) {
      try {
        parts.add("shard " + replica.shard() + " " + preflight(replica, map, warnings));
      } catch (OperatorException refusal) {
        throw ReplicaDirectory.withAdvice(refusal, placement.replicas());
      } catch (DamagedLogException e) {
        throw unusable(String.valueOf(e.getMessage()));
      }
    }
    return "%s is the data of %s: %s"
        .formatted(
            data, peerId(), parts.isEmpty() ? "it has no replica" : String.join(", ", parts));
  }

  /** A start needs the state only if it rebuilds a ledger that has no snapshot yet. */
  private void checkOpeningState(Consumer<String> warnings) {
    try {
      var _ = EpochOpening.read(config.data(), files.committee()).read();
    } catch (OperatorException | IOException e) {
      warnings.accept(ReplicaDirectory.withReplaceAdvice(String.valueOf(e.getMessage())));
    }
  }

  private String preflight(ReplicaDirectory replica, ShardMap map, Consumer<String> warnings)
      throws OperatorException, IOException {
    AuthorityConfig own = config.forReplica(replica.folder(), replicas.size());
    if (replica.hasPendingCopy()) {
      return "has been copied";
    }
    if (!replica.hasData()) {
      if (!isFounder()) {
        StoragePreflight.checkRoom(own);
        return "will be copied from its leader";
      }
      var _ = new StoragePreflight(config, files, warnings).checkFirstStart();
      return "will be created";
    }
    try (DataDirectory directory =
        DataDirectory.inspect(replica.folder(), StorageComponent.identity(own, files))) {
      Path markFolder = replica.markFolder(placement.replicas(), new FormatLevelFile(data).read());
      long position;
      try {
        Shard part = Shard.of(map, replica.shard());
        LocalLedgerHost ledger = new LocalLedgerHost(directory, files, own, part, config.data());
        ledger.keepMarkIn(markFolder);
        position = lifecycle.verify(ledger);
      } catch (IOException e) {
        throw LocalLedgerHost.explain(own, e);
      }
      Checkpoint checkpoint = replica.readCheckpoint();
      if (checkpoint != null) {
        replica.requireReached(checkpoint, position);
        raftFiles(replica.shard())
            .check(replica.expectation(checkpoint, position, markFolder != null));
        var _ = new FileChecksums(replica);
      }
      return "is valid up to position " + position;
    }
  }
}
