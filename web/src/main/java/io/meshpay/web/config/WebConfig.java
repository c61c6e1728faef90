package io.meshpay.web.config;

import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.SettingsFile;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.http.TrustedProxies;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.security.SecurityBaseline;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The web node's configuration, as stored in {@code web.toml}. Parsing is strict: an unknown key or
 * invalid value is rejected with a message that names it. Relative paths are resolved against the
 * file's directory.
 *
 * @param directory the file's directory, which also holds the stall list and the desk's files
 * @param name the site's name, which the pages and the poster show
 * @param committee the committee file
 * @param url the origin that phones open, without a trailing slash; null only without TLS
 * @param isDemo whether plain HTTP is allowed beyond loopback; the pages then show a warning
 * @param http the listener for phones
 * @param tls null for plain HTTP
 * @param status the listener for health probes and Prometheus
 * @param proxies the proxies that append each phone's address to X-Forwarded-For
 * @param redirectPort the plain HTTP port that redirects to {@code url}; null for none
 * @param reads who may read an account through the relay
 * @param desk null if this node serves no cash desk
 * @param gateway null if this node serves no tills with logins
 * @param isRefundsOnly whether the event is over, so that visitors can only withdraw to a bank
 */
public record WebConfig(
    Path directory,
    String name,
    Path committee,
    @Nullable URI url,
    boolean isDemo,
    Listener http,
    TrustedProxies proxies,
    @Nullable Integer redirectPort,
    @Nullable PemFiles tls,
    Listener status,
    Mesh mesh,
    Limits limits,
    Reads reads,
    @Nullable Desk desk,
    @Nullable Gateway gateway,
    boolean isRefundsOnly) {
  public static final String HOST_DEFAULT = "127.0.0.1";
  public static final int HTTP_PORT_DEFAULT = 7600;
  public static final int STATUS_PORT_DEFAULT = 7601;
  public static final int STAFF_PORT_DEFAULT = 7602;

  /**
   * A listen address.
   *
   * @param port 0 to 65535; 0 picks a free port
   */
  public record Listener(String host, int port, StatusAccess access) {
    /** Creates a listener that is not a protected status port. */
    public Listener(String host, int port) {
      this(host, port, StatusAccess.OPEN);
    }

    /** Returns the origin of this listener, once it is bound to a port. */
    public String origin(String scheme, int boundPort) {
      return "%s://%s:%d"
          .formatted(scheme, host.contains(":") ? "[" + host + "]" : host, boundPort);
    }
  }

  /**
   * The settings for reaching authorities and gateways.
   *
   * @param networkInterface the interface to bind to; null for any
   * @param key the mesh key file; null for the one beside the committee file, if there is one
   */
  public record Mesh(
      TransportChoice transport, @Nullable String networkInterface, @Nullable Path key) {}

  /**
   * The limits on phones.
   *
   * @param connectionsMax the open WebSockets, and separately the open HTTP connections
   * @param connectionsPerAddressMax the open HTTP connections of one IP address; ignored on a
   *     loopback listener
   * @param requestsInFlightMax the unanswered relay requests of one connection
   * @param requestsPerSecond the sustained rate of relay requests of one connection
   */
  public record Limits(
      int connectionsMax,
      int connectionsPerAddressMax,
      int requestsInFlightMax,
      int requestsPerSecond) {
    public static final Limits DEFAULT = new Limits(10_000, 1_000, 64, 100);
  }

  /** Who may read an account's balance and history through the relay. */
  public enum Reads {
    /** Every phone. */
    PUBLIC,
    /** Only a phone that proves it has the account's key or read key. */
    OWNER;

    /** Returns the value of {@code privacy.reads}. */
    public String text() {
      return this == OWNER ? "owner" : "public";
    }
  }

  /**
   * The gateway behind the cash desk.
   *
   * @param gateway the origin of its HTTP API, without a trailing slash
   * @param tokenFile the file with its API token on the first line
   * @param balanceCap the most that a wallet may hold after a top-up, as a decimal number; null for
   *     no cap
   * @param largeTopUp the smallest top-up about which the page asks again; null for the default
   * @param console null if the console's health page covers only this node and its committee
   * @param certificate the gateway's self-signed certificate, or null
   * @param staff where other web nodes reach this desk and its console; null if none does
   */
  public record Desk(
      URI gateway,
      Path tokenFile,
      @Nullable String balanceCap,
      @Nullable String largeTopUp,
      @Nullable Console console,
      @Nullable Path certificate,
      @Nullable StaffListener staff) {
    public Desk(
        URI gateway,
        Path tokenFile,
        @Nullable String balanceCap,
        @Nullable String largeTopUp,
        @Nullable Console console) {
      this(gateway, tokenFile, balanceCap, largeTopUp, console, null, null);
    }

    public Desk(URI gateway, Path tokenFile) {
      this(gateway, tokenFile, null, null, null);
    }
  }

  /**
   * The TLS listener that serves the APIs of the desk and the console to other web nodes.
   *
   * @param identity the gateway's {@code tls.identity}, whose certificate those nodes already pin
   */
  public record StaffListener(Listener listener, Path identity) {
    public PinnedTls readIdentity() throws OperatorException {
      try {
        return PinnedTls.read(identity);
      } catch (IOException e) {
        throw OperatorException.configuration("staff.identity: " + FailureText.describe(e));
      }
    }
  }

  /**
   * The files behind the console's health page.
   *
   * @param services lists the site's machines
   * @param backupStatus what the last backup wrote; null if the site has no backups
   */
  public record Console(Path services, @Nullable Path backupStatus) {}

  /**
   * How to reach a gateway's HTTP API.
   *
   * @param url its origin, without a trailing slash
   * @param tokenFile the file with an API token on the first line
   * @param certificate the only certificate to accept; null for plain HTTP or the public roots
   * @param desk the {@link StaffListener} of the node that has the site's desk; null if this node
   *     forwards nothing to it
   */
  public record Gateway(URI url, Path tokenFile, @Nullable Path certificate, @Nullable URI desk) {
    public Gateway(URI url, Path tokenFile, @Nullable Path certificate) {
      this(url, tokenFile, certificate, null);
    }
  }

  /**
   * Returns how the desk and the console reach the gateway, or null if this node has no desk. They
   * pin the desk's certificate, or else that of {@link #gateway} if they use the same listener.
   */
  public @Nullable Gateway deskGateway() {
    if (desk == null) {
      return null;
    }
    if (desk.certificate() != null) {
      return new Gateway(desk.gateway(), desk.tokenFile(), desk.certificate());
    }
    Path pinned =
        gateway != null && gateway.url().equals(desk.gateway()) ? gateway.certificate() : null;
    return new Gateway(desk.gateway(), desk.tokenFile(), pinned);
  }

  /**
   * Reads a configuration file.
   *
   * @throws OperatorException if the file is unreadable or invalid
   */
  public static WebConfig read(Path file) throws OperatorException {
    return read(file, Map.of());
  }

  /** Reads a configuration file, and overrides it with the variables {@code MESHPAY_WEB_*}. */
  public static WebConfig read(Path file, Map<String, String> environment)
      throws OperatorException {
    SettingsFile settings = SettingsFile.read(file);
    return WebToml.parse(
        settings.text(),
        settings.folder(),
        file.toString(),
        EnvironmentSettings.of("web", environment));
  }

  /** Returns this configuration as commented TOML, for a file in {@link #directory}. */
  public String toToml() {
    return WebToml.write(this);
  }

  /** Returns whether cashiers work at this node. The console needs {@link #desk} for longer. */
  public boolean hasOpenDesk() {
    return (desk != null || (gateway != null && gateway.desk() != null)) && !isRefundsOnly;
  }

  /** Returns the file of stall names signed by the operator. It may not exist. */
  public Path stallsFile() {
    return directory.resolve("stalls.json");
  }

  /** Returns the node's copy of the names of the gateway's stalls. It may not exist. */
  public Path siteStallsFile() {
    return directory.resolve("site-stalls.json");
  }

  /** Reads the mesh keys; returns null if the mesh has none. */
  public @Nullable MeshKeys readMeshKeys() throws OperatorException {
    Path file = mesh.key();
    try {
      return file == null ? MeshKeyFile.readBeside(committee) : MeshKeyFile.read(file);
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(
          file == null ? MeshKeyFile.beside(committee) : file, "mesh key", e);
    }
  }

  /**
   * Reads the mesh key and the files of the status and staff ports, and refuses if one is unusable
   * or a protection of an earlier run is missing.
   */
  public SecurityBaseline checkSecrets() throws OperatorException {
    status.access().checkFiles();
    if (desk != null && desk.staff() != null) {
      var _ = desk.staff().readIdentity();
    }
    SecurityBaseline baseline =
        new SecurityBaseline(
            directory.resolve(SecurityBaseline.FILE),
            "web.toml",
            MeshKeyFile.beside(committee),
            readMeshKeys());
    baseline.addStatusPort("status", status.access());
    Gateway ofDesk = deskGateway();
    if (ofDesk != null && ofDesk.url().getScheme().equals("https")) {
      baseline.addSetting("desk.certificate", ofDesk.certificate() != null);
    }
    baseline.check();
    return baseline;
  }

  /** Returns the name or address that phones open. */
  public String host() {
    return url == null ? http.host() : url.getHost();
  }

  /** Returns the URL scheme of the listener for phones. */
  public String scheme() {
    return tls == null ? "http" : "https";
  }

  /** Returns the origin for links: {@link #url}, or else the listener's own address. */
  public String origin() {
    return url == null ? http.origin(scheme(), http.port()) : url.toString();
  }
}
