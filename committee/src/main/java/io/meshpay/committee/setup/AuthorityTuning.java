package io.meshpay.committee.setup;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import org.jspecify.annotations.Nullable;

/**
 * Overrides of the default configuration for newly created authorities.
 *
 * @param journalSync one of {@link JournalConfig#SYNCS}
 * @param leavesMax the maximum number of votes per batch signature
 * @param idleSeconds the timeout after which an idle connection is closed
 * @param timings whether latency metrics are enabled
 * @param verifierName one of {@link AuthorityConfig.Verifier#NAMES}
 * @param accountsOnDisk whether the account map is backed by a file
 * @param segmentBytes the length of a journal segment
 * @param accountQuotas false only for a load test that pays often from each account
 */
public record AuthorityTuning(
    String journalSync,
    int leavesMax,
    int idleSeconds,
    boolean timings,
    String verifierName,
    boolean accountsOnDisk,
    int segmentBytes,
    boolean accountQuotas) {
  /** Enough for 2.8 million payers. */
  private static final long TABLE_BYTES_MAX = 1L << 32;

  private static final long TABLE_BYTES_PER_PAYER = 1133;

  /** A segment must have room for all changes in a pipeline. */
  private static final int SEGMENT_DIVISOR_MAX = 8;

  /**
   * Heartbeats are less frequent on a Wi-Fi mesh, because each transmission blocks all neighbours.
   */
  private static final int HEARTBEAT_MILLIS_ON_MESH = 1_000;

  /** The default configuration. */
  public static final AuthorityTuning DEFAULT =
      new AuthorityTuning(
          JournalConfig.DEFAULT.sync(),
          AuthorityConfig.Limits.DEFAULT.leavesMax(),
          120,
          true,
          AuthorityConfig.Verifier.DEFAULT.name(),
          true,
          JournalConfig.DEFAULT.segmentBytes(),
          /* accountQuotas= */ true);

  /** For load tests: a long idle timeout for rarely used connections, and no account quotas. */
  public static final AuthorityTuning FOR_LOAD =
      forLoad(
          DEFAULT.journalSync(),
          DEFAULT.leavesMax(),
          DEFAULT.timings(),
          DEFAULT.verifierName(),
          /* accountsOnDisk= */ true,
          /* accountQuotas= */ false);

  /** Returns the configuration for a load test with the given options. */
  public static AuthorityTuning forLoad(
      String journalSync,
      int leavesMax,
      boolean timings,
      String verifierName,
      boolean accountsOnDisk,
      boolean accountQuotas) {
    return new AuthorityTuning(
        journalSync,
        leavesMax,
        AuthorityConfig.Mesh.IDLE_SECONDS_HIGH,
        timings,
        verifierName,
        accountsOnDisk,
        DEFAULT.segmentBytes(),
        accountQuotas);
  }

  /**
   * Returns a configuration whose shards together preallocate as much as a single machine. They
   * then also rotate their segments as often, so that a short load test includes that cost.
   */
  public AuthorityTuning forShards(int shards) {
    int divisor = Math.min(Integer.highestOneBit(shards), SEGMENT_DIVISOR_MAX);
    return new AuthorityTuning(
        journalSync,
        leavesMax,
        idleSeconds,
        timings,
        verifierName,
        accountsOnDisk,
        segmentBytes / divisor,
        accountQuotas);
  }

  /** Returns the network settings for the given address. */
  public AuthorityConfig.Mesh mesh(String host, int port) {
    return mesh(host, port, null);
  }

  public AuthorityConfig.Mesh mesh(AuthorityAddresses place) {
    return mesh(place.host(), place.endpoint().port(), place.networkInterface());
  }

  private AuthorityConfig.Mesh mesh(String host, int port, @Nullable String networkInterface) {
    AuthorityConfig.Mesh defaults = AuthorityConfig.Mesh.on(host, port);
    return new AuthorityConfig.Mesh(
        host,
        networkInterface,
        port,
        defaults.transport(),
        defaults.datagramBytesMax(),
        defaults.connectionsMax(),
        idleSeconds,
        networkInterface == null ? defaults.heartbeatMillis() : HEARTBEAT_MILLIS_ON_MESH,
        defaults.isLedgerPublic());
  }

  /** Returns the HTTP settings for the given address. */
  public AuthorityConfig.Http http(String host, int port) {
    return new AuthorityConfig.Http(host, port, timings);
  }

  /**
   * Returns the verifier settings, with table capacity for the given number of payers plus a third.
   */
  public AuthorityConfig.Verifier verifier(long payers) {
    long bytes = Math.min(TABLE_BYTES_MAX, payers * TABLE_BYTES_PER_PAYER * 4 / 3);
    return new AuthorityConfig.Verifier(
        verifierName, Math.max(AuthorityConfig.Verifier.DEFAULT.tableBytesMax(), bytes));
  }

  public JournalConfig journal() {
    JournalConfig defaults = JournalConfig.DEFAULT;
    return new JournalConfig(
        journalSync,
        !journalSync.equals(defaults.sync()),
        segmentBytes,
        defaults.snapshotSeconds(),
        defaults.snapshotBytes());
  }

  /** Sizes the cache at twice the number of entries, to keep collisions rare. */
  private static int accountsCached(long entries) {
    long cached = AuthorityConfig.Limits.DEFAULT.accountsCached();
    while (cached < 2 * entries && cached < AuthorityConfig.Limits.ACCOUNTS_CACHED_HIGH) {
      cached *= 2;
    }
    return Math.toIntExact(cached);
  }

  /** Returns limits with capacity for twice the initial number of account entries. */
  public AuthorityConfig.Limits limits(long entries) {
    AuthorityConfig.Limits defaults = AuthorityConfig.Limits.DEFAULT;
    return new AuthorityConfig.Limits(
        Math.max(defaults.accountsMax(), 2 * entries),
        accountsCached(entries),
        defaults.clockSkewMillis(),
        defaults.ringSlots(),
        leavesMax,
        defaults.shutdownMillis(),
        accountsOnDisk,
        accountQuotas,
        defaults.sharedOrdersPerSecond(),
        defaults.batches());
  }
}
