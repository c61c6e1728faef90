package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the gateway's withdrawal server, service and decider, and accepts withdrawal requests
 * from the mesh until it is closed.
 */
public final class WithdrawalSubsystem implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WithdrawalSubsystem.class);
  private static final long CLOSE_SECONDS = 5;

  private final MeshVertx mesh;
  private final WithdrawalService service;
  private final SettlementNotifier notifier;
  private final WithdrawalServer server;
  private final Signer signer;
  private final WithdrawalRepository withdrawals;

  /** Null unless the subsystem listens. */
  private volatile @Nullable MeshNetwork network;

  /**
   * Creates the components. No requests are accepted before {@link #listen}.
   *
   * @param mesh the caller remains responsible for closing it
   * @param committee supplies the newest committee that {@code receipts} knows
   * @param signer signs with the gateway's key
   */
  public WithdrawalSubsystem(
      MeshVertx mesh,
      Supplier<Committee> committee,
      Signer signer,
      WithdrawalRepository withdrawals,
      PayoutDetailsLog detailsLog,
      MeshReceipts receipts,
      GatewayMetrics metrics) {
    this.mesh = mesh;
    this.signer = signer;
    this.withdrawals = withdrawals;
    WithdrawalDecider decider =
        new WithdrawalDecider(
            committee,
            signer,
            SignatureVerifiers.ready(),
            withdrawals,
            WithdrawalDecider::nowMicros,
            metrics::withdrawalEnded,
            detailsLog);
    WithdrawalReconciler reconciler = new WithdrawalReconciler(committee, withdrawals, receipts);
    service =
        new WithdrawalService(
            decider,
            withdrawals,
            receipts,
            reconciler,
            () -> isFirst(committee.get(), signer.publicKey()));
    notifier = new SettlementNotifier(withdrawals, reconciler, System::currentTimeMillis);
    server = new WithdrawalServer(service::answer, metrics);
  }

  /**
   * The gateway whose ledger all others must share: the first with an endpoint, if any has one.
   * Revoked gateways count only if all are revoked.
   */
  public static GatewayMember first(Committee committee) {
    List<GatewayMember> all = committee.gateways();
    List<GatewayMember> active =
        IntStream.range(0, all.size())
            .filter(i -> !committee.isRetired(i))
            .mapToObj(all::get)
            .toList();
    return active.stream()
        .filter(each -> each.endpoint() != null)
        .findFirst()
        .orElse(active.isEmpty() ? all.getFirst() : active.getFirst());
  }

  /** Whether a key is that of the {@link #first} gateway. */
  public static boolean isFirst(Committee committee, PublicKey gateway) {
    return first(committee).key().equals(gateway);
  }

  /**
   * Starts accepting withdrawals, and serving the committee's links. Encrypted sessions belong to
   * one epoch, so after a committee change call {@link #stopListening} and then this method again.
   *
   * @param endpoint the listen address; port 0 picks a free port
   * @param security the transport security of the mesh
   * @param node this gateway's node index; gateways are numbered after the authorities
   * @return the bound port
   */
  public int listen(Committee committee, Endpoint endpoint, MeshSecurity security, int node)
      throws OperatorException, InterruptedException, LedgerException {
    int held = LedgerSuccession.holdIfCopied(committee, signer.publicKey(), withdrawals);
    if (held > 0) {
      LOG.warn(
          "this ledger is a copy of a revoked gateway's, so its {} unpaid withdrawals are now on"
              + " hold; see \"meshpay gateway withdrawals\"",
          held);
    }
    service.start();
    MeshNetwork opened = new MeshNetwork(mesh, 1);
    network = opened;
    security.expireKeysOn(opened);
    InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
    return VertxFutures.bound(
        server.listen(
            opened, address, committee, receiver -> security.serve(node, signer, receiver)),
        "TCP " + endpoint);
  }

  /** Closes the port and its connections. Wallets reconnect and repeat their requests. */
  public void stopListening() {
    MeshNetwork opened = network;
    network = null;
    if (opened != null) {
      opened
          .close()
          .toCompletionStage()
          .toCompletableFuture()
          .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
          .handle((done, cause) -> cause)
          .join();
    }
  }

  /**
   * Runs one round of receipt delivery. Only one thread may call it.
   *
   * @throws IOException if too few authorities responded
   */
  public void deliverReceipts() throws LedgerException, IOException {
    service.takeOverFromRevoked();
    notifier.runRound();
  }

  @Override
  public void close() {
    server.close();
    stopListening();
  }
}
