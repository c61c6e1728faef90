package io.meshpay.site.setup.check;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.NewestCommittee;
import io.meshpay.command.Finding;
import io.meshpay.command.client.AuthorityHealthReport;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.http.StatusClient.Credentials;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.health.SiteHealth;
import io.meshpay.site.health.SiteProblem;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.setup.install.CertificateRenewal;
import io.meshpay.site.setup.install.HardwareCheck;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import io.meshpay.site.setup.install.SiteUpgrade;
import io.meshpay.site.setup.install.SystemSettings;
import io.meshpay.site.witness.WitnessClient;
import io.meshpay.site.witness.WitnessGroup;
import io.meshpay.web.command.WebCheck;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks this machine's units, files and hardware, then the whole site as the console's health page
 * judges it, and finally makes a test payment. It leaves no file behind.
 */
public final class SiteCheck {
  private static final long FOLLOW_MILLIS = 2_000;
  private static final int FILES_NAMED_MAX = 5;
  private static final DateTimeFormatter CLOCK =
      DateTimeFormatter.ofPattern("HH:mm:ss 'on' uuuu-MM-dd (VV)", Locale.ROOT);

  /** The findings in the order in which to fix them, and the health that most of them come from. */
  public record Result(List<Finding> findings, SiteHealth health) {}

  private final LinuxHost host;
  private final MachineManifest manifest;
  private final Duration timeout;
  private final List<Finding> findings = new ArrayList<>();

  /**
   * @param timeout how long to wait for the authorities
   */
  public SiteCheck(LinuxHost host, Duration timeout) throws IOException {
    this.host = host;
    this.timeout = timeout;
    manifest = MachineManifest.read(host.data());
  }

