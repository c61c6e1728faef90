package io.meshpay.authority.data;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Locates each epoch's data below an authority's data directory. The genesis epoch uses the data
 * directory itself, and a later epoch N uses {@code epochs/N/}. Each is a complete {@link
 * DataDirectory}, with these additional files:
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
public record EpochDirectories(Path data, long genesisEpoch) {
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
    return !DataDirectory.isUninitialised(folder(epoch));
  }

  /** Returns whether the epoch has ended, and this member's journal has its whole history. */
  public boolean isComplete(long epoch) {
    return Files.isRegularFile(folder(epoch).resolve(COMPLETE));
  }

  /** Durably records whether this member ended the epoch with the next opening's accounts. */
  public void markComplete(long epoch, boolean isComplete) throws IOException {
    Path marker = folder(epoch).resolve(COMPLETE);
    if (isComplete) {
      DurableFiles.replace(marker, "This epoch has ended, and the journal has all its payments.\n");
    } else if (Files.deleteIfExists(marker)) {
      DurableFiles.forceFolderOf(marker);
    }
  }

  /** Returns the epochs that this authority has started as a member, oldest first. */
  public List<Long> epochs() throws IOException {
    return Stream.concat(Stream.of(genesisEpoch), laterEpochs(data).stream())
        .distinct()
        .filter(this::hasData)
        .toList();
  }

  /** Returns the data directory or archive that contains a later epoch's directory. */
  static Path rootOf(Path folder) {
    return folder.resolve("../..").normalize();
  }

  /** Returns the directories of the epochs after genesis, even without data, oldest first. */
  public static List<Path> laterFolders(Path root) throws IOException {
    return laterEpochs(root).stream()
        .map(epoch -> root.resolve(EPOCHS).resolve(Long.toString(epoch)))
        .toList();
  }

  /** Returns the epochs after genesis that have a directory, even without data, oldest first. */
  public static List<Long> laterEpochs(Path data) throws IOException {
    Path parent = data.resolve(EPOCHS);
    if (!Files.isDirectory(parent)) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(parent)) {
      return folders
          .map(folder -> String.valueOf(folder.getFileName()))
          .filter(name -> name.matches("[1-9][0-9]{0,17}"))
          .map(Long::valueOf)
          .sorted()
          .toList();
    }
  }
}
