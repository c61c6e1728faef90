package io.meshpay.client.committee;

import io.meshpay.mesh.link.MachineList;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the newest known committee on disk, so that a wallet never goes back to an earlier epoch,
 * whose keys may have leaked. The chain is stored beside the wallet, in {@code FILE.committee}, and
 * also in the committee file if that is writable. Nothing is written before the first committee
 * change. Thread-safe.
 */
public final class CommitteeStore {
  private static final Logger LOG = LoggerFactory.getLogger(CommitteeStore.class);
  private static final String SUFFIX = ".committee";

  private final Path committeeFile;
  private final @Nullable Path walletFile;

  /**
   * Creates a store.
   *
   * @param walletFile null to use only the committee file
   */
  public CommitteeStore(Path committeeFile, @Nullable Path walletFile) {
    this.committeeFile = committeeFile;
    this.walletFile = walletFile;
  }

  /** Returns the file in which a wallet keeps its chain. */
  public static Path beside(Path walletFile) {
    Path target = DurableFiles.target(walletFile);
    return target.resolveSibling(target.getFileName() + SUFFIX);
  }

  /** Reads the committee file, and returns the result of {@link #merge}. */
  public Committee read() throws IOException {
    return merge(CommitteeFile.read(committeeFile));
  }

  /**
   * Returns the later of a committee and the wallet's, and brings both files up to date. Within one
   * epoch the given committee takes precedence, because its endpoints may have been edited.
   *
   * @throws InvalidCommitteeException if the wallet's chain is corrupt, or the two have forked
   */
  public Committee merge(Committee given) throws IOException {
    Path stored = storedFile();
    Committee newest = given;
    if (stored != null && Files.exists(stored)) {
      try {
        newest =
            given
                .chain()
                .merge(CommitteeFile.read(stored).chain())
                .current()
                .withLocalEndpointsOf(given);
      } catch (InvalidCommitteeException e) {
        throw new InvalidCommitteeException(
            e.getMessage() + "; replace it with a copy of the current committee.json", e);
      } catch (InvalidLinkException e) {
        if (e.reason() == InvalidLinkException.Reason.OTHER_LEDGER) {
          return given; // Wallet.checkLedger decides whether the wallet may use that ledger.
        }
        throw new InvalidCommitteeException(
            "%s and %s contradict each other: %s, and replace both files with it"
                .formatted(committeeFile, stored, e.getMessage()),
            e);
      }
    }
    save(newest);
    return newest;
  }

  /**
   * Stores a verified committee, unless a later one is stored. A failure is only logged, because
   * the links can be fetched again.
   */
  public void save(Committee committee) {
    if (committee.epoch() == committee.genesisEpoch()) {
      return;
    }
    Path stored = storedFile();
    String walletProblem = stored == null ? null : update(stored, committee);
    String fileProblem = update(committeeFile, committee);
    // A read-only committee file is normal, as long as the wallet has its own copy.
    String problem = stored == null ? fileProblem : walletProblem;
    if (problem != null) {
      LOG.warn(
          "cannot store the committee of epoch {}, so it will be fetched again: {}",
          committee.epoch(),
          problem);
    }
  }

  /** Stores a cluster's machines in those files that have the list's epoch. */
  public void saveMachines(MachineList list) {
    Path stored = storedFile();
    if (stored != null) {
      list.saveTo(stored);
    }
    list.saveTo(committeeFile);
  }

  private @Nullable Path storedFile() {
    return walletFile == null || !Files.isRegularFile(walletFile) ? null : beside(walletFile);
  }

  /** Returns why the file could not be updated, or null. */
  private static @Nullable String update(Path file, Committee committee) {
    try {
      var _ = CommitteeUpdater.update(file, committee);
      return null;
    } catch (IOException | InvalidLinkException | InvalidCommitteeException e) {
      return FailureText.describe(e);
    }
  }
}
