package io.meshpay.site.setup.build;

import static io.meshpay.site.setup.bundle.MachineManifest.Policy.ONCE;
import static io.meshpay.site.setup.bundle.MachineManifest.Policy.REPLACE;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.config.ApiScope;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.http.TrustedProxies;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.PlannedStall;
import io.meshpay.site.accounts.plan.SitePlan.PlannedTerminal;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.console.Organiser;
import io.meshpay.site.console.OrganiserFile;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.desk.CashierFile;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.print.Logo;
import io.meshpay.site.setup.build.Logins.Credential;
import io.meshpay.site.setup.build.SiteLayout.Port;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Policy;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.setup.plan.SiteFile.MachineEntry;
import io.meshpay.site.setup.plan.SiteFile.StallEntry;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebConfig.Listener;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts together the bundle of one machine, with only the secrets that its roles need. */
final class BundleAssembler {
  /** Tables for some thousand frequent payers; an event makes a few payments a second. */
  private static final long VERIFIER_TABLE_BYTES = 8 << 20;

  private static final int SEGMENT_BYTES = 8 << 20;

  /** Bounds the journal that a slow machine replays after a power cut. */
  private static final long SNAPSHOT_BYTES = 32 << 20;

  private static final String PLAN_FILE = "site-plan.json";

  private final SiteLayout layout;
  private final SiteFile site;
  private final Map<String, String> keys;
  private final Logins logins;
  private final MachineEntry machine;
  private final Bundle.Builder files = new Bundle.Builder();

  BundleAssembler(
      SiteLayout layout, Map<String, String> keys, Logins logins, MachineEntry machine) {
    this.layout = layout;
    this.site = layout.site();
    this.keys = keys;
    this.logins = logins;
    this.machine = machine;
  }

  Bundle assemble() throws IOException {
    // Only the desk, which can issue money anyway, gets the key of the test account.
    String testSeed = machine.has(Role.DESK) ? key(KeyDirectory.TEST_SEED).strip() : null;
    files.add(SiteServices.FILE, REPLACE, services(testSeed));
    if (machine.has(Role.AUTHORITY) || machine.has(Role.GATEWAY)) {
      copyKey(Path.of(""), MachineManifest.WITNESS_KEY_FILE, ONCE);
    }
    if (site.network().link() == Link.MESH) {
      copyKey(Path.of(""), MachineManifest.MESH_PASSWORD_FILE, ONCE);
    }
    if (machine.has(Role.AUTHORITY)) {
      addAuthority(Path.of(layout.authorityDirectory(machine)));
    }
    if (machine.has(Role.GATEWAY)) {
      addGateway(Path.of(SiteLayout.GATEWAY_DIRECTORY));
      Logo logo = site.event().logo();
      if (logo != null) {
        files.add(CardIssuer.LOGO_FILE, REPLACE, logo.content());
      }
    }
    if (machine.has(Role.ACCESS_POINT)) {
      addWebNode(Path.of(layout.webDirectory(machine)));
    }
    return files.build(layout.manifest(machine, key(KeyDirectory.SITE_ID).strip()));
  }

  private void addAuthority(Path directory) {
    // Only the first members have a key here. A later one generates its own, in "site replace".
    if (layout.record().authorities().contains(machine.name())) {
      add(directory, CommitteeLayout.AUTHORITY_KEY, ONCE, key(directory + ".key"));
    }
    AuthorityAddresses place = layout.authorityAddresses(machine, layout.meshInterface(machine));
    AuthorityTuning tuning = AuthorityTuning.DEFAULT;
    JournalConfig journal = tuning.journal();
    AuthorityConfig config =
        new AuthorityConfig(
            directory.toString(),
            addMembership(directory),
            copyKey(directory, KeyDirectory.GENESIS, ONCE),
            directory.resolve(CommitteeLayout.AUTHORITY_KEY),
            directory.resolve(CommitteeLayout.AUTHORITY_DATA),
            tuning.mesh(place),
            tuning.http(place.httpHost(), place.httpPort()),
            new JournalConfig(
                journal.sync(), false, SEGMENT_BYTES, journal.snapshotSeconds(), SNAPSHOT_BYTES),
            tuning.limits(0),
            new AuthorityConfig.Verifier(tuning.verifierName(), VERIFIER_TABLE_BYTES));
    add(directory, CommitteeLayout.AUTHORITY_CONFIG, REPLACE, config.toToml(directory));
  }

  private void addGateway(Path directory) {
    Listener http = layout.listener(machine, Port.GATEWAY_HTTP);
    Listener tls = layout.listener(machine, Port.GATEWAY_TLS);
    GatewayConfig config =
        new GatewayConfig(
            copyKey(directory, CommitteeLayout.GATEWAY_WALLET, ONCE),
            addMembership(directory),
            null,
            new GatewayConfig.Books(
                directory.resolve(CommitteeLayout.GATEWAY_LEDGER).toString(), null, null),
            new GatewayConfig.Http(
                http.host(),
                http.port(),
                copyKey(directory, KeyDirectory.API_TOKEN, REPLACE),
                Map.of(
                    ApiScope.TILL, copyKey(directory, KeyDirectory.TILL_TOKEN, REPLACE),
                    ApiScope.CONSOLE, copyKey(directory, KeyDirectory.CONSOLE_TOKEN, REPLACE)),
                new GatewayConfig.Tls(
                    tls.host(),
                    tls.port(),
                    copyKey(directory, KeyDirectory.GATEWAY_IDENTITY, REPLACE))),
            new GatewayConfig.Mesh(null, TransportChoice.AUTO, layout.meshInterface(machine)),
            new GatewayConfig.Site(
                add(directory, PLAN_FILE, REPLACE, plan().toJson()),
                copyKey(directory, KeyDirectory.SITE_SECRET, ONCE)));
    add(directory, CommitteeLayout.GATEWAY_CONFIG, REPLACE, config.toToml(directory));
  }

