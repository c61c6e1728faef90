package io.meshpay.site.web;

import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.site.console.ConsoleApi;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.desk.DeskApi;
import io.meshpay.site.desk.DeskFiles;
import io.meshpay.site.desk.GatewayClient;
import io.meshpay.site.forwarding.Forwarder;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.LoginApi;
import io.meshpay.site.forwarding.StallFollower;
import io.meshpay.site.forwarding.VisitorApi;
import io.meshpay.site.health.ClockSetter;
import io.meshpay.site.health.DeskNodeHealth;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.site.PublishedStalls;
import io.meshpay.web.site.WebNodeSite;
import io.meshpay.web.site.WebNodeSite.Api;
import io.meshpay.web.site.WebNodeSite.Host;
import io.meshpay.web.status.WebMetrics.Outcome;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Assembles the APIs of the cash desk, the console, the tills and the cards in a web node. */
final class SiteApis {
  private final Host host;
  private final WebConfig config;
  private final ShutdownSteps shutdown;
  private final List<Api> apis = new ArrayList<>();
  private @Nullable LoginApi desk;
  private @Nullable DeskNodeHealth health;
  private @Nullable StallFollower stalls;

  SiteApis(Host host, ShutdownSteps shutdown) {
    this.host = host;
    this.config = host.config();
    this.shutdown = shutdown;
  }

  WebNodeSite open() throws OperatorException, IOException {
    if (config.desk() != null) {
      openDesk(config.desk());
    }
    if (config.gateway() != null) {
      openTills(config.gateway());
      URI remoteDesk = config.gateway().desk();
      if (remoteDesk != null && config.desk() == null) {
        forwardStaff(GatewayConnection.openToDesk(config.gateway(), remoteDesk));
      }
    }
    return new WebNodeSite(
        apis, stalls == null ? () -> PublishedStalls.NONE : stalls::current, this::statusPage);
  }

  private void openDesk(WebConfig.Desk settings) throws OperatorException {
    GatewayClient gateway = GatewayClient.open(Objects.requireNonNull(config.deskGateway()));
    shutdown.add("desk's gateway", _ -> gateway.close());
    DeskFiles files =
        new DeskFiles(config.directory(), () -> host.relay().get().committee(), gateway);
    LoginApi opened = DeskApi.open(settings, files, gateway.connection(), host.registry());
    desk = opened;
    shutdown.add("desk", _ -> opened.close());
    if (config.hasOpenDesk()) {
      apis.add(new Api("/api/desk/", Outcome.DESK, opened::serve));
    }
    InstantSource clock = InstantSource.system();
    DeskNodeHealth watch =
        new DeskNodeHealth(
            settings,
            config.readMeshKeys(),
            () -> {
              files.handOver();
              return gateway.call(new DeskNodeRequest.Missing()).topUps();
            },
            clock);
    health = watch;
    shutdown.add("site health", _ -> watch.close());

    ConsoleApi console =
        new ConsoleApi(
            config.directory(),
            gateway.connection(),
            settings.tokenFile(),
            files,
            () -> watch.assess(host.relay().get(), statusWithReport(watch)),
            new ClockSetter(Path.of(ClockSetter.LOCAL_SOCKET), watch::otherClocks, clock),
            host.registry());
    shutdown.add("console", _ -> console.close());
    apis.add(new Api("/api/console/", Outcome.CONSOLE, console::serve));
  }

  /** The logins and the API token that can issue money stay on the desk's machine. */
  private void forwardStaff(GatewayConnection node) {
    shutdown.add("desk's node", _ -> node.close());
    LoginApi cashiers = DeskApi.remote(node, host.registry());
    shutdown.add("desk", _ -> cashiers.close());
    apis.add(new Api("/api/desk/", Outcome.DESK, cashiers::serve));
    LoginApi console = ConsoleApi.remote(node, host.registry());
    shutdown.add("console", _ -> console.close());
    apis.add(new Api("/api/console/", Outcome.CONSOLE, console::serve));
  }

  private void openTills(WebConfig.Gateway settings) throws OperatorException {
    GatewayConnection gateway = GatewayConnection.open(settings);
    shutdown.add("gateway", _ -> gateway.close());
    StallFollower follower = StallFollower.start(gateway, config.siteStallsFile());
    stalls = follower;
    shutdown.add("stall names", _ -> follower.close());
    LoginApi tills = LoginApi.ofTills(gateway, host.registry());
    shutdown.add("tills", _ -> tills.close());
    apis.add(new Api("/api/till/", Outcome.TILL, tills::serve));
    Forwarder visitors = new Forwarder(gateway, "till");
    openVisitors("card", Outcome.CARD, visitors, "history", "move", "payout", "donate", "redirect");
    openVisitors("wallet", Outcome.WALLET, visitors, "withdrawals", "redirect");
  }

  private void openVisitors(String name, Outcome outcome, Forwarder gateway, String... operations) {
    VisitorApi api = new VisitorApi(name, List.of(operations), gateway, host.registry());
    shutdown.add(name + " holders", _ -> api.close());
    apis.add(new Api("/api/" + name + "/", outcome, api::serve));
  }

  private CompletableFuture<ObjectNode> statusPage() {
    return health == null || Objects.requireNonNull(config.desk()).console() == null
        ? CompletableFuture.completedFuture(status())
        : statusWithReport(health);
  }

  private CompletableFuture<ObjectNode> statusWithReport(DeskNodeHealth watch) {
    ObjectNode json = status();
    return watch.report().thenApply(report -> json.set(DeskNodeHealth.STATUS_FIELD, report));
  }

  private ObjectNode status() {
    ObjectNode json = host.status().get();
    String deskProblem = desk == null ? null : desk.problem();
    if (deskProblem != null) {
      json.put("deskProblem", deskProblem);
    }
    String gatewayProblem = stalls == null ? null : stalls.problem();
    if (gatewayProblem != null) {
      json.put("gatewayProblem", gatewayProblem);
    }
    return json;
  }
}
