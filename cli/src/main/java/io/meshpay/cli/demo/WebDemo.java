package io.meshpay.cli.demo;

import io.meshpay.cli.web.WebCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.request.QrCode;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.local.WebNodeProcess;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.command.GatewayCommand;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.http.TrustedProxies;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.build.Logins;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code meshpay demo --web}: runs an example site until interrupted, and prints links to a funded
 * wallet, a loaded card, two tills, the cash desk and the console.
 */
final class WebDemo {
  private static final String BALANCE = "100.00";
  private static final long CHECK_MILLIS = 500;

  /** A browser wallet's key, which reaches the page in the fragment of a link. */
  private record BrowserKey(String seed, String address) {
    static BrowserKey generate() {
      byte[] seed = new byte[SigningKey.SEED_BYTES];
      new SecureRandom().nextBytes(seed);
      return new BrowserKey(
          Base64.getUrlEncoder().withoutPadding().encodeToString(seed),
          Address.format(SigningKey.fromSeed(seed).publicKey()));
    }
  }

  private final String host;
  private final PrintWriter out;

  /**
   * @param host the address of this machine that browsers connect to
   */
  WebDemo(String host, PrintWriter out) {
    this.host = host;
    this.out = out;
  }

  /**
   * Runs until the process is stopped.
   *
   * @throws ClusterException if a server fails to start or exits
   */
  void run(Path directory)
      throws IOException,
          CommandFailure,
          ClusterException,
          OperatorException,
          InterruptedException {
    out.printf(
        "Starting %d authorities, a gateway and a web node on this machine ...%n",
        DemoSite.AUTHORITIES);
    out.flush();
    Path organiser = directory.resolve("site");
    CommitteeLayout files = new CommitteeLayout(directory.resolve("committee"));
    try (LocalCommittee demo = DemoSite.start(organiser, files, Progress.onStderr());
        DemoWitnesses witnesses = new DemoWitnesses()) {
      String origin = configure(files.webConfig(1));
      WebNodeProcess web = demo.startWebNode();
      BrowserKey visitor = BrowserKey.generate();
      BrowserKey stall = BrowserKey.generate();
      ExampleSales sales = new ExampleSales(demo);
      sales.book();
      GatewayConfig gateway = GatewayConfig.read(files.gatewayConfig(1));
      CustodialKeys keys = CustodialKeys.read(Objects.requireNonNull(gateway.site()).secretFile());
      CardCode card = CardCode.random(keys);
      for (String address : List.of(visitor.address(), Address.format(card.account()))) {
        call(files.gatewayConfig(1), "gateway", "credit", "--to", address, "--amount", BALANCE);
      }
      call(
          files.webConfig(1),
          "web",
          "stall",
          "--address",
          stall.address(),
          "--name",
          "Coffee Stall",
          "--wallet",
          files.gatewayWallet(1).toString());
      witnesses.start(files.root());
      sales.pay(keys);
      demo.startGateway().awaitReady();
      web.awaitReady();
      print(origin, visitor, stall, card, Logins.read(organiser));
      while (true) {
        demo.cluster().check();
        TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
      }
    }
  }

  /** Switches the web node to demo mode on the chosen address, and returns its origin. */
  private String configure(Path file) throws IOException, OperatorException {
    WebConfig created = WebConfig.read(file);
    WebConfig.Desk desk = Objects.requireNonNull(created.desk());
    Path services = Objects.requireNonNull(desk.console()).services();
    WebConfig demo =
        new WebConfig(
            created.directory(),
            created.name(),
            created.committee(),
            /* url= */ null,
            /* isDemo= */ true,
            new WebConfig.Listener(host, created.http().port()),
            TrustedProxies.NONE,
            /* redirectPort= */ null,
            /* tls= */ null,
            created.status(),
            created.mesh(),
            created.limits(),
            created.reads(),
            new WebConfig.Desk(
                desk.gateway(),
                desk.tokenFile(),
                desk.balanceCap(),
                desk.largeTopUp(),
                new WebConfig.Console(services, /* backupStatus= */ null)),
            created.gateway(),
            /* isRefundsOnly= */ false);
    Files.writeString(file, demo.toToml());
    return demo.origin();
  }

  /** Runs a command in this process. */
  private static void call(Path config, String... words) throws IOException {
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("--json", "--config=" + config))
            .toArray(String[]::new);
    StringWriter errors = new StringWriter();
    int exitCode =
        new CommandLine(CommandSpec.create())
            .addSubcommand(new GatewayCommand())
            .addSubcommand(new WebCommand())
            .setOut(new PrintWriter(Writer.nullWriter()))
            .setErr(new PrintWriter(errors))
            .execute(arguments);
    if (exitCode != 0) {
      throw new IOException(
          "\"meshpay %s %s\" failed: %s".formatted(words[0], words[1], errors.toString().strip()));
    }
  }

  private void print(
      String origin, BrowserKey visitor, BrowserKey stall, CardCode card, Logins logins) {
    DemoSite.ExampleStall custodial = DemoSite.STALLS.getFirst();
    out.println();
    link("Till (Coffee Stall)", origin + "/till#restore=" + stall.seed());
    link(
        "Wallet (" + BALANCE + " " + LocalCommittee.TOKEN.symbol() + ")",
        origin + "/#restore=" + visitor.seed());
    link("Cash desk", origin + "/desk#login=" + logins.cashier(DemoSite.CASHIER).code());
    link(
        "Organiser's console",
        origin + "/console#login=" + logins.organiser(DemoSite.ORGANISER).code());
    Logins.Credential till = logins.till(custodial.id(), 1);
    link(
        "Till with products (%s, PIN %s)".formatted(custodial.name(), till.pin()),
        origin + "/till#login=" + till.code());
    link(
        "Card (%s %s, code on its stub %s)"
            .formatted(BALANCE, LocalCommittee.TOKEN.symbol(), card.stubCode()),
        card.link(origin));
    out.println(
        "Open the till and the wallet, and confirm \"Restore wallet\" in each. Enter an amount at the till, then scan its code or choose \"Open link\".");
    out.println(
        "The Coffee Stall keeps its own key. To watch a sale arrive in the console, open the till with products in another browser or a private window.");
    out.println(
        "That till also takes the card: copy the card's link, and press Ctrl-V or Cmd-V while the till waits for a code. Open the link itself to see the card's balance.");
    if (Loopback.includes(host)) {
      out.println(
          "These links work only on this machine. For a phone on the same network, add --host with this machine's address.");
    }
    out.println("This is demo mode: plain HTTP and play money. Press Ctrl-C to stop.");
    out.flush();
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal.
  private void link(String title, String link) {
    out.printf("%s:%n  %s%n", title, link);
    Console console = System.console();
    if (console != null && console.isTerminal()) {
      QrCode.of(link).lines().forEach(out::println);
    }
    out.println();
  }
}
