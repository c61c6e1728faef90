package io.meshpay.cli.demo;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.request.QrCode;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.local.WebNodeProcess;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.http.TrustedProxies;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.console.Progress;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.build.Logins;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.setup.plan.TrialSite;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** {@code meshpay demo --web}: runs a site until interrupted, and prints the link to its page. */
final class WebDemo {
  private static final long CHECK_MILLIS = 500;

  private final WebConfig.Listener listener;
  private final PrintWriter out;

  /**
   * @param listener what browsers connect to; port 0 is any free port
   */
  WebDemo(WebConfig.Listener listener, PrintWriter out) {
    this.listener = listener;
    this.out = out;
  }

  /**
   * Runs until the process is stopped.
   *
   * @param isExample whether this is the {@link ExampleSite}, which gets sales and accounts too
   * @throws ClusterException if a server fails to start or exits
   */
  void run(SiteFile site, boolean isExample, Path directory)
      throws IOException,
          CommandFailure,
          ClusterException,
          OperatorException,
          InterruptedException {
    out.printf(
        "Starting %d authorities, a gateway and a web node on this machine ...%n",
        TrialSite.AUTHORITIES);
    out.flush();
    Path organiser = directory.resolve("site");
    CommitteeLayout files = new CommitteeLayout(directory.resolve("committee"));
    Progress progress = Progress.onStderr();
    // The server comes first, so that a port in use is reported at once.
    try (DemoServer server = new DemoServer(listener);
        LocalCommittee demo = DemoSite.start(site, organiser, files, progress);
        DemoWitnesses witnesses = new DemoWitnesses()) {
      WebConfig.Listener webNode = configure(files.webConfig(1));
      WebNodeProcess web = demo.startWebNode();
      Logins logins = Logins.read(organiser);
      String scriptLinks = "";
      if (isExample) {
        progress.show("paying %d example sales".formatted(ExampleSales.SALES));
        scriptLinks = addExamples(demo, witnesses).links(server.origin(), logins);
      } else {
        witnesses.start(files.root());
      }
      progress.show("starting the gateway and the web node");
      demo.startGateway().awaitReady();
      web.awaitReady();
      progress.clear();
      DemoAuthorities authorities = new DemoAuthorities(demo.cluster());
      DemoApi api = new DemoApi(site, isExample ? ExampleSales.SALES : 0, logins, authorities);
      server.serve(api, webNode);
      print(server.origin() + DemoServer.PAGE + "#" + api.secret(), scriptLinks);
      while (true) {
        authorities.check();
        TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
      }
    }
  }

  private static ExampleAccounts addExamples(LocalCommittee demo, DemoWitnesses witnesses)
      throws IOException, OperatorException, InterruptedException {
    GatewayConfig gateway = GatewayConfig.read(demo.files().gatewayConfig(1));
    CustodialKeys keys = CustodialKeys.read(Objects.requireNonNull(gateway.site()).secretFile());
    ExampleSales sales = new ExampleSales(demo);
    sales.book();
    ExampleAccounts accounts = new ExampleAccounts(demo.files(), keys);
    // The witnesses elect their leader while the sales are paid.
    witnesses.start(demo.files().root());
    sales.pay(keys);
    return accounts;
  }

  /** Lets the web node do without a fixed URL and without backups, and returns its listener. */
  private static WebConfig.Listener configure(Path file) throws IOException, OperatorException {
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
            created.http(),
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
    return demo.http();
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal.
  private void print(String link, String scriptLinks) {
    Console console = System.console();
    boolean isTerminal = console != null && console.isTerminal();
    out.println();
    if (!isTerminal && !scriptLinks.isEmpty()) {
      out.printf("Links for scripts, because this is not a terminal:%n%n%s", scriptLinks);
    }
    out.printf("Open this link in your browser: %s%n%n", link);
    if (Loopback.includes(listener.host())) {
      out.println(
          "Only this machine can open it. For a phone, give --host this machine's address in your network.");
    } else if (isTerminal) {
      QrCode.of(link).lines().forEach(out::println);
    }
    out.println("This is demo mode: plain HTTP and play money. Press Ctrl-C to stop.");
    out.flush();
  }
}
