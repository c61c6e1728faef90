package io.meshpay.gateway.service;

import io.meshpay.client.MeshPay;
import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.config.ApiScope;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.config.GatewayConfig.Http;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.CreditWorker;
import io.meshpay.gateway.credit.IssuerAccount;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.http.ApiTokens;
import io.meshpay.gateway.http.HttpApi;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.GatewaySiteProvider;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.status.GatewayHealthMonitor;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.gateway.status.GatewayState;
import io.meshpay.gateway.status.GatewayTelemetry;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.PayoutDetailsLog;
import io.meshpay.gateway.withdrawal.WithdrawalSubsystem;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.CommitteeReadiness;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.LastBackup;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ProcessMetrics;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.crypto.SigningKey;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running gateway server, which pays credits, settles withdrawals and serves HTTP. Internal
 * components start before the servers that use them. They stop in reverse order, so that accepted
 * requests still get a response.
 */
public final class RunningGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningGateway.class);
  private static final long CLOSE_MILLIS = 12_000;

  /**
   * The resources that a gateway uses. The caller remains responsible for closing them.
   *
   * @param committee the committee at the start
   * @param store receives later committees
   * @param key the wallet's key
   * @param options the client options for reaching the committee
   * @param site null if this gateway has no custodial accounts
   */
  public record Dependencies(
      Committee committee,
      CommitteeStore store,
      MeshPay wallet,
      Path walletFile,
      SigningKey key,
      PrimaryLedger ledger,
      Supplier<LedgerCopies> copies,
      RollbackMarker marker,
      PayoutDetailsLog detailsLog,
      ClientOptions options,
      PrometheusMeterRegistry registry,
      @Nullable GatewaySite site) {
    GatewayMember self() {
      return committee.gateways().get(index());
    }

    /** Returns the position among the gateways, which is the same in every epoch. */
    int index() {
      return committee.issuers().indexOf(key.publicKey());
    }
  }

  /**
   * The addresses that a gateway listens on.
   *
   * @param http null to disable HTTP
   * @param withdrawals gives the address for withdrawals in an epoch, or null to accept none
   */
  public record Listeners(@Nullable Http http, ApiTokens tokens, WithdrawalAddresses withdrawals) {}

  private final Dependencies dependencies;
  private final ShutdownSteps shutdown = new ShutdownSteps();
  private int httpPort;
  private @Nullable EpochListener listener;

  /** Completes with a message for the operator. */
  private final CompletableFuture<String> revoked = new CompletableFuture<>();

  private RunningGateway(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /**
   * Starts a gateway, which is serving when this method returns.
   *
   * @throws OperatorException if the start fails; everything opened so far is closed
   */
  public static RunningGateway start(Dependencies dependencies, Listeners listeners)
      throws OperatorException, IOException, InterruptedException, LedgerException {
    RunningGateway gateway = new RunningGateway(dependencies);
    boolean isOpen = false;
    try {
      gateway.open(listeners);
      isOpen = true;
      return gateway;
    } finally {
      if (!isOpen) {
        gateway.close();
      }
    }
  }

  private void open(Listeners listeners)
      throws OperatorException, IOException, InterruptedException, LedgerException {
    Committee committee = dependencies.committee();
    PrometheusMeterRegistry registry = dependencies.registry();
    PrimaryLedger ledger = dependencies.ledger();
    GatewayMetrics metrics = new GatewayMetrics(registry, committee);
    ProcessMetrics process = new ProcessMetrics(registry);
    shutdown.add("metrics", _ -> process.close());
    MeshVertx mesh = openVertx();
    shutdown.add("Vert.x", millis -> VertxFutures.await(mesh.close(), millis));
    CommitteeClient client = CommitteeClient.open(committee, dependencies.options());
    shutdown.add("client", _ -> client.close());
    client.saveCommitteesTo(dependencies.store());
    client.onCommitteeChange(metrics::addTokens);
    MeshReceipts receipts = MeshReceipts.of(calls(client));
    WithdrawalSubsystem withdrawalModule =
        new WithdrawalSubsystem(
            mesh,
            client::committee,
            dependencies.key(),
            ledger.withdrawals(),
            dependencies.detailsLog(),
            receipts,
            metrics);
    shutdown.add("withdrawals", _ -> withdrawalModule.close());

    LedgerGuard guard =
        new LedgerGuard(
            ledger,
            new MeshAccountReader(calls(client)),
            dependencies.marker(),
            dependencies.wallet().address(),
            System::nanoTime);
    CreditWorker worker =
        CreditWorker.start(
            new CreditIssuer(
                ledger, IssuerAccount.of(dependencies.wallet()), client::committee, guard),
            withdrawalModule::deliverReceipts,
            metrics);
    shutdown.add("credits", _ -> worker.close());
    ClientCalls probeCalls = calls(client);
    GatewayHealthMonitor monitor =
        GatewayHealthMonitor.start(
            ledger,
            () -> probeQuorum(probeCalls),
            state -> {
              if (state == GatewayState.SERVING) {
                worker.booked(); // Other processes may have booked credits during the outage.
              }
            });
    shutdown.add("watch", _ -> monitor.close());
    ReadinessPoller members =
        new ReadinessPoller(
                committee,
                ReadinessPoller.Self.NONE,
                new MeshNetwork(mesh, 1),
                dependencies.options().meshKeys(),
                dependencies.options().interfaceName())
            .logChanges();
    shutdown.add("readiness polls", _ -> members.close());
    client.onCommitteeChange(members::follow);
    client.execute(() -> members.follow(client.committee()));
    Supplier<GatewayHealthMonitor.Health> view = () -> view(monitor, worker, members.view());
    metrics.add(dependencies.self().name(), view);
    metrics.addCopies(dependencies.copies());
    FormatLevel formatLevel = LedgerSchema.levelOf(ledger);
    FormatLevel.register(registry, () -> formatLevel);
    LastBackup.register(registry, dependencies.walletFile().resolveSibling(""));

    EpochListener opened =
        new EpochListener(dependencies, withdrawalModule, listeners.withdrawals(), revoked);
    listener = opened;
    shutdown.add("listener", _ -> opened.close());
    opened.start(client);

    SiteOperations site = startSite(client, worker, listeners.tokens());
    Http http = listeners.http();
    if (http != null) {
      GatewayTelemetry telemetry =
          new GatewayTelemetry(
              mesh.vertx(),
              registry,
              () ->
                  new GatewayTelemetry.Identity(
                      dependencies.self().name(),
                      client.committee(),
                      dependencies.wallet().address(),
                      opened.endpoint(),
                      formatLevel),
              view,
              worker::problem,
              dependencies.copies());
      HttpApi api =
          new HttpApi(
              mesh.vertx(),
              client::committee,
              ledger,
              worker,
              site,
              telemetry.pages(),
              metrics,
              listeners.tokens());
      shutdown.add("HTTP", _ -> api.close());
      GatewayConfig.Status status = http.status();
      MeshKeys meshKeys = dependencies.options().meshKeys();
      api.admitToPages((status == null ? StatusAccess.OPEN : status.access()).readers(meshKeys));
      httpPort = api.open(http.host(), http.port());
      if (http.tls() != null) {
        LOG.info("web nodes are served over TLS on port {}", api.openTls(http.tls()));
      }
      if (status != null) {
        // It stops with Vert.x, so probes get an answer throughout the shutdown.
        int port =
            NodeHttpServer.forStatus(mesh.vertx(), telemetry.pages())
                .protect(status.access(), meshKeys, registry)
                .listen(status.host(), status.port());
        LOG.info("the status pages are also served on port {}", port);
      }
    }
    LOG.info("{} has started: MeshPay {}", dependencies.self().name(), BuildVersion.number());
  }

  /** Chooses where to accept withdrawals in an epoch. */
  @FunctionalInterface
  public interface WithdrawalAddresses {
    /** Returns null to accept none. */
    @Nullable Endpoint in(Committee committee) throws OperatorException;
  }

  private SiteOperations startSite(CommitteeClient client, CreditWorker worker, ApiTokens tokens)
      throws OperatorException, IOException, LedgerException {
    GatewaySite.Host host =
        new GatewaySite.Host(
            dependencies.key(),
            dependencies.ledger(),
            dependencies.marker(),
            client,
            dependencies.options(),
            new WorkerCheck(worker),
            worker::booked);
    GatewaySite site = dependencies.site();
    if (site != null) {
      return site.start(host, shutdown);
    }
    GatewaySiteProvider provider =
        tokens.allow(ApiScope.DESK) ? GatewaySiteProvider.find().orElse(null) : null;
    return provider == null
        ? new SiteOperations()
        : provider.startDesk(host, dependencies.walletFile());
  }

  /** A ledger that was rolled back may also have lost revocations and payouts. */
  private record WorkerCheck(CreditWorker worker) implements GatewaySite.LedgerCheck {
    @Override
    public void requireVerified() throws IOException {
      if (!worker.isLedgerVerified()) {
        String problem = worker.problem();
        throw new IOException(
            problem.isEmpty() ? "the gateway is still checking its ledger; try again" : problem);
      }
    }

    @Override
    public void requireNotBehind() throws IOException {
      if (worker.isLedgerBehind()) {
        throw new IOException(worker.problem());
      }
    }
  }

  private static GatewayHealthMonitor.Health view(
      GatewayHealthMonitor monitor, CreditWorker worker, CommitteeReadiness members) {
    GatewayHealthMonitor.Health seen = monitor.view();
    if (seen.state() != GatewayState.SERVING) {
      return seen;
    }
    if (worker.isLedgerBehind()) {
      return new GatewayHealthMonitor.Health(
          GatewayState.LEDGER_BEHIND, worker.problem(), seen.backlog());
    }
    // An authority that does not vote still answers the monitor's queries.
    return members.canPay()
        ? seen
        : new GatewayHealthMonitor.Health(
            GatewayState.NO_QUORUM,
            "too few authorities would vote: " + members.describeUnready(),
            seen.backlog());
  }

  private MeshVertx openVertx() throws NoTransportException {
    ClientOptions options = dependencies.options();
    int cores = Runtime.getRuntime().availableProcessors();
    try {
      return MeshVertx.open(
          VertxSettings.builder(dependencies.registry(), cores),
          options.transport(),
          options.interfaceName());
    } catch (TransportUnavailableException e) {
      throw new NoTransportException(e);
    }
  }

  private ClientCalls calls(CommitteeClient client) {
    return new ClientCalls(
        client,
        FlowSettings.DEFAULT,
        dependencies.options().microClock(),
        ClientCalls.ProgressDisplay.NONE);
  }

  /**
   * Queries the gateway's own account like any client, and returns why no quorum responded, or an
   * empty string.
   */
  private String probeQuorum(ClientCalls probeCalls) throws IOException {
    return switch (probeCalls.query(dependencies.key().publicKey())) {
      case QueryOutcome.Answered _ -> "";
      case QueryOutcome.NoQuorum none ->
          "only %d of the required voting power of %d responded"
              .formatted(none.answeredPower(), none.quorum());
    };
  }

  /** Returns the bound HTTP port; 0 if HTTP is disabled. */
  public int httpPort() {
    return httpPort;
  }

  /** Returns the listen address for withdrawals; null if the gateway accepts none. */
  public @Nullable Endpoint withdrawals() {
    return listener == null ? null : listener.endpoint();
  }

  /** Completes, with a message for the operator, if the committee revokes this gateway. */
  public CompletionStage<String> revoked() {
    return revoked;
  }

  @Override
  public void close() {
    LOG.info("{} is stopping", dependencies.self().name());
    if (shutdown.close(CLOSE_MILLIS)) {
      LOG.info("{} has stopped", dependencies.self().name());
    }
  }

  /** Explains that a gateway was revoked, and what its operator can still do. */
  public static String revocation(Committee committee, int gateway) {
    return ("the committee has revoked %s, so it can no longer issue money or end"
            + " withdrawals. \"meshpay gateway status\" lists which of its credits were paid and"
            + " which are owed. Give its ledger to its successor, by setting books.place in the"
            + " successor's gateway.toml: that gateway then pays what is owed, and credits nothing"
            + " twice")
        .formatted(committee.gateways().get(gateway).name());
  }
}
