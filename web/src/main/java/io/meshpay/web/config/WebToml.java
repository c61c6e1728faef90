package io.meshpay.web.config;

import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.NetworkSettings;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.http.TrustedProxies;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.web.config.WebConfig.Console;
import io.meshpay.web.config.WebConfig.Desk;
import io.meshpay.web.config.WebConfig.Gateway;
import io.meshpay.web.config.WebConfig.Limits;
import io.meshpay.web.config.WebConfig.Listener;
import io.meshpay.web.config.WebConfig.Mesh;
import io.meshpay.web.config.WebConfig.Reads;
import io.meshpay.web.config.WebConfig.StaffListener;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Parses and writes {@link WebConfig} in TOML format. */
final class WebToml {
  private static final String NAME = "(?=.*\\S)\\P{Cc}{1,64}";
  private static final String ORIGIN = "(?i)https?://[^/?#@\\s]+/?";
  private static final String ORIGIN_FORM = "a URL without a path, such as https://pay.example.org";
  private static final String AMOUNT = "(?=.*[1-9])[0-9]{1,18}(\\.[0-9]{1,18})?";
  private static final String AMOUNT_FORM = "a positive amount in quotes, such as \"150.00\"";
  private static final int PORT_MAX = 65_535;
  private static final int CONNECTIONS_MAX = 1_000_000;
  private static final int REQUESTS_MAX = 10_000;

  private WebToml() {}

  static WebConfig parse(
      String toml, Path directory, String source, EnvironmentSettings environment)
      throws OperatorException {
    TomlTable table = TomlTable.parse(toml, source, environment);
    String name = table.text("name", "1 to 64 characters on one line", NAME);
    Path committee = table.path("committee", directory);
    URI url = origin(table, "url");
    boolean isDemo = table.flag("demo", false);
    TomlTable httpTable = table.section("http");
    Listener http = listener(httpTable, WebConfig.HTTP_PORT_DEFAULT, StatusAccess.OPEN);
    TomlTable statusTable = table.section("status");
    Listener status =
        listener(
            statusTable, WebConfig.STATUS_PORT_DEFAULT, StatusAccess.parse(statusTable, directory));
    WebConfig config =
        new WebConfig(
            directory,
            name,
            committee,
            url,
            isDemo,
            http,
            proxies(httpTable),
            redirectPort(httpTable),
            PemFiles.parse(table.section("tls"), directory),
            status,
            mesh(table.section("mesh"), directory),
            limits(table.section("limits")),
            reads(table.section("privacy")),
            desk(
                table.section("desk"),
                console(table.section("console"), directory),
                staff(table.section("staff"), directory),
                directory),
            gateway(table.section("gateway"), directory),
            table.flag("refundsOnly", false));
    table.rejectUnknownKeys();
    String problem = transportProblem(config);
    if (problem != null) {
      throw OperatorException.configuration(source + ": " + problem);
    }
    return config;
  }

  /** Over plain HTTP, anyone who poses as the Wi-Fi can send a page that reads the wallet's key. */
  private static @Nullable String transportProblem(WebConfig config) {
    boolean hasProxyList = !config.proxies().networks().isEmpty();
    if (config.proxies().isLocal() && !hasProxyList && !Loopback.includes(config.http().host())) {
      return "http.forwardedFor requires a loopback http.host, because phones could otherwise"
          + " choose their own addresses. List a proxy on another address in http.trustedProxies";
    }
    if (config.redirectPort() != null && config.tls() == null) {
      return "http.redirectPort redirects to HTTPS, and so requires [tls]";
    }
    URI url = config.url();
    if (config.tls() != null) {
      return url != null && url.getScheme().equals("https")
          ? null
          : "[tls] requires an https url with the certificate's name, such as url ="
              + " \"https://pay.example.org\"";
    }
    if (hasProxyList && url != null && url.getScheme().equals("https")) {
      return null; // Only the proxies are served, and they terminate TLS.
    }
    String exposed;
    if (!Loopback.includes(config.http().host())) {
      exposed = "http.host = " + TomlText.quoted(config.http().host());
    } else if (url != null && url.getScheme().equals("http") && !Loopback.includes(url.getHost())) {
      exposed = "url = " + TomlText.quoted(url.toString());
    } else {
      return null;
    }
    return config.isDemo()
        ? null
        : exposed
            + " would serve plain HTTP to the network, where an attacker could steal wallet keys."
            + " Set tls.certificate and tls.key, or set demo = true if the money is not real";
  }

