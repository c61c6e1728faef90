package io.meshpay.cluster.change;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.member.OpeningBlobs;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Stores epochs on one machine. The steps are those of {@link EpochStore}, preceded by the shape
 * and the end of the previous epoch, so the committee file remains the commit point. It stores at
 * most one epoch, because the machine then reopens. Thread-safe.
 */
final class MachineEpochs {
  /**
   * An epoch that is stored here.
   *
   * @param key null if the cluster is not a member, or this machine is removed
   * @param isRemoved whether the cluster continues without this machine
   */
  record Stored(Committee committee, @Nullable PublicKey key, boolean isRemoved) {
    boolean isClusterMember() {
      return key != null || isRemoved;
    }
  }

  private final MachineConfig machine;

  private final AuthorityConfig config;
  private final Membership membership;
  private final KeyRing keys;
  private final EpochDirectories directories;
  private final ChangeStorage changeFiles;
  private final @Nullable Lifecycle lifecycle;
  private final @Nullable Stored opened;
  private volatile @Nullable Stored next;

  /**
   * @param lifecycle null if the machine runs no replicas
   */
  MachineEpochs(
      MachineConfig machine, Membership membership, KeyRing keys, @Nullable Lifecycle lifecycle)
      throws IOException {
    this.lifecycle = lifecycle;
    this.machine = machine;
    config = machine.authority();
    this.membership = membership;
    this.keys = keys;
    directories = membership.directories(config);
    changeFiles = ChangeStorage.of(FileDisk.open(directories.change()));
    opened = stored(config, membership);
  }

  /**
   * Returns the epoch that a machine can open, or null if it must fetch one. A machine's key alone
   * does not prove that the cluster has retired: it may be an outdated copy.
   */
  static @Nullable Stored stored(AuthorityConfig config, Membership membership) {
    EpochDirectories directories = membership.directories(config);
    Committee committee = membership.committee();
    boolean isStored =
        switch (membership.role()) {
          case MEMBER -> ClusterLayout.hasShards(directories.folder(committee.epoch()));
          case RETIRED -> hasRetired(directories, committee);
          case STANDBY -> false;
        };
    if (!isStored) {
      return null;
    }
    for (Committee each : committee.chain().committees()) {
      if (membership.role() == Membership.Role.RETIRED
          && ClusterLayout.hasShards(ClusterLayout.removed(directories.folder(each.epoch())))) {
        // It knows nothing about the cluster in later epochs, whatever its committee file says.
        return new Stored(each, null, true);
      }
    }
    return new Stored(committee, membership.key(), false);
  }

  private static boolean hasRetired(EpochDirectories directories, Committee newest) {
    return newest.chain().committees().stream()
        .map(Committee::epoch)
        .anyMatch(epoch ->
            epoch != newest.genesisEpoch()
                && Files.exists(directories.committee(epoch))
                && !Files.exists(directories.opening(epoch)));
  }

  MachineConfig machine() {
    return machine;
  }

  Membership membership() {
    return membership;
  }

  KeyRing keys() {
    return keys;
  }

  EpochDirectories directories() {
    return directories;
  }

  /** Returns this machine's own change directory. */
  ChangeStorage changeFiles() {
    return changeFiles;
  }

  /** Returns the epoch in which this machine runs, or null if it waits for its first. */
  @Nullable Stored opened() {
    return opened;
  }

  /** Returns the epoch to which this machine is about to move, or null. */
  @Nullable Stored next() {
    return next;
  }

  @Nullable Stored newest() {
    Stored later = next;
    return later != null ? later : opened;
  }

  /** Stores a fetched offer, unless it would bring back a key that a removal has just erased. */
  synchronized void addUnlessMoved(OfferStore offers, Offer offer, String keyDocument)
      throws IOException {
    if (next == null) {
      offers.add(offer, keyDocument);
    }
  }

  /** Stores the shard count of the genesis epoch, which has no opening. */
  synchronized void joinGenesis(Committee genesis, PublicKey key, int shards) throws IOException {
    if (next == null) {
      ClusterLayout.writeShards(directories.folder(genesis.epoch()), shards);
      next = new Stored(genesis, key, false);
    }
  }

  /**
   * Stores an epoch of which the cluster is a member. Its key must be in the key ring, unless the
   * epoch removes this machine.
   *
   * @param end null unless the cluster has the whole history of the epoch that this machine leaves
   */
  synchronized void install(
      Committee sealed, Shape shape, Opening opening, EpochState state, @Nullable EpochEnd end)
      throws IOException {
    if (next != null) {
      return;
    }
    Committee committee = listMachines(sealed, shape);
    if (!shape.includes(machine.self())) {
      remove(committee, shape, opening, state, end);
      return;
    }
    PublicKey key = loadKey(committee);
    OpeningBlobs.save(changeFiles, committee, opening, state);
    endEpoch(end);
    ClusterLayout.writeShape(directories.folder(committee.epoch()), shape);
    if (lifecycle == null) {
      directories.install(committee, opening, state);
    } else {
      lifecycle.switchEpoch(committee, opening, state);
    }
    next = new Stored(committee, key, false);
  }

