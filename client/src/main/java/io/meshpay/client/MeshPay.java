package io.meshpay.client;

import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.committee.UnknownTokenException;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.request.RequestId;
import io.meshpay.client.session.AwaitedPayment;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.CommitteeRefresh;
import io.meshpay.client.session.IncomingPayments;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.Refunds;
import io.meshpay.client.session.RequestPayments;
import io.meshpay.client.session.UnfreezeResult;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.HistoryEntry;
import io.meshpay.client.wallet.HistoryPage;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.PendingPayment;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.sbe.Outcome;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client for one wallet and its committee, for applications that send and receive
 * payments, such as a till, a shop or a ticket machine. An instance keeps its connections open, so
 * create one and use it for the lifetime of the application.
 *
 * <p>This class is thread-safe. Each method blocks until it has a result, and concurrent calls are
 * serialized, because a wallet makes one payment at a time. {@link #async} runs a call without
 * blocking. For thousands of concurrent payments, use {@link CommitteeClient}.
 *
 * <p>A failed payment throws {@link NotPaidException}, whose code identifies the cause.
 */
public final class MeshPay implements AutoCloseable {
  private static final long DELIVERY_MILLIS_MAX = 1_000;
  private static final long WITHDRAWAL_VALID_MICROS = TimeUnit.DAYS.toMicros(7);

  private final ClientOptions options;
  private final SessionResultMapper results;
  private final Wallet wallet;
  private final Signer key;
  private final CommitteeFlows client;
  private final LongSupplier epochMicros;
  private final WalletSession session;
  private final IncomingPayments incoming;

  /** The id of the next order; null for a random id. */
  private @Nullable UUID nextOrderId;

  /** The timestamp of the next order; null for the current time. */
  private @Nullable Long nextTimestampMicros;

  private final ExecutorService calls =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("meshpay-calls").factory());

  /** The simulator supplies its own network, clock and signatures. */
  MeshPay(
      ClientOptions options,
      Wallet wallet,
      Signer key,
      CommitteeFlows client,
      ClientCalls asking,
      SignatureVerifier verifier,
      LongSupplier epochMicros) {
    this.options = options;
    results =
        new SessionResultMapper(
            client::committee, () -> client instanceof CommitteeClient real && real.isExcluded());
    this.wallet = wallet;
    this.key = key;
    this.client = client;
    this.epochMicros = epochMicros;
    incoming = new IncomingPayments(asking, wallet);
    session =
        new WalletSession(
            wallet, asking, verifier, this::timestampMicros, this::orderId, "MeshPay.resume()");
  }

  /**
   * Opens an unencrypted wallet.
   *
   * @param wallet a file created by {@code meshpay wallet create}; it stays locked until this
   *     instance is closed
   * @param committee the path of {@code committee.json}
   * @throws IOException if a file cannot be read
   * @throws WalletException if the wallet cannot be used; the message says what to do
   */
  public static MeshPay open(Path wallet, Path committee) throws IOException, WalletException {
    return open(wallet, null, committee, ClientOptions.ofThisMachine());
  }

  /**
   * Opens a wallet.
   *
   * @param passphrase null if the wallet is not encrypted
   * @param options the connection options; if they contain no mesh keys, the keys are read from
   *     {@code mesh.key} in the directory of the committee file
   */
  public static MeshPay open(
      Path wallet, char @Nullable [] passphrase, Path committee, ClientOptions options)
      throws IOException, WalletException {
    CommitteeStore store = new CommitteeStore(committee, wallet);
    Committee members = store.read();
    Wallet opened = Wallet.open(new DiskWalletStorage(wallet));
    try {
      opened.checkLedger(members);
      SigningKey key = opened.unlock(passphrase);
      ClientOptions ofMesh = ofMesh(options, committee);
      CommitteeClient client = CommitteeClient.open(members, ofMesh);
      client.saveCommitteesTo(store);
      ClientCalls asking =
          new ClientCalls(
              client, FlowSettings.DEFAULT, options.microClock(), ClientCalls.ProgressDisplay.NONE);
      return new MeshPay(
          ofMesh, opened, key, client, asking, SignatureVerifiers.ready(), MeshPay::nowMicros);
    } catch (IOException | WalletException | RuntimeException failure) {
      opened.close();
      throw failure;
    }
  }

  private static ClientOptions ofMesh(ClientOptions options, Path committee) throws IOException {
    return options.meshKeys() == null
        ? options.withMeshKeys(MeshKeyFile.readBeside(committee))
        : options;
  }

  /**
   * Returns a one-time warning for the wallet's owner if part of the history was lost, or null
   * otherwise. {@code meshpay wallet history} explains how to recover the lost payments.
   */
  public @Nullable String notice() {
    return wallet.notice();
  }

  /**
   * Returns the newest committee that this instance knows. It follows committee changes by itself,
   * and stores them beside the wallet and in the committee file.
   */
  public Committee committee() {
    return client.committee();
  }

  /** Returns the address at which this wallet receives payments. */
  public String address() {
    return Address.format(wallet.account());
  }

  /**
   * Makes a payment. If the same payment is still pending after a crash or a timeout, this call
   * completes it instead of paying twice.
   *
   * @param address the payee's address
   * @param amount such as {@code 12.50 USD}; the symbol is optional if the committee has only one
   *     token
   * @return the payment, which is final
   */
  public synchronized Payment pay(String address, String amount)
      throws NotPaidException, IOException, WalletException {
    PaymentArguments wanted = arguments(address, amount);
    return results.payment(session.pay(key, wanted.payee(), wanted.token().id(), wanted.units()));
  }

  /**
   * Returns the sequence number of the wallet's next payment. To pay exactly once across crashes,
   * persist this number before you {@linkplain #pay(long, String, String) pay} with it.
   */
  public synchronized long nextNumber() {
    return wallet.nextSequenceNumber();
  }

  /**
   * Makes a payment idempotently, with the sequence number as the idempotency key. If the wallet
   * has already made this payment with that number, returns the earlier payment.
   *
   * @param number a value returned by {@link #nextNumber}
   * @throws NotPaidException with the code {@code NUMBER_SPENT} if another payment used the
   *     sequence number, so this payment was never made; with {@code OUTCOME_UNKNOWN} if the
   *     payment that used it is missing from the wallet's history
   */
  public synchronized Payment pay(long number, String address, String amount)
      throws NotPaidException, IOException, WalletException {
    PaymentArguments wanted = arguments(address, amount);
    PendingPayment pending = wallet.pending();
    if (pending != null && pending.order().sequenceNumber() == number) {
      wanted.requireSame(pending.order(), number);
      return results.payment(session.resume());
    }
    if (number >= wallet.nextSequenceNumber()) {
      PaymentResult result =
          session.pay(key, wanted.payee(), wanted.token().id(), wanted.units(), number);
      if (number >= wallet.nextSequenceNumber() || !isSpent(result)) {
        return results.payment(result);
      }
      // The committee has executed payments of this account that the wallet did not know about.
    }
    return paidBefore(number, wanted);
  }

  /**
   * Like {@link #pay(long, String, String)}, but with an order id chosen by the caller. A payment
   * that was already signed with this sequence number keeps its id.
   */
  public synchronized Payment pay(long number, String address, String amount, UUID orderId)
      throws NotPaidException, IOException, WalletException {
    nextOrderId = orderId;
    try {
      return pay(number, address, amount);
    } finally {
      nextOrderId = null;
    }
  }

  /**
   * Like {@link #pay(long, String, String, UUID)}, with the order's timestamp too. Every copy of
   * the wallet then signs the same order, so copies that make this payment cannot conflict.
   */
  public synchronized Payment pay(
      long number, String address, String amount, UUID orderId, long timestampMicros)
      throws NotPaidException, IOException, WalletException {
    nextTimestampMicros = timestampMicros;
    try {
      return pay(number, address, amount, orderId);
    } finally {
      nextTimestampMicros = null;
    }
  }

  private static boolean isSpent(PaymentResult result) {
    return result instanceof PaymentResult.Refused refused
        && refused.code().equals(NotPaidException.NUMBER_SPENT);
  }

  private Payment paidBefore(long number, PaymentArguments wanted)
      throws NotPaidException, IOException, WalletException {
    // Unfreezing pays several payments under one number.
    Map.Entry<Order, Certificate> same =
        ThawedPayments.sent(
                wallet.view().history(),
                order ->
                    order.payer().equals(wallet.account())
                        && order.sequenceNumber() == number
                        && wanted.isSame(order))
            .firstEntry();
    if (same != null) {
      return Payment.of(committee(), same.getKey(), same.getValue());
    }
    Evidence known = wallet.evidence();
    if (known.sent(wallet.account(), number) == null
        && !(known.sent(wallet.account(), number + 1) instanceof ThawCertificate)) {
      throw new NotPaidException(
          NotPaidException.OUTCOME_UNKNOWN,
          ("payment %d is not in the wallet's history; fetch it with meshpay wallet"
                  + " history --from-committee --all --save")
              .formatted(number));
    }
    throw PaymentArguments.numberSpent(number);
  }

  /**
   * Completes the pending payment and delivers missing certificates to lagging authorities. If no
   * other payment was pending, settles the open withdrawal, or voids it if it was cancelled.
   *
   * @return the payment, or null if there was nothing to complete. An earlier call may already have
   *     returned it, so retry a particular payment with {@link #pay(long, String, String)}
   */
  public synchronized @Nullable Payment resume()
      throws NotPaidException, IOException, WalletException {
    PaymentResult result = session.resume();
    OpenWithdrawal open = wallet.openWithdrawal();
    if (open != null && result.isOnly(open.certificate())) {
      return paidOut();
    }
    return result instanceof PaymentResult.NothingPending ? null : results.payment(result);
  }

  /**
   * Unfreezes an account that copies of the wallet have frozen by signing different payments with
   * one sequence number. Any of these payments may have been certified, so all of them are paid;
   * ask their payees for refunds. After a failure, repeat the call or call {@link #resume}.
   *
   * @param consent is shown the payments before anything is signed, and returns whether to pay
   *     them. It is not called again for an unfreeze to which it has already consented
   * @return the payments made; empty if the account is not frozen
   * @throws NotPaidException with the code {@code DECLINED} without consent; {@code
   *     INSUFFICIENT_BALANCE} if the account needs a top-up first; {@code UNFREEZE_DISABLED} if the
   *     committee has not enabled unfreezing; {@code WITHDRAWAL_CONFLICT} if the committee must
   *     change first, because a withdrawal is among the orders
   */
  public synchronized List<Payment> unfreeze(Predicate<List<ConflictingPayment>> consent)
      throws NotPaidException, IOException, WalletException {
    UnfreezeResult result = session.planUnfreeze();
    if (result instanceof UnfreezeResult.Planned plan) {
      if (!plan.isStarted()
          && !consent.test(
              plan.payments().stream()
                  .map(each -> ConflictingPayment.of(committee(), each))
                  .toList())) {
        throw new NotPaidException("DECLINED", "nothing was signed, and the account stays frozen");
      }
      result = session.unfreeze(key, plan);
    }
    return results.payments(result);
  }

  /**
   * Withdraws money from the mesh through a gateway, for example to a bank account. If the same
   * withdrawal was interrupted, this call completes it instead of withdrawing twice.
   *
   * @param recipient the payout destination, in the format that the gateway's operator requires.
   *     Only the gateway learns it; the ledger gets a salted hash
   * @param amount such as {@code 12.50 USD}; the symbol is optional if the committee has only one
   *     token
   * @return the settled withdrawal
   * @throws NotPaidException with the code {@code NO_RECEIPT} if no gateway responded: the amount
   *     stays locked, and {@link #resume} retries; with {@code VOIDED} if the withdrawal will never
   *     be paid out: the amount is back in the wallet
   */
  public synchronized Payment withdraw(String recipient, String amount)
      throws NotPaidException, IOException, WalletException {
    PaymentArguments wanted = arguments(address(), amount);
    var _ =
        results.payment(
            session.withdraw(
                key, recipient, wanted.token().id(), wanted.units(), WITHDRAWAL_VALID_MICROS));
    return Objects.requireNonNull(paidOut(), "a certified withdrawal must be open");
  }

  /**
   * Cancels the unfinished withdrawal. The cancellation is durable: if this call fails, {@link
   * #resume} voids the withdrawal instead of settling it.
   *
   * @return true if the amount is back in the wallet; false if there was no unfinished withdrawal
   * @throws NotPaidException with the code {@code PAID_OUT} if a gateway had already accepted the
   *     withdrawal; with {@code NO_RECEIPT} or {@code NO_QUORUM} if the outcome is not known yet
   */
  public synchronized boolean cancelWithdrawal()
      throws NotPaidException, IOException, WalletException {
    if (wallet.openWithdrawal() == null
        && wallet.pendingOrder() == null
        && !session.recoverWithdrawal()) {
      throw new NotPaidException(
          NotPaidException.NO_QUORUM,
          "no quorum responded, so it is unknown whether a withdrawal is unfinished;"
              + " try again later");
    }
    wallet.cancelWithdrawal(key, committee());
    if (wallet.openWithdrawal() == null && wallet.view().cancellation() != null) {
      PaymentResult made = session.resume();
      if (wallet.pendingOrder() != null && session.abandon(key)) {
        return true;
      }
      var _ = results.payment(made);
    }
    SettlementOutcome outcome = session.settle();
    if (outcome != null && SessionResultMapper.receipt(outcome).outcome() == Outcome.SETTLED) {
      throw new NotPaidException(
          "PAID_OUT", "the withdrawal cannot be cancelled: a gateway has already accepted it");
    }
    return outcome != null;
  }

  /**
   * Gives up a pending order that authorities do not vote for, so that the wallet can pay again.
   *
   * @return whether the order can now never be paid; if not, it may still be pending
   */
  public synchronized boolean abandon() throws IOException, WalletException {
    return session.abandon(key);
  }

  /** Settles the open withdrawal and returns it, or returns null if there is none. */
  private @Nullable Payment paidOut() throws NotPaidException, IOException, WalletException {
    OpenWithdrawal open = wallet.openWithdrawal();
    SettlementOutcome outcome = open == null ? null : session.settle();
    if (open == null || outcome == null) {
      return null;
    }
    return results
        .withdrawal(open, outcome)
        .withPayee(Wording.recipient(open.certificate().order(), wallet.view().references()));
  }

  /**
   * Verifies the receipt of a payment to this wallet and records it for a sale.
   *
   * @param receipt the receipt's text, or the contents of a receipt file
   * @param sale identifies the purchase, such as an invoice number. The same receipt is accepted
   *     again for the same sale; for any other sale it is rejected with the code {@code
   *     ALREADY_RECEIVED}
   */
  public synchronized Payment receive(byte[] receipt, String sale)
      throws NotPaidException, IOException, WalletException {
    Certificate certificate = verified(receipt);
    Payment payment = Payment.of(committee(), certificate);
    if (!payment.payee().equals(address())) {
      throw new NotPaidException(
          "OTHER_PAYEE", "the receipt is for a payment to another address: " + payment.payee());
    }
    return results.payment(session.receive(certificate, sale));
  }

  /**
   * Like {@link #receive(byte[], String)}, but refuses any other amount with the code {@code
   * WRONG_AMOUNT}.
   *
   * @param amount the price, such as {@code 12.50 USD}
   */
  public synchronized Payment receive(byte[] receipt, String sale, String amount)
      throws NotPaidException, IOException, WalletException {
    PaymentArguments wanted = arguments(address(), amount);
    Order order = verified(receipt).order();
    if (order.token() != wanted.token().id() || order.amount() != wanted.units()) {
      throw new NotPaidException(
          "WRONG_AMOUNT",
          Wording.wrongAmount(committee(), order, wanted.token().id(), wanted.units()));
    }
    return receive(receipt, sale);
  }

  /**
   * Fetches incoming payments for which the payer presented no receipt. To detect payments that you
   * have not {@linkplain #request requested}, poll this method, for example once a second.
   *
   * <p>The returned payments are not yet assigned to a sale. Before you hand over goods, call
   * {@link #receive} with the payment's receipt, so that the receipt cannot be redeemed again
   * later.
   *
   * @return the payments that are new to the wallet, oldest first
   * @throws NotPaidException with the code {@code HISTORY_UNAVAILABLE} if older payments may be
   *     missing. Nothing is collected; the next call goes on without them if they are still
   *     unavailable
   */
  public synchronized List<Payment> collect()
      throws NotPaidException, IOException, WalletException {
    List<Certificate> collected;
    try {
      collected = incoming.takeIn(epochMicros.getAsLong());
    } catch (IncomingPayments.GapException gap) {
      throw new NotPaidException(ErrorCode.HISTORY_UNAVAILABLE.name(), FailureText.describe(gap));
    }
    if (collected == null) {
      throw results.unanswered(
          NotPaidException.NO_ANSWER,
          "cannot fetch incoming payments: no authority returned the account's history;"
              + " check the network");
    }
    return collected.stream().map(each -> Payment.of(committee(), each)).toList();
  }

  /**
   * Creates a payment request, to be shown to the payer as text or as a QR code.
   *
   * @param amount such as {@code 12.50 USD}; the symbol is optional if the committee has only one
   *     token
   * @param reference a description of the purchase, shown to the payer; may be empty
   */
  public String request(String amount, String reference) {
    PaymentArguments wanted = arguments(address(), amount);
    return new PaymentRequest(
            wanted.payee(),
            wanted.token(),
            wanted.units(),
            RequestId.of(UUID.randomUUID(), epochMicros.getAsLong()),
            reference)
        .text();
  }

  /**
   * Checks once whether a payment request of this wallet has been paid.
   *
   * @return the payment, or null if it has not arrived
   * @throws NotPaidException with the code {@code NO_QUORUM} if the outcome is unknown
   */
  public @Nullable Payment paid(String request)
      throws NotPaidException, IOException, WalletException {
    AwaitedPayment awaited = awaited(request);
    Payment paid = look(awaited, HistoryQuestion.ANY);
    if (paid == null && !awaited.isAbsenceKnown()) {
      throw unknownWhetherPaid();
    }
    return paid;
  }

  /**
   * Waits until a payment request of this wallet is paid, after which it is safe to hand over the
   * goods. The wait is a long poll, so it detects the payment immediately and causes almost no
   * traffic.
   *
   * <p>Other threads may use the wallet during the wait. Calls made through {@link #async} share
   * one thread, however, so run this method on its own thread to avoid blocking them.
   *
   * @param waitMax the maximum time to wait
   * @return the payment, or null on timeout; the payment may still arrive later
   * @throws NotPaidException with the code {@code NO_QUORUM} if it is unknown whether the payment
   *     arrived
   * @throws IOException on an I/O error, or if this instance is closed during the wait
   */
  public @Nullable Payment paid(String request, Duration waitMax)
      throws NotPaidException, IOException, WalletException {
    AwaitedPayment awaited = awaited(request);
    Payment paid = incoming.await(waitMax.toMillis(), authority -> look(awaited, authority));
    return paid == null ? conclude(awaited) : paid;
  }

  /**
   * Returns all payments in the wallet that carry the request's id, oldest first. Call this after
   * {@link #paid} to find duplicate payments or payments of the wrong amount, and {@linkplain
   * #refund refund} them.
   */
  public synchronized List<Payment> paymentsFor(String request)
      throws IOException, WalletException {
    return wallet.view().history().received(parseRequest(request)::isNamedBy).stream()
        .map(each -> Payment.of(committee(), each))
        .toList();
  }

  private AwaitedPayment awaited(String request) {
    return new AwaitedPayment(parseRequest(request), wallet, incoming);
  }

  private synchronized @Nullable Payment look(AwaitedPayment awaited, int authority)
      throws NotPaidException, IOException, WalletException {
    var _ = awaited.look(authority, epochMicros.getAsLong());
    return accept(awaited);
  }

  private synchronized @Nullable Payment conclude(AwaitedPayment awaited)
      throws NotPaidException, IOException, WalletException {
    if (!awaited.concludeEarlier(epochMicros.getAsLong())) {
      throw unknownWhetherPaid();
    }
    return accept(awaited);
  }

  private @Nullable Payment accept(AwaitedPayment awaited)
      throws NotPaidException, IOException, WalletException {
    PaymentRequest request = awaited.request();
    Certificate paid = awaited.payment();
    if (paid == null) {
      IncomingPayments.Thawed thawed = awaited.thawed();
      return thawed == null ? null : Payment.of(committee(), thawed.order(), thawed.thaw());
    }
    wallet.noteReference(request);
    return results.payment(session.receive(paid, "request " + request.orderId()));
  }

  private static NotPaidException unknownWhetherPaid() {
    return new NotPaidException(
        NotPaidException.NO_QUORUM,
        "no quorum supplied the history, so it is unknown whether the request was paid; ask the"
            + " payer for the receipt, or check again later");
  }

  /**
   * Pays a {@linkplain #request payment request}. This method is idempotent: a request is paid at
   * most once.
   */
  public synchronized Payment payRequest(String request)
      throws NotPaidException, IOException, WalletException {
    PaymentRequest wanted = parseRequest(request);
    nextOrderId = wanted.orderId();
    try {
      return results.payment(
          new RequestPayments(wallet, committee(), session).pay(key, wanted).payment());
    } finally {
      nextOrderId = null;
    }
  }

  /** Refunds a payment in full. See {@link #refund(byte[], String, int)}. */
  public synchronized Payment refund(byte[] receipt)
      throws NotPaidException, IOException, WalletException {
    return refund(verified(receipt), Refunds.REST, 1);
  }

  /**
   * Refunds part of a payment to this wallet. The sum of all refunds never exceeds the payment.
   *
   * @param receipt the receipt of the payment to refund: its text, or the contents of a receipt
   *     file
   * @param amount such as {@code 2.50 USD}, in the token that was paid
   * @param number the refund number for this payment, starting at 1; it is the idempotency key, so
   *     each number is paid at most once
   * @throws NotPaidException with the code {@code MORE_THAN_PAID} if the refunds would exceed the
   *     payment; with {@code OTHER_REFUND} if this refund number was already used with another
   *     amount
   */
  public synchronized Payment refund(byte[] receipt, String amount, int number)
      throws NotPaidException, IOException, WalletException {
    Certificate certificate = verified(receipt);
    PaymentArguments wanted = arguments(address(), amount);
    if (wanted.token().id() != certificate.order().token()) {
      throw new IllegalArgumentException(
          "cannot refund in "
              + wanted.token().symbol()
              + ": the payment was made in another token");
    }
    return refund(certificate, wanted.units(), number);
  }

  private Payment refund(Certificate receipt, long units, int number)
      throws NotPaidException, IOException, WalletException {
    Refunds refunds =
        new Refunds(
            wallet,
            orderIds -> {
              nextOrderId = orderIds.get();
              return session;
            });
    try {
      return results.payment(refunds.give(key, receipt, units, number).payment());
    } finally {
      nextOrderId = null;
    }
  }

  private PaymentArguments arguments(String address, String amount) {
    return withNewest(committee -> PaymentArguments.parse(committee, address, amount));
  }

  private PaymentRequest parseRequest(String request) {
    return withNewest(committee -> PaymentRequest.parse(request, committee));
  }

  /**
   * Parses text that may name a token which was added since this instance last used the network.
   */
  private <T> T withNewest(Function<Committee, T> parser) {
    try {
      return parser.apply(committee());
    } catch (UnknownTokenException e) {
      refresh();
      return parser.apply(committee());
    }
  }

  private Certificate verified(byte[] receipt) throws NotPaidException {
    Certificate certificate = SessionResultMapper.parse(receipt);
    if (certificate.epoch() > committee().epoch()) {
      refresh();
    }
    return results.verified(certificate);
  }

  private void refresh() {
    try {
      var _ = CommitteeRefresh.of(client, options);
    } catch (IOException e) {
      // The caller reports that the token or epoch is unknown.
    }
  }

  private long timestampMicros() {
    Long wanted = nextTimestampMicros;
    return wanted == null ? epochMicros.getAsLong() : wanted;
  }

  private UUID orderId() {
    UUID wanted = nextOrderId;
    return wanted == null ? UUID.randomUUID() : wanted;
  }

  /**
   * Verifies a receipt offline. A valid receipt proves that the payment is final. Only {@link
   * #receive} detects a receipt that was presented before. See also {@link #needsOnlineCheck}. Only
   * a receipt of a later epoch causes network traffic.
   *
   * @param receipt the receipt's text, or the contents of a receipt file
   */
  public Payment verify(byte[] receipt) throws NotPaidException {
    return Payment.of(committee(), verified(receipt));
  }

  /**
   * Returns whether a valid receipt is from an earlier epoch, whose retired keys may have leaked.
   * Accept such a receipt as a new payment only through {@link #receive}, which checks it online.
   */
  public boolean needsOnlineCheck(byte[] receipt) throws NotPaidException {
    return verified(receipt).epoch() < committee().epoch();
  }

  /**
   * Returns the wallet's balance, as reported by a quorum.
   *
   * @param token the token's symbol, such as {@code USD}
   */
  public synchronized BigDecimal balance(String token) throws NotPaidException, IOException {
    Token wanted = withNewest(committee -> PaymentArguments.token(committee, token));
    return switch (session.query()) {
      case QueryOutcome.Answered account ->
          new BigDecimal(account.balance(wanted.id()), wanted.decimals());
      case QueryOutcome.NoQuorum none ->
          throw results.unanswered(
              NotPaidException.NO_QUORUM,
              ("no quorum: authorities with voting power %d responded, but %d is"
                      + " required; check the network")
                  .formatted(none.answeredPower(), none.quorum()));
    };
  }

  /**
   * Returns the most recent sent and received payments in the wallet's local history, oldest first.
   */
  public synchronized List<Payment> history(int paymentsMax) throws IOException, WalletException {
    List<Payment> payments = new ArrayList<>();
    HistoryPage page = HistoryPage.read(wallet.view().history(), HistoryRoles.BOTH, 0, paymentsMax);
    PaymentReferences known = wallet.view().references();
    ThawedPayments thawed = ThawedPayments.of(wallet.view().history());
    for (HistoryPage.Payment each : page.payments()) {
      switch (each.entry()) {
        case HistoryEntry.Sent(Certificate sent) ->
            thawed
                .paidBy(sent)
                .forEach(order ->
                    payments.add(
                        Payment.of(committee(), order, sent)
                            .withPayee(Wording.recipient(order, known))));
        case HistoryEntry.Received received ->
            payments.add(Payment.of(committee(), received.certificate()));
        case HistoryEntry.Superseded _, HistoryEntry.Acknowledged _ -> {
          // These entries are not payments.
        }
      }
    }
    return payments;
  }

  /**
   * Runs a call asynchronously, as in {@code async(() -> meshpay.pay(address, amount))}. In Vert.x,
   * convert the result with {@code Future.fromCompletionStage}.
   *
   * @return a future that completes with the call's result or exception
   */
  public <T> CompletableFuture<T> async(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    calls.execute(() -> {
      try {
        result.complete(call.call());
      } catch (Exception failure) {
        result.completeExceptionally(failure);
      }
    });
    return result;
  }

  /**
   * Closes the connections and unlocks the wallet. First interrupts any wait for an incoming
   * payment, waits for the other calls in flight, and briefly continues to deliver certificates to
   * lagging authorities.
   */
  @Override
  public void close() throws IOException {
    incoming.stopWaiting();
    calls.close();
    synchronized (this) {
      try (wallet) {
        if (client instanceof CommitteeClient connections) {
          connections
              .whenDelivered()
              .completeOnTimeout(null, DELIVERY_MILLIS_MAX, TimeUnit.MILLISECONDS)
              .join();
          connections.close();
        }
      }
    }
  }

  private static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }
}
