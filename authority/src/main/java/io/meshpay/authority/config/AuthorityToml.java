package io.meshpay.authority.config;

import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Limits;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.config.AuthorityConfig.Verifier;
import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.NetworkSettings;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.run.OperatorException;
import java.nio.file.Path;

/** Reads and writes {@link AuthorityConfig} as TOML. */
final class AuthorityToml {
  private static final String NAME = "[a-z0-9-]{1,32}";
  private static final String ANY_ADDRESS = "0.0.0.0";

  private AuthorityToml() {}

  static AuthorityConfig parse(
      String toml, Path folder, String source, EnvironmentSettings environment)
      throws OperatorException {
    TomlTable table = TomlTable.parse(toml, source, environment);
    String name = table.text("name", "1 to 32 characters from a-z, 0-9 and -", NAME);
    Path committee = table.path("committee", folder);
    Path genesis = table.path("genesis", folder);
    Path key = table.path("key", folder);
    Path data = table.path("data", folder);
    Mesh mesh = mesh(table.section("mesh"));
    TomlTable httpTable = table.section("http");
    Http http = http(httpTable, folder);
    JournalConfig journal = JournalConfig.parse(table.section("journal"), folder, data);
    Limits limits = limits(table.section("limits"));
    Verifier verifier = verifier(table.section("verifier"));
    ClusterSection cluster = ClusterSection.parse(table.section("cluster"), folder);
    table.rejectUnknownKeys();
    // Vert.x would accept this: servers on one address share a socket and receive each other's
    // traffic.
    if (http.port() != 0 && http.port() == mesh.port() && http.host().equals(mesh.host())) {
      throw httpTable.wrong("port", http.port(), "different from mesh.port on the same host");
    }
    AuthorityConfig config =
        new AuthorityConfig(
            name, committee, genesis, key, data, mesh, http, journal, limits, verifier, cluster);
    if (cluster != null) {
      ClusterSection.requireCompatible(config, source);
    }
    return config;
  }

  private static Mesh mesh(TomlTable table) throws OperatorException {
    Mesh byDefault = Mesh.on("", 0);
    return new Mesh(
        NetworkSettings.host(table),
        NetworkSettings.networkInterface(table),
        NetworkSettings.port(table, null),
        NetworkSettings.transport(table),
        Math.toIntExact(
            table.number(
                "datagramBytesMax",
                Mesh.DATAGRAM_BYTES_LOW,
                Mesh.DATAGRAM_BYTES_HIGH,
                (long) byDefault.datagramBytesMax())),
        Math.toIntExact(
            table.number(
                "connectionsMax", 1, Mesh.CONNECTIONS_HIGH, (long) byDefault.connectionsMax())),
        Math.toIntExact(
            table.number("idleSeconds", 1, Mesh.IDLE_SECONDS_HIGH, (long) byDefault.idleSeconds())),
        Math.toIntExact(
            table.number(
                "heartbeatMillis",
                Mesh.HEARTBEAT_MILLIS_LOW,
                Mesh.HEARTBEAT_MILLIS_HIGH,
                (long) byDefault.heartbeatMillis())),
        table.flag("publicLedger", false));
  }

  private static Http http(TomlTable table, Path folder) throws OperatorException {
    return new Http(
        NetworkSettings.host(table, "127.0.0.1"),
        NetworkSettings.port(table, null),
        table.flag("timings", true),
        StatusAccess.parse(table, folder));
  }

  private static Limits limits(TomlTable table) throws OperatorException {
    Limits byDefault = Limits.DEFAULT;
    return new Limits(
        table.number("accountsMax", 1, Limits.ACCOUNTS_HIGH, byDefault.accountsMax()),
        powerOfTwo(
            table, "accountsCached", 1, Limits.ACCOUNTS_CACHED_HIGH, byDefault.accountsCached()),
        table.number("clockSkewMillis", 0, Limits.CLOCK_SKEW_HIGH, byDefault.clockSkewMillis()),
        powerOfTwo(
            table,
            "ringSlots",
            Limits.RING_SLOTS_LOW,
            Limits.RING_SLOTS_HIGH,
            byDefault.ringSlots()),
        Math.toIntExact(
            table.number("leavesMax", 1, Limits.LEAVES_HIGH, (long) byDefault.leavesMax())),
        table.number(
            "shutdownMillis",
            Limits.SHUTDOWN_LOW,
            Limits.SHUTDOWN_HIGH,
            byDefault.shutdownMillis()),
        table.flag("accountsOnDisk", byDefault.accountsOnDisk()),
        table.flag("accountQuotas", byDefault.accountQuotas()),
        Math.toIntExact(
            table.number(
                "sharedOrdersPerSecond",
                1,
                Limits.SHARED_ORDERS_HIGH,
                (long) byDefault.sharedOrdersPerSecond())),
        table.flag("batches", byDefault.batches()));
  }

