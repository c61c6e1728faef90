package io.meshpay.gateway.config;

import io.meshpay.gateway.config.GatewayConfig.Books;
import io.meshpay.gateway.config.GatewayConfig.Http;
import io.meshpay.gateway.config.GatewayConfig.Mesh;
import io.meshpay.gateway.config.GatewayConfig.Site;
import io.meshpay.gateway.config.GatewayConfig.Tls;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.NetworkSettings;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses and writes {@link GatewayConfig} in TOML format. */
final class GatewayToml {
  private static final String ANY_TEXT = "(?s).+";

  private static final long STATUS_PORT_DEFAULT = 7502;

  private GatewayToml() {}

  static GatewayConfig parse(
      String toml, Path directory, String source, EnvironmentSettings environment)
      throws OperatorException {
    TomlTable table = TomlTable.parse(toml, source, environment);
    GatewayConfig config =
        new GatewayConfig(
            table.path("wallet", directory),
            table.path("committee", directory),
            table.optionalPath("passphraseFile", directory),
            books(table.section("books"), directory),
            http(table, directory),
            mesh(table.section("mesh")),
            site(table.section("site"), directory));
    table.rejectUnknownKeys();
    return config;
  }

  private static Books books(TomlTable table, Path directory) throws OperatorException {
    String form = "a file, or a jdbc:postgresql: URL";
    String place = table.optionalText("place", form, ANY_TEXT);
    if (place != null && !LedgerDatabase.isServer(place)) {
      if (place.startsWith("jdbc:")) {
        throw table.wrong("place", TomlText.quoted(place), form);
      }
      place = table.path("place", directory).toString();
    }
    return new Books(
        place,
        table.optionalText("user", "a name", ANY_TEXT),
        table.optionalPath("passwordFile", directory));
  }

  private static Http http(TomlTable file, Path directory) throws OperatorException {
    TomlTable table = file.section("http");
    return new Http(
        NetworkSettings.host(table, Http.HOST_DEFAULT),
        NetworkSettings.port(table, (long) Http.PORT_DEFAULT),
        table.optionalPath("tokenFile", directory),
        scopes(file.section("scopes"), directory),
        tls(file.section("tls"), directory),
        status(file.section("status"), directory));
  }

  private static GatewayConfig.@Nullable Status status(TomlTable table, Path directory)
      throws OperatorException {
    String host = NetworkSettings.host(table, Http.HOST_DEFAULT);
    int port = NetworkSettings.port(table, STATUS_PORT_DEFAULT);
    StatusAccess access = StatusAccess.parse(table, directory);
    return table.isPresent() ? new GatewayConfig.Status(host, port, access) : null;
  }

  private static Map<ApiScope, Path> scopes(TomlTable table, Path directory)
      throws OperatorException {
    Map<ApiScope, Path> tokenFiles = new EnumMap<>(ApiScope.class);
    for (ApiScope scope : ApiScope.values()) {
      Path tokenFile = table.optionalPath(scope.text(), directory);
      if (tokenFile != null) {
        tokenFiles.put(scope, tokenFile);
      }
    }
    return Map.copyOf(tokenFiles);
  }

  private static @Nullable Tls tls(TomlTable table, Path directory) throws OperatorException {
    String host = NetworkSettings.host(table, Tls.HOST_DEFAULT);
    int port = NetworkSettings.port(table, (long) Tls.PORT_DEFAULT);
    Path identity = table.optionalPath("identity", directory);
    return identity == null ? null : new Tls(host, port, identity);
  }

  private static @Nullable Site site(TomlTable table, Path directory) throws OperatorException {
    Path plan = table.optionalPath("plan", directory);
    Path secretFile = table.optionalPath("secretFile", directory);
    return plan == null && secretFile == null
        ? null
        : new Site(table.path("plan", directory), table.path("secretFile", directory));
  }

  private static Mesh mesh(TomlTable table) throws OperatorException {
    return new Mesh(
        withdrawals(table),
        TransportChoice.parse(NetworkSettings.transport(table)),
        NetworkSettings.networkInterface(table),
        table.flag("publicLedger", false));
  }

  private static @Nullable Endpoint withdrawals(TomlTable table) throws OperatorException {
    String form = "HOST:PORT, with brackets around an IPv6 address";
    String text = table.optionalText("withdrawals", form, ANY_TEXT);
    try {
      return text == null ? null : Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw table.wrong("withdrawals", TomlText.quoted(text), form);
    }
  }

