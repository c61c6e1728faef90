package io.meshpay.tools.demo;

import io.meshpay.client.request.QrCode;
import io.meshpay.command.ProgressReporter;
import io.meshpay.gateway.command.GatewayCommand;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.tools.harness.ClusterException;
import io.meshpay.tools.harness.LocalCommittee;
import io.meshpay.tools.harness.WebNodeProcess;
import io.meshpay.tools.setup.AuthorityTuning;
import io.meshpay.tools.setup.CommitteeLayout;
import io.meshpay.web.command.WebCommand;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code meshpay demo --web}: runs a committee, a gateway and a web node until interrupted, and
 * prints links to a funded wallet, a till and the cash desk.
 */
final class WebDemo {
  private static final LocalCommittee.Size SIZE =
      new LocalCommittee.Size(4, 0, 0, AuthorityTuning.DEFAULT, List.of(), 1);
  private static final String BALANCE = "100.00";
  private static final String CASHIER_LIMIT = "1000";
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
      throws IOException, ClusterException, OperatorException, InterruptedException {
    out.printf(
        "Starting %d authorities, a gateway and a web node on this machine ...%n",
        SIZE.authorities());
    out.flush();
    try (LocalCommittee demo =
        LocalCommittee.startWithWebNode(directory, SIZE, ProgressReporter.onStderr())) {
      CommitteeLayout files = demo.files();
      String origin = configure(files.webConfig(1));
      WebNodeProcess web = demo.startWebNode();
      BrowserKey visitor = BrowserKey.generate();
      BrowserKey stall = BrowserKey.generate();
      call(
          files.gatewayConfig(1),
          "gateway",
          "credit",
          "--to",
          visitor.address(),
          "--amount",
          BALANCE);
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
      String desk =
          call(files.webConfig(1), "web", "cashier", "add", "demo", "--limit", CASHIER_LIMIT)
              .path("link")
              .asString();
      demo.startGateway().awaitReady();
      web.awaitReady();
      print(origin + "/#restore=" + visitor.seed(), origin + "/till#restore=" + stall.seed(), desk);
      while (true) {
        demo.cluster().check();
        TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
      }
    }
  }

  /** Switches the web node to demo mode on the chosen address, and returns its origin. */
  private String configure(Path file) throws IOException, OperatorException {
    WebConfig created = WebConfig.read(file);
    WebConfig demo =
        new WebConfig(
            created.directory(),
            "MeshPay Demo",
            created.committee(),
            /* url= */ null,
            /* isDemo= */ true,
            new WebConfig.Listener(host, created.http().port()),
            /* trustsForwardedFor= */ false,
            /* tls= */ null,
            created.status(),
            created.mesh(),
            created.limits(),
            created.reads(),
            created.desk());
    Files.writeString(file, demo.toToml());
    return demo.origin();
  }

  /** Runs a command in this process, and returns its JSON result. */
  private static JsonNode call(Path config, String... words) throws IOException {
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("--json", "--config=" + config))
            .toArray(String[]::new);
    StringWriter result = new StringWriter();
    StringWriter errors = new StringWriter();
    int exitCode =
        new CommandLine(CommandSpec.create())
            .addSubcommand(new GatewayCommand())
            .addSubcommand(new WebCommand())
            .setOut(new PrintWriter(result))
            .setErr(new PrintWriter(errors))
            .execute(arguments);
    if (exitCode != 0) {
      throw new IOException(
          "\"meshpay %s %s\" failed: %s".formatted(words[0], words[1], errors.toString().strip()));
    }
    return JsonMapper.shared().readTree(result.toString());
  }

  private void print(String wallet, String till, String desk) {
    out.println();
    link("Till (Coffee Stall)", till);
    link("Wallet (" + BALANCE + " " + LocalCommittee.TOKEN.symbol() + ")", wallet);
    link("Cash desk", desk);
    out.println(
        "Open the till and the wallet, and confirm \"Restore wallet\" in each. Enter an amount at the till, then scan its code or choose \"Open link\".");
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
