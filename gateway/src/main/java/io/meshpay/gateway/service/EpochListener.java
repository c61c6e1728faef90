package io.meshpay.gateway.service;

import io.meshpay.client.net.CommitteeClient;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.withdrawal.WithdrawalDecider;
import io.meshpay.gateway.withdrawal.WithdrawalSubsystem;
import io.meshpay.mesh.discovery.AnnouncementSigner;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.FailureText;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's presence on the mesh: its withdrawal port and its announcements. Both are signed
 * for one epoch and node index, so they are reopened after each committee change.
 */
final class EpochListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EpochListener.class);
  private static final long RETRY_SECONDS = 5;

  private final RunningGateway.Dependencies dependencies;
  private final WithdrawalSubsystem subsystem;
  private final RunningGateway.WithdrawalAddresses addresses;
  private final CompletableFuture<String> revoked;

  /** Reopening blocks, so it cannot run on the client's event loop. */
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("epoch-listener").factory());

  private volatile @Nullable Endpoint endpoint;

  // Guarded by this.
  private @Nullable MeshDiscovery discovery;
  private @Nullable Committee served;
  private boolean isClosed;

  EpochListener(
      RunningGateway.Dependencies dependencies,
      WithdrawalSubsystem subsystem,
      RunningGateway.WithdrawalAddresses addresses,
      CompletableFuture<String> revoked) {
    this.dependencies = dependencies;
    this.subsystem = subsystem;
    this.addresses = addresses;
    this.revoked = revoked;
  }

  /** Listens in the client's current epoch, and follows it from then on. */
  void start(CommitteeClient client)
      throws OperatorException, InterruptedException, LedgerException {
    open(client.committee());
    client.onCommitteeChange(_ -> {
      try {
        executor.execute(() -> follow(client.committee()));
      } catch (RejectedExecutionException closed) {
        // The gateway is stopping.
      }
    });
    // Retries a failed attempt, and covers a change before the callback was registered.
    var _ =
        executor.scheduleWithFixedDelay(
            () -> follow(client.committee()), 0, RETRY_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns the bound address, or null if the gateway accepts no withdrawals. */
  @Nullable Endpoint endpoint() {
    return endpoint;
  }

  private synchronized void follow(Committee committee) {
    if (isClosed || (served != null && served.epoch() >= committee.epoch())) {
      return;
    }
    try {
      open(committee);
      if (!revoked.isDone()) {
        LOG.info("the gateway has moved to epoch {}", committee.epoch());
      }
    } catch (OperatorException | LedgerException | RuntimeException e) {
      LOG.warn(
          "cannot accept withdrawals in epoch {}, retrying in {} s: {}",
          committee.epoch(),
          RETRY_SECONDS,
          FailureText.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void open(Committee committee)
      throws OperatorException, InterruptedException, LedgerException {
    Endpoint before = endpoint;
    stopAnnouncing();
    subsystem.stopListening();
    Endpoint wanted = addresses.in(committee);
    if (committee.isRetired(dependencies.index())) {
      revoked.complete(RunningGateway.revocation(committee, dependencies.index()));
      endpoint = null;
    } else if (wanted == null) {
      endpoint = null;
    } else {
      // Wallets were told the port that was picked at the start.
      Endpoint address = wanted.port() == 0 && before != null ? before : wanted;
      int node = committee.members().size() + dependencies.index();
      MeshSecurity security = MeshSecurity.of(committee, dependencies.options().meshKeys());
      int port = subsystem.listen(committee, address, security, node);
      endpoint = new Endpoint(address.host(), port);
      MeshDiscovery announcing = MeshDiscovery.of(security, dependencies.options().interfaceName());
      discovery = announcing;
      announcing.start(
          new AnnouncementSigner(
              committee, node, dependencies.key(), port, WithdrawalDecider::nowMicros),
          _ -> {});
    }
    served = committee;
  }

  private synchronized void stopAnnouncing() {
    if (discovery != null) {
      discovery.close();
      discovery = null;
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    executor.shutdownNow();
    stopAnnouncing();
  }
}
