package io.meshpay.gateway.deposit;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.Refund;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/** The account on the mesh that pays out: a gateway's wallet, as {@link MeshPay} has it. */
public interface Issuance {
  /** The account's address. */
  String address();

  /** Finishes what was begun, whoever began it. */
  void resume() throws NotPaidException, IOException, WalletException;

  /** The number of the account's next payment. */
  long nextNumber();

  /** Pays once under a number: see {@link MeshPay#pay(long, String, String, UUID)}. */
  Payment pay(long number, String address, String amount, UUID orderId)
      throws NotPaidException, IOException, WalletException;

  /**
   * What others have paid to the account.
   *
   * @param isAll whether to tell all of it, and not only what is new since the last call
   */
  List<Refund> returned(boolean isAll) throws NotPaidException, IOException, WalletException;

  /** A gateway's wallet and its committee. */
  static Issuance of(MeshPay meshpay) {
    return new MeshIssuance(meshpay);
  }
}
