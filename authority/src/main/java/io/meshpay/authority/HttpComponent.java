package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.status.AuthorityInfo;
import io.meshpay.authority.status.PerformanceFallbacks;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts an authority's HTTP server for health, status and metrics. It starts before the ledger
 * state is loaded, which can take a long time.
 */
public final class HttpComponent {
  private HttpComponent() {}

  /**
   * Creates the telemetry. Components that are opened later register with it.
   *
   * @param index the authority's index in the committee, or -1 if it is standby or retired
   * @param key null if it is retired
   */
  public static Telemetry telemetry(
      EpochContext context,
      Committee committee,
      int index,
      @Nullable PublicKey key,
      MeshVertx mesh,
      PrometheusMeterRegistry registry) {
    AuthorityConfig config = context.config();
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
    return new Telemetry(
        mesh.vertx(),
        registry,
        context.serviceState(),
        context.changeProgress(),
        facts,
        endpoint,
        uptimeSeconds);
  }

  private static AuthorityInfo.VotingPower power(Committee committee, int index) {
    return new AuthorityInfo.VotingPower(
        index < 0 ? 0 : committee.members().get(index).votingPower(),
        committee.totalPower(),
        committee.quorum());
  }

  /** Serves the telemetry until Vert.x is closed, and returns the bound port. */
  public static int open(AuthorityConfig.Http config, MeshVertx mesh, Telemetry telemetry)
      throws OperatorException, InterruptedException {
    return open(
        config, mesh, new StatusPages(telemetry::health, telemetry::status, telemetry::metrics));
  }

  /** Deploys the given HTTP server and returns the bound port. */
  public static int open(AuthorityConfig.Http config, MeshVertx mesh, StatusPages pages)
      throws OperatorException, InterruptedException {
    return NodeHttpServer.forStatus(mesh.vertx(), pages).listen(config.host(), config.port());
  }
}
