package io.meshpay.cluster.setup;

import io.meshpay.authority.NetworkComponent;
import io.meshpay.authority.StorageComponent;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.FormatGate;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.MachineIdentity;
import io.meshpay.cluster.config.ShardCapacity;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.ChangePlanJson;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns a single-machine authority into a cluster. At no time can two copies of the authority vote
 * independently, and repeating the command completes it after a crash:
 *
 * <ol>
 *   <li>Check the data, and change nothing if a check fails.
 *   <li>Fence the old data, so that it cannot run alone.
 *   <li>Write all machines' directories into a hidden draft. A repeat starts the draft again.
 *   <li>Record the destination in the old data. This is the commit point: a repeat never writes a
 *       second set of machines, which could vote differently with the same key.
 *   <li>Rename the draft, update the committee file and erase the old directory's key.
 * </ol>
 */
public final class ClusterCreator {
  private static final String RECORD = "converted.toml";

  private final AuthorityConfig config;
  private final Progress progress;

  /**
   * What was created.
   *
   * @param directory contains one {@link MachineDirectory} for each machine
   * @param isRepeat whether an earlier run had already committed the cluster
   */
  public record Created(Path directory, ClusterFile cluster, boolean isRepeat) {
    /** Returns whether the cluster waits for a change to add it to the committee. */
    public boolean isNewMember() {
      return Files.exists(ClusterLayout.standby(machine(0).data()));
    }

    public MachineDirectory machine(int index) {
      return new MachineDirectory(directory.resolve(cluster.machines().get(index).name()));
    }
  }

  /**
   * @param config the configuration of the authority, which must not be running
   */
  public ClusterCreator(AuthorityConfig config, Progress progress) {
    this.config = config;
    this.progress = progress;
  }

  /** Returns the default directory for the machines: a sibling of the authority's directory. */
  public static Path defaultDirectory(Path configFile) {
    Path folder = configFile.toAbsolutePath().normalize().resolveSibling("");
    return folder.resolveSibling(folder.getFileName() + "-cluster");
  }

  /** Returns the member's endpoint, after checking that a cluster supports its settings. */
  public Endpoint endpoint() throws OperatorException {
    ClusterSection.requireCompatible(config, config.name());
    ChangePlan open;
    try (KeyRing keys = new KeyRing(config.key(), null)) {
      open = Files.exists(record()) ? null : Membership.read(config, keys).plan();
    }
    return (open == null ? EpochStore.read(config).newest().members() : open.newMembers())
        .stream()
            .filter(member -> member.name().equals(config.name()))
            .map(AuthorityMember::endpoint)
            .findFirst()
            .or(this::convertedEndpoint)
            .orElseThrow(() ->
                OperatorException.configuration(
                    "committee file %s has no authority named %s, and no plan beside it adds one"
                        .formatted(config.committee(), config.name())));
  }

  /** A new member that is converted already has no key, by which its plan would be found. */
  private Optional<Endpoint> convertedEndpoint() {
    return Files.exists(record())
        ? Optional.of(new Endpoint(config.mesh().host(), config.mesh().port()))
        : Optional.empty();
  }

  /**
   * Creates the cluster, or completes an interrupted creation.
   *
   * @param passphrase the key file's passphrase, or null; not retained
   */
  public Created create(ClusterPlan plan, Path directory, char @Nullable [] passphrase)
      throws OperatorException, IOException {
    if (config.cluster() != null) {
      throw OperatorException.configuration(
          config.name()
              + " is already a cluster. To grow it, see `meshpay cluster add --help`;"
              + " to rebuild a machine, use `meshpay cluster replace`");
    }
    try (KeyRing keys = new KeyRing(config.key(), passphrase)) {
      if (!Files.exists(record())) {
        return convert(plan, directory.toAbsolutePath().normalize(), keys);
      }
      try (var _ = DataDirectory.lockRoot(config.data())) {
        return publish(keys, true);
      }
    } finally {
      progress.clear();
    }
  }

  private Path record() {
    return config.data().resolve(RECORD);
  }

  static Path draftOf(Path directory) {
    return directory.resolveSibling("." + directory.getFileName() + DurableFiles.DRAFT_SUFFIX);
  }