  /** Returns the origin as browsers serialize it (RFC 6454, 6.2): lower case, no default port. */
  private static @Nullable URI origin(TomlTable table, String key) throws OperatorException {
    String text = table.optionalText(key, ORIGIN_FORM, ORIGIN);
    if (text == null) {
      return null;
    }
    try {
      URI url = new URI(text.toLowerCase(Locale.ROOT)).parseServerAuthority();
      int port = url.getPort();
      if (port == 0 || port > PORT_MAX) {
        throw table.wrong(key, TomlText.quoted(text), "a URL with a port from 1 to " + PORT_MAX);
      }
      boolean isDefaultPort = port == (url.getScheme().equals("https") ? 443 : 80);
      return new URI(
          url.getScheme(), null, url.getHost(), isDefaultPort ? -1 : port, null, null, null);
    } catch (URISyntaxException e) {
      throw table.wrong(key, TomlText.quoted(text), ORIGIN_FORM);
    }
  }

  private static Listener listener(TomlTable table, long defaultPort, StatusAccess access)
      throws OperatorException {
    return new Listener(
        NetworkSettings.host(table, WebConfig.HOST_DEFAULT),
        NetworkSettings.port(table, defaultPort),
        access);
  }

  private static TrustedProxies proxies(TomlTable table) throws OperatorException {
    String form = "IP addresses or CIDR blocks other than /0, such as \"10.1.0.0/16, fd00::7\"";
    String networks = table.text("trustedProxies", form, ".*", "");
    try {
      return TrustedProxies.of(table.flag("forwardedFor", false), networks);
    } catch (IllegalArgumentException e) {
      throw table.wrong("trustedProxies", TomlText.quoted(networks), form);
    }
  }

  private static @Nullable Integer redirectPort(TomlTable table) throws OperatorException {
    int port = limit(table, "redirectPort", PORT_MAX, 0);
    return port == 0 ? null : port;
  }

  private static Mesh mesh(TomlTable table, Path directory) throws OperatorException {
    return new Mesh(
        TransportChoice.parse(NetworkSettings.transport(table)),
        NetworkSettings.networkInterface(table),
        table.optionalPath("key", directory));
  }

  private static Limits limits(TomlTable table) throws OperatorException {
    Limits usual = Limits.DEFAULT;
    return new Limits(
        limit(table, "connectionsMax", CONNECTIONS_MAX, usual.connectionsMax()),
        limit(table, "connectionsPerAddressMax", CONNECTIONS_MAX, usual.connectionsPerAddressMax()),
        limit(table, "requestsInFlightMax", REQUESTS_MAX, usual.requestsInFlightMax()),
        limit(table, "requestsPerSecond", REQUESTS_MAX, usual.requestsPerSecond()));
  }

  private static int limit(TomlTable table, String key, int high, long defaultValue)
      throws OperatorException {
    return Math.toIntExact(table.number(key, 1, high, defaultValue));
  }

  private static Reads reads(TomlTable table) throws OperatorException {
    String text = table.text("reads", "\"owner\" or \"public\"", "owner|public", "owner");
    return Reads.valueOf(text.toUpperCase(Locale.ROOT));
  }

  private static @Nullable Desk desk(
      TomlTable table, @Nullable Console console, @Nullable StaffListener staff, Path directory)
      throws OperatorException {
    URI gateway = origin(table, "gateway");
    Path tokenFile = table.optionalPath("tokenFile", directory);
    String balanceCap = table.optionalText("balanceCap", AMOUNT_FORM, AMOUNT);
    String largeTopUp = table.optionalText("largeTopUp", AMOUNT_FORM, AMOUNT);
    Path certificate = table.optionalPath("certificate", directory);
    if (gateway != null) {
      requireEncrypted(table, "gateway", gateway, "the API token that issues money");
      if (certificate != null && !gateway.getScheme().equals("https")) {
        throw table.wrong(
            "gateway",
            TomlText.quoted(gateway.toString()),
            "an https URL, because desk.certificate is set");
      }
      return new Desk(
          gateway,
          table.path("tokenFile", directory),
          balanceCap,
          largeTopUp,
          console,
          certificate,
          staff);
    }
    if (tokenFile != null
        || balanceCap != null
        || largeTopUp != null
        || console != null
        || staff != null
        || certificate != null) {
      var _ = table.text("gateway", ORIGIN_FORM, ORIGIN); // Reports the missing key.
    }
    return null;
  }

