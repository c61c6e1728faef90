package io.meshpay.cli.demo;

import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.ResultFile;
import io.meshpay.command.CommandFactory;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.local.ClusterAudit;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.load.bench.CommitteeBench;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.report.LoadResult;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.setup.plan.SiteDraft;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.setup.plan.TrialSite;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code meshpay demo}: runs top-ups, payments, withdrawals and an audit against a temporary local
 * committee.
 */
@Command(
    name = "demo",
    description = {
      "Run a demo on this machine: start four authorities and a gateway, top up"
          + " wallets, pay, withdraw, and check every account at every authority.",
      "Uses a temporary directory, which is deleted at the end."
    },
    footer = {"", "Exit codes: 0 all checks passed, 1 a check failed, 2 usage error, 3 no quorum."})
public final class DemoCommand extends BaseCommand {
  private static final int WALLETS = 32;

  /** The wallets start empty; a gateway credits all money. */
  private static final LocalCommittee.Size SIZE =
      new LocalCommittee.Size(4, WALLETS, 0, AuthorityTuning.DEFAULT, List.of(), 1);

  private static final long OPENING_CENTS = 100_000;
  private static final long AMOUNT_CENTS = 1_250;
  private static final long WARM_UP_MILLIS_MAX = 3_000;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "Duration of the payment load (default: ${DEFAULT-VALUE}).")
  private double durationSeconds;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description =
          "Also write the result as JSON. Use - to print JSON to standard output instead of"
              + " text.")
  private @Nullable Path json;

  @Option(
      names = "--keep",
      description = "Keep the committee's directory, with its wallets and logs.")
  private boolean isKept;

  @Option(
      names = "--cluster",
      description =
          "Run the first authority as a cluster of three machines with two shards, and kill and"
              + " restart a leader.")
  private boolean isCluster;

  @Option(
      names = "--web",
      description =
          "Instead, keep an example site running, and print the link to a page with a till, a funded wallet and the committee.")
  private boolean isWeb;

  @Option(
      names = "--menu",
      paramLabel = "FILE",
      description =
          "Like --web, with your own products: a CSV or XLSX file with the columns product and price, or a site.toml. A spreadsheet also leaves a site.toml in the current directory, unless there is one.")
  private @Nullable Path menu;

  @Option(
      names = "--currency",
      paramLabel = "CODE",
      defaultValue = "EUR",
      description = "With a spreadsheet: the currency of its prices (default: ${DEFAULT-VALUE}).")
  private String currency;

  @Option(names = "--sheet", paramLabel = "NAME", description = SheetChoice.HELP)
  private @Nullable String sheet;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description =
          "With --web: the address of this machine that browsers connect to, such as its Wi-Fi address (default: ${DEFAULT-VALUE}).")
  private String host;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "With --web: the port that browsers connect to (default: any free one).")
  private int port;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    if ((isGiven("--currency") || isGiven("--sheet")) && (menu == null || isSiteFile(menu))) {
      throw usageError("--currency and --sheet require --menu with a spreadsheet");
    }
    if (isWeb || menu != null) {
      return runWeb(output);
    }
    for (String option : List.of("--host", "--port")) {
      if (isGiven(option)) {
        throw usageError(option + " requires --web");
      }
    }
    long durationMillis = Math.round(durationSeconds * 1000);
    if (durationMillis < 1) {
      throw usageError("--duration must be above 0");
    }
    requireWritable("--json", json);
    PrintWriter out =
        ResultFile.isStandardOutput(json) ? new PrintWriter(Writer.nullWriter()) : out();
    try (TemporaryDirectory folder = TemporaryDirectory.create("meshpay-demo-", isKept)) {
      DemoResult result = run(folder.path(), durationMillis, out);
      out.print(result.text(LocalCommittee.TOKEN));
      if (isKept) {
        out.println("The committee's files are in " + folder.path());
      } else {
        out.println("The committee's files have been deleted; use --keep to keep them.");
      }
      out().print(ResultFile.write(json, result.json(), ""));
      return result.allChecksPassed() ? ExitCode.DONE : ExitCode.REFUSED;
    }
  }

  private int runWeb(Output output) throws CommandFailure, IOException, InterruptedException {
    if (isGiven("--json") || isGiven("--duration")) {
      throw usageError("--json and --duration cannot be combined with --web or --menu");
    }
    if (isCluster) {
      throw usageError("--cluster cannot be combined with --web or --menu");
    }
    if (InetAddress.getByName(host).isAnyLocalAddress()) {
      throw usageError("--host must be an address that browsers can open, not " + host);
    }
    if (port < 0 || port > 65_535) {
      throw usageError("invalid --port: expected a number from 0 to 65535");
    }
    SiteFile site =
        menu == null ? TrialSite.of(ExampleSite.toml(), Instant.now()) : readMenu(menu, output);
    PrintWriter out = out();
    try (TemporaryDirectory folder = TemporaryDirectory.create("meshpay-demo-", isKept)) {
      if (isKept) {
        out.println("The committee's files are in " + folder.path());
      }
      new WebDemo(new WebConfig.Listener(host, port), out).run(site, menu == null, folder.path());
      return ExitCode.DONE;
    } catch (OperatorException e) {
      throw CommandFailure.failed(e.getMessage());
    }
  }

  private static boolean isSiteFile(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".toml");
  }

  private SiteFile readMenu(Path file, Output output) throws CommandFailure, IOException {
    if (!isSiteFile(file) && !isGiven("--currency")) {
      output.note("Reading the prices as " + currency + "; --currency chooses another.");
    }
    String draft = isSiteFile(file) ? null : SiteDraft.forMenu(file, sheet, currency);
    Instant now = Instant.now();
    SiteFile site = draft == null ? TrialSite.read(file, now) : TrialSite.of(draft, now);
    site.warnings().forEach(each -> output.warn(SavedText.visible(each)));
    out()
        .printf(
            "Stalls: %d. Products: %d. Currency: %s.%n",
            site.stalls().size(),
            site.stalls().stream().mapToInt(each -> each.products().size()).sum(),
            site.event().token().symbol());
    // A mistyped name makes another stall, which only this list reveals.
    for (SiteFile.StallEntry stall : site.stalls()) {
      out().printf("  %s: %d%n", stall.name(), stall.products().size());
    }
    if (draft != null) {
      try {
        Files.writeString(Path.of(SiteFile.NAME), draft, StandardOpenOption.CREATE_NEW);
        out()
            .println(
                "Wrote site.toml with this menu. To set up your event, edit it and run: "
                    + Launcher.command("site", "build"));
      } catch (FileAlreadyExistsException _) {
        out()
            .println(
                "site.toml already exists, so it is unchanged and not used. To try it instead, run: "
                    + Launcher.command("demo", "--menu", SiteFile.NAME));
      } catch (IOException e) {
        output.warn(
            "cannot write site.toml here: %s. The trial does not need it."
                .formatted(FailureText.describe(e)));
      }
    }
    return site;
  }

  private DemoResult run(Path folder, long durationMillis, PrintWriter out)
      throws IOException, CommandFailure, InterruptedException {
    Progress progress = Progress.onStderr();
    LocalCommittee.Size size = SIZE.withCluster(isCluster ? ClusterShape.DEMO : null);
    out.printf(
        "Starting %d authorities on this machine%s ...%n%n",
        SIZE.authorities(), isCluster ? ", the first as a cluster" : "");
    out.flush();
    try (LocalCommittee demo = LocalCommittee.start(folder.resolve("committee"), size, progress)) {
      DemoCommandRunner commands =
          new DemoCommandRunner(CommandFactory.of(spec), demo.files(), out);
      DemoSteps steps = new DemoSteps(demo.files(), commands);
      boolean isCredited = steps.creditAll(WALLETS, LocalCommittee.TOKEN.format(OPENING_CENTS));
      GatewayProcess gateway = demo.startGateway();
      steps.showGateway();
      String amount = LocalCommittee.TOKEN.format(AMOUNT_CENTS);
      DemoFailover failover = isCluster ? new DemoFailover(demo, commands, out) : null;
      if (failover != null) {
        failover.killLeader();
      }
      boolean isReceiptValid = isCredited && steps.pay(amount);
      Boolean hasFailedOver = failover == null ? null : failover.restart();
      out.printf("Running a payment load with %d wallets ...%n%n", WALLETS);
      out.flush();
      LoadResult load =
          CommitteeBench.closedLoop(
                  WALLETS,
                  durationMillis / 1e3,
                  Math.min(WARM_UP_MILLIS_MAX, durationMillis) / 1e3,
                  new LoadStatistics(),
                  progress)
              .run(demo.committee(), demo.meshKeys(), LocalCommittee.TOKEN, demo.files().wallets());
      gateway.awaitReady();
      boolean isPaidOut = steps.withdraw(amount);
      demo.cluster().check();
      ClusterAudit audit = demo.audit(steps.accounts(WALLETS), progress);
      boolean isLedgerReconciled = steps.reconcile();
      int people = DemoSteps.PEOPLE.size();
      long supply = (WALLETS + people) * OPENING_CENTS - people * AMOUNT_CENTS;
      return new DemoResult(
          isReceiptValid,
          load,
          isPaidOut,
          audit,
          isLedgerReconciled,
          BigInteger.valueOf(supply),
          hasFailedOver);
    } finally {
      progress.clear();
    }
  }
}
