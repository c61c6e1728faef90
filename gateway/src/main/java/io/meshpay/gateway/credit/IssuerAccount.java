package io.meshpay.gateway.credit;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.Redemption;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * The gateway's account on the mesh, from which credits are paid. Abstracts the gateway's {@link
 * MeshPay} wallet.
 */
public interface IssuerAccount {
  /** Returns the account's address. */
  String address();

  /** Completes the account's pending payment, regardless of which process started it. */
  void resume() throws NotPaidException, IOException, WalletException;

  /**
   * Gives up the pending payment, by using its sequence number for a transfer that moves no money.
   *
   * @return false if that is not safe, because authorities have voted for the payment
   */
  boolean abandon() throws NotPaidException, IOException, WalletException;

  /** Returns the sequence number of the account's next payment. */
  long nextNumber();

  /**
   * Pays at most once per sequence number: see {@link MeshPay#pay(long, String, String, UUID,
   * long)}.
   */
  Payment pay(long number, String address, String amount, UUID orderId, long timestampMicros)
      throws NotPaidException, IOException, WalletException;

  /**
   * Returns the payments that the account has received.
   *
   * @param isFullScan whether to return all of them, rather than only those since the last call
   */
  List<Redemption> redemptions(boolean isFullScan)
      throws NotPaidException, IOException, WalletException;

  /** Returns the received payments that the wallet already has, without using the network. */
  List<Redemption> storedRedemptions() throws IOException, WalletException;

  /** Returns the account of an open gateway wallet. */
  static IssuerAccount of(MeshPay meshpay) {
    return new WalletIssuerAccount(meshpay);
  }
}
