package io.meshpay.node.file;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the process's open file limit (RLIMIT_NOFILE) is high enough for the configured
 * number of connections.
 */
public final class FileDescriptorLimit {
  /** Descriptors reserved for the journal, snapshots, the account map, libraries and HTTP. */
  private static final int OTHER_FILES = 200;

  private FileDescriptorLimit() {}

  /**
   * Returns a warning for the operator, or null if the limit is sufficient or unknown.
   *
   * @param section the section of the settings file that holds {@code connectionsMax}
   */
  public static @Nullable String warning(String section, int connectionsMax) {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? warning(section, connectionsMax, system.getMaxFileDescriptorCount())
        : null;
  }

  static @Nullable String warning(String section, int connectionsMax, long filesMax) {
    return filesMax >= (long) connectionsMax + OTHER_FILES
        ? null
        : ("%s.connectionsMax = %d, but this process may open only %d files"
                + " (RLIMIT_NOFILE): raise the limit (ulimit -n, or LimitNOFILE in a systemd"
                + " unit), or lower connectionsMax")
            .formatted(section, connectionsMax, filesMax);
  }
}
