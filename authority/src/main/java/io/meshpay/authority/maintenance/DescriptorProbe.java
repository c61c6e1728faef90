package io.meshpay.authority.maintenance;

import java.io.FileInputStream;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Tests whether the process could accept another client's connection. Not thread-safe. */
public final class DescriptorProbe {
  /** A descriptor that is freed during a shortage is taken again at once. */
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private String problem = "";
  private long failedNanos;

  /** Returns why no file descriptor was available in the last few seconds, or the empty string. */
  public String problem() {
    try (FileInputStream _ = new FileInputStream("/dev/null")) {
      if (System.nanoTime() - failedNanos >= HOLD_NANOS) {
        problem = "";
      }
    } catch (IOException e) {
      failedNanos = System.nanoTime();
      problem =
          "no file descriptors for new clients: %s; raise the limit (LimitNOFILE), or lower mesh.connectionsMax"
              .formatted(e.getMessage());
    }
    return problem;
  }

  /**
   * Returns whether a lack of descriptors may have caused a failure. The message, from strerror(3),
   * may be translated, and the probe succeeds if just one descriptor is free.
   */
  boolean explains(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("Too many open files")
        || !problem().isEmpty();
  }
}