  static String write(GatewayConfig config, Path directory) {
    Books ledger = config.books();
    String place = ledger.place();
    Endpoint withdrawals = config.mesh().withdrawals();
    Map<ApiScope, Path> scopes = config.http().scopedTokenFiles();
    Tls tls = config.http().tls();
    Site site = config.site();
    GatewayConfig.Status status = config.http().status();
    return """
    # Configuration of a MeshPay gateway. Relative paths are resolved against this file's directory.

    wallet = %s         # keep it secret: this wallet can issue money
    committee = %s
    %s     # file with the passphrase on its first line, if the wallet is encrypted

    # The ledger database. Gateways that accept withdrawals must share one, in PostgreSQL:
    # place = "jdbc:postgresql://db.example/meshpay?sslmode=verify-full"
    [books]
    %s
    %s
    %s

    [http]                            # /metrics, /health, /ready and /status; with the API token also /credits and /withdrawals
    host = %s
    port = %d
    %s               # keep it secret: the API token allows issuing money

    [scopes]                          # files with further API tokens; each scope includes those before it
    %s    # serves tills, and can neither issue money nor read the ledger
    %s    # also issues money and pays withdrawals
    %s    # also serves the organiser's console

    [tls]                             # the API for web nodes on other machines; off without an identity
    %s    # keep it secret: the private key, and the certificate that web nodes pin
    host = %s
    port = %d

    [mesh]
    %s    # listen address for withdrawals (default: this gateway's address in the committee file)
    transport = %s                # auto, io_uring, epoll or nio
    %s             # bind to this interface
    %s
    [site]                            # stall accounts that this gateway holds; "meshpay site build" writes both files
    %s
    %s    # keep it secret and back it up: the stalls' keys are derived from it
    """
            .formatted(
                TomlText.quoted(config.wallet(), directory),
                TomlText.quoted(config.committee(), directory),
                line("passphraseFile", path(config.passphraseFile(), directory), "passphrase"),
                line("place", place(place, directory), "gateway.books"),
                line("user", text(ledger.user()), "gateway"),
                line("passwordFile", path(ledger.passwordFile(), directory), "books-password"),
                TomlText.quoted(config.http().host()),
                config.http().port(),
                line("tokenFile", path(config.http().tokenFile(), directory), "token"),
                line("till", path(scopes.get(ApiScope.TILL), directory), "till.token"),
                line("desk", path(scopes.get(ApiScope.DESK), directory), "desk.token"),
                line("console", path(scopes.get(ApiScope.CONSOLE), directory), "console.token"),
                line("identity", path(tls == null ? null : tls.identity(), directory), "tls.pem"),
                TomlText.quoted(tls == null ? Tls.HOST_DEFAULT : tls.host()),
                tls == null ? Tls.PORT_DEFAULT : tls.port(),
                line("withdrawals", text(withdrawals), "0.0.0.0:7440"),
                TomlText.quoted(config.mesh().transport().text()),
                line("interface", text(config.mesh().networkInterface()), "mesh0"),
                config.mesh().isLedgerPublic() ? "publicLedger = true\n" : "",
                line("plan", path(site == null ? null : site.plan(), directory), "site-plan.json"),
                line(
                    "secretFile",
                    path(site == null ? null : site.secretFile(), directory),
                    "site.secret"))
        + (status == null
            ? ""
            : "\n[status]\nhost = %s\nport = %d\n%s"
                .formatted(
                    TomlText.quoted(status.host()),
                    status.port(),
                    status.access().toToml(directory)));
  }

  /** Formats a setting; an unset one is written as a commented-out example. */
  private static String line(String key, @Nullable String value, String example) {
    return value == null ? "# " + key + " = " + TomlText.quoted(example) : key + " = " + value;
  }

  private static @Nullable String text(@Nullable Object value) {
    return value == null ? null : TomlText.quoted(value.toString());
  }

  private static @Nullable String path(@Nullable Path file, Path directory) {
    return file == null ? null : TomlText.quoted(file, directory);
  }

  private static @Nullable String place(@Nullable String place, Path directory) {
    return place == null || LedgerDatabase.isServer(place)
        ? text(place)
        : path(Path.of(place), directory);
  }
}