  private SitePlan plan() {
    return new SitePlan(
        site.event().name(),
        site.event().token().symbol(),
        site.event().timeZone(),
        site.event().businessDayStart(),
        site.organiser().name(),
        site.organiser().iban(),
        CustodialKeys.parse(key(KeyDirectory.SITE_SECRET)).fingerprint(),
        site.stalls().stream().map(this::planned).toList(),
        site.cards(),
        site.event().balanceCapUnits(),
        site.organiser().details(),
        site.organiser().hasCardTerminal(),
        site.event().feeOnTips(),
        site.refunds());
  }

  private PlannedStall planned(StallEntry stall) {
    List<PlannedTerminal> tills = new ArrayList<>();
    for (int number = 1; number <= stall.tills(); number++) {
      Credential login = logins.till(stall.id(), number);
      tills.add(
          new PlannedTerminal(
              "Till " + number, CustodialKeys.loginHash(login.code()), login.pin()));
    }
    return new PlannedStall(stall.id(), stall.settings(), stall.products(), tills);
  }

  private void addWebNode(Path directory) throws IOException {
    PemFiles tls = site.web().tls();
    Path tillToken = copyKey(directory, KeyDirectory.TILL_TOKEN, REPLACE);
    boolean isLocal = machine.has(Role.GATEWAY);
    URI gateway =
        URI.create(
            isLocal
                ? layout.origin("http", machine, Port.GATEWAY_HTTP)
                : layout.origin("https", layout.gateway(), Port.GATEWAY_TLS));
    WebConfig config =
        new WebConfig(
            directory,
            site.event().name(),
            addMembership(directory),
            URI.create(layout.url(machine)),
            /* isDemo= */ tls == null,
            layout.pages(machine),
            TrustedProxies.NONE,
            tls == null ? null : layout.redirectPort(),
            tls == null
                ? null
                : new PemFiles(
                    copyFile(directory, "fullchain.pem", tls.certificate()),
                    copyFile(directory, "privkey.pem", tls.key())),
            layout.listener(machine, Port.WEB_STATUS),
            new WebConfig.Mesh(TransportChoice.AUTO, layout.meshInterface(machine), null),
            WebConfig.Limits.DEFAULT,
            WebConfig.Reads.OWNER,
            machine.has(Role.DESK) ? addDesk(directory, gateway) : null,
            new WebConfig.Gateway(
                gateway,
                tillToken,
                isLocal ? null : copyKey(directory, KeyDirectory.GATEWAY_CERTIFICATE, REPLACE),
                isLocal
                    ? null
                    : URI.create(layout.origin("https", layout.gateway(), Port.WEB_STAFF))),
            /* isRefundsOnly= */ false);
    add(directory, "web.toml", REPLACE, config.toToml());
  }

  private WebConfig.Desk addDesk(Path directory, URI gateway) {
    Token token = site.event().token();
    List<CashierLogin> cashiers = new ArrayList<>();
    for (SiteFile.CashierEntry each : site.cashiers()) {
      String hash = LoginCodes.hash(logins.cashier(each.name()).code());
      cashiers.add(new CashierLogin(each.name(), token.symbol(), each.limitUnits(), hash));
    }
    List<Organiser> organisers = new ArrayList<>();
    for (String name : site.organiser().allLogins()) {
      String hash = LoginCodes.hash(logins.organiser(name).code());
      organisers.add(new Organiser(name, hash, site.organiser().readOnlyLogins().contains(name)));
    }
    add(directory, CashierFile.PLANNED, REPLACE, CashierFile.json(token, cashiers));
    add(directory, OrganiserFile.NAME, REPLACE, OrganiserFile.toJson(organisers));
    return new WebConfig.Desk(
        gateway,
        copyKey(directory, KeyDirectory.CONSOLE_TOKEN, REPLACE),
        token.format(site.event().balanceCapUnits()),
        null,
        new WebConfig.Console(
            add(directory, SiteServices.FILE, REPLACE, services(null)),
            Path.of("backup-status.json")),
        null,
        site.namesWith(Role.ACCESS_POINT).size() == 1
            ? null
            : new WebConfig.StaffListener(
                layout.listener(machine, Port.WEB_STAFF),
                copyKey(directory, KeyDirectory.GATEWAY_IDENTITY, REPLACE)));
  }

  private String services(@Nullable String testSeed) {
    List<SiteServices.Service> services = new ArrayList<>();
    for (MachineEntry each : layout.machines()) {
      services.addAll(layout.describe(each).monitoredServices());
    }
    return new SiteServices(services, testSeed).toJson();
  }

  /** Adds the mesh key and the committee file, which a service updates after a committee change. */
  private Path addMembership(Path directory) {
    copyKey(directory, KeyDirectory.MESH_KEY, ONCE);
    return copyKey(directory, KeyDirectory.COMMITTEE, ONCE);
  }

  private Path copyKey(Path directory, String name, Policy policy) {
    return add(directory, name, policy, key(name));
  }

  private Path copyFile(Path directory, String name, Path source) throws IOException {
    files.add(directory.resolve(name).toString(), REPLACE, Files.readAllBytes(source));
    return directory.resolve(name);
  }

  private Path add(Path directory, String name, Policy policy, String text) {
    files.add(directory.resolve(name).toString(), policy, text);
    return directory.resolve(name);
  }

  private String key(String name) {
    return Objects.requireNonNull(keys.get(name), name);
  }
}
