package io.meshpay.core.data;

import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.Spelling;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
 * it is relied on; see {@link DiskTree.LockedFile#write}.
 *
 * <p>The marker is locked while the authority votes, so that no other process on this machine votes
 * with the same key, for example on a copy of the data.
 *
 * <p>The marker is next to the key's real path, so all symbolic links to the key share it. An
 * earlier MeshPay version may have left a marker next to a link; that marker is used as long as it
 * is the more recent of the two.
 *
 * <p>This is a safety net, not a guarantee: copying the key elsewhere leaves the marker behind, and
 * restoring both the key directory and the data directory restores the old marker too.
 */
public final class DataLossGuard implements AutoCloseable {
  /** Refers to the recovery procedure for lost data. */
  public static final String SEE_RECOVERY_DOC =
      "see \"When an authority's data is lost\" in docs/operate/recovery.md";

  public static final String DATA_LOSS_ADVICE =
      "If the newest data is lost, a backup can still serve reads: " + SEE_RECOVERY_DOC;

  private static final String RESTORE_ADVICE = "Restore the newest data";
  private static final String SUFFIX = ".used";
  private static final Pattern ID = Pattern.compile(" [0-9a-f-]{36}");
  private static final int ID_LENGTH = 1 + 36;

  /** What some editors put first in a UTF-8 file. The marker is read as ISO-8859-1. */
  private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";

  private final DiskTree disk;
  private final Supplier<UUID> newIds;
  private final Path file;

  /**
   * The possible location of a marker from an earlier version; null if the key path is not a link.
   */
  private final @Nullable Path markerBesideLink;

  private final String line;

  /** A marker file and its contents. */
  private record Marker(Path file, String text) {}

  /**
   * The locked marker file, or null. All reads must use this handle, because closing any other
   * descriptor of the file would release the process's lock.
   */
  private DiskTree.@Nullable LockedFile locked;

  /**
   * @param keyFile the key file, or a link to it
   * @param key the public key whose votes are tracked
   * @param newIds supplies ids that no other data has
   */
  public DataLossGuard(DiskTree disk, Path keyFile, PublicKey key, Supplier<UUID> newIds) {
    this.disk = disk;
    this.newIds = newIds;
    Path target = disk.target(keyFile);
    file = beside(target);
    markerBesideLink = target.equals(keyFile) ? null : beside(keyFile);
    line = key.toString();
  }

  private static Path beside(Path key) {
    return key.resolveSibling(key.getFileName() + SUFFIX);
  }

  /** Returns why this guard refused, without the advice that suits only a single machine. */
  public static String reasonOf(Exception refusal) {
    return String.valueOf(refusal.getMessage())
        .replace(". " + RESTORE_ADVICE, "")
        .replace(". " + DATA_LOSS_ADVICE, "");
  }

  /** Rejects a new data directory if the key has already voted. */
  public void requireDataIfVoted(boolean isNew, Path data) throws DataRefusedException {
    if (isNew && (!lines().isEmpty() || !corruptLines().isEmpty())) {
      throw new DataRefusedException(
          ("this key has voted according to %s, but data directory %s is new: mount its"
                  + " disk, or correct the \"data\" setting. %s")
              .formatted(effectiveMarker().file(), data, DATA_LOSS_ADVICE));
    }
  }

  /**
   * Prevents other processes on this machine from voting with the key until this is closed.
   *
   * @throws DataRefusedException if another authority is voting with the key, or the marker is not
   *     writable
   */
  public void lock() throws DataRefusedException {
    try {
      var _ = open();
    } catch (DataRefusedException inUse) {
      throw inUse;
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** Performs the check of {@link #lock} without keeping the lock. */
  public void requireUnlocked() throws DataRefusedException {
    boolean isLocked;
    try {
      isLocked = disk.exists(file) && disk.isLocked(file);
    } catch (IOException e) {
      throw unwritable(e);
    }
    if (isLocked) {
      throw keyInUse();
    }
  }

  private DataRefusedException unwritable(IOException cause) {
    return new DataRefusedException(
        ("cannot write %s, without which lost or outdated data would go undetected: %s. Let the"
                + " authority write that file, or move the key and the file to a writable disk,"
                + " and correct the \"key\" setting")
            .formatted(file, FailureText.describe(cause)));
  }

  private DataRefusedException keyInUse() {
    return new DataRefusedException(
        "another authority is voting with this key and has locked %s. Stop it first"
            .formatted(file),
        true);
  }

  private DiskTree.LockedFile open() throws IOException {
    locked = locked != null ? locked : disk.tryLock(file);
    if (locked == null) {
      throw keyInUse();
    }
    return locked;
  }

  /** Rejects existing data unless it is the copy with which the key last voted. */
  public void requireNewest(Path data) throws IOException {
    List<String> ids = new DataMarkerFiles(disk, data, false).ids();
    String last = lastId();
    boolean isOther = last != null && !ids.contains(last);
    if (isOther && !ids.stream().allMatch(id -> ID.matcher(" " + id).matches())) {
      throw new DataRefusedException(
          "%s is corrupt. %s. %s"
              .formatted(data.resolve(DataMarkerFiles.IDS), idsAdvice(data), DATA_LOSS_ADVICE));
    }
    requireIntactMarker(ids, data);
    if (isOther) {
      // Missing ids and a truncated marker look like an older copy.
      boolean mayBeDamage = ids.isEmpty() || !effectiveMarker().text().endsWith("\n");
      throw new DataRefusedException(
          ("data directory %s is an older copy: this key has voted since, according to"
                  + " %s. %s. %s%s")
              .formatted(
                  data,
                  effectiveMarker().file(),
                  RESTORE_ADVICE,
                  DATA_LOSS_ADVICE,
                  mayBeDamage ? ". Or a file was damaged. " + idsAdvice(data) : ""));
    }
  }

  private String idsAdvice(Path data) throws DataRefusedException {
    return "Only if this data has all votes of the key, write the line \"%s\" to %s"
        .formatted(lastId(), data.resolve(DataMarkerFiles.IDS));
  }

  /** Rejects a corrupt or missing marker, so that it is not misreported as outdated data. */
  private void requireIntactMarker(List<String> ids, Path data) throws DataRefusedException {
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
      throw new DataRefusedException(
          ("%s is corrupt: it has the line \"%s\". If data directory %s has all votes of"
                  + " this key, correct the line to \"%s\". %s")
              .formatted(
                  effectiveMarker().file(),
                  damaged.getLast(),
                  data,
                  correctLine,
                  DATA_LOSS_ADVICE));
    }
    if (lines().isEmpty()) {
      throw new DataRefusedException(
          ("%s has no entry for this key, although the key has voted with data directory"
                  + " %s. Without the entry, that data cannot be confirmed as the newest. Restore"
                  + " the file. If the file is lost and no copy of the data has voted since, add"
                  + " the line \"%s\" to it. %s")
              .formatted(file, data, correctLine, DATA_LOSS_ADVICE));
    }
  }

  /**
   * Durably assigns a new id to the data. Call before the first vote and after the last.
   *
   * @throws DataRefusedException if the key has voted or is voting with other data, in which case
   *     the evidence is preserved; or if the id cannot be written
   */
  public void recordNextId(DataMarkerFiles markers) throws DataRefusedException {
    try {
      DiskTree.LockedFile marker = open();
      String last = lastId();
      if (last != null && !markers.ids().contains(last)) {
        throw new DataRefusedException(
            ("this key has voted with other data in the meantime, according to %s: votes"
                    + " are missing from %s; %s")
                .formatted(file, markers.folder(), SEE_RECOVERY_DOC));
      }
      marker.write(effectiveMarker().text().getBytes(StandardCharsets.ISO_8859_1));
      if (lines().isEmpty()) {
        // Write this first: data with an id and an empty marker would look like a lost marker.
        append(marker, line);
      }
      String next = newIds.get().toString();
      markers.writeIds(last == null ? List.of(next) : List.of(last, next));
      append(marker, line + " " + next);
    } catch (DataRefusedException refusal) {
      throw refusal;
    } catch (IOException e) {
      throw new DataRefusedException(
          ("cannot record in %s and %s which data this key votes with: %s. Free space on their"
                  + " disks or repair them, and start the authority again")
              .formatted(file, markers.folder(), FailureText.describe(e)),
          true);
    }
  }

  /** Returns the id of the data with which the key last voted, or null if unknown. */
  private @Nullable String lastId() throws DataRefusedException {
    return lines().reversed().stream()
        .filter(each -> each.length() > line.length())
        .map(each -> each.substring(line.length() + 1))
        .findFirst()
        .orElse(null);
  }

  /** Returns this key's valid lines, ignoring torn writes. */
  private List<String> lines() throws DataRefusedException {
    return allLines().stream().filter(this::isValidLine).toList();
  }

  private boolean isValidLine(String each) {
    return each.equals(line)
        || (each.startsWith(line) && ID.matcher(each.substring(line.length())).matches());
  }

  /** Returns this key's corrupt lines that no later valid line supersedes. */
  private List<String> corruptLines() throws DataRefusedException {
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
   * prefix, or has zeros where a power loss kept the file's new length but not its data.
   */
  private boolean isCorruptLine(String each) {
    if (each.indexOf('\0') >= 0) {
      // The space is the only character that one flipped bit turns into a zero.
      return isValidLine(each.replace('\0', ' '));
    }
    if (each.startsWith(line)) {
      return each.length() >= line.length() + ID_LENGTH;
    }
    String key = each.substring(0, Math.min(each.length(), line.length()));
    return !line.startsWith(each) && Spelling.nearest(line, List.of(key)) != null;
  }

  private List<String> allLines() throws DataRefusedException {
    return effectiveMarker().text().replace(BYTE_ORDER_MARK, "").lines().toList();
  }

  /** Returns the more recent marker, which is the one that contains the other's last valid line. */
  private Marker effectiveMarker() throws DataRefusedException {
    Marker here = new Marker(file, readable(file, this::text));
    Path link = markerBesideLink;
    if (link == null || !disk.exists(link) || isSame(link)) {
      return here;
    }
    Marker there =
        new Marker(
            link, readable(link, () -> new String(disk.read(link), StandardCharsets.ISO_8859_1)));
    if (here.text().contains(lastValidLine(there))) {
      return here;
    }
    if (there.text().contains(lastValidLine(here))) {
      return there;
    }
    throw new DataRefusedException(
        ("this key has voted with two copies of its data, according to %s and %s:"
                + " neither has all votes; %s")
            .formatted(file, link, SEE_RECOVERY_DOC));
  }

  /**
   * Returns whether the path is the key's own marker. Reopening that file would release the lock.
   */
  private boolean isSame(Path link) throws DataRefusedException {
    return disk.exists(file) && readable(link, () -> disk.isSameFile(file, link));
  }

  /** Returns the last valid line, or an empty string. */
  private String lastValidLine(Marker mark) {
    return mark.text().lines().filter(this::isValidLine).reduce("", (before, each) -> each);
  }

  private interface ReadAction<T> {
    T read() throws IOException;
  }

  private static <T> T readable(Path file, ReadAction<T> action) throws DataRefusedException {
    try {
      return action.read();
    } catch (IOException e) {
      throw new DataRefusedException(file + " cannot be read: " + FailureText.describe(e));
    }
  }

  private String text() throws IOException {
    byte[] bytes =
        locked != null ? locked.read() : disk.exists(file) ? disk.read(file) : new byte[0];
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private void append(DiskTree.LockedFile marker, String added) throws IOException {
    // Start a new line after a torn line or a manual edit without a line break.
    String before = text();
    String begin = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
    marker.write((before + begin + added + "\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Releases the lock on the key. */
  @Override
  public void close() throws IOException {
    try (var _ = locked) {
      locked = null;
    }
  }
}
