package io.meshpay.authority.history;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.data.EpochOpening;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.epoch.StateFileIndex;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.rules.AccountState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The earlier epochs in an authority's data directory. Not thread-safe. */
public final class StoredEpochs implements EarlierEpochs {
  private final Committee committee;
  private final EpochDirectories directories;
  private final @Nullable Path archive;
  private final boolean isReadOnly;

  /** By epoch, so bounded by the length of the chain. A million accounts take 64 KB each. */
  private final Map<Long, StateFileIndex> openings = new HashMap<>();

  /**
   * @param committee the current committee
   * @param archive the configured archive, above the epochs' directories, or null
   * @param isReadOnly whether indexes must be built in the scratch directory
   */
  public StoredEpochs(
      Committee committee,
      EpochDirectories directories,
      @Nullable Path archive,
      boolean isReadOnly) {
    this.committee = committee;
    this.directories = directories;
    this.archive = archive;
    this.isReadOnly = isReadOnly;
  }

  @Override
  public long count() {
    return committee.epoch() - committee.genesisEpoch();
  }

  @Override
  public long openingSequenceNumber(long index, PublicKey account) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    if (imported(index) != null) {
      return ABSENT; // The imported journal has this epoch and all earlier ones.
    }
    StateFileIndex opening = openings.get(epoch);
    if (opening == null) {
      opening = StateFileIndex.open(directories.state(epoch));
      openings.put(epoch, opening);
    }
    AccountState state = opening.account(account);
    return state == null ? ABSENT : state.nextSequenceNumber();
  }

  @Override
  public @Nullable HistoryReader open(long index) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    if (!directories.isComplete(epoch)) {
      return openImported(index, DataDirectory.HISTORY);
    }
    StoredJournal own = ownJournal(epoch);
    Path indexDirectory =
        isReadOnly ? scratchIndex(epoch) : own.folder().resolve(DataDirectory.HISTORY);
    return HistoryReader.openEnded(
        FileDisk.open(Files.createDirectories(indexDirectory)),
        FileDisk.existing(own.folder().resolve(DataDirectory.JOURNAL)),
        own.archive(),
        own.identity(),
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("epoch-" + epoch + "-index").factory()));
  }

  private StoredJournal ownJournal(long epoch) throws IOException {
    Path folder = directories.folder(epoch);
    return new StoredJournal(
        folder,
        archive == null ? null : directories.archive(archive, epoch),
        new JournalIdentity(epoch, committeeOf(epoch).id(), key(folder)),
        DurableMark.read(FileDisk.forInspection(folder)));
  }

  private Committee committeeOf(long epoch) {
    return Objects.requireNonNull(committee.chain().of(epoch));
  }

  @Override
  public List<StoredJournal> journals(long index) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    if (directories.isComplete(epoch)) {
      return List.of(ownJournal(epoch));
    }
    ImportedHistory history = imported(index);
    return history == null ? List.of() : List.of(history.journal());
  }

  @Override
  public void verifyOpening(long index) throws IOException {
    long epoch = committee.genesisEpoch() + index;
    if (Files.exists(directories.opening(epoch)) && Files.exists(directories.state(epoch))) {
      try {
        EpochOpening.read(directories.folder(epoch), committeeOf(epoch)).verifyState();
      } catch (OperatorException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  /**
   * Opens the history that was downloaded in place of an epoch's own, or returns null.
   *
   * @param indexName the directory of the index, which only one reader may use
   */
  public @Nullable HistoryReader openImported(long index, String indexName) throws IOException {
    ImportedHistory history = imported(index);
    return history == null
        ? null
        : history.open(
            isReadOnly
                ? scratchIndex(committee.genesisEpoch() + index)
                : history.folder().resolve(indexName));
  }

  private @Nullable ImportedHistory imported(long index) {
    long epoch = committee.genesisEpoch() + index;
    Committee opened = committee.chain().of(epoch + 1);
    if (opened == null || directories.isComplete(epoch)) {
      return null;
    }
    ImportedHistory history = new ImportedHistory(directories, opened);
    return history.isComplete() ? history : null;
  }

  private Path scratchIndex(long epoch) {
    return directories
        .folder(committee.epoch())
        .resolve(DataDirectory.READ_ONLY)
        .resolve(DataDirectory.HISTORY + "-" + epoch);
  }

  /** Returns the key with which a data directory was written. */
  public static PublicKey key(Path folder) throws IOException {
    try {
      return DataIdentity.read(folder.resolve(DataDirectory.IDENTITY)).key();
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
