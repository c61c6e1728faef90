package io.meshpay.core.lifecycle;

import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A ledger's data directory on a {@link SimulatedDiskTree}. Its accounts are only in memory. */
public class SimulatedLedgerHost implements LedgerHost {
  private static final String SNAPSHOTS = "snapshots";
  private static final Pattern CLEAN_STOP =
      Pattern.compile(
          "journalPosition = (\\d+)\nstateDigest = \"(\\p{XDigit}{64})\"\nrecords = \"(\\p{XDigit}{16})\"");

  private final SimulatedDiskTree tree;
  private final Path folder;
  private final Contents contents;
  private final SplittableRandom random;
  private final StateRebuilder rebuild;
  private @Nullable Path replicaMarkFolder;

  /**
   * What the directory holds.
   *
   * @param genesis the epoch's first state
   */
  public record Contents(
      JournalIdentity identity,
      StateRebuilder.EmptyStoreFactory stores,
      Function<AccountStore, Ledger> ledgers,
      StateRebuilder.Genesis genesis,
      int certificateBytesMax) {}

  public SimulatedLedgerHost(
      SimulatedDiskTree tree, Path folder, Contents contents, SplittableRandom random) {
    this.tree = tree;
    this.folder = folder;
    this.contents = contents;
    this.random = random;
    rebuild =
        new StateRebuilder(
            tree.folder(folder.resolve(DataMarkerFiles.JOURNAL)),
            contents.identity(),
            new SnapshotStore(tree.folder(folder.resolve(SNAPSHOTS)), contents.identity()),
            contents.ledgers(),
            contents.genesis());
  }

  /** Initialises the directory if it is empty; see {@link Lifecycle.DataLock}. */
  public SimulatedLedgerHost lock() throws IOException {
    if (markers().isUninitialised()) {
      tree.createFolders(folder);
      markers().initialise("# A simulated ledger.\n");
    }
    return this;
  }

  /** Sets the result of {@link #replicaMarkFolder}. */
  public void keepMarkIn(@Nullable Path markFolder) {
    replicaMarkFolder = markFolder;
  }

  @Override
  public @Nullable Path replicaMarkFolder() {
    return replicaMarkFolder;
  }

  @Override
  public Path folder() {
    return folder;
  }

  @Override
  public DataMarkerFiles markers() {
    return new DataMarkerFiles(tree, folder, true);
  }

  @Override
  public StateRebuilder rebuilder() {
    return rebuild;
  }

  @Override
  public @Nullable CleanStop cleanStop() throws IOException {
    Path file = folder.resolve(DataMarkerFiles.CLEAN_STOP);
    if (!tree.exists(file)) {
      return null;
    }
    Matcher fields = CLEAN_STOP.matcher(new String(tree.read(file), StandardCharsets.UTF_8));
    if (!fields.find()) {
      throw new DataRefusedException(file + " is corrupt");
    }
    return new CleanStop(
        Long.parseLong(fields.group(1)),
        Digest.fromHex(fields.group(2)),
        Long.parseUnsignedLong(fields.group(3), 16));
  }

  @Override
  public void clear() throws IOException {
    for (String subdirectory : List.of(DataMarkerFiles.JOURNAL, SNAPSHOTS)) {
      Disk disk = tree.folder(folder.resolve(subdirectory));
      for (String name : disk.list()) {
        disk.delete(name);
      }
    }
  }

  @Override
  public Journal openJournal(JournalExpectation expectation, boolean isReadOnly)
      throws IOException {
    int bytes = JournalSettings.bytesMin(contents.certificateBytesMax());
    JournalSettings settings =
        new JournalSettings(bytes, bytes, JournalSync.COMMIT, contents.certificateBytesMax());
    Disk written = isReadOnly ? new SimulatedDisk(random.split()) : rebuild.journal();
    JournalEnvironment environment =
        new JournalEnvironment(written, () -> 0, random::nextLong, Runnable::run);
    return isReadOnly
        ? Journal.openToRead(
            rebuild.journal(), environment, rebuild.identity(), settings, expectation)
        : Journal.open(environment, rebuild.identity(), settings, expectation);
  }

  @Override
  public void verify(JournalReader reader, long from, long to) throws IOException {
    reader.forEach(from, to, _ -> {});
  }

  @Override
  public RebuiltState loadAccounts(Journal journal, @Nullable CleanStop cleanStop)
      throws IOException {
    return rebuildAt(journal.position());
  }

  /** Rebuilds the state at a journal position from the newest snapshot and the journal. */
  public RebuiltState rebuildAt(long position) throws IOException {
    return rebuild.rebuildAt(position, contents.stores(), new SilentProgress());
  }

  @Override
  public void onLoaded() {}

  @Override
  public void forceAccounts() throws IOException {}

  @Override
  public void deleteAccounts() {}

  private static final class SilentProgress implements StateRebuilder.Progress {
    @Override
    public void skipped(long position, String why) {}

    @Override
    public void loaded(long entries) {}

    @Override
    public void replayed(long position, long to) {}
  }
}
