package io.meshpay.cluster.replica;

import io.meshpay.authority.LedgerServices;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.data.ReplicaArchive;
import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.authority.maintenance.SegmentRetention;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.cluster.member.RetentionClient;
import io.meshpay.cluster.retention.ReplicaPruneGuard;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.recovery.StateRebuilder;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@code journal.segments} to one opening of a replica. */
final class ReplicaRetention {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRetention.class);

  private final MachineContext context;
  private final int shard;
  private final @Nullable ReplicaArchive archive;
  private final CopyPause copyPause = new CopyPause(System::nanoTime);

  /** The replica's directory must be locked. */
  ReplicaRetention(MachineContext context, ReplicaDirectory replica) throws IOException {
    this.context = context;
    shard = replica.shard();
    AuthorityConfig machine = context.process().config();
    Path root = machine.journal().segments().archive();
    String label =
        context.machines().get(context.shards().self())
            + "-epoch-"
            + context.files().committee().epoch()
            + "-shard-"
            + shard;
    archive =
        root == null ? null : ReplicaArchive.of(root, machine.data(), replica.folder(), label);
  }

  /** Returns the replica's own archive directory, or null. */
  @Nullable Path archiveFolder() {
    return archive == null ? null : archive.folder();
  }

  /** Returns the archive directory, unless it is unmounted or has not been initialised yet. */
  Path requireArchive() throws IOException {
    if (archive == null || !archive.isInitialised()) {
      throw new IOException("the archive is unavailable");
    }
    return archive.folder();
  }

  /** See {@link SegmentRetention#check}. No fault of the archive takes a replica out of service. */
  void check(LedgerServices ledger, DataIdentity owner, SegmentStats stats) {
    SegmentPolicy policy = ledger.config().journal().segments();
    if (!policy.keepsAll() && !allowsLevel2()) {
      LOG.warn(
          "shard {} keeps its old journal segments until you run `meshpay cluster finalize`",
          shard);
    }
    try {
      createArchive();
      SegmentRetention.check(policy, ledger.directory(), owner, stats);
    } catch (IOException | OperatorException e) {
      stats.addFailure();
      LOG.error(
          "shard {} keeps its old journal segments until its archive is available: {}",
          shard,
          FailureText.describe(e));
    }
  }

  ReplicaPruneGuard guard(StateRebuilder storage) {
    return new ReplicaPruneGuard(
        new RetentionClient(context.calls(), context.shards(), shard),
        this::allowsRemoval,
        members ->
            new PruneGuard(
                context.files().committee(),
                context.files().index(),
                context.config().journal().segments().deleteWithout(),
                members,
                storage.journal(),
                storage.identity(),
                System::nanoTime));
  }

  /**
   * Starts no removal for a while, because another machine is copying this replica. One that is
   * under way fails that copy, which is then repeated. Thread-safe.
   */
  void keepForCopy() {
    copyPause.restart();
  }

  private boolean allowsRemoval() throws IOException {
    createArchive();
    return allowsLevel2() && copyPause.isOver();
  }

  /**
   * Release 1.1.0 can neither relay credits nor serve catch-up from a shard that lacks segments.
   */
  private boolean allowsLevel2() {
    return context.process().formats().level().allows(FormatLevel.V1_2);
  }

  private void createArchive() throws IOException {
    if (archive != null) {
      archive.create();
    }
  }
}
