package io.meshpay.protocol.memory;

/** Tells whether this process should prefer a small footprint to throughput. */
public final class MemoryProfile {
  private MemoryProfile() {}

  /** Returns whether the launcher has started this process with its small profile. */
  public static boolean isSmall() {
    return "small".equals(System.getProperty("meshpay.profile"));
  }
}
