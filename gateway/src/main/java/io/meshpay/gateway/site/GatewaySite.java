package io.meshpay.gateway.site;

import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;

/** A site whose plan and secret have been read, as its gateway sees it. */
public interface GatewaySite {
  /**
   * What a running gateway lends to its site.
   *
   * @param key the key of the gateway's wallet
   * @param onCreditBooked makes the gateway pay the credits that the site has booked
   */
  record Host(
      SigningKey key,
      PrimaryLedger ledger,
      RollbackMarker marker,
      CommitteeClient client,
      ClientOptions options,
      LedgerCheck ledgerCheck,
      Runnable onCreditBooked) {}

  /** Refuses work while the ledger may have been rolled back. */
  interface LedgerCheck {
    void requireVerified() throws IOException;

    /** Refuses only a ledger that is known to lack credits, so that it passes without a quorum. */
    default void requireNotBehind() throws IOException {}

    /**
     * Payouts need {@link GatewaySite#requireCurrentMachine} too, as the mesh has no trace of them.
     */
    default void requireCurrentMachine() throws SiteRefusal, IOException {}
  }

  /**
   * The result of {@link #restore}.
   *
   * @param accounts the custodial accounts, whose withdrawals the ledger may have lost
   * @param recoveredStalls the ids of the stalls that the backup lacks
   */
  record Restored(List<PublicKey> accounts, List<String> recoveredStalls) {}

  /** Refuses while the gateway's whole machine may be an old disk image. */
  void requireCurrentMachine() throws SiteRefusal, IOException;

  /** Derives the seed of a wallet file from the site secret. */
  byte[] walletSeed(String salt);

  /**
   * Starts the site's subsystems, adds their stops to the shutdown, and returns their operations.
   */
  SiteOperations start(Host host, ShutdownSteps shutdown)
      throws OperatorException, IOException, LedgerException;

  /** Rebuilds the site's part of a restored ledger. */
  Restored restore(PrimaryLedger ledger, ClientCalls calls, PublicKey gateway)
      throws OperatorException, IOException, LedgerException;
}