  /**
   * Runs all checks, once.
   *
   * @param isInstalled false for an unpacked bundle, which has no units
   * @param roots a PEM file of the roots that phones trust; null for the public ones
   */
  public Result run(boolean isInstalled, @Nullable Path roots)
      throws IOException, OperatorException, CommandFailure {
    findings.add(isInstalled ? units() : Finding.untried("units", "an unpacked bundle has none"));
    if (isInstalled) {
      findings.add(files());
      findings.addAll(new HardwareCheck(host, manifest).run());
      CertificateRenewal renewal = new CertificateRenewal(host, manifest);
      if (renewal.applies()) {
        findings.add(renewal.check());
      }
    }
    WitnessGroup group = WitnessGroup.read(host.data());
    for (Service service : manifest.machine().services()) {
      checkMeshKey(service);
      if (service.command().equals("web")) {
        checkWebNode(service, roots);
      } else if (service.command().equals("gateway") && group != null) {
        checkWriter(group, service);
      }
    }

    SiteServices site = SiteServices.read(host.data().resolve(SiteServices.FILE));
    Path committeeFile = manifest.machine().services().getFirst().committeeFile(host.data());
    MachineManifest.Network network = manifest.network();
    ClientOptions options =
        ClientOptions.ofThisMachine()
            .withInterface(network.link() == Link.MESH ? network.networkInterface() : null)
            .withMeshKeys(NetworkOptions.meshKeys(committeeFile));
    FlowSettings settings =
        FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MICROSECONDS.convert(timeout));
    Committee committee = CommitteeFiles.readCommittee(committeeFile);
    List<AuthorityHealthReport> authorities =
        committee.members().stream()
            .map(
                each -> new AuthorityHealthReport(each, false, Readiness.UNKNOWN, Page.NONE.json()))
            .toList();
    try {
      Committee newest = NewestCommittee.fetch(committee, options, FOLLOW_MILLIS);
      authorities = AuthorityHealthReport.survey(newest, options, settings);
      committee = newest;
    } catch (IOException e) {
      findings.add(
          Finding.error(
              "network", "this machine cannot use its network: " + FailureText.describe(e)));
    }
    var pages =
        SiteServices.statusPages(
            site.services(), Credentials.NONE.orTokenOf(options.meshKeys()), null);
    SiteHealth health = new SiteHealth(pages, committee, authorities, Instant.now());
    for (Finding otherwise : findingsWithoutProblems(health, group)) {
      List<Finding> problems =
          health.problems().stream()
              .map(SiteProblem::toFinding)
              .filter(each -> each.check().equals(otherwise.check()))
              .toList();
      findings.addAll(problems.isEmpty() ? List.of(otherwise) : problems);
    }
    SiteUpgrade.check(pages).ifPresent(findings::add);
    SigningKey key = site.testKey();
    if (key == null) {
      findings.add(
          Finding.untried(
              TestPayment.CHECK,
              "only the desk's machine can make it; run this check on " + deskMachine()));
    } else if (health.canPay()) {
      findings.add(TestPayment.run(key, committee, options, settings));
    } else {
      findings.add(Finding.untried(TestPayment.CHECK, "it needs a quorum"));
    }
    return new Result(List.copyOf(findings), health);
  }

  Finding units() throws IOException {
    List<String> units = new SystemSettings(manifest).units();
    List<String> stopped = new ArrayList<>();
    for (String unit : units) {
      // systemctl(1): is-active returns 0 only for an active unit.
      if (host.programs().run(List.of("systemctl", "is-active", "--quiet", unit)).code() != 0) {
        stopped.add(unit);
      }
    }
    return stopped.isEmpty()
        ? Finding.ok("units", "all %d on %s are active".formatted(units.size(), manifest.name()))
        : Finding.error(
            "units",
            "not active: %s; see \"journalctl -e -u %s\", or install the bundle again"
                .formatted(String.join(", ", stopped), stopped.getFirst()));
  }

  private Finding files() throws IOException {
    List<Path> foreign = host.foreignFiles(manifest);
    return foreign.isEmpty()
        ? Finding.ok("files", "the services own all of theirs")
        : Finding.error(
            "files",
            "the services may be unable to use files of another user (%d in all): %s; run \"sudo chown -R %s: %s\""
                .formatted(
                    foreign.size(),
                    foreign.stream()
                        .limit(FILES_NAMED_MAX)
                        .map(Path::toString)
                        .collect(Collectors.joining(", ")),
                    host.user(),
                    host.data()));
  }

  /** Every service of a site has one. */
  private void checkMeshKey(Service service) {
    Path file = host.data().resolve(service.directory()).resolve(MeshKeyFile.NAME);
    try {
      var _ = MeshKeyFile.read(file);
    } catch (IOException e) {
      findings.add(
          Finding.error(
              "secrets",
              FailureText.unreadable(file, "mesh key", e)
                  + "; copy it from another service's directory"));
    }
  }

  private void checkWebNode(Service service, @Nullable Path roots) throws IOException {
    try {
      WebCheck.localFindings(WebConfig.read(host.data().resolve(service.settingsFile())), roots)
          .stream()
          // The site's health reports an expiry for all web nodes, but not a certificate from the
          // future.
          .filter(each -> !each.check().equals("expiry") || each.result() == Finding.Result.ERROR)
          .forEach(findings::add);
    } catch (OperatorException e) {
      findings.add(Finding.error("settings", FailureText.describe(e)));
    }
  }

  /** A gateway that the log refuses does not run, so it cannot say why. */
  private void checkWriter(WitnessGroup group, Service gateway) throws IOException {
    Path wallet = gateway.wallet(host.data());
    if (Files.exists(LedgerFile.replacedMarkerBeside(wallet))) {
      findings.addFirst(Finding.error("writer", WriterRefusal.REPLACED.message()));
      return;
    }
    long writer = LedgerFile.readWriter(LedgerFile.writerFileBeside(wallet));
    new WitnessClient(group)
        .copies().stream()
            .flatMap(each -> Stream.ofNullable(each.state()))
            .max(Comparator.comparingLong(LogState::index))
            .flatMap(state -> Optional.ofNullable(state.refusalOf(writer)))
            .ifPresent(refusal -> findings.add(Finding.error("writer", refusal.message())));
  }

  /** Returns what each check of the site's health says if it has no problem. */
  private List<Finding> findingsWithoutProblems(SiteHealth health, @Nullable WitnessGroup group) {
    List<Finding> checks = new ArrayList<>();
    checks.add(
        Finding.ok(
            "machines", "all services answer on " + String.join(", ", health.machineNames())));
    checks.add(
        health.isFaultTolerant()
            ? Finding.ok(
                "quorum",
                "payments continue if %d more of the authorities' machines fail%s"
                    .formatted(
                        health.failuresTolerated(), health.failuresTolerated() == 1 ? "s" : ""))
            : Finding.warning(
                "quorum",
                "this site is not fault tolerant: one machine's failure stops all payments"));
    checks.add(
        Finding.ok(
            "clocks",
            "those that answer agree within %d s; check that it is now %s"
                .formatted(
                    SiteHealth.CLOCK_SECONDS_MAX, CLOCK.format(Instant.now().atZone(timeZone())))));
    Instant expiry = health.certificateExpiry();
    checks.add(
        expiry == null
            ? Finding.untried("expiry", "no web node that answers serves HTTPS")
            : Finding.ok("expiry", "the certificate is valid until " + expiry));
    String needsGateway = "it needs the gateway and the web node on " + deskMachine();
    boolean isServing = health.isGatewayServing();
    checks.add(
        isServing
            ? Finding.ok("links", "each web node that answers reaches the gateway")
            : Finding.untried("links", needsGateway));
    checks.add(
        isServing
            ? Finding.ok("ledger", "it is up to date with the authorities")
            : Finding.untried("ledger", needsGateway));
    Long copies = health.ledgerCopies();
    if (group != null) {
      checks.add(
          copies == null
              ? Finding.untried("copies", needsGateway)
              : Finding.ok("copies", "%d machines have the whole ledger".formatted(copies)));
    }
    Long minutes = health.backupAgeMinutes();
    checks.add(
        minutes == null
            ? Finding.untried("backup", "it needs the web node on " + deskMachine())
            : Finding.ok("backup", "the last one is %d min old".formatted(minutes)));
    return checks;
  }

  /** Only the gateway's machine has the event's time zone. The others use their own. */
  private ZoneId timeZone() {
    try {
      Path settings = host.data().resolve(SiteBackup.gatewayOf(manifest).settingsFile());
      GatewayConfig.Site site = GatewayConfig.read(settings).site();
      return site == null ? ZoneId.systemDefault() : SitePlan.read(site.plan()).timeZone();
    } catch (OperatorException | IOException | IllegalArgumentException _) {
      // A gateway reports its own files, and the printed time names its zone.
      return ZoneId.systemDefault();
    }
  }

  private String deskMachine() {
    return manifest.machines().stream()
        .filter(each -> each.has(Role.DESK))
        .map(MachineManifest.Machine::name)
        .findFirst()
        .orElse("the desk's machine");
  }
}
