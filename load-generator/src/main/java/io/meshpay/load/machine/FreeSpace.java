package io.meshpay.load.machine;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;

/**
 * The space that a load test may fill on a file system.
 *
 * @param isMemory whether the files occupy memory (tmpfs(5))
 */
public record FreeSpace(long bytes, boolean isMemory) {
  /**
   * A tmpfs may take half of the memory. That is also its default size, but the size ignores a
   * container's memory limit.
   */
  public static FreeSpace of(FileStore store) throws IOException {
    if (!store.type().equals("tmpfs")) {
      return new FreeSpace(store.getUsableSpace(), false);
    }
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    long used = store.getTotalSpace() - store.getUnallocatedSpace();
    return new FreeSpace(Math.clamp(memory / 2 - used, 0, store.getUsableSpace()), true);
  }

  /** Returns a clause that explains the shortage on a tmpfs; empty for a disk. */
  public String explanation() {
    return isMemory ? ", because it is a tmpfs, whose files occupy memory" : "";
  }
}
