package io.meshpay.core.data;

import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Locates each epoch's data below an authority's data directory. The genesis epoch uses the data
 * directory itself, and a later epoch N uses {@code epochs/N/}. Each is a complete data directory,
 * with these additional files:
 *
 * <ul>
 *   <li>{@code committee.json}: the committee of a later epoch, with its chain of links;
 *   <li>{@code opening} and {@code state}: what a later epoch starts from, in place of genesis;
 *   <li>{@code stopped}: present once a change has stopped the epoch at this member;
 *   <li>{@code complete}: present if this member ended the epoch with exactly the accounts of the
 *       next opening, so that its journal has the epoch's whole history.
 * </ul>
 *
 * <p>An archive has the same layout.
 *
 * @param data the configured data directory
 * @param genesisEpoch the epoch of the genesis committee
 */
public record EpochDirectories(DiskTree disk, Path data, long genesisEpoch) {
  public static final String EPOCHS = "epochs";
  public static final String COMMITTEE = "committee.json";
  public static final String OPENING = "opening";
  public static final String STATE = "state";
  public static final String COMPLETE = "complete";
  private static final String CHANGE = "change";

  /** Returns an epoch's directory, which need not exist. */
  public Path folder(long epoch) {
    return below(data, epoch);
  }

  /** Returns the directory for an epoch's segments in the configured archive. */
  public Path archive(Path archive, long epoch) {
    return below(archive, epoch);
  }

  private Path below(Path root, long epoch) {
    return epoch == genesisEpoch ? root : root.resolve(EPOCHS).resolve(Long.toString(epoch));
  }

  /** Returns the file with the opening of a later epoch. */
  public Path opening(long epoch) {
    return folder(epoch).resolve(OPENING);
  }

  /** Returns the file with the accounts at the start of a later epoch. */
  public Path state(long epoch) {
    return folder(epoch).resolve(STATE);
  }

  /** Returns the file with the committee of a later epoch. */
  public Path committee(long epoch) {
    return folder(epoch).resolve(COMMITTEE);
  }

  /** Returns the directory for approvals and the progress of changes, which all epochs share. */
  public Path change() {
    return data.resolve(CHANGE);
  }

  /** Returns the marker of an epoch that a change has stopped. */
  public Path stopped(long epoch) {
    return folder(epoch).resolve("stopped");
  }

  /** Returns whether this authority has started the epoch as a member. */
  public boolean hasData(long epoch) {
    return !new DataMarkerFiles(disk, folder(epoch), false).isUninitialised();
  }

  /** Returns whether the epoch has ended, and this member's journal has its whole history. */
  public boolean isComplete(long epoch) {
    return disk.isFile(folder(epoch).resolve(COMPLETE));
  }

  /** Durably records whether this member ended the epoch with the next opening's accounts. */
  public void markComplete(long epoch, boolean isComplete) throws IOException {
    if (isComplete) {
      disk.replace(
          folder(epoch).resolve(COMPLETE),
          "This epoch has ended, and the journal has all its payments.\n");
    } else {
      disk.folder(folder(epoch)).delete(COMPLETE);
    }
  }

  /** Records a member's stop beside its journal, so that a loss of {@code change/} is noticed. */
  public void markStopped(long epoch) throws DataRefusedException {
    Path marker = stopped(epoch);
    try {
      if (!disk.exists(marker)) {
        disk.replace(marker, "A committee change has stopped this epoch for good.\n");
      }
    } catch (IOException e) {
      throw new DataRefusedException(
          "cannot write " + marker + ": " + FailureText.describe(e), true);
    }
  }

  /**
   * Returns whether a change has stopped a single machine's epoch.
   *
   * @throws DataRefusedException if it has, but the member's promises and seals are missing
   */
  public boolean isStopped(Committee committee) throws IOException {
    if (ChangeParticipant.isStopped(disk.folder(change()), committee)) {
      return true;
    }
    if (disk.exists(stopped(committee.epoch()))) {
      throw new DataRefusedException(
          ("a committee change has stopped epoch %d, but its record in %s is missing, so this"
                  + " member could seal two successors. Put that directory back. Otherwise complete"
                  + " the change without this member, then give it the new committee file")
              .formatted(committee.epoch(), change()));
    }
    return false;
  }

  /** Durably stores an epoch of which this authority is a member. */
  public void install(Committee next, Opening opening, EpochState state) throws IOException {
    disk.createFolders(folder(next.epoch()));
    disk.replace(state(next.epoch()), state.bytes());
    disk.replace(opening(next.epoch()), opening.toBytes());
    install(next);
  }

  /**
   * Durably stores an epoch's committee, which is the commit point of the switch to that epoch. An
   * authority that is not a member stores nothing else.
   */
  public void install(Committee next) throws IOException {
    disk.createFolders(folder(next.epoch()));
    disk.replace(committee(next.epoch()), CommitteeJson.write(next));
  }

  /** Returns whether a stored epoch is one of which this authority is not a member. */
  public boolean hasRetired(long epoch) {
    return epoch != genesisEpoch && !disk.exists(opening(epoch)) && !hasData(epoch);
  }

  /** Returns the epochs that this authority has started as a member, oldest first. */
  public List<Long> epochs() throws IOException {
    return Stream.concat(Stream.of(genesisEpoch), laterEpochs(disk, data).stream())
        .distinct()
        .filter(this::hasData)
        .toList();
  }

  /** Returns the data directory or archive that contains a later epoch's directory. */
  public static Path rootOf(Path folder) {
    return folder.resolve("../..").normalize();
  }

  /** Returns the directories of the epochs after genesis, even without data, oldest first. */
  public static List<Path> laterFolders(DiskTree disk, Path root) throws IOException {
    return laterEpochs(disk, root).stream()
        .map(epoch -> root.resolve(EPOCHS).resolve(Long.toString(epoch)))
        .toList();
  }

  /** Returns the epochs after genesis that have a directory, even without data, oldest first. */
  public static List<Long> laterEpochs(DiskTree disk, Path data) throws IOException {
    return disk.entries(data.resolve(EPOCHS)).stream()
        .filter(name -> name.matches("[1-9][0-9]{0,17}"))
        .map(Long::valueOf)
        .sorted()
        .toList();
  }
}
