package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.status.AuthorityInfo;
import io.meshpay.authority.status.PerformanceFallbacks;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.file.LastBackup;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The components that an authority runs during one epoch. */
public abstract class Assembly {
  /** The event loops and the telemetry, with which later components register. */
  protected record Base(MeshVertx mesh, PrometheusMeterRegistry registry, Telemetry telemetry) {}

  protected final int cores = Runtime.getRuntime().availableProcessors();
  protected final EpochContext context;
  protected final Membership membership;
  protected final ShutdownSteps steps;

  /** The bound TCP and UDP port, or 0 before binding. */
  protected volatile int meshPort;

  /** The bound HTTP port, or 0 before binding. */
  protected volatile int httpPort;

  /** Null until it is open. */
  protected volatile @Nullable MeshNetwork network;

  protected Assembly(EpochContext context, Membership membership) {
    this.context = context;
    this.membership = membership;
    steps = context.shutdownSteps();
  }

  /**
   * Opens all components. The authority is serving requests when this method returns.
   *
   * @throws OperatorException if a component cannot be opened; the caller must close those already
   *     opened
   */
  public abstract void open() throws OperatorException, InterruptedException;

  /** Stops voting at once, after a bug or a hardware failure. */
  public abstract void halt();

  /** Locks the configured data directory, which contains those of all epochs. */
  protected final void lockRoot() throws OperatorException {
    DirectoryLock root = DataDirectory.lockRoot(context.config().data());
    steps.add("data directory of all epochs", _ -> root.close());
  }

  /** Serves health, status and metrics until Vert.x is closed, also while a ledger loads. */
  protected final void serveHttp(Base base) throws OperatorException, InterruptedException {
    Telemetry telemetry = base.telemetry();
    StatusPages pages = new StatusPages(telemetry::health, telemetry::status, telemetry::metrics);
    AuthorityConfig.Http http = context.config().http();
    httpPort =
        NodeHttpServer.forStatus(base.mesh().vertx(), pages)
            .protect(
                http.access(), NetworkComponent.readMeshKeys(context.config()), base.registry())
            .listen(http.host(), http.port());
  }

  /** Starts to ask the other members whether they would vote. */
  protected final ReadinessPoller pollMembers(
      Telemetry telemetry, MeshNetwork network, MeshSecurity security) {
    ReadinessPoller poller =
        new ReadinessPoller(
                security.committee(),
                new ReadinessPoller.Self(telemetry.info().index(), telemetry::readiness),
                network,
                security.mesh(),
                context.config().mesh().networkInterface())
            .logChanges();
    steps.add("readiness polls", _ -> poller.close());
    telemetry.add(poller);
    return poller;
  }

  /**
   * Starts Vert.x and the telemetry.
   *
   * @param index the authority's index in the committee, or -1 if it is standby or retired
   * @param key null if it is retired
   */
  protected final Base openBase(Committee committee, int index, @Nullable PublicKey key)
      throws OperatorException {
    AuthorityConfig config = context.config();
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    MeshVertx mesh = NetworkComponent.openVertx(config.mesh(), registry, cores);
    steps.add("Vert.x", millis -> VertxFutures.await(mesh.close(), millis));
    AuthorityInfo facts =
        new AuthorityInfo(
            config.name(),
            BuildVersion.number(),
            committee.epoch(),
            committee.id(),
            index,
            key,
            mesh.transport().transport().text(),
            context.verifier(),
            SigningKey.implementation(),
            config.journal().sync(),
            config.limits().accountsMax(),
            power(committee, index),
            PerformanceFallbacks.of(config, mesh.transport()));
    facts.fallbacks().forEach(Authority.LOG::warn);
    String endpoint = NetworkComponent.text(config.mesh(), config.mesh().port());
    long startedNanos = context.startedNanos();
    LongSupplier uptimeSeconds =
        () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
    Telemetry telemetry =
        new Telemetry(
            mesh.vertx(),
            registry,
            context.serviceState(),
            context.changeProgress(),
            facts,
            context.formats()::level,
            config.data(),
            endpoint,
            uptimeSeconds);
    steps.add("metrics", _ -> telemetry.close());
    LastBackup.register(registry, config.data());
    return new Base(mesh, registry, telemetry);
  }

  private static AuthorityInfo.VotingPower power(Committee committee, int index) {
    return new AuthorityInfo.VotingPower(
        index < 0 ? 0 : committee.members().get(index).votingPower(),
        committee.totalPower(),
        committee.quorum());
  }
}
