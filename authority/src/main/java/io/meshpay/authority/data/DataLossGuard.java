package io.meshpay.authority.data;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.text.Spelling;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents an authority from voting with lost or outdated data, using a marker file next to its
 * key. The marker holds the public key and the id of the data with which the key last voted.
 * Without the marker, an empty mount point would look like a first start, and an older copy would
 * look like the newest data.
 *
 * <p>The data gets a new id whenever the authority starts with voting enabled, and when such a run
 * stops cleanly. The new and previous ids are written to the data directory first; then the new id
 * is written to the marker. So even after a crash at any point, the newest data contains the
 * marker's id, while copies made before the last start or stop do not. The marker is fsynced before
 * it is relied on; see {@link DurableFiles#writeAndForce}.
 *
 * <p>The marker is locked while the authority votes, so that no other process on this machine votes
 * with the same key, for example on a copy of the data.
 *
 * <p>The marker is next to the key's real path, so all symbolic links to the key share it. An
 * earlier MeshPay version may have left a marker next to a link; that marker is used as long as it
 * is the more recent of the two.
 *
 * <p>This is a safety net, not a guarantee: copying the key elsewhere leaves the marker behind, and
 * restoring both the key directory and the data directory restores the old marker too. An
 * unwritable marker deliberately does not prevent startup, because keys belong in directories that
 * the service cannot write to.
 */
public final class DataLossGuard implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataLossGuard.class);

  /** The file with the ids, in the data directory. */
  public static final String IDS = "ids";

  private static final String RESTORE_ADVICE = "Restore the newest data";
  private static final String SUFFIX = ".used";
  private static final String ID = " [0-9a-f-]{36}";
  private static final int ID_LENGTH = 1 + 36;

  private final Path file;

  /**
   * The possible location of a marker from an earlier version; null if the key path is not a link.
   */
  private final @Nullable Path markerBesideLink;

  private final String line;

  /** A marker file and its contents. */
  private record Marker(Path file, String text) {}

  /**
   * The locked marker file, or null. All reads must use this channel, because closing any other
   * descriptor of the file would release the process's lock.
   */
  private @Nullable FileChannel locked;

  /**
   * @param keyFile the key file, or a link to it
   * @param key the public key whose votes are tracked
   */
  public DataLossGuard(Path keyFile, PublicKey key) {
    Path target = DurableFiles.target(keyFile);
    file = beside(target);
    markerBesideLink = target.equals(keyFile) ? null : beside(keyFile);
    line = key.toString();
  }

  private static Path beside(Path key) {
    return key.resolveSibling(key.getFileName() + SUFFIX);
  }

  /** Returns why this guard refused, without the advice that suits only a single machine. */
  public static String reasonOf(OperatorException refusal) {
    return String.valueOf(refusal.getMessage())
        .replace(". " + RESTORE_ADVICE, "")
        .replace(". " + DataDirectory.DATA_LOSS_ADVICE, "");
  }

  /** Rejects a new data directory if the key has already voted. */
  public void requireDataIfVoted(boolean isNew, Path data) throws OperatorException {
    if (isNew && (!lines().isEmpty() || !corruptLines().isEmpty())) {
      throw OperatorException.configuration(
          ("this key has voted according to %s, but data directory %s is new: mount its"
                  + " disk, or correct the \"data\" setting. %s")
              .formatted(effectiveMarker().file(), data, DataDirectory.DATA_LOSS_ADVICE));
    }
  }

  /**
   * Prevents other processes on this machine from voting with the key until this is closed. If the
   * file is not writable, no lock is taken and {@link #recordNextId} logs a warning.
   *
   * @throws OperatorException if another authority is voting with the key
   */
  public void lock() throws OperatorException {
    try {
      var _ = open();
    } catch (IOException e) {
      LOG.debug("cannot lock {}", file, e);
    }
  }

  /** Performs the check of {@link #lock} without keeping the lock. */
  public void requireUnlocked() throws OperatorException {
    if (!Files.exists(file)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      if (isLocked(channel)) {
        throw keyInUse();
      }
    } catch (IOException e) {
      LOG.debug("cannot lock {}", file, e);
    }
  }

  private OperatorException keyInUse() {
    return OperatorException.refused(
        "another authority is voting with this key and has locked %s. Stop it first"
            .formatted(file));
  }

  private FileChannel open() throws OperatorException, IOException {
    FileChannel channel = locked;
    if (channel != null) {
      return channel;
    }
    channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      if (isLocked(channel)) {
        throw keyInUse();
      }
    } catch (OperatorException | IOException failure) {
      channel.close();
      throw failure;
    }
    locked = channel;
    return channel;
  }

  /** Tries to take the lock, and returns true if another owner holds it. */
  private static boolean isLocked(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() == null;
    } catch (OverlappingFileLockException e) {
      return true; // Another authority in this process.
    }
  }

  /** Rejects existing data unless it is the copy with which the key last voted. */
  public void requireNewest(Path data) throws OperatorException, IOException {
    List<String> ids = DataMarkerFiles.readOnly(data).ids();
    String last = lastId();
    boolean isOther = last != null && !ids.contains(last);
    if (isOther && !ids.stream().allMatch(id -> (" " + id).matches(ID))) {
      throw OperatorException.configuration(
          "%s is corrupt. %s. %s"
              .formatted(data.resolve(IDS), idsAdvice(data), DataDirectory.DATA_LOSS_ADVICE));
    }
    requireIntactMarker(ids, data);
    if (isOther) {
      // Missing ids and a truncated marker look like an older copy.
      boolean mayBeDamage = ids.isEmpty() || !effectiveMarker().text().endsWith("\n");
      throw OperatorException.configuration(
          ("data directory %s is an older copy: this key has voted since, according to"
                  + " %s. %s. %s%s")
              .formatted(
                  data,
                  effectiveMarker().file(),
                  RESTORE_ADVICE,
                  DataDirectory.DATA_LOSS_ADVICE,
                  mayBeDamage ? ". Or a file was damaged. " + idsAdvice(data) : ""));
    }
  }

  private String idsAdvice(Path data) throws OperatorException {
    return "Only if this data has all votes of the key, write the line \"%s\" to %s"
        .formatted(lastId(), data.resolve(IDS));
  }

  /** Rejects a corrupt or missing marker, so that it is not misreported as outdated data. */
  private void requireIntactMarker(List<String> ids, Path data) throws OperatorException {
    if (ids.isEmpty()) {
      return; // No marker was written at the last vote: the version had none, or the file was not
      // writable.
    }
    String correctLine = line + " " + ids.getLast();
    List<String> damaged = corruptLines();
    String last = lastId();
    if (last != null && !ids.contains(last) && Spelling.nearest(last, ids) != null) {
      damaged = List.of(line + " " + last);
    }
    if (!damaged.isEmpty()) {
      throw OperatorException.configuration(
          ("%s is corrupt: it has the line \"%s\". If data directory %s has all votes of"
                  + " this key, correct the line to \"%s\". %s")
              .formatted(
                  effectiveMarker().file(),
                  damaged.getLast(),
                  data,
                  correctLine,
                  DataDirectory.DATA_LOSS_ADVICE));
    }
    if (lines().isEmpty()) {
      throw OperatorException.configuration(
          ("%s has no entry for this key, although the key has voted with data directory"
                  + " %s. Without the entry, that data cannot be confirmed as the newest. Restore"
                  + " the file. If the file is lost and no copy of the data has voted since, add"
                  + " the line \"%s\" to it. %s")
              .formatted(file, data, correctLine, DataDirectory.DATA_LOSS_ADVICE));
    }
  }

  /**
   * Durably assigns a new id to the data. Call before the first vote and after the last.
   *
   * @throws OperatorException if the key has voted or is voting with other data; the evidence is
   *     preserved
   */
  public void recordNextId(DataDirectory directory) throws OperatorException {
    recordNextId(directory.markers(), directory.folder());
  }

  /** Records the next id in the data of a cluster's machine, which the caller has locked. */
  public void recordNextId(Path folder) throws OperatorException {
    recordNextId(DataMarkerFiles.writable(folder), folder);
  }

  private void recordNextId(DataMarkerFiles markers, Path folder) throws OperatorException {
    try {
      FileChannel channel = open();
      String last = lastId();
      if (last != null && !markers.ids().contains(last)) {
        throw OperatorException.configuration(
            ("this key has voted with other data in the meantime, according to %s: votes"
                    + " are missing from %s; %s")
                .formatted(file, folder, DataDirectory.SEE_RECOVERY_DOC));
      }
      write(channel, effectiveMarker().text());
      if (lines().isEmpty()) {
        // Write this first: data with an id and an empty marker would look like a lost marker.
        append(channel, line);
      }
      String next = UUID.randomUUID().toString();
      markers.writeIds(last == null ? List.of(next) : List.of(last, next));
      append(channel, line + " " + next);
    } catch (IOException e) {
      LOG.warn(
          "cannot record in {} which data this key votes with, so lost or outdated data"
              + " would go undetected. Make the file writable, or add the line {} manually to"
              + " detect at least lost data ({})",
          file,
          line,
          FailureText.describe(e));
    }
  }

  /** Returns the id of the data with which the key last voted, or null if unknown. */
  private @Nullable String lastId() throws OperatorException {
    return lines().reversed().stream()
        .filter(each -> each.length() > line.length())
        .map(each -> each.substring(line.length() + 1))
        .findFirst()
        .orElse(null);
  }

  /** Returns this key's valid lines, ignoring torn writes. */
  private List<String> lines() throws OperatorException {
    return allLines().stream().filter(this::isValidLine).toList();
  }

  private boolean isValidLine(String each) {
    return each.startsWith(line) && each.substring(line.length()).matches("(" + ID + ")?");
  }

  /** Returns this key's corrupt lines that no later valid line supersedes. */
  private List<String> corruptLines() throws OperatorException {
    List<String> damaged = new ArrayList<>();
    for (String each : allLines()) {
      if (isValidLine(each)) {
        damaged.clear();
      } else if (isCorruptLine(each)) {
        damaged.add(each);
      }
    }
    return damaged;
  }

  /**
   * Recognises corruption: different keys never share most digits, and a torn line is a correct
   * prefix.
   */
  private boolean isCorruptLine(String each) {
    if (each.startsWith(line)) {
      return each.length() >= line.length() + ID_LENGTH;
    }
    String key = each.substring(0, Math.min(each.length(), line.length()));
    return !line.startsWith(each) && Spelling.nearest(line, List.of(key)) != null;
  }

  private List<String> allLines() throws OperatorException {
    return SavedText.withoutMark(effectiveMarker().text()).lines().toList();
  }

  /** Returns the more recent marker, which is the one that contains the other's last valid line. */
  private Marker effectiveMarker() throws OperatorException {
    Marker here = new Marker(file, readable(file, this::text));
    Path link = markerBesideLink;
    if (link == null || !Files.exists(link) || isSame(link)) {
      return here;
    }
    Marker there =
        new Marker(link, readable(link, () -> Files.readString(link, StandardCharsets.ISO_8859_1)));
    if (here.text().contains(lastValidLine(there))) {
      return here;
    }
    if (there.text().contains(lastValidLine(here))) {
      return there;
    }
    throw OperatorException.configuration(
        ("this key has voted with two copies of its data, according to %s and %s:"
                + " neither has all votes; %s")
            .formatted(file, link, DataDirectory.SEE_RECOVERY_DOC));
  }

  /**
   * Returns whether the path is the key's own marker. Reopening that file would release the lock.
   */
  private boolean isSame(Path link) throws OperatorException {
    return Files.exists(file) && readable(link, () -> Files.isSameFile(file, link));
  }

  /** Returns the last valid line, or an empty string. */
  private String lastValidLine(Marker mark) {
    return mark.text().lines().filter(this::isValidLine).reduce("", (before, each) -> each);
  }

  private interface ReadAction<T> {
    T read() throws IOException;
  }

  private static <T> T readable(Path file, ReadAction<T> action) throws OperatorException {
    try {
      return action.read();
    } catch (IOException e) {
      throw OperatorException.configuration(file + " cannot be read: " + FailureText.describe(e));
    }
  }

  private String text() throws IOException {
    FileChannel channel = locked;
    if (channel != null) {
      byte[] bytes = Channels.newInputStream(channel.position(0)).readAllBytes();
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
    return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
  }

  private void append(FileChannel channel, String added) throws IOException {
    // Start a new line after a torn line or a manual edit without a line break.
    String before = text();
    String begin = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
    write(channel, before + begin + added + "\n");
  }

  private void write(FileChannel channel, String text) throws IOException {
    DurableFiles.writeAndForce(channel, StandardCharsets.ISO_8859_1.encode(text));
    DurableFiles.forceFolderOf(file);
  }

  /** Releases the lock on the key. */
  @Override
  public void close() throws IOException {
    FileChannel channel = locked;
    locked = null;
    if (channel != null) {
      channel.close();
    }
  }
}
