package io.meshpay.client.wallet;

import io.meshpay.client.wallet.WalletException.Reason;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.KeyDocumentException;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read-only snapshot of a wallet. */
public final class WalletView {
  private final WalletStorage storage;
  private final WalletDocument document;

  WalletView(WalletStorage storage, WalletDocument document) {
    this.storage = storage;
    this.document = document;
  }

  public PublicKey account() {
    return document.account();
  }

  /** Returns the payment that must be completed before another can be signed, or null. */
  public @Nullable PendingPayment pending() {
    PendingOrder pending = document.pending();
    return pending == null ? null : pending.payment();
  }

  /**
   * Returns the payment or withdrawal that must be completed before another can be signed, or null.
   */
  public @Nullable PendingOrder pendingOrder() {
    return document.pending();
  }

  /** Returns the unfinished thaw that unfreezes the account, or null. */
  public @Nullable PendingThaw thaw() {
    return document.thaw();
  }

  /** Returns the signed withdrawal that has no gateway receipt yet, or null. */
  public @Nullable WithdrawalOrder undecidedWithdrawal() {
    return document.undecidedWithdrawal();
  }

  /**
   * Returns the signed request to void the unfinished withdrawal, or null unless it was cancelled.
   */
  public @Nullable Signature cancellation() {
    Cancellation active = document.activeCancellation();
    return active == null ? null : active.signature();
  }

  /** Returns all withdrawals, oldest first. */
  public List<Withdrawal> withdrawals() throws IOException, WalletException {
    return WalletWithdrawalCollector.of(document, history());
  }

  /**
   * Returns the sequence number of the first sent certificate that no quorum has acknowledged, or
   * null if there is none.
   */
  public @Nullable Long unconfirmedFrom() {
    return document.unconfirmedFrom();
  }

  /** Returns whether the key is encrypted with a passphrase. */
  public boolean isEncrypted() {
    return KeyDocument.isEncrypted(document.keyDocument());
  }

  /** Returns whether the wallet is {@linkplain Wallet#setExported exported}. */
  public boolean isExported() {
    return document.isExported();
  }

  /**
   * Returns the private key.
   *
   * @param passphrase required if {@link #isEncrypted}
   * @throws WalletException if the passphrase is missing or wrong
   */
  public SigningKey unlock(char @Nullable [] passphrase) throws WalletException {
    try {
      return KeyDocument.read(document.keyDocument(), passphrase);
    } catch (KeyDocumentException e) {
      Reason reason = isEncrypted() ? Reason.PASSPHRASE : Reason.DAMAGED;
      throw new WalletException(
          reason, "cannot unlock the wallet " + storage.name() + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns the number of unreadable history bytes for which an authority has supplied what it had.
   */
  public long restoredBytes() {
    return document.loss().restoredBytes();
  }

  /** Returns the descriptions and payout details that only this wallet has. */
  public PaymentReferences references() throws IOException, WalletException {
    return PaymentReferences.read(history());
  }

  /** Returns the history, which can be read while the storage is open. */
  public History history() {
    return new History(storage, account(), document.historyBytes());
  }
}