  private static int powerOfTwo(TomlTable table, String key, int low, int high, int byDefault)
      throws OperatorException {
    int number = Math.toIntExact(table.number(key, low, high, (long) byDefault));
    if (Integer.bitCount(number) != 1) {
      throw table.wrong(key, number, "a power of two");
    }
    return number;
  }

  private static Verifier verifier(TomlTable table) throws OperatorException {
    Verifier byDefault = Verifier.DEFAULT;
    return new Verifier(
        table.text(
            "name",
            "one of " + String.join(", ", Verifier.NAMES),
            String.join("|", Verifier.NAMES),
            byDefault.name()),
        table.number(
            "tableBytesMax",
            Verifier.TABLE_BYTES_LOW,
            Verifier.TABLE_BYTES_HIGH,
            byDefault.tableBytesMax()));
  }

  static String write(AuthorityConfig config, Path folder) {
    Mesh mesh = config.mesh();
    ClusterSection cluster = config.cluster();
    String networkInterface =
        mesh.networkInterface() == null
            ? "# interface = \"mesh0\"     # also bind to this interface\n"
            : "interface = " + TomlText.quoted(mesh.networkInterface()) + "\n";
    return """
    # Configuration of a MeshPay authority. Relative paths start at this file's directory.

    name = %s
    committee = %s
    genesis = %s
    key = %s          # keep it secret, readable by its owner only
    data = %s

    [mesh]
    host = %s           # %s
    %sport = %d                 # TCP and UDP
    transport = %s           # auto, io_uring, epoll or nio
    datagramBytesMax = %d     # larger messages use TCP
    connectionsMax = %d
    idleSeconds = %d            # idle connections are closed after this time
    heartbeatMillis = %d        # interval between heartbeats to the other authorities
    %s
    [http]                       # /metrics, /health, /ready and /status
    host = %s
    port = %d
    timings = %b               # whether /metrics includes latency histograms
    %s
    [limits]
    accountsMax = %d        # one entry per account and per additional token it holds
    accountsCached = %d       # entries cached in memory, 256 bytes each; a power of two
    accountsOnDisk = %b       # false: in memory only, rebuilt at every start
    accountQuotas = %b        # keeps one wallet from filling the map or the journal; false for load tests
    sharedOrdersPerSecond = %d  # for accounts that are beyond their own rate
    clockSkewMillis = %d     # warn if payers' clocks differ by more than this
    ringSlots = %d             # messages in flight; a power of two
    leavesMax = %d                # votes per batch signature
    shutdownMillis = %d       # graceful shutdown timeout
    %s
    [verifier]
    name = %s           # or lanes-512, lanes-256, accp, tink, jdk
    tableBytesMax = %d   # the lane verifiers' tables of frequent keys
    """
            .formatted(
                TomlText.quoted(config.name()),
                TomlText.quoted(config.committee(), folder),
                TomlText.quoted(config.genesis(), folder),
                TomlText.quoted(config.key(), folder),
                TomlText.quoted(config.data(), folder),
                TomlText.quoted(mesh.host()),
                mesh.host().equals(ANY_ADDRESS)
                    ? "all addresses: the host name may resolve to one that others cannot"
                        + " reach"
                    : "the address to bind",
                networkInterface,
                mesh.port(),
                TomlText.quoted(mesh.transport()),
                mesh.datagramBytesMax(),
                mesh.connectionsMax(),
                mesh.idleSeconds(),
                mesh.heartbeatMillis(),
                mesh.isLedgerPublic() ? "publicLedger = true\n" : "",
                TomlText.quoted(config.http().host()),
                config.http().port(),
                config.http().timings(),
                config.http().access().toToml(folder),
                config.limits().accountsMax(),
                config.limits().accountsCached(),
                config.limits().accountsOnDisk(),
                config.limits().accountQuotas(),
                config.limits().sharedOrdersPerSecond(),
                config.limits().clockSkewMillis(),
                config.limits().ringSlots(),
                config.limits().leavesMax(),
                config.limits().shutdownMillis(),
                // Release 1.1.0 refuses this setting, so it is written only if needed.
                config.limits().batches() ? "" : "batches = false\n",
                TomlText.quoted(config.verifier().name()),
                config.verifier().tableBytesMax())
        + config.journal().toToml(folder)
        + (cluster == null ? "" : cluster.toToml(folder));
  }
}
