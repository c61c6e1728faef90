package io.meshpay.cluster.change;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.ReplicaArchive;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.history.EarlierEpochs;
import io.meshpay.authority.history.HistoryReader;
import io.meshpay.authority.history.StoredEpochs;
import io.meshpay.authority.history.StoredJournal;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalEnd;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * The earlier epochs on a machine, for the history service of one current shard. An account's
 * history of an epoch is in the shard that had the account then, and is served only if this machine
 * has a complete replica of that shard. Not thread-safe.
 */
public final class ClusterEpochs implements EarlierEpochs {
  /** No journal reaches this position, so a replica whose epoch has no recorded end is short. */
  private static final long UNKNOWN_END = Long.MAX_VALUE;

  private final Committee committee;
  private final EpochDirectories directories;
  private final @Nullable Path archive;
  private final int currentShard;
  private final int currentShards;
  private final StoredEpochs openings;

  /** By epoch, so bounded by the length of the chain. */
  private final Map<Long, ShardMap> maps = new HashMap<>();

  /** Replicas that were behind, so that each request does not scan their last segment again. */
  private final Set<Path> shortReplicas = new HashSet<>();

  /**
   * @param config the configuration with the root data directory
   * @param shard the shard whose history service uses this
   * @param shards the shard count of the current epoch
   */
  public ClusterEpochs(Membership membership, AuthorityConfig config, int shard, int shards) {
    this(
        membership.committee(),
        membership.directories(config),
        config.journal().segments().archive(),
        shard,
        shards);
  }

  ClusterEpochs(
      Committee committee,
      EpochDirectories directories,
      @Nullable Path archive,
      int shard,
      int shards) {
    this.archive = archive;
    this.committee = committee;
    this.directories = directories;
    currentShard = shard;
    currentShards = shards;
    openings = new StoredEpochs(committee, directories, null, false);
  }

  @Override
  public long count() {
    return openings.count();
  }

  @Override
  public long openingSequenceNumber(long index, PublicKey account) throws IOException {
    return openings.openingSequenceNumber(index, account);
  }

  @Override
  public int shardOf(long index, PublicKey account) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    return directories.isComplete(epoch) ? mapOf(epoch).shardOf(account) : 0;
  }

  private ShardMap mapOf(long epoch) throws IOException {
    ShardMap map = maps.get(epoch);
    if (map == null) {
      try {
        map = ShardMap.of(committeeOf(epoch), ClusterLayout.readShards(directories.folder(epoch)));
      } catch (OperatorException e) {
        throw new IOException(e.getMessage(), e);
      }
      maps.put(epoch, map);
    }
    return map;
  }

  private Committee committeeOf(long epoch) {
    return Objects.requireNonNull(committee.chain().of(epoch));
  }

  @Override
  public @Nullable HistoryReader open(long index) throws IOException {
    return open(index, 0);
  }

  @Override
  public @Nullable HistoryReader open(long index, int shard) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    Path folder = directories.folder(epoch);
    Path replica = ClusterLayout.shard(folder, shard);
    if (!directories.isComplete(epoch)) {
      return openings.openImported(index, DataDirectory.HISTORY + "-" + currentShard);
    }
    if (shortReplicas.contains(replica)
        || !Files.isDirectory(replica.resolve(DataDirectory.JOURNAL))) {
      return null;
    }
    StoredJournal stored = journalOf(epoch, shard);
    if (endOf(stored).position() < stored.knownEnd()) {
      shortReplicas.add(replica);
      return null;
    }
    return HistoryReader.openEnded(
        FileDisk.open(Files.createDirectories(indexOf(replica, epoch, mapOf(epoch)))),
        FileDisk.existing(replica.resolve(DataDirectory.JOURNAL)),
        stored.archive(),
        stored.identity(),
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("epoch-" + epoch + "-index").factory()));
  }

  @Override
  public List<StoredJournal> journals(long index) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    if (!directories.isComplete(epoch)) {
      return openings.journals(index);
    }
    List<StoredJournal> journals = new ArrayList<>();
    for (int shard = 0; shard < mapOf(epoch).shards(); shard++) {
      Path replica = ClusterLayout.shard(directories.folder(epoch), shard);
      if (Files.isDirectory(replica.resolve(DataDirectory.JOURNAL))) {
        StoredJournal stored = journalOf(epoch, shard);
        JournalEnd end = endOf(stored);
        // A replica that was only behind ends cleanly, unlike one whose end has decayed.
        boolean isDecayed =
            stored.knownEnd() != UNKNOWN_END && (end.tornBytes() > 0 || end.lacksNext());
        if (end.position() >= stored.knownEnd() || isDecayed) {
          journals.add(stored);
        }
      }
    }
    return journals;
  }

  @Override
  public void verifyOpening(long index) throws IOException {
    openings.verifyOpening(index);
  }

  private StoredJournal journalOf(long epoch, int shard) throws IOException {
    Path folder = directories.folder(epoch);
    Path replica = ClusterLayout.shard(folder, shard);
    EpochEnd end = EpochEnd.read(FileDisk.forInspection(folder));
    // An epoch that ended before the conversion was copied whole to this machine.
    long endWithoutRecord = Files.exists(ClusterLayout.raft(folder)) ? UNKNOWN_END : 0;
    return new StoredJournal(
        replica,
        archive == null
            ? null
            : ReplicaArchive.find(archive, replica, directories.archive(archive, epoch)),
        new JournalIdentity(epoch, committeeOf(epoch).id(), StoredEpochs.key(replica))
            .ofShard(Shard.of(mapOf(epoch), shard)),
        end == null ? endWithoutRecord : end.positions().get(shard));
  }

  private static JournalEnd endOf(StoredJournal stored) throws IOException {
    FileDisk journal = FileDisk.existing(stored.folder().resolve(DataDirectory.JOURNAL));
    try (JournalReader reader = JournalReader.open(journal, stored.identity())) {
      return reader.findEnd(0);
    }
  }

  /**
   * Returns the directory for a replica's history index. An index has one writer, so a current
   * shard builds its own unless no other one can need the replica.
   */
  private Path indexOf(Path replica, long epoch, ShardMap map) {
    boolean isOnlyReader =
        map.shards() % currentShards == 0
            && (currentShards == 1 || committeeOf(epoch).issuers().equals(committee.issuers()));
    return replica.resolve(
        isOnlyReader ? DataDirectory.HISTORY : DataDirectory.HISTORY + "-" + currentShard);
  }
}