  private Created convert(ClusterPlan plan, Path directory, KeyRing keys)
      throws OperatorException, IOException {
    ClusterSection.requireCompatible(config, config.name());
    ClusterFile cluster;
    try {
      cluster = plan.toFile(config.name());
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration(String.valueOf(e.getMessage()));
    }
    ShardCapacity.require(config, plan.shards());
    FileTrees.requireFree(directory);
    if (directory.startsWith(config.data().toAbsolutePath().normalize())) {
      throw OperatorException.configuration(
          "%s is inside the authority's data directory; choose another --dir".formatted(directory));
    }
    Membership membership = Membership.read(config, keys);
    MemberData data =
        new MemberData(membership.directories(config), membership.committee().epoch());
    requireStopped(data);
    requireSettledMember(membership);
    var _ = NetworkComponent.checkBaseline(config);
    SigningKey key = keys.load(membership.key());
    AuthorityFiles files =
        membership.plan() == null ? AuthorityFiles.of(config, membership.committee(), key) : null;
    if (files != null && !data.isConversionStarted()) {
      progress.start();
      progress.update("checking the data");
      var _ = StorageComponent.preflight(config, membership, files, _ -> {});
    }
    // An authority locks the data directory in every epoch.
    try (var _ = DataDirectory.lockRoot(config.data())) {
      if (Files.exists(record())) {
        return publish(keys, true); // Another run of this command finished in the meantime.
      }
      requireConvertible(data, plan);
      requireRoom(data, plan, directory);
      // After the fence, a repeat could no longer tell that the data is new.
      try (FormatGate formats = new FormatGate(config.data())) {
        formats.raise(formats.level());
      }
      data.fence();
      Committee committee =
          files == null
              ? membership.committee()
              : files.committee().withMachines(files.index(), cluster.clients());
      writeMachines(plan, cluster, committee, membership.plan(), data, draftOf(directory));
      DurableFiles.replace(
          record(),
          """
          # This authority is now a cluster. The data here is from before that, and never runs again.
          directory = %s
          """
              .formatted(TomlText.quoted(directory.toString())));
      return publish(keys, false);
    }
  }

  private void requireStopped(MemberData data) throws OperatorException {
    for (Path folder : List.of(config.data(), data.folder())) {
      String holder = DataDirectory.lockHolder(folder);
      if (holder != null) {
        throw OperatorException.refused(
            ("%s is running, or another command is using its data (process %s). Stop the authority"
                    + " or wait for that command, then run this command again")
                .formatted(config.name(), holder));
      }
    }
  }

  private void requireSettledMember(Membership membership) throws OperatorException {
    if (membership.plan() != null) {
      return;
    }
    if (membership.role() != Membership.Role.MEMBER) {
      throw OperatorException.refused(
          ("%s is neither a member of the current committee nor added by an open plan. If a change"
                  + " has added it, run it until it votes, stop it, then run this command again")
              .formatted(config.name()));
    }
    if (membership.isStopped(config)) {
      throw OperatorException.refused(
          ("a committee change is in progress. Run %s until it has moved to the new epoch, stop"
                  + " it, then run this command again")
              .formatted(config.name()));
    }
  }

  private void requireConvertible(MemberData data, ClusterPlan plan) throws OperatorException {
    if (DataDirectory.isBackup(config.data()) || DataDirectory.isBackup(data.folder())) {
      throw OperatorException.configuration(
          ("data directory %s is a backup or is known to lack votes, so it must never vote. See"
                  + " docs/operate/recovery.md")
              .formatted(config.data()));
    }
    if (!data.isUsed()) {
      return;
    }
    if (plan.shards() != 1) {
      throw OperatorException.configuration(
          ("%s has already run in epoch %d, and the shard count is fixed for an epoch. Use --shards"
                  + " 1 now, and `meshpay committee change approve --shards %d` at the next change")
              .formatted(config.name(), data.epoch(), plan.shards()));
    }
    if (!data.isConversionStarted()
        && !Files.exists(data.folder().resolve(DataDirectory.CLEAN_STOP))) {
      throw OperatorException.refused(
          ("%s did not stop cleanly, so the end of its journal is unconfirmed. Start it, stop it"
                  + " with SIGTERM, then run this command again")
              .formatted(config.name()));
    }
  }

