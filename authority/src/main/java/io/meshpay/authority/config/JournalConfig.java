package io.meshpay.authority.config;

import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The {@code [journal]} section of the configuration: durability, segments and snapshots of the
 * write-ahead journal.
 *
 * @param sync one of {@link #SYNCS}: respond only after fsync ({@code commit}), fsync ten times a
 *     second ({@code interval}), or never fsync ({@code none}); the last two lose votes in a crash
 *     and are for benchmarks only
 * @param isUnsafe the operator's confirmation that votes may be lost; required for any {@code sync}
 *     other than {@code commit}
 * @param segmentBytes the segment size, a multiple of 4096 from {@value #SEGMENT_LOW} to {@value
 *     #SEGMENT_HIGH}
 * @param snapshotSeconds the time after which a new snapshot is taken, 1 to {@value
 *     #SNAPSHOT_SECONDS_HIGH}
 * @param snapshotBytes the journal growth (at least one segment) after which a new snapshot is
 *     taken; this limits how much recovery must replay
 * @param segments the retention policy for segments that recovery no longer needs
 */
public record JournalConfig(
    String sync,
    boolean isUnsafe,
    int segmentBytes,
    long snapshotSeconds,
    long snapshotBytes,
    SegmentPolicy segments) {
  public static final List<String> SYNCS = List.of("commit", "interval", "none");
  private static final int SEGMENT_STEP = 4096;
  private static final int GROUP_BYTES_MAX = 1 << 20;
  public static final int SEGMENT_LOW = 1 << 20;
  public static final int SEGMENT_HIGH = 1 << 30;
  public static final long SNAPSHOT_SECONDS_HIGH = 31_536_000;
  public static final long SNAPSHOT_BYTES_HIGH = 1L << 50;

  public static final JournalConfig DEFAULT =
      new JournalConfig("commit", false, 1 << 25, 3_600, 1L << 29);

  /** Creates a configuration that keeps all segments. */
  public JournalConfig(
      String sync, boolean isUnsafe, int segmentBytes, long snapshotSeconds, long snapshotBytes) {
    this(sync, isUnsafe, segmentBytes, snapshotSeconds, snapshotBytes, SegmentPolicy.KEEP);
  }

  /** Returns a copy with another retention policy. */
  public JournalConfig with(SegmentPolicy policy) {
    return new JournalConfig(sync, isUnsafe, segmentBytes, snapshotSeconds, snapshotBytes, policy);
  }

  /** Converts this to the journal's own settings, for certificates of any length. */
  public JournalSettings toSettings() {
    return toSettings(Layout.VAR_DATA_BYTES_MAX);
  }

  /** Converts this to the journal's own settings, for certificates up to the given length. */
  public JournalSettings toSettings(int certificateBytesMax) {
    return new JournalSettings(
        segmentBytes,
        GROUP_BYTES_MAX,
        JournalSync.valueOf(sync.toUpperCase(Locale.ROOT)),
        Math.min(certificateBytesMax, Layout.VAR_DATA_BYTES_MAX));
  }

  /**
   * @param folder the base directory for relative paths
   * @param data the data directory
   */
  static JournalConfig parse(TomlTable table, Path folder, Path data) throws OperatorException {
    String sync =
        table.text(
            "sync", "one of " + String.join(", ", SYNCS), String.join("|", SYNCS), DEFAULT.sync());
    boolean isUnsafe = table.flag("unsafe", false);
    if (!sync.equals(DEFAULT.sync()) && !isUnsafe) {
      throw table.wrong(
          "sync",
          '"' + sync + '"',
          "\"commit\" unless you also set unsafe = true: with other values a crash can"
              + " lose votes, and the authority could then vote twice");
    }
    long segmentBytes =
        table.number("segmentBytes", SEGMENT_LOW, SEGMENT_HIGH, (long) DEFAULT.segmentBytes());
    if (segmentBytes % SEGMENT_STEP != 0) {
      throw table.wrong("segmentBytes", segmentBytes, "a multiple of " + SEGMENT_STEP);
    }
    // Earlier releases wrote this key into the file. The mark is always fsynced, whatever it says.
    var _ = table.flag("syncMark", true);
    return new JournalConfig(
        sync,
        isUnsafe,
        Math.toIntExact(segmentBytes),
        table.number("snapshotSeconds", 1, SNAPSHOT_SECONDS_HIGH, DEFAULT.snapshotSeconds()),
        table.number("snapshotBytes", SEGMENT_LOW, SNAPSHOT_BYTES_HIGH, DEFAULT.snapshotBytes()),
        SegmentPolicy.parse(table, folder, data));
  }

  String toToml(Path folder) {
    String unsafeLine = isUnsafe ? "unsafe = true                # votes can be lost\n" : "";
    return """

    [journal]
    sync = %s              # commit; interval and none lose votes in a crash
    %ssegmentBytes = %d
    snapshotSeconds = %d       # take a snapshot after this time
    snapshotBytes = %d   # or after this much journal growth
    """
            .formatted(
                TomlText.quoted(sync), unsafeLine, segmentBytes, snapshotSeconds, snapshotBytes)
        + segments.toToml(folder);
  }
}
