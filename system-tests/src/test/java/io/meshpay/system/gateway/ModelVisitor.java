package io.meshpay.system.gateway;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;

/** A visitor's real wallet, and what the model knows about the visitor's money. */
final class ModelVisitor {
  private final MeshPay wallet;
  private final long openingCents;
  private long cashCents;
  private long spentCents;

  ModelVisitor(MeshPay wallet) throws Exception {
    this.wallet = wallet;
    openingCents = balanceCents();
  }

  String address() {
    return wallet.address();
  }

  private long balanceCents() throws Exception {
    return wallet.balance("USD").movePointRight(2).longValueExact();
  }

  /** Returns the amount that the gateway has credited, according to the authorities. */
  long creditedCents() throws Exception {
    return balanceCents() - openingCents + spentCents;
  }

  /** Returns the amount that the visitor has paid in cash, for single credits and list entries. */
  long cashCents() {
    return cashCents;
  }

  void payCash(long cents) {
    cashCents += cents;
  }

  /** Withdraws, and resumes once if the gateway fails meanwhile. */
  void withdraw(String recipient, long cents) throws Exception {
    try {
      wallet.withdraw(recipient, ModelBank.decimal(cents) + " USD");
    } catch (NotPaidException e) {
      wallet.resume();
    }
    spentCents += cents;
  }

  void payBack(String gateway, long cents) throws Exception {
    wallet.pay(gateway, ModelBank.decimal(cents) + " USD");
  }
}
