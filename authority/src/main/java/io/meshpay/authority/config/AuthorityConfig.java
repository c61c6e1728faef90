package io.meshpay.authority.config;

import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.NetworkSettings;
import io.meshpay.node.config.SettingsFile;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.lanes.VerifierChoice;
import io.meshpay.state.store.ChronicleAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code authority.toml}. Parsing is strict: an unknown key or an out-of-range
 * value is rejected with a message that names it. Relative paths are resolved against the file's
 * directory.
 *
 * @param name the authority's name in the committee file
 * @param committee the committee file
 * @param genesis the file of opening balances
 * @param key the authority's key file, readable by its owner only
 * @param data the directory for the journal and everything derived from it; created if missing
 * @param cluster the {@code [cluster]} section; null for an authority on a single machine
 */
public record AuthorityConfig(
    String name,
    Path committee,
    Path genesis,
    Path key,
    Path data,
    Mesh mesh,
    Http http,
    JournalConfig journal,
    Limits limits,
    Verifier verifier,
    @Nullable ClusterSection cluster) {
  /** Creates the configuration of an authority on a single machine. */
  public AuthorityConfig(
      String name,
      Path committee,
      Path genesis,
      Path key,
      Path data,
      Mesh mesh,
      Http http,
      JournalConfig journal,
      Limits limits,
      Verifier verifier) {
    this(name, committee, genesis, key, data, mesh, http, journal, limits, verifier, null);
  }

  /** Creates a configuration that uses the fastest verifier. */
  public AuthorityConfig(
      String name,
      Path committee,
      Path genesis,
      Path key,
      Path data,
      Mesh mesh,
      Http http,
      JournalConfig journal,
      Limits limits) {
    this(name, committee, genesis, key, data, mesh, http, journal, limits, Verifier.DEFAULT);
  }

  /**
   * Signature verifier settings.
   *
   * @param name one of {@link #NAMES}; {@code fastest} selects a verifier by benchmark
   * @param tableBytesMax memory for the lane verifier's precomputed tables of frequent keys,
   *     {@value #TABLE_BYTES_LOW} to {@value #TABLE_BYTES_HIGH}
   */
  public record Verifier(String name, long tableBytesMax) {
    public static final List<String> NAMES =
        List.of(VerifierChoice.FASTEST, "lanes-512", "lanes-256", "accp", "tink", "jdk");

    public static final long TABLE_BYTES_LOW = 1 << 16;
    public static final long TABLE_BYTES_HIGH = 1L << 36;

    public static final Verifier DEFAULT =
        new Verifier(VerifierChoice.FASTEST, VerifierChoice.TABLE_BYTES_DEFAULT);
  }

  /**
   * Network settings for traffic with clients and peers.
   *
   * @param host the address or host name to bind
   * @param networkInterface an interface to bind as well (SO_BINDTODEVICE), or null
   * @param port the TCP and UDP port, 0 to 65535; 0 selects a free port
   * @param transport one of {@link #TRANSPORTS}; {@code auto} selects the first available of
   *     io_uring, epoll and nio
   * @param datagramBytesMax the largest message in one datagram, {@value #DATAGRAM_BYTES_LOW} to
   *     {@value #DATAGRAM_BYTES_HIGH}
   * @param connectionsMax the maximum number of concurrent TCP connections, 1 to {@value
   *     #CONNECTIONS_HIGH}
   * @param idleSeconds the idle timeout of a TCP connection, 1 to {@value #IDLE_SECONDS_HIGH}
   * @param heartbeatMillis the interval between heartbeats to peers, {@value #HEARTBEAT_MILLIS_LOW}
   *     to {@value #HEARTBEAT_MILLIS_HIGH}
   * @param isLedgerPublic whether the authority may listen beyond loopback without a mesh key
   */
  public record Mesh(
      String host,
      @Nullable String networkInterface,
      int port,
      String transport,
      int datagramBytesMax,
      int connectionsMax,
      int idleSeconds,
      int heartbeatMillis,
      boolean isLedgerPublic) {
    public static final List<String> TRANSPORTS = NetworkSettings.TRANSPORTS;

    /** The size that every IPv4 host must reassemble, minus the IP and UDP headers. */
    public static final int DATAGRAM_BYTES_LOW = 508;

    /** The largest UDP payload over IPv4. */
    public static final int DATAGRAM_BYTES_HIGH = 65_507;

    public static final int CONNECTIONS_HIGH = 1_000_000;
    public static final int IDLE_SECONDS_HIGH = 86_400;
    public static final int HEARTBEAT_MILLIS_LOW = 50;
    public static final int HEARTBEAT_MILLIS_HIGH = 60_000;
    public static final int HEARTBEAT_MILLIS_DEFAULT = 250;

    /** Returns the default settings for an address. */
    public static Mesh on(String host, int port) {
      return new Mesh(
          host,
          null,
          port,
          "auto",
          1400,
          10_000,
          120,
          HEARTBEAT_MILLIS_DEFAULT,
          /* isLedgerPublic= */ false);
    }
  }

  /**
   * Settings of the HTTP server for metrics, health and status.
   *
   * @param port 0 to 65535; 0 selects a free port
   * @param timings whether to export latency metrics for messages and pipeline steps; disable only
   *     to measure their overhead
   */
  public record Http(String host, int port, boolean timings, StatusAccess access) {
    /** Creates settings without TLS and a token. */
    public Http(String host, int port, boolean timings) {
      this(host, port, timings, StatusAccess.OPEN);
    }

    /** Creates settings with latency metrics enabled. */
    public Http(String host, int port) {
      this(host, port, true);
    }
  }

  /**
   * Capacity limits and timeouts.
   *
   * @param accountsMax the maximum number of account map entries, one per account and one per
   *     additional token that it holds; 1 to {@value #ACCOUNTS_HIGH}
   * @param accountsCached the number of entries cached in front of the account map, at 256 bytes
   *     each; a power of two up to {@value #ACCOUNTS_CACHED_HIGH}
   * @param clockSkewMillis the difference between the payers' clocks and this machine's that
   *     triggers a warning, 0 to {@value #CLOCK_SKEW_HIGH}
   * @param ringSlots the maximum number of messages in flight, a power of two from {@value
   *     #RING_SLOTS_LOW} to {@value #RING_SLOTS_HIGH}
   * @param leavesMax the maximum number of votes per batch signature, 1 to {@value #LEAVES_HIGH}
   * @param shutdownMillis the graceful shutdown timeout, {@value #SHUTDOWN_LOW} to {@value
   *     #SHUTDOWN_HIGH}
   * @param accountsOnDisk whether the account map is a file, which is reused after a clean stop;
   *     otherwise it is in memory only and is rebuilt at every start
   * @param accountQuotas whether the entries and the orders of each account are rate-limited
   * @param sharedOrdersPerSecond the rate of each queue for accounts that are beyond their own, 1
   *     to {@value #SHARED_ORDERS_HIGH}
   * @param batches whether clients may submit several transfers in one message
   */
  public record Limits(
      long accountsMax,
      int accountsCached,
      long clockSkewMillis,
      int ringSlots,
      int leavesMax,
      long shutdownMillis,
      boolean accountsOnDisk,
      boolean accountQuotas,
      int sharedOrdersPerSecond,
      boolean batches) {
    public static final long ACCOUNTS_HIGH = ChronicleAccountStore.ENTRIES_MAX_LIMIT;
    public static final int ACCOUNTS_CACHED_HIGH = WriteBackAccountStore.CACHE_CELLS_MAX;
    public static final long CLOCK_SKEW_HIGH = 86_400_000;
    public static final int RING_SLOTS_LOW = 16;
    public static final int RING_SLOTS_HIGH = 1 << 16;
    public static final int LEAVES_HIGH = 1024;
    public static final long SHUTDOWN_LOW = 100;
    public static final long SHUTDOWN_HIGH = 600_000;

    public static final int SHARED_ORDERS_HIGH = 1_000_000;
    private static final int SHARED_ORDERS_DEFAULT = 10;

    /** Returns these limits with another size of the ring. */
    public Limits withRingSlots(int slots) {
      return new Limits(
          accountsMax,
          accountsCached,
          clockSkewMillis,
          slots,
          leavesMax,
          shutdownMillis,
          accountsOnDisk,
          accountQuotas,
          sharedOrdersPerSecond,
          batches);
    }

    public static final Limits DEFAULT =
        new Limits(
            1_000_000,
            WriteBackAccountStore.CACHE_CELLS_DEFAULT,
            300_000,
            4096,
            64,
            10_000,
            /* accountsOnDisk= */ true,
            /* accountQuotas= */ true,
            SHARED_ORDERS_DEFAULT,
            /* batches= */ true);
  }

  /**
   * Returns this configuration with other storage locations.
   *
   * @param archive null if and only if segments are not archived
   */
  public AuthorityConfig withStorage(Path folder, @Nullable Path archive) {
    SegmentPolicy old = journal.segments();
    SegmentPolicy moved =
        new SegmentPolicy(old.segments(), archive, old.segmentsKept(), old.deleteWithout());
    return new AuthorityConfig(
        name,
        committee,
        genesis,
        key,
        folder,
        mesh,
        http,
        journal.with(moved),
        limits,
        verifier,
        cluster);
  }

  /**
   * Returns the configuration of one replica on a cluster's machine. The replicas share the memory
   * for cached accounts.
   *
   * @param replicas the number of replicas on the machine
   */
  public AuthorityConfig forReplica(Path folder, int replicas) {
    Limits shared =
        new Limits(
            limits.accountsMax(),
            Integer.highestOneBit(Math.max(1, limits.accountsCached() / replicas)),
            limits.clockSkewMillis(),
            limits.ringSlots(),
            limits.leavesMax(),
            limits.shutdownMillis(),
            limits.accountsOnDisk(),
            limits.accountQuotas(),
            limits.sharedOrdersPerSecond(),
            limits.batches());
    return new AuthorityConfig(
        name, committee, genesis, key, folder, mesh, http, journal, shared, verifier, cluster);
  }

  /** Returns this configuration with other ports. */
  public AuthorityConfig withPorts(int meshPort, int httpPort) {
    return new AuthorityConfig(
        name,
        committee,
        genesis,
        key,
        data,
        new Mesh(
            mesh.host(),
            mesh.networkInterface(),
            meshPort,
            mesh.transport(),
            mesh.datagramBytesMax(),
            mesh.connectionsMax(),
            mesh.idleSeconds(),
            mesh.heartbeatMillis(),
            mesh.isLedgerPublic()),
        new Http(http.host(), httpPort, http.timings(), http.access()),
        journal,
        limits,
        verifier,
        cluster);
  }

  /**
   * Reads a configuration file.
   *
   * @throws OperatorException if the file is unreadable or invalid
   */
  public static AuthorityConfig read(Path file) throws OperatorException {
    return read(file, Map.of());
  }

  /**
   * Reads a configuration file, and overrides it with the variables {@code MESHPAY_AUTHORITY_*}.
   */
  public static AuthorityConfig read(Path file, Map<String, String> environment)
      throws OperatorException {
    SettingsFile settings = SettingsFile.read(file);
    return AuthorityToml.parse(
        settings.text(),
        settings.folder(),
        file.toString(),
        EnvironmentSettings.of("authority", environment));
  }

  /**
   * Parses the text of a configuration file.
   *
   * @param folder the base directory for relative paths
   * @param source the name of the text in error messages, such as its file name
   * @throws OperatorException if the text is invalid
   */
  public static AuthorityConfig parse(String toml, Path folder, String source)
      throws OperatorException {
    return AuthorityToml.parse(toml, folder, source, EnvironmentSettings.NONE);
  }

  /**
   * Returns commented TOML that {@link #parse} reads back as this configuration.
   *
   * @param folder the directory that will contain the file; paths are relative to it where possible
   */
  public String toToml(Path folder) {
    return AuthorityToml.write(this, folder);
  }
}