  private static void requireRoom(MemberData data, ClusterPlan plan, Path directory)
      throws OperatorException, IOException {
    Path parent = directory.resolveSibling("");
    DurableFiles.createFolders(parent);
    DataDirectory.deleteTree(draftOf(directory));
    long needed = plan.replicas() * data.replicaBytes();
    long free = Files.getFileStore(parent).getUsableSpace();
    if (needed > free || !Files.isWritable(parent)) {
      throw OperatorException.refused(
          "cannot write %,d MB for %d replicas to %s, which %s. Choose another --dir"
              .formatted(
                  needed >> 20,
                  plan.replicas(),
                  parent,
                  needed > free ? "has %,d MB free".formatted(free >> 20) : "is not writable"));
    }
  }

  /**
   * @param joining the plan that adds the member, or null if it is one already
   */
  private void writeMachines(
      ClusterPlan plan,
      ClusterFile cluster,
      Committee committee,
      @Nullable ChangePlan joining,
      MemberData data,
      Path draft)
      throws OperatorException, IOException {
    PinnedTls tls = PinnedTls.create();
    Path marker = markerOf(config.key());
    DurableFiles.createFolders(draft);
    progress.start();
    for (int i = 0; i < plan.places().size(); i++) {
      progress.update("writing machine directories", i, plan.places().size());
      String name = cluster.machines().get(i).name();
      MachineDirectory machine = new MachineDirectory(draft.resolve(name));
      machine.write(config, committee, cluster, tls, plan.places().get(i));
      boolean hasReplica = cluster.placement(plan.shards()).hosts(i, 0);
      if (joining == null) {
        data.copyTo(machine.data(), plan.shards(), hasReplica);
      } else {
        DurableFiles.replace(
            machine.folder().resolve(Membership.PLAN_FILE), ChangePlanJson.write(joining));
        ClusterLayout.fence(machine.data());
        ClusterLayout.writeShards(ClusterLayout.standby(machine.data()), plan.shards());
      }
      new FormatLevelFile(config.data()).copyTo(machine.data());
      if (hasReplica && data.isUsed()) {
        FileTrees.copyIfExists(marker, markerOf(machine.key()));
      }
      MachineIdentity.founder(cluster.id(), cluster.machines().get(i))
          .write(ClusterLayout.identity(machine.data()));
    }
    DurableFiles.replace(draft.resolve(ClusterFile.NAME), cluster.toToml());
  }

  /** Returns the file in which {@link DataLossGuard} records the data that a key has voted with. */
  static Path markerOf(Path key) {
    Path target = DurableFiles.target(key);
    return target.resolveSibling(target.getFileName() + ".used");
  }

  /** Requires the data directory's lock, so that two runs do not write the same files at once. */
  private Created publish(KeyRing keys, boolean isRepeat) throws OperatorException, IOException {
    Path directory = TomlTable.read(record()).path("directory", config.data());
    if (Files.exists(draftOf(directory))) {
      DurableFiles.move(draftOf(directory), directory);
      DurableFiles.forceFolderOf(directory);
    }
    Path file = directory.resolve(ClusterFile.NAME);
    if (!Files.exists(file)) {
      throw OperatorException.refused(
          ("%s has already become a cluster, in %s. Its machines are never written twice, because"
                  + " two copies could vote differently. To rebuild a lost machine, use `meshpay"
                  + " cluster replace`")
              .formatted(config.name(), directory));
    }
    ClusterFile cluster = ClusterFile.read(file);
    if (Files.exists(config.key())) {
      listMachines(cluster, keys.configuredKey());
      keys.keepOnly(null, Long.MAX_VALUE);
    }
    return new Created(directory, cluster, isRepeat);
  }

  /** Adds the machines to the member's entry in the committee file. A new member has none yet. */
  private void listMachines(ClusterFile cluster, @Nullable PublicKey key)
      throws OperatorException, IOException {
    Committee committee = CommitteeFiles.readCommittee(config.committee());
    int index = key == null ? -1 : committee.indexOf(key);
    if (index >= 0) {
      DurableFiles.replace(
          config.committee(),
          CommitteeJson.write(committee.withMachines(index, cluster.clients())));
    }
  }
}