  private static @Nullable StaffListener staff(TomlTable table, Path directory)
      throws OperatorException {
    Listener listener = listener(table, WebConfig.STAFF_PORT_DEFAULT, StatusAccess.OPEN);
    Path identity = table.optionalPath("identity", directory);
    return identity == null ? null : new StaffListener(listener, identity);
  }

  private static @Nullable Console console(TomlTable table, Path directory)
      throws OperatorException {
    Path services = table.optionalPath("services", directory);
    Path backupStatus = table.optionalPath("backupStatus", directory);
    return services == null && backupStatus == null
        ? null
        : new Console(table.path("services", directory), backupStatus);
  }

  private static @Nullable Gateway gateway(TomlTable table, Path directory)
      throws OperatorException {
    URI url = origin(table, "url");
    Path tokenFile = table.optionalPath("tokenFile", directory);
    Path certificate = table.optionalPath("certificate", directory);
    URI desk = origin(table, "desk");
    if (url == null) {
      if (tokenFile != null || certificate != null || desk != null) {
        var _ = table.text("url", ORIGIN_FORM, ORIGIN); // Reports the missing key.
      }
      return null;
    }
    boolean isTls = url.getScheme().equals("https");
    requireEncrypted(table, "url", url, "logins and PINs");
    if (desk != null && !(isTls && desk.getScheme().equals("https"))) {
      throw table.wrong(
          "desk",
          TomlText.quoted(desk.toString()),
          "an https URL beside an https gateway.url, because logins cross the network");
    }
    return new Gateway(
        url,
        table.path("tokenFile", directory),
        isTls ? table.path("certificate", directory) : null,
        desk);
  }

  private static void requireEncrypted(TomlTable table, String key, URI url, String secrets)
      throws OperatorException {
    if (!url.getScheme().equals("https") && !Loopback.includes(url.getHost())) {
      throw table.wrong(
          key,
          TomlText.quoted(url.toString()),
          "an https URL, because %s would otherwise cross the network unencrypted"
              .formatted(secrets));
    }
  }

