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
 * A wallet that is open for use, by one thread of one process.
 *
 * <p>It never signs two orders with one number, wherever it is interrupted: {@link #sign} makes the
 * order and the next free number durable before it returns, so before anything is sent; what is
 * pending is finished with the same bytes.
 *
 * <p>After a failed write the wallet refuses to go on, as it can't know what is on the disk: open
 * it again.
 */
public final class Wallet implements AutoCloseable {
  /** The longest name of a sale that a receipt is shown for. */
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
   * Makes a new wallet.
   *
   * @param passphrase under which its key is sealed; null for a key in the clear
   * @throws WalletException if there is one already, or the history of one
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
          storage.name()
              + " can't be made: the history of an earlier wallet of this name is still there;"
              + " choose another name, or move its .history elsewhere");
    }
    String keyDocument =
        passphrase == null ? KeyDocument.write(key) : KeyDocument.write(key, passphrase);
    WalletFiles.write(storage, WalletDocument.fresh(keyDocument));
  }

  private static WalletException exists(WalletStorage storage) {
    return new WalletException(
        Reason.EXISTS,
        storage.name() + " exists already; choose another name, as it may hold money");
  }

  /**
   * Opens a wallet for this process alone, and finishes what a crash interrupted.
   *
   * @throws WalletException if it is in use, open to others than its owner, or damaged
   */
  public static Wallet open(WalletStorage storage) throws IOException, WalletException {
    return new Wallet(WalletFiles.open(storage));
  }

  /** Reads what is to be seen of a wallet, without taking it. */
  public static WalletView view(WalletStorage storage) throws IOException, WalletException {
    return new WalletView(storage, WalletFiles.read(storage));
  }

  /**
   * Something that the owner should be told once; null if there is nothing. It is what his history
   * has lost, and authorities may have: see {@link #restore}.
   */
  public @Nullable String notice() {
    return files.notice();
  }

  /** What is to be seen of it now. */
  public WalletView view() {
    return files.view();
  }

  public PublicKey account() {
    return files.document().account();
  }

  /** The payment that must be finished before another; null if there is none. */
  public @Nullable PendingPayment pending() {
    return view().pending();
  }

  /** The payment or withdrawal that must be finished before another; null if there is none. */
  public @Nullable PendingOrder pendingOrder() {
    return files.document().pending();
  }

  /** The withdrawal that is certified and not known to be over; null if there is none. */
  public @Nullable OpenWithdrawal openWithdrawal() {
    return files.document().withdrawal();
  }

  /** The first number that this wallet has never signed. */
  public long nextSequenceNumber() {
    return files.document().nextSequenceNumber();
  }

  /**
   * The first own payment that is certified and that no quorum has acknowledged; null if all were.
   */
  public @Nullable Long unconfirmedFrom() {
    return files.document().unconfirmedFrom();
  }

  /**
   * The private key.
   *
   * @param passphrase needed if it is sealed
   * @throws WalletException if the passphrase is missing or wrong
   */
  public SigningKey unlock(char @Nullable [] passphrase) throws WalletException {
    return view().unlock(passphrase);
  }

  /**
   * Refuses a committee of another ledger than the one that this wallet holds money of, as numbers
   * and receipts of one mean nothing to the other.
   */
  public void checkLedger(Committee committee) throws WalletException {
    files.document().checkLedger(committee, files.name());
  }

  /**
   * Signs an order with the next free number and makes it pending.
   *
   * @param leastSequenceNumber the next number as the committee knows it; a higher one than the
   *     wallet's is used instead, as a copy of this wallet has used those between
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
    sent.pend(committee, order);
    return order;
  }

  /**
   * Signs a withdrawal with the next free number and makes it pending. There is no {@linkplain
   * #openWithdrawal open} one.
   *
   * @param leastSequenceNumber as for a payment
   * @param recipient who is paid outside of the mesh, as the gateway understands it
   * @param expiryMicros after this time anyone may have it voided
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
      throw new IllegalStateException("a withdrawal is open");
    }
    long number = nextNumber(committee, leastSequenceNumber);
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
            recipient);
    sent.pend(committee, order);
    return order;
  }

  private long nextNumber(Committee committee, long least) throws WalletException {
    checkLedger(committee);
    sent.requireNonePending();
    return Math.max(files.document().nextSequenceNumber(), least);
  }

  /**
   * Makes an order pending that this account signed elsewhere, as authorities show: by a copy of
   * this wallet, or before this one was restored from a backup.
   */
  public void adopt(Committee committee, Order order) throws IOException, WalletException {
    checkLedger(committee);
    sent.requireNonePending();
    if (!order.payer().equals(account())) {
      throw new IllegalArgumentException("an order of " + order.payer());
    }
    sent.pend(committee, order);
  }

  /** The same for a payment: released programs look for it so. */
  public void adopt(Committee committee, TransferOrder order) throws IOException, WalletException {
    adopt(committee, (Order) order);
  }

  /** Keeps the pending order's certificate; only then may it be sent. */
  public void certified(Certificate certificate) throws IOException {
    sent.certified(certificate);
  }

  /** The same for a payment: released programs look for it so. */
  public void certified(TransferCertificate certificate) throws IOException {
    certified((Certificate) certificate);
  }

  /**
   * Durably notes that the pending or open withdrawal is to be voided instead of paid out. Does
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

  /** Keeps a gateway's receipt of the open withdrawal; only then may it be sent on. */
  public void receipted(Settlement receipt) throws IOException {
    sent.receipted(receipt);
  }

  /** Ends the open withdrawal, as a quorum has its receipt, and writes that into the history. */
  public void endWithdrawal() throws IOException {
    sent.endWithdrawal();
  }

  /**
   * Ends the pending payment, which has its certificate, and writes it into the history.
   *
   * @param isConfirmed whether a quorum has acknowledged it, and with it all before it
   */
  public void finish(boolean isConfirmed) throws IOException {
    sent.finish(isConfirmed);
  }

  /** Notes that a quorum has acknowledged the last own certificate, and with it all before it. */
  public void confirmAll() throws IOException {
    sent.confirmAll();
  }

  /** Ends the pending payment, whose number is spent though this wallet has no certificate. */
  public void supersede() throws IOException {
    sent.supersede();
  }

  /**
   * Ends the pending payment, whose number another payment of this account has spent, and keeps
   * that one's certificate instead.
   *
   * @param spent one that verifies
   */
  public void supersede(Certificate spent) throws IOException {
    supersede(spent, true);
  }

  /**
   * The same.
   *
   * @param isConfirmed whether a quorum has executed that one, and with it all before it
   */
  public void supersede(Certificate spent, boolean isConfirmed) throws IOException {
    sent.supersede(spent, isConfirmed);
  }

  /**
   * Keeps certificates of payments that this account has sent and this wallet lacks: a copy of it
   * made them, or its history has lost them.
   *
   * @param certificates by rising number, below that of a pending payment; few enough to be kept in
   *     memory; they verify
   * @param executedBelow a quorum has executed all with a number below
   * @return how many weren't there already
   */
  public int takeIn(Committee committee, List<Certificate> certificates, long executedBelow)
      throws IOException, WalletException {
    checkLedger(committee);
    return sent.takeIn(committee, certificates, executedBelow);
  }

  /**
   * Keeps again what this wallet has sent and its history has lost. What only a copy of it can have
   * sent is left to {@link #takeIn}.
   *
   * @param certificates by rising number where this account has paid; others are passed over. Few
   *     enough to be kept in memory; they verify
   * @return how many weren't there
   */
  public int restore(Committee committee, List<Certificate> certificates)
      throws IOException, WalletException {
    checkLedger(committee);
    return sent.restore(committee, certificates);
  }

  /** Notes that an authority has given back all that it had of this account's history. */
  public void noteRestored() throws IOException, WalletException {
    files.noteRestored();
  }

  /**
   * Keeps a certificate that credits this account.
   *
   * @param certificate one that verifies
   * @return false if it was there already
   */
  public boolean receive(Committee committee, Certificate certificate)
      throws IOException, WalletException {
    return receive(committee, List.of(certificate)) == 1;
  }

  /**
   * Keeps certificates that credit this account.
   *
   * @param certificates few enough to be kept in memory; they verify
   * @return how many weren't there already
   */
  public int receive(Committee committee, List<Certificate> certificates)
      throws IOException, WalletException {
    return receive(committee, certificates, Long.MAX_VALUE);
  }

  /**
   * The same, with a clock.
   *
   * @param nowMicros microseconds since 1970: none of them was paid later, whatever its payer says
   */
  public int receive(Committee committee, List<Certificate> certificates, long nowMicros)
      throws IOException, WalletException {
    checkLedger(committee);
    return received.keep(committee, certificates, nowMicros);
  }

  /**
   * Takes in a receipt that somebody shows to have something for it, and remembers that he did.
   *
   * <p>He may have it once. That is for certain when it is said what for: the same again is
   * accepted again, as after a crash nobody knows whether he was told, and anything else is not. If
   * it isn't said, the receipt is accepted until a quorum has acknowledged it.
   *
   * @param certificate one that verifies and credits this account
   * @param sale what it is shown for, at most {@value #SALE_CHARACTERS_MAX} characters; empty if
   *     that isn't said
   * @param nowMicros microseconds since 1970
   */
  public Reception receive(
      Committee committee, Certificate certificate, String sale, long nowMicros)
      throws IOException, WalletException {
    if (sale.length() > SALE_CHARACTERS_MAX) {
      throw new IllegalArgumentException("a sale of " + sale.length() + " characters");
    }
    checkLedger(committee);
    return received.show(committee, certificate, sale, nowMicros);
  }

  /**
   * Notes that a quorum has acknowledged a certificate that was received. Once is enough.
   *
   * @param order its order's digest
   */
  public void acknowledged(Digest order) throws IOException {
    received.acknowledged(order);
  }

  /** Stores what a request is for, unless that is empty or already stored. */
  public void noteReference(PaymentRequest request) throws IOException, WalletException {
    Digest key = PaymentReferences.key(request.orderId(), request.payee());
    if (!request.reference().isEmpty() && !PaymentReferences.read(files.history()).has(key)) {
      files.append(
          List.of(HistoryFormat.encode(new Showing(key, 0, request.reference()))),
          files.document());
    }
  }

  /** The certificates of its history, for authorities that lag. */
  public HistoryEvidence evidence() {
    return new HistoryEvidence(files.history());
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
