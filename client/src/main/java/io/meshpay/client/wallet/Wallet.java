package io.meshpay.client.wallet;

import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.wallet.WalletException.Reason;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An open wallet, for use by one thread of one process.
 *
 * <p>A wallet never signs two orders with one sequence number, even across crashes. {@link #sign}
 * makes the order and the next sequence number durable before it returns, and therefore before
 * anything is sent. A pending order is always resumed with identical bytes.
 *
 * <p>After a failed write, the state on disk is unknown, so the wallet rejects further changes
 * until it is reopened.
 */
public final class Wallet implements AutoCloseable {
  /** The maximum length of a sale identifier. */
  public static final int SALE_CHARACTERS_MAX = 200;

  private final WalletFiles files;
  private final SentPayments sent;
  private final ReceivedPayments received;

  private Wallet(WalletFiles files) {
    this.files = files;
    sent = new SentPayments(files);
    received = new ReceivedPayments(files);
  }

  /**
   * Creates a wallet.
   *
   * @param passphrase encrypts the key; null to store it unencrypted
   * @throws WalletException if the wallet or its history file already exists
   */
  public static void create(WalletStorage storage, SigningKey key, char @Nullable [] passphrase)
      throws IOException, WalletException {
    if (storage.exists()) {
      throw exists(storage);
    }
    storage.lock();
    if (storage.exists()) {
      throw exists(storage);
    }
    if (storage.historyBytes() > 0) {
      throw new WalletException(
          Reason.EXISTS,
          "cannot create "
              + storage.name()
              + ": the history of an earlier wallet with this name still exists; choose"
              + " another name, or move its .history file elsewhere");
    }
    String keyDocument =
        passphrase == null ? KeyDocument.write(key) : KeyDocument.write(key, passphrase);
    WalletFiles.write(storage, WalletDocument.fresh(keyDocument));
  }

  private static WalletException exists(WalletStorage storage) {
    return new WalletException(
        Reason.EXISTS, storage.name() + " already exists and may hold money; choose another name");
  }

  /**
   * Opens and locks a wallet, and recovers from any earlier crash.
   *
   * @throws WalletException if the wallet is in use, accessible to other users, or corrupt
   */
  public static Wallet open(WalletStorage storage) throws IOException, WalletException {
    return new Wallet(WalletFiles.open(storage));
  }

  /** Returns a read-only snapshot of a wallet, without locking it. */
  public static WalletView view(WalletStorage storage) throws IOException, WalletException {
    return new WalletView(storage, WalletFiles.read(storage));
  }

  /**
   * Returns a one-time warning for the owner if part of the history was lost, or null otherwise.
   * Authorities may still have the payments; see {@link #restore}.
   */
  public @Nullable String notice() {
    return files.notice();
  }

  /** Returns a read-only snapshot of the current state. */
  public WalletView view() {
    return files.view();
  }

  public PublicKey account() {
    return files.document().account();
  }

  /** Returns the payment that must be completed before another can be signed, or null. */
  public @Nullable PendingPayment pending() {
    return view().pending();
  }

  /**
   * Returns the payment or withdrawal that must be completed before another can be signed, or null.
   */
  public @Nullable PendingOrder pendingOrder() {
    return files.document().pending();
  }

  /** Returns the operations that persist an unfreeze. See {@link WalletView#thaw} for its state. */
  public WalletThaw thaws() {
    return new WalletThaw(files);
  }

  /** Returns the certified withdrawal that is not known to have ended, or null. */
  public @Nullable OpenWithdrawal openWithdrawal() {
    return files.document().withdrawal();
  }

  /** Returns the first sequence number that this wallet has never signed. */
  public long nextSequenceNumber() {
    return files.document().nextSequenceNumber();
  }

  /**
   * Returns the sequence number of the first sent certificate that no quorum has acknowledged, or
   * null if there is none.
   */
  public @Nullable Long unconfirmedFrom() {
    return files.document().unconfirmedFrom();
  }

  /**
   * Returns the private key.
   *
   * @param passphrase required if the wallet is encrypted
   * @throws WalletException if the passphrase is missing or wrong
   */
  public SigningKey unlock(char @Nullable [] passphrase) throws WalletException {
    return view().unlock(passphrase);
  }

  /**
   * Atomically and durably encrypts the key with another passphrase.
   *
   * @param passphrase required if the wallet is encrypted
   * @throws WalletException if that passphrase is missing or wrong
   */
  public void changePassphrase(char @Nullable [] passphrase, char[] next)
      throws IOException, WalletException {
    files.replace(files.document().withKeyDocument(KeyDocument.write(unlock(passphrase), next)));
  }

  /**
   * Throws if the committee belongs to a different ledger than this wallet. Sequence numbers and
   * receipts are meaningless across ledgers.
   */
  public void checkLedger(Committee committee) throws WalletException {
    files.document().checkLedger(committee, files.name());
  }

  /**
   * Signs an order with the next sequence number, and durably makes it pending.
   *
   * @param leastSequenceNumber the next sequence number according to the committee; it is used if
   *     it is higher than the wallet's, because a copy of the wallet has used those in between
   */
  public TransferOrder sign(
      Signer signer,
      Committee committee,
      long leastSequenceNumber,
      UUID orderId,
      PublicKey recipient,
      int token,
      long amount,
      long timestampMicros)
      throws IOException, WalletException {
    long number = nextNumber(committee, leastSequenceNumber);
    TransferOrder order =
        TransferOrder.sign(
            signer,
            committee.signingContext(),
            orderId,
            recipient,
            token,
            amount,
            number,
            timestampMicros);
    sent.markPending(committee, order);
    return order;
  }

  /**
   * Signs a withdrawal with the next sequence number, and durably makes it pending. No withdrawal
   * may be {@linkplain #openWithdrawal open}.
   *
   * @param leastSequenceNumber as for {@link #sign}
   * @param recipient the payout destination, in the gateway's format. The order gets only a salted
   *     hash of it; {@link PaymentReferences#payoutDetails} returns what the gateway needs
   * @param expiryMicros the time after which anyone may have the withdrawal voided
   */
  public WithdrawalOrder signWithdrawal(
      Signer signer,
      Committee committee,
      long leastSequenceNumber,
      UUID orderId,
      String recipient,
      int token,
      long amount,
      long timestampMicros,
      long expiryMicros)
      throws IOException, WalletException {
    if (openWithdrawal() != null) {
      throw new IllegalStateException("a withdrawal is already open");
    }
    long number = nextNumber(committee, leastSequenceNumber);
    PayoutDetails details = PayoutDetails.conceal(recipient);
    if (details != null) {
      notePayoutDetails(details);
    }
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            signer,
            committee.signingContext(),
            orderId,
            token,
            amount,
            number,
            timestampMicros,
            expiryMicros,
            details == null ? recipient : details.commitment());
    sent.markPending(committee, order);
    return order;
  }

  /**
   * Durably records whether another device may hold this wallet's key, as after printing its
   * recovery card. An exported wallet signs no payment or withdrawal, because two devices that use
   * one sequence number freeze the account. It can still receive, resume and unfreeze.
   */
  public void setExported(boolean isExported) throws IOException {
    if (files.document().isExported() != isExported) {
      files.replace(files.document().withExported(isExported));
    }
  }

  private long nextNumber(Committee committee, long least) throws WalletException {
    checkLedger(committee);
    if (files.document().isExported()) {
      throw new WalletException(
          Reason.UNSUITABLE,
          ("cannot pay from %s: its recovery card was printed, and a file and a phone that both pay can"
                  + " freeze the account. Pay with the phone. If no phone uses the card, run \"meshpay"
                  + " wallet reclaim\" on this wallet")
              .formatted(files.name()));
    }
    if (files.document().thaw() != null) {
      throw new WalletException(
          Reason.UNSUITABLE,
          "the account is being unfrozen, so nothing else can be signed; finish"
              + " that with \"wallet resume\"");
    }
    sent.requireNonePending();
    return Math.max(files.document().nextSequenceNumber(), least);
  }

  /**
   * Adopts as pending an order that authorities report for this account: one signed by a copy of
   * this wallet, or by this wallet before it was restored from a backup.
   */
  public void adopt(Committee committee, Order order) throws IOException, WalletException {
    checkLedger(committee);
    sent.requireNonePending();
    if (!order.payer().equals(account())) {
      throw new IllegalArgumentException(
          "cannot adopt an order of another payer: " + order.payer());
    }
    sent.markPending(committee, order);
  }

  /** Adopts a transfer. This overload exists for binary compatibility with released programs. */
  public void adopt(Committee committee, TransferOrder order) throws IOException, WalletException {
    adopt(committee, (Order) order);
  }

  /** Persists the pending order's certificate. The certificate may be sent only after this call. */
  public void certified(Certificate certificate) throws IOException {
    sent.certified(certificate);
  }

  /**
   * Persists a transfer's certificate. This overload exists for binary compatibility with released
   * programs.
   */
  public void certified(TransferCertificate certificate) throws IOException {
    certified((Certificate) certificate);
  }

  /**
   * Durably records that the pending or open withdrawal is to be voided instead of paid out. Does
   * nothing if there is none, or if a gateway has already decided it.
   */
  public void cancelWithdrawal(Signer signer, Committee committee)
      throws IOException, WalletException {
    checkLedger(committee);
    WithdrawalOrder order = files.document().undecidedWithdrawal();
    if (order != null && view().cancellation() == null) {
      Digest digest = order.digest();
      Signature signature =
          signer.sign(committee.signingContext().message(Domain.VOID_REQUEST, digest.toBytes()));
      files.replace(files.document().withCancellation(new Cancellation(digest, signature)));
    }
  }

  /**
   * Persists the gateway's receipt for the open withdrawal. The receipt may be forwarded only after
   * this call.
   */
  public void receipted(Settlement receipt) throws IOException {
    sent.receipted(receipt);
  }

  /** Discards the open withdrawal's receipt, so that another gateway can end the withdrawal. */
  public void discardReceipt() throws IOException {
    sent.receipted(null);
  }

  /**
   * Closes the open withdrawal once a quorum has its receipt, and moves the receipt to the history.
   */
  public void endWithdrawal() throws IOException {
    sent.endWithdrawal();
  }

  /** Closes the open withdrawal without a receipt, because a thaw has cancelled it. */
  public void dropWithdrawal() throws IOException {
    files.replace(files.document().withWithdrawal(null));
  }

  /**
   * Moves the certified pending payment to the history.
   *
   * @param isConfirmed whether a quorum has acknowledged it, and therefore all earlier payments
   */
  public void finish(boolean isConfirmed) throws IOException {
    sent.finish(isConfirmed);
  }

  /**
   * Records that a quorum has acknowledged the last sent certificate, and therefore all earlier
   * ones.
   */
  public void confirmAll() throws IOException {
    sent.confirmAll();
  }

  /**
   * Ends the pending payment when its sequence number is used and this wallet has no certificate
   * for it.
   */
  public void supersede() throws IOException {
    sent.supersede();
  }

  /**
   * Ends the pending payment when another payment of this account has used its sequence number, and
   * stores that payment's certificate instead.
   *
   * @param spent a valid certificate
   */
  public void supersede(Certificate spent) throws IOException {
    supersede(spent, true);
  }

  /**
   * Like {@link #supersede(Certificate)}, for a certificate that may be unconfirmed.
   *
   * @param isConfirmed whether a quorum has executed it, and therefore all earlier payments
   */
  public void supersede(Certificate spent, boolean isConfirmed) throws IOException {
    sent.supersede(spent, isConfirmed);
  }

  /**
   * Imports certificates of this account's sent payments that the wallet is missing, because a copy
   * of it made them or its history has lost them.
   *
   * @param certificates valid certificates by ascending sequence number, all below that of a
   *     pending payment; few enough to fit in memory
   * @param executedBelow a quorum has executed all payments below this sequence number
   * @return the number of new certificates
   */
  public int takeIn(Committee committee, List<Certificate> certificates, long executedBelow)
      throws IOException, WalletException {
    checkLedger(committee);
    return sent.importCertificates(committee, certificates, executedBelow);
  }

  /**
   * Restores certificates that this wallet sent and its history has lost. Payments that only a copy
   * of it can have sent are left to {@link #takeIn}.
   *
   * @param certificates valid certificates, few enough to fit in memory. This account's must be in
   *     ascending sequence order; those of other payers are ignored
   * @return the number restored
   */
  public int restore(Committee committee, List<Certificate> certificates)
      throws IOException, WalletException {
    checkLedger(committee);
    return sent.restore(committee, certificates);
  }

  /** Records that an authority has supplied its entire history of this account. */
  public void noteRestored() throws IOException, WalletException {
    files.noteRestored();
  }

  /**
   * Stores a certificate that credits this account.
   *
   * @param certificate a valid certificate
   * @return false if it was already stored
   */
  public boolean receive(Committee committee, Certificate certificate)
      throws IOException, WalletException {
    return receive(committee, List.of(certificate)) == 1;
  }

  /**
   * Stores certificates that credit this account.
   *
   * @param certificates valid certificates, few enough to fit in memory
   * @return the number of new certificates
   */
  public int receive(Committee committee, List<Certificate> certificates)
      throws IOException, WalletException {
    return receive(committee, certificates, Long.MAX_VALUE);
  }

  /**
   * Like {@link #receive(Committee, List)}, but limits the recorded times.
   *
   * @param nowMicros the current time in microseconds since 1970; later timestamps from payers are
   *     capped at it
   */
  public int receive(Committee committee, List<Certificate> certificates, long nowMicros)
      throws IOException, WalletException {
    checkLedger(committee);
    return received.store(committee, certificates, nowMicros);
  }

  /**
   * Stores a receipt that a payer presents for a sale, and records the redemption.
   *
   * <p>A receipt can be redeemed once. This is guaranteed if the sale is given: the same sale is
   * accepted again, because after a crash it is unknown whether the payer was told the result, and
   * any other sale is rejected. Without a sale, the receipt is accepted until a quorum has
   * acknowledged it.
   *
   * @param certificate a valid certificate that credits this account
   * @param sale identifies the purchase, in at most {@value #SALE_CHARACTERS_MAX} characters; empty
   *     for none
   * @param nowMicros microseconds since 1970
   */
  public Reception receive(
      Committee committee, Certificate certificate, String sale, long nowMicros)
      throws IOException, WalletException {
    if (sale.length() > SALE_CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "the sale identifier is too long: " + sale.length() + " characters");
    }
    checkLedger(committee);
    return received.redeem(committee, certificate, sale, nowMicros);
  }

  /** Returns the state that a receipt would have if it were presented now, and records nothing. */
  public Reception reception(Certificate certificate, String sale)
      throws IOException, WalletException {
    return files.history().search(certificate).reception(sale);
  }

  /**
   * Records that a quorum has acknowledged a received certificate. One call per certificate is
   * enough.
   *
   * @param order the digest of its order
   */
  public void acknowledged(Digest order) throws IOException {
    received.acknowledged(order);
  }

  /** Stores a payment request's description, unless it is empty or already stored. */
  public void noteReference(PaymentRequest request) throws IOException, WalletException {
    Digest key = PaymentReferences.key(request.orderId(), request.payee());
    if (!request.reference().isEmpty() && !PaymentReferences.read(files.history()).has(key)) {
      files.append(
          List.of(HistoryFormat.encode(new ReceiptRedemption(key, 0, request.reference()))),
          files.document());
    }
  }

  /** Durably stores payout details. Call it before signing the withdrawal that commits to them. */
  public void notePayoutDetails(PayoutDetails details) throws IOException {
    files.append(List.of(HistoryFormat.encode(PaymentReferences.note(details))), files.document());
  }

  /** Stores when this wallet signs an order whose timestamp is that of an earlier payment. */
  public void noteTime(UUID orderId, PublicKey payee, long nowMicros) throws IOException {
    ReceiptRedemption note =
        new ReceiptRedemption(PaymentReferences.key(orderId, payee), nowMicros, "");
    files.append(List.of(HistoryFormat.encode(note)), files.document());
  }

  /** Returns the history's certificates, to help lagging authorities catch up. */
  public HistoryEvidence evidence() {
    return new HistoryEvidence(files.history());
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