  static String write(WebConfig config) {
    Path directory = config.directory();
    PemFiles tls = config.tls();
    Desk desk = config.desk();
    Console console = desk == null ? null : desk.console();
    StaffListener staff = desk == null ? null : desk.staff();
    Gateway gateway = config.gateway();
    Limits limits = config.limits();
    return """
    # Configuration of a MeshPay web node. Relative paths are resolved against this file's directory.

    name = %s    # the site's name, shown on the pages and the poster
    committee = %s
    %s    # what phones open. Never change it: browsers store wallets under this name
    demo = %b    # true allows plain HTTP beyond this machine; never use it with real money
    refundsOnly = %b    # true after the event: no cash desk, and wallets offer only bank withdrawals

    [http]    # the pages and the relay. For phones, set host = "0.0.0.0", port = 443, url and [tls]
    host = %s
    port = %d
    forwardedFor = %b    # true only behind a local proxy that appends to X-Forwarded-For
    %s    # proxies on other addresses; nobody else is then served
    %s    # redirects plain HTTP to url; needs [tls]

    [tls]    # PEM files, reloaded when they change
    %s
    %s

    [status]    # /metrics, /health, /ready and /status
    host = %s
    port = %d
    %s
    [mesh]
    transport = %s    # auto, io_uring, epoll or nio
    %s    # reach the authorities through this interface
    %s    # default: mesh.key beside the committee file, if it exists

    [limits]
    connectionsMax = %d
    connectionsPerAddressMax = %d    # raise it if phones reach this node through NAT or a proxy
    requestsInFlightMax = %d    # per connection
    requestsPerSecond = %d    # per connection

    [privacy]
    %s    # owner: a phone reads only its own account. public: every phone reads every account

    [gateway]    # without these settings, this node serves no tills with logins
    %s
    %s    # keep it secret: an API token of the scope "till"
    %s    # the gateway's own certificate, required with https
    %s    # the [staff] listener of the desk's node, to serve the desk and the console here too

    [desk]    # without these two settings, this node serves no cash desk
    %s
    %s    # keep it secret: the API token allows issuing money
    %s    # the gateway's own certificate, to pin it with https
    %s    # the most that a wallet may hold after a top-up; needs a gateway with [site]
    %s    # the page asks again from this amount on; default: half the cap, or 100

    [console]    # what the console's health page reads
    %s
    %s

    [staff]    # with an identity, other web nodes reach this node's desk and console here
    %s
    %s
    %s    # the gateway's tls.identity
    """
        .formatted(
            TomlText.quoted(config.name()),
            TomlText.quoted(config.committee(), directory),
            line("url", config.url(), "https://pay.example.org", directory),
            config.isDemo(),
            config.isRefundsOnly(),
            TomlText.quoted(config.http().host()),
            config.http().port(),
            config.proxies().isLocal(),
            config.proxies().networks().isEmpty()
                ? "#trustedProxies = \"10.1.0.0/16\""
                : "trustedProxies = "
                    + TomlText.quoted(String.join(", ", config.proxies().networks())),
            config.redirectPort() == null
                ? "#redirectPort = 80"
                : "redirectPort = " + config.redirectPort(),
            line("certificate", tls == null ? null : tls.certificate(), "fullchain.pem", directory),
            line("key", tls == null ? null : tls.key(), "privkey.pem", directory),
            TomlText.quoted(config.status().host()),
            config.status().port(),
            config.status().access().toToml(directory),
            TomlText.quoted(config.mesh().transport().text()),
            line("interface", config.mesh().networkInterface(), "mesh0", directory),
            line("key", config.mesh().key(), "mesh.key", directory),
            limits.connectionsMax(),
            limits.connectionsPerAddressMax(),
            limits.requestsInFlightMax(),
            limits.requestsPerSecond(),
            line("reads", config.reads().text(), "owner", directory),
            gatewayLine(
                "url", gateway == null ? null : gateway.url(), "https://10.0.0.1:7501", directory),
            gatewayLine(
                "tokenFile", gateway == null ? null : gateway.tokenFile(), "till.token", directory),
            gatewayLine(
                "certificate",
                gateway == null ? null : gateway.certificate(),
                "gateway.pem",
                directory),
            gatewayLine(
                "desk",
                gateway == null ? null : gateway.desk(),
                "https://10.0.0.1:7602",
                directory),
            line(
                "gateway",
                desk == null ? null : desk.gateway(),
                "http://127.0.0.1:7500",
                directory),
            line("tokenFile", desk == null ? null : desk.tokenFile(), "token", directory),
            gatewayLine(
                "certificate", desk == null ? null : desk.certificate(), "gateway.pem", directory),
            line("balanceCap", desk == null ? null : desk.balanceCap(), "150.00", directory),
            line("largeTopUp", desk == null ? null : desk.largeTopUp(), "75.00", directory),
            line(
                "services",
                console == null ? null : console.services(),
                "services.json",
                directory),
            line(
                "backupStatus",
                console == null ? null : console.backupStatus(),
                "../backup-status.json",
                directory),
            gatewayLine(
                "host", staff == null ? null : staff.listener().host(), "10.0.0.1", directory),
            staff == null
                ? "#port = " + WebConfig.STAFF_PORT_DEFAULT
                : "port = " + staff.listener().port(),
            gatewayLine("identity", staff == null ? null : staff.identity(), "tls.pem", directory));
  }

  /** Formats a setting; an unset one is written as a commented-out example. */
  private static String line(String key, @Nullable Object value, String example, Path directory) {
    return switch (value) {
      case null -> "# " + key + " = " + TomlText.quoted(example);
      case Path file -> key + " = " + TomlText.quoted(file, directory);
      default -> key + " = " + TomlText.quoted(value.toString());
    };
  }

  /**
   * Scripts enable settings of the released file by replacing lines that start with "# url" or the
   * like, so this section's examples must not match them.
   */
  private static String gatewayLine(
      String key, @Nullable Object value, String example, Path directory) {
    return line(key, value, example, directory).replaceFirst("^# ", "#");
  }
}
