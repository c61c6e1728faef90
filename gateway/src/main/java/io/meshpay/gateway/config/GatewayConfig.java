package io.meshpay.gateway.config;

import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.SettingsFile;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's configuration, as stored in {@code gateway.toml}. Parsing is strict: an unknown key
 * or invalid value is rejected with a message that names it. Relative paths are resolved against
 * the file's directory.
 *
 * @param wallet the gateway's wallet
 * @param committee the committee file
 * @param passphraseFile the file with the wallet's passphrase on its first line; null if the wallet
 *     is not encrypted or the user is to be prompted
 * @param site null if this gateway has no custodial accounts
 */
public record GatewayConfig(
    Path wallet,
    Path committee,
    @Nullable Path passphraseFile,
    Books books,
    Http http,
    Mesh mesh,
    @Nullable Site site) {

  /**
   * The ledger database settings, from the {@code [books]} section.
   *
   * @param place a file or a PostgreSQL URL; null for a file next to the wallet
   * @param user the database user
   * @param passwordFile the file with the database password on its first line
   */
  public record Books(@Nullable String place, @Nullable String user, @Nullable Path passwordFile) {}

  /**
   * The HTTP server settings.
   *
   * @param port 0 to 65535; 0 picks a free port
   * @param tokenFile the file with the API token, which allows issuing money, on its first line;
   *     null to accept no credits over HTTP
   * @param scopedTokenFiles the files with API tokens that allow less
   * @param tls null for no listener besides the plain one
   * @param status null for no listener that has only the status pages
   */
  public record Http(
      String host,
      int port,
      @Nullable Path tokenFile,
      Map<ApiScope, Path> scopedTokenFiles,
      @Nullable Tls tls,
      @Nullable Status status) {
    public static final String HOST_DEFAULT = "127.0.0.1";
    public static final int PORT_DEFAULT = 7500;

    /** Creates the settings without a separate status listener. */
    public Http(
        String host,
        int port,
        @Nullable Path tokenFile,
        Map<ApiScope, Path> scopedTokenFiles,
        @Nullable Tls tls) {
      this(host, port, tokenFile, scopedTokenFiles, tls, null);
    }

    /** Creates the settings of a plain listener with at most one API token. */
    public Http(String host, int port, @Nullable Path tokenFile) {
      this(host, port, tokenFile, Map.of(), null);
    }
  }

  /** The listener that serves the status pages to other machines, without the API. */
  public record Status(String host, int port, StatusAccess access) {}

  /**
   * The HTTPS listener for web nodes on other machines.
   *
   * @param port 0 to 65535; 0 picks a free port
   * @param identity the file with the private key and the certificate that web nodes pin
   */
  public record Tls(String host, int port, Path identity) {
    public static final String HOST_DEFAULT = "0.0.0.0";
    public static final int PORT_DEFAULT = 7501;
  }

  /**
   * The files of a site whose custodial accounts this gateway keeps.
   *
   * @param plan the stalls and terminals, as {@code meshpay site build} writes them
   * @param secretFile the file with the secret from which the stalls' keys are derived
   */
  public record Site(Path plan, Path secretFile) {}

  /**
   * The mesh network settings.
   *
   * @param withdrawals the listen address for withdrawals; null for this gateway's address in the
   *     committee file
   * @param networkInterface the interface to bind to; null for any
   * @param isLedgerPublic whether the gateway may listen beyond loopback without a mesh key
   */
  public record Mesh(
      @Nullable Endpoint withdrawals,
      TransportChoice transport,
      @Nullable String networkInterface,
      boolean isLedgerPublic) {
    /** Creates settings for a private ledger. */
    public Mesh(
        @Nullable Endpoint withdrawals,
        TransportChoice transport,
        @Nullable String networkInterface) {
      this(withdrawals, transport, networkInterface, false);
    }
  }

  /** Returns a configuration with defaults for all other settings. */
  public static GatewayConfig of(Path wallet, Path committee) {
    return new GatewayConfig(
        wallet,
        committee,
        null,
        new Books(null, null, null),
        new Http(Http.HOST_DEFAULT, Http.PORT_DEFAULT, null),
        new Mesh(null, TransportChoice.AUTO, null),
        /* site= */ null);
  }

  /**
   * Reads a configuration file.
   *
   * @throws OperatorException if the file is unreadable or invalid
   */
  public static GatewayConfig read(Path file) throws OperatorException {
    return read(file, Map.of());
  }

  /** Reads a configuration file, and overrides it with the variables {@code MESHPAY_GATEWAY_*}. */
  public static GatewayConfig read(Path file, Map<String, String> environment)
      throws OperatorException {
    SettingsFile settings = SettingsFile.read(file);
    return GatewayToml.parse(
        settings.text(),
        settings.folder(),
        file.toString(),
        EnvironmentSettings.of("gateway", environment));
  }

  /**
   * Returns this configuration as commented TOML that {@link #read} accepts.
   *
   * @param directory the directory of the file; paths are written relative to it where possible
   */
  public String toToml(Path directory) {
    return GatewayToml.write(this, directory);
  }
}
