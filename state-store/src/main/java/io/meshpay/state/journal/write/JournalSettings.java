package io.meshpay.state.journal.write;

import io.meshpay.state.journal.format.JournalFormat;

/**
 * The segment size, group commit buffer size and fsync mode of a journal.
 *
 * @param segmentBytes the segment length, {@link #bytesMin}..2^30 and a multiple of 4096; existing
 *     segments keep their length
 * @param groupBytesMax the size of the group commit buffer, {@link #bytesMin}..2^26; a larger group
 *     is written and fsynced in parts
 * @param certificateBytesMax the maximum certificate length; the lower it is, the more changes are
 *     guaranteed to fit in the available space
 */
public record JournalSettings(
    int segmentBytes, int groupBytesMax, JournalSync sync, int certificateBytesMax) {
  /** Large enough for any certificate. A lower certificate limit allows smaller segments. */
  public static final int SEGMENT_BYTES_MIN = 1 << 17;

  /** Large enough for any certificate. A lower certificate limit allows a smaller buffer. */
  public static final int GROUP_BYTES_MIN = 1 << 17;

  public static final JournalSettings DEFAULT =
      new JournalSettings(1 << 28, 1 << 20, JournalSync.COMMIT);

  private static final int SEGMENT_BYTES_MAX = 1 << 30;
  private static final int GROUP_BYTES_LIMIT = 1 << 26;

  /** Creates settings for certificates of any length. */
  public JournalSettings(int segmentBytes, int groupBytesMax, JournalSync sync) {
    this(segmentBytes, groupBytesMax, sync, JournalFormat.CERTIFICATE_BYTES_MAX);
  }

  public JournalSettings {
    require("certificateBytesMax", certificateBytesMax, 1, JournalFormat.CERTIFICATE_BYTES_MAX);
    int bytesMin = bytesMin(certificateBytesMax);
    require("segmentBytes", segmentBytes, bytesMin, SEGMENT_BYTES_MAX);
    require("groupBytesMax", groupBytesMax, bytesMin, GROUP_BYTES_LIMIT);
    if (segmentBytes % JournalFormat.HEADER_BYTES != 0) {
      throw new IllegalArgumentException(
          "segmentBytes must be a multiple of 4096: " + segmentBytes);
    }
  }

  /**
   * Returns the smallest segment and group buffer size that can hold any change.
   *
   * @param certificateBytesMax the maximum certificate length
   */
  public static int bytesMin(int certificateBytesMax) {
    int records =
        JournalFormat.aligned(JournalFormat.GROUP_BYTES)
            + JournalFormat.aligned(
                JournalFormat.executionBytesMax(certificateBytesMax)
                    + JournalFormat.TRAILER_BYTES_MAX)
            + JournalFormat.aligned(JournalFormat.END_BYTES);
    int headers = 1 + (records + JournalFormat.HEADER_BYTES - 1) / JournalFormat.HEADER_BYTES;
    return headers * JournalFormat.HEADER_BYTES;
  }

  private static void require(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(name + " must be in " + min + ".." + max + ": " + value);
    }
  }
}
