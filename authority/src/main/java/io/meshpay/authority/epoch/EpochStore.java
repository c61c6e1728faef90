package io.meshpay.authority.epoch;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The epochs that an authority has stored, and the crash-safe steps that add one:
 *
 * <ol>
 *   <li>{@link EpochDirectories#install} writes the opening and the state to the epoch's directory,
 *       unless the member retires;
 *   <li>it then writes {@code committee.json} there, which is the commit point;
 *   <li>{@link #finish} updates the configured committee file, replaces or erases the key, and
 *       deletes the account maps of ended epochs.
 * </ol>
 *
 * <p>After a crash before the commit point, the authority starts in the old epoch and follows the
 * change again. Every start repeats the last step.
 */
public final class EpochStore {
  private static final Logger LOG = LoggerFactory.getLogger(EpochStore.class);

  private final EpochDirectories directories;
  private final Committee newest;
  private final long storedEpoch;

  private EpochStore(Path data, Committee newest, @Nullable Committee stored) {
    directories = new EpochDirectories(DataDirectory.DISK, data, newest.genesisEpoch());
    this.newest = newest;
    storedEpoch = stored == null ? newest.genesisEpoch() : stored.epoch();
  }

  /**
   * Reads the configured committee file and the newest one in the data directory.
   *
   * @throws OperatorException if either is invalid, or neither extends the other
   */
  public static EpochStore read(AuthorityConfig config) throws OperatorException {
    Committee configured = CommitteeFiles.readCommittee(config.committee());
    Path file = storedFile(config);
    if (file == null) {
      return new EpochStore(config.data(), configured, null);
    }
    Committee stored;
    try {
      stored = CommitteeFiles.readCommittee(file);
    } catch (OperatorException damaged) {
      throw OperatorException.configuration(
          config.cluster() != null
              ? damaged.getMessage() + ". " + ClusterSection.REPLACE_ADVICE
              : "%s. Restore it from a backup, or copy %s there if that file is of the same epoch"
                  .formatted(damaged.getMessage(), config.committee()));
    }
    try {
      var _ = configured.chain().merge(stored.chain());
    } catch (InvalidLinkException e) {
      throw OperatorException.configuration(
          ("committee file %s contradicts %s, which this authority has verified: %s. Restore the"
                      + " committee file from that copy")
                  .formatted(config.committee(), file, e.getMessage())
              + (config.cluster() == null ? "" : ". " + ClusterSection.REPLACE_ADVICE));
    }
    // In the same epoch the configured file takes precedence, because operators edit its endpoints.
    return new EpochStore(
        config.data(), stored.epoch() > configured.epoch() ? stored : configured, stored);
  }

  private static @Nullable Path storedFile(AuthorityConfig config) throws OperatorException {
    Path data = config.data();
    try {
      return EpochDirectories.laterFolders(DataDirectory.DISK, data).reversed().stream()
          // An epoch with data was stored, even if its committee file has been lost since.
          .filter(folder ->
              Files.exists(folder.resolve(EpochDirectories.COMMITTEE))
                  || (config.cluster() == null && !DataDirectory.isUninitialised(folder)))
          .map(folder -> folder.resolve(EpochDirectories.COMMITTEE))
          .findFirst()
          .orElse(null);
    } catch (IOException e) {
      throw OperatorException.refused("data directory " + data + ": " + FailureText.describe(e));
    }
  }

  /** Returns the newest committee that the authority knows. */
  public Committee newest() {
    return newest;
  }

  public EpochDirectories directories() {
    return directories;
  }

  /** Returns whether the authority can run in an epoch without first fetching its opening. */
  boolean canRun(Committee committee) {
    long epoch = committee.epoch();
    if (epoch != storedEpoch) {
      return false;
    }
    return epoch == newest.genesisEpoch()
        ? epoch == newest.epoch() || directories.hasData(epoch)
        : !hasRetired();
  }

  /** Returns the newest stored epoch if this authority has joined it through a change, or null. */
  @Nullable Committee joined() {
    return storedEpoch == newest.genesisEpoch() || hasRetired()
        ? null
        : newest.chain().of(storedEpoch);
  }

  /** Returns whether the newest stored epoch is one of which this authority is not a member. */
  boolean hasRetired() {
    return directories.hasRetired(storedEpoch);
  }

  /** Stores the newest epoch if only the committee file has it, and erases the member's keys. */
  public static void retire(AuthorityConfig config, Membership membership, KeyRing keys)
      throws OperatorException {
    Committee newest = membership.newest();
    try {
      if (!Files.exists(membership.directories(config).committee(newest.epoch()))) {
        membership.directories(config).install(newest);
      }
    } catch (IOException e) {
      throw OperatorException.refused(
          "data directory " + config.data() + ": " + FailureText.describe(e));
    }
    finish(config, membership, keys);
  }

  /**
   * Completes the move to a stored epoch. Call it with the data directory locked. A step that fails
   * is logged and does not prevent the start, because the stored epoch has all that is needed.
   */
  public static void finish(AuthorityConfig config, Membership membership, KeyRing keys) {
    Committee committee = membership.committee();
    if (committee.epoch() == committee.genesisEpoch()) {
      return;
    }
    try {
      var _ = CommitteeUpdater.update(config.committee(), committee);
    } catch (IOException | InvalidLinkException | InvalidCommitteeException e) {
      LOG.warn(
          "cannot update committee file {}: {}. Replace it with {}",
          config.committee(),
          FailureText.describe(e),
          membership.directories(config).committee(committee.epoch()));
    }
    try {
      keys.keepOnly(membership.key(), committee.epoch());
    } catch (IOException e) {
      LOG.error(
          "cannot erase the keys of earlier epochs beside {}: {}. Make the directory writable and"
              + " restart the authority: leaked keys can deceive wallets that are out of date",
          config.key(),
          FailureText.describe(e));
    }
    try {
      EpochDirectories directories = membership.directories(config);
      for (long epoch : directories.epochs()) {
        if (epoch < committee.epoch()) {
          DataDirectory.deleteMaps(directories.folder(epoch));
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot delete the account map of an ended epoch: {}", FailureText.describe(e));
    }
  }
}