  /** Lists the epoch's machines in the committee, but keeps an edited list that still applies. */
  private Committee listMachines(Committee committee, Shape shape) {
    ClusterFile cluster = shape.clusterAfter(machine.cluster());
    int index =
        committee.members().stream().map(AuthorityMember::name).toList().indexOf(config.name());
    boolean isKept =
        index < 0
            || (cluster.layout().equals(machine.cluster().layout())
                && committee.machines(index).size() == cluster.machines().size());
    return isKept ? committee : committee.withMachines(index, cluster.clients());
  }

  /**
   * Stores an epoch that has removed this machine. It keeps what the epoch's machines need apart
   * from the key, because all machines that have it may be removed.
   */
  private void remove(
      Committee committee, Shape shape, Opening opening, EpochState state, @Nullable EpochEnd end)
      throws IOException {
    Path kept = ClusterLayout.removed(directories.folder(committee.epoch()));
    ClusterLayout.writeShape(kept, shape);
    DataDirectory.DISK.replace(kept.resolve(EpochDirectories.STATE), state.bytes());
    DataDirectory.DISK.replace(kept.resolve(EpochDirectories.OPENING), opening.toBytes());
    // With the next key, the machine would take itself for a member that waits for that epoch.
    PublicKey current = keys.configuredKey();
    keys.keepOnly(
        current == null || committee.indexOf(current) >= 0 ? null : current, committee.epoch());
    leave(committee, end);
    next = new Stored(committee, null, true);
  }

  /** Returns the cluster's key in a committee, after checking that this machine can read it. */
  PublicKey loadKey(Committee committee) throws IOException {
    PublicKey key = keys.find(committee);
    if (key == null) {
      throw new IOException(
          "no key file beside %s belongs to epoch %d".formatted(config.key(), committee.epoch()));
    }
    try {
      var _ = keys.load(key);
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
    return key;
  }

  /** Stores an epoch of which the cluster is not a member. */
  synchronized void retire(Committee committee, @Nullable EpochEnd end) throws IOException {
    if (next != null) {
      return;
    }
    if (keys.find(committee) != null) {
      throw new IOException(
          "this machine has a key of epoch %d, so it does not retire".formatted(committee.epoch()));
    }
    if (opened != null) {
      // The new members may have no other source for the opening.
      Path replicated =
          ClusterLayout.files(directories.folder(opened.committee.epoch()), Shards.PRIMARY);
      OpeningBlobs.copy(FileDisk.forInspection(replicated), changeFiles, committee);
    }
    leave(committee, end);
    next = new Stored(committee, null, false);
  }

  private void leave(Committee committee, @Nullable EpochEnd end) throws IOException {
    endEpoch(end);
    if (lifecycle == null) {
      directories.install(committee);
    } else {
      lifecycle.retire(committee);
    }
  }

  /** Returns the directory with the shape, the opening and the state of a stored epoch. */
  Path filesOf(long epoch) {
    Path kept = ClusterLayout.removed(directories.folder(epoch));
    return ClusterLayout.hasShards(kept) ? kept : directories.folder(epoch);
  }

  /** Returns the shape of a stored epoch of which the cluster is a member. */
  Shape shapeOf(Stored stored) throws OperatorException, IOException {
    Path folder = filesOf(stored.committee.epoch());
    return stored.equals(opened) && !stored.isRemoved
        ? machine.shape(folder)
        : ClusterLayout.readShape(folder);
  }

  private void endEpoch(@Nullable EpochEnd end) throws IOException {
    if (opened != null) {
      long epoch = opened.committee.epoch();
      if (end != null) {
        end.save(FileDisk.existing(directories.folder(epoch)));
      }
      if (lifecycle == null) {
        directories.markComplete(epoch, end != null);
      } else {
        lifecycle.endEpoch(end != null);
      }
    }
  }

  /** Deletes what ended epochs no longer need: their change files and account maps. */
  void deleteObsolete() throws IOException {
    if (opened == null) {
      return;
    }
    OpeningBlobs.deleteObsolete(changeFiles, opened.committee);
    for (long epoch : directories.epochs()) {
      for (int shard = 0;
          epoch < opened.committee.epoch() && shard < ShardMap.SHARDS_MAX;
          shard++) {
        Path replica = ClusterLayout.shard(directories.folder(epoch), shard);
        if (Files.isDirectory(replica)) {
          DataDirectory.deleteMaps(replica);
        }
      }
    }
  }
}
