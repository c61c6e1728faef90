package io.meshpay.client;

import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.session.AwaitedPayment;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.IncomingPayments;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.Refunds;
import io.meshpay.client.session.RequestPayments;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.HistoryEntry;
import io.meshpay.client.wallet.HistoryPage;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.PendingPayment;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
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
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A wallet and its committee, for a program that pays and is paid: a till, a shop, a ticket
 * machine. It keeps its connections, so open one and use it for as long as the program runs.
 *
 * <p>Each method waits for its result, and the calls of several threads take turns, as a wallet
 * makes one payment after the other. {@link #async} does the same without waiting. Who has
 * thousands of payments under way at once uses {@link CommitteeClient}.
 *
 * <p>Whatever can go wrong in a payment is a {@link NotPaidException}, whose code says what.
 */
public final class MeshPay implements AutoCloseable {
  private static final long DELIVERY_MILLIS_MAX = 1_000;
  private static final long WITHDRAWAL_VALID_MICROS = TimeUnit.DAYS.toMicros(7);

  private final Committee committee;
  private final SessionResults results;
  private final Wallet wallet;
  private final SigningKey key;
  private final CommitteeClient client;
  private final WalletSession session;
  private final IncomingPayments incoming;

  /** What the next order is to be called; null for anything. */
  private @Nullable UUID nextOrderId;

  private final ExecutorService calls =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("meshpay-calls").factory());

  private MeshPay(
      Committee committee,
      Wallet wallet,
      SigningKey key,
      CommitteeClient client,
      ClientCalls asking) {
    this.committee = committee;
    results = new SessionResults(committee);
    this.wallet = wallet;
    this.key = key;
    this.client = client;
    incoming = new IncomingPayments(asking, wallet);
    session =
        new WalletSession(wallet, asking, MeshPay::epochMicros, this::orderId, "MeshPay.resume()");
  }

  /**
   * Opens a wallet that has no passphrase.
   *
   * @param wallet made by {@code meshpay wallet create}; locked until this is closed
   * @param committee the committee's {@code committee.json}
   * @throws IOException if a file can't be read
   * @throws WalletException if the wallet can't be used, with what to do
   */
  public static MeshPay open(Path wallet, Path committee) throws IOException, WalletException {
    return open(wallet, null, committee, ClientOptions.ofThisMachine());
  }

  /**
   * Opens a wallet.
   *
   * @param passphrase null if it has none
   * @param options how the committee is reached; the keys of its mesh are taken from {@code
   *     mesh.key} beside its file, if they aren't among them
   */
  public static MeshPay open(
      Path wallet, char @Nullable [] passphrase, Path committee, ClientOptions options)
      throws IOException, WalletException {
    Committee members = CommitteeFile.read(committee);
    Wallet opened = Wallet.open(new DiskWalletStorage(wallet));
    try {
      opened.checkLedger(members);
      SigningKey key = opened.unlock(passphrase);
      CommitteeClient client = CommitteeClient.open(members, ofMesh(options, committee));
      ClientCalls asking =
          new ClientCalls(
              client, FlowSettings.DEFAULT, options.microClock(), ClientCalls.ProgressDisplay.NONE);
      return new MeshPay(members, opened, key, client, asking);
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
   * Something that the wallet's owner should be told once: what its history has lost, which {@code
   * meshpay wallet history} then says how to fetch. Null if there is nothing.
   */
  public @Nullable String notice() {
    return wallet.notice();
  }

  /** Where others pay to. */
  public String address() {
    return Address.format(wallet.account());
  }

  /**
   * Pays. If the same payment is pending, from before a crash or when nobody answered, it is
   * finished instead of made twice.
   *
   * @param address the payee's
   * @param amount such as {@code 12.50 USD}; the symbol may be left out where there is one token
   * @return the payment, which is final
   */
  public synchronized Payment pay(String address, String amount)
      throws NotPaidException, IOException, WalletException {
    WantedPayment wanted = WantedPayment.parse(committee, address, amount);
    return results.payment(session.pay(key, wanted.payee(), wanted.token().id(), wanted.units()));
  }

  /**
   * The number that the wallet's next payment has. A program that keeps it before it {@linkplain
   * #pay(long, String, String) pays} under it pays once, whatever happens in between.
   */
  public synchronized long nextNumber() {
    return wallet.nextSequenceNumber();
  }

  /**
   * Pays once under a number, however often it is called: if the wallet has made this payment under
   * it, that is the result.
   *
   * @param number what {@link #nextNumber} said
   * @throws NotPaidException with the code {@code NUMBER_SPENT} if the number went to another
   *     payment: this one was never made. With {@code OUTCOME_UNKNOWN} if the wallet's history has
   *     lost what it went to
   */
  public synchronized Payment pay(long number, String address, String amount)
      throws NotPaidException, IOException, WalletException {
    WantedPayment wanted = WantedPayment.parse(committee, address, amount);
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
      // The committee knew more payments of this account than its wallet.
    }
    return paidBefore(number, wanted);
  }

  /**
   * Like {@link #pay(long, String, String)}, with an order id of the caller's choice. A payment
   * that was already signed under this number keeps its id.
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

  private static boolean isSpent(PaymentResult result) {
    return result instanceof PaymentResult.Refused refused
        && refused.code().equals(NotPaidException.NUMBER_SPENT);
  }

  private Payment paidBefore(long number, WantedPayment wanted) throws NotPaidException {
    Certificate made = wallet.evidence().sent(wallet.account(), number);
    if (made == null) {
      throw new NotPaidException(
          NotPaidException.OUTCOME_UNKNOWN,
          "payment %d isn't in the wallet's history; fetch it with meshpay wallet history --from-committee --all --save"
              .formatted(number));
    }
    wanted.requireSame(made.order(), number);
    return Payment.of(committee, made);
  }

  /**
   * Finishes the payment that is pending, and brings authorities what they lack. If no other was
   * pending, a withdrawal that isn't over is paid out, or voided if it was cancelled.
   *
   * @return the payment; null if there was none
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
   * Has a gateway pay money out of the mesh, such as to a bank account. If the same withdrawal was
   * interrupted, it is finished instead of made twice.
   *
   * @param recipient who is to get it, as the gateway's operator wants it said
   * @param amount such as {@code 12.50 USD}; the symbol may be left out where there is one token
   * @return the withdrawal, which was paid out
   * @throws NotPaidException with the code {@code NO_RECEIPT} if no gateway has answered: the
   *     amount is locked, and {@link #resume} goes on; with {@code VOIDED} if none pays it out any
   *     more: the amount is in the wallet again
   */
  public synchronized Payment withdraw(String recipient, String amount)
      throws NotPaidException, IOException, WalletException {
    WantedPayment wanted = WantedPayment.parse(committee, address(), amount);
    var _ =
        results.payment(
            session.withdraw(
                key, recipient, wanted.token().id(), wanted.units(), WITHDRAWAL_VALID_MICROS));
    return Objects.requireNonNull(paidOut(), "it was certified");
  }

  /**
   * Cancels the unfinished withdrawal. The cancellation is durable: if this call fails, {@link
   * #resume} voids the withdrawal instead of having it paid out.
   *
   * @return true if the amount is back; false if no withdrawal was unfinished
   * @throws NotPaidException with the code {@code PAID_OUT} if a gateway had already taken it; with
   *     {@code NO_RECEIPT} or {@code NO_QUORUM} if the outcome is not known yet
   */
  public synchronized boolean cancelWithdrawal()
      throws NotPaidException, IOException, WalletException {
    if (wallet.openWithdrawal() == null
        && wallet.pendingOrder() == null
        && !session.recoverWithdrawal()) {
      throw new NotPaidException(
          NotPaidException.NO_QUORUM,
          "no quorum answered, so it is unknown whether a withdrawal is unfinished; try again later");
    }
    wallet.cancelWithdrawal(key, committee);
    if (wallet.openWithdrawal() == null && wallet.view().cancellation() != null) {
      var _ = results.payment(session.resume());
    }
    SettlementOutcome outcome = session.settle();
    if (outcome != null && SessionResults.receipt(outcome).outcome() == Outcome.SETTLED) {
      throw new NotPaidException(
          "PAID_OUT", "the withdrawal cannot be cancelled: a gateway has already taken it");
    }
    return outcome != null;
  }

  /** Null if there is no withdrawal that isn't over. */
  private @Nullable Payment paidOut() throws NotPaidException, IOException, WalletException {
    OpenWithdrawal open = wallet.openWithdrawal();
    SettlementOutcome outcome = open == null ? null : session.settle();
    if (open == null || outcome == null) {
      return null;
    }
    return results.withdrawal(open, outcome);
  }

  /**
   * Takes in the receipt of a payment to this wallet.
   *
   * @param receipt its text, or its file's bytes
   * @param sale what it pays for, such as the number of a slip: shown again for the same sale it is
   *     taken again, for another one refused with the code {@code ALREADY_RECEIVED}
   */
  public synchronized Payment receive(byte[] receipt, String sale)
      throws NotPaidException, IOException, WalletException {
    Certificate certificate = results.verified(receipt);
    Payment payment = Payment.of(committee, certificate);
    if (!payment.payee().equals(address())) {
      throw new NotPaidException(
          "OTHER_PAYEE", "the receipt is of a payment to " + payment.payee());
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
    WantedPayment wanted = WantedPayment.parse(committee, address(), amount);
    Order order = results.verified(receipt).order();
    if (order.token() != wanted.token().id() || order.amount() != wanted.units()) {
      throw new NotPaidException(
          "WRONG_AMOUNT",
          Wording.wrongAmount(committee, order, wanted.token().id(), wanted.units()));
    }
    return receive(receipt, sale);
  }

  /**
   * Takes in what others have paid without handing over a receipt. Who wants to know of payments
   * that he hasn't {@linkplain #request requested} calls this again and again, such as every
   * second.
   *
   * <p>Nobody has had anything for these payments yet. Before something is handed out, {@link
   * #receive} notes it with the payment's receipt: whoever shows that later gets nothing more.
   *
   * @return what the wallet has lacked, the oldest first
   */
  public synchronized List<Payment> collect()
      throws NotPaidException, IOException, WalletException {
    List<Certificate> collected = incoming.takeIn(epochMicros());
    if (collected == null) {
      throw new NotPaidException(
          NotPaidException.NO_ANSWER, "no authority told what was paid; check the network");
    }
    return collected.stream().map(each -> Payment.of(committee, each)).toList();
  }

  /**
   * Asks for a payment: what this returns is shown to the payer, as text or as a QR code of it.
   *
   * @param amount such as {@code 12.50 USD}; the symbol may be left out where there is one token
   * @param reference what it is for, which the payer sees; may be empty
   */
  public String request(String amount, String reference) {
    WantedPayment wanted = WantedPayment.parse(committee, address(), amount);
    return new PaymentRequest(
            wanted.payee(), wanted.token(), wanted.units(), UUID.randomUUID(), reference)
        .text();
  }

  /**
   * Whether a request of this wallet is paid.
   *
   * @return the payment; null if it hasn't come
   * @throws NotPaidException with the code {@code NO_QUORUM} if that is unknown
   */
  public @Nullable Payment paid(String request)
      throws NotPaidException, IOException, WalletException {
    AwaitedPayment awaited = awaited(request);
    Payment paid = look(awaited, HistoryQuestion.ANY);
    if (paid == null && !awaited.isCommitteeReachable()) {
      throw unknownWhetherPaid();
    }
    return paid;
  }

  /**
   * Waits until a request of this wallet is paid; then hand out the goods. Authorities tell when
   * something has come, so it is known at once and costs next to nothing until then. Meanwhile
   * other threads may use the wallet. (But what {@link #async} calls takes turns: give this a
   * thread of its own there, or the next calls wait as well.)
   *
   * @param waitMax for how long
   * @return the payment; null if it hasn't come in time. It can still come
   * @throws NotPaidException with the code {@code NO_QUORUM} if it is unknown whether it came
   * @throws IOException also if this is closed meanwhile
   */
  public @Nullable Payment paid(String request, Duration waitMax)
      throws NotPaidException, IOException, WalletException {
    AwaitedPayment awaited = awaited(request);
    Payment paid = incoming.await(waitMax.toMillis(), authority -> look(awaited, authority));
    return paid == null ? conclude(awaited) : paid;
  }

  /**
   * All payments that the wallet holds under a request's id, the oldest first. Call it after {@link
   * #paid} to find those of another amount, or a second one, and {@linkplain #refund refund} them.
   */
  public synchronized List<Payment> paymentsFor(String request)
      throws IOException, WalletException {
    return wallet
        .view()
        .history()
        .received(PaymentRequest.parse(request, committee)::isNamedBy)
        .stream()
        .map(each -> Payment.of(committee, each))
        .toList();
  }

  private AwaitedPayment awaited(String request) {
    return new AwaitedPayment(PaymentRequest.parse(request, committee), wallet, incoming);
  }

  private synchronized @Nullable Payment look(AwaitedPayment awaited, int authority)
      throws NotPaidException, IOException, WalletException {
    return accept(awaited.request(), awaited.look(authority, epochMicros()));
  }

  private synchronized @Nullable Payment conclude(AwaitedPayment awaited)
      throws NotPaidException, IOException, WalletException {
    if (!awaited.concludeEarlier(epochMicros())) {
      throw unknownWhetherPaid();
    }
    return accept(awaited.request(), awaited.payment());
  }

  private @Nullable Payment accept(PaymentRequest request, @Nullable Certificate paid)
      throws NotPaidException, IOException, WalletException {
    if (paid == null) {
      return null;
    }
    wallet.noteReference(request);
    return results.payment(session.receive(paid, "request " + request.orderId()));
  }

  private static NotPaidException unknownWhetherPaid() {
    return new NotPaidException(
        NotPaidException.NO_QUORUM,
        "no quorum answered, so it is unknown whether the request was paid; ask the payer for the"
            + " receipt, or check again later");
  }

  /**
   * Pays what somebody asks for with a {@linkplain #request request}: once, however often it is
   * called.
   */
  public synchronized Payment payRequest(String request)
      throws NotPaidException, IOException, WalletException {
    PaymentRequest wanted = PaymentRequest.parse(request, committee);
    nextOrderId = wanted.orderId();
    try {
      return results.payment(
          new RequestPayments(wallet, committee, session).pay(key, wanted).payment());
    } finally {
      nextOrderId = null;
    }
  }

  /** Gives back all that somebody has paid: see {@link #refund(byte[], String, int)}. */
  public synchronized Payment refund(byte[] receipt)
      throws NotPaidException, IOException, WalletException {
    return refund(results.verified(receipt), Refunds.REST, 1);
  }

  /**
   * Gives back a part of what somebody has paid to this wallet. All refunds of a payment together
   * never exceed it.
   *
   * @param receipt of what is given back: its text, or its file's bytes
   * @param amount such as {@code 2.50 USD}, of the token that was paid
   * @param number which refund of this payment it is, from 1: the same one is paid once, however
   *     often this is called
   * @throws NotPaidException with the code {@code MORE_THAN_PAID} if so much can't be given back;
   *     with {@code OTHER_REFUND} if that refund was one of another amount
   */
  public synchronized Payment refund(byte[] receipt, String amount, int number)
      throws NotPaidException, IOException, WalletException {
    Certificate certificate = results.verified(receipt);
    WantedPayment wanted = WantedPayment.parse(committee, address(), amount);
    if (wanted.token().id() != certificate.order().token()) {
      throw new IllegalArgumentException(wanted.token().symbol() + " isn't what was paid");
    }
    return refund(certificate, wanted.units(), number);
  }

  private Payment refund(Certificate receipt, long units, int number)
      throws NotPaidException, IOException, WalletException {
    Refunds refunds =
        new Refunds(
            wallet,
            committee,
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

  private UUID orderId() {
    UUID wanted = nextOrderId;
    return wanted == null ? UUID.randomUUID() : wanted;
  }

  /**
   * Checks a receipt without the network. A valid one is of a final payment; whether it was shown
   * before, only {@link #receive} tells.
   *
   * @param receipt its text, or its file's bytes
   */
  public Payment verify(byte[] receipt) throws NotPaidException {
    return Payment.of(committee, results.verified(receipt));
  }

  /**
   * What a quorum says that the wallet holds.
   *
   * @param token its symbol, such as {@code USD}
   */
  public synchronized BigDecimal balance(String token) throws NotPaidException, IOException {
    Token wanted = WantedPayment.token(committee, token);
    return switch (session.query()) {
      case QueryOutcome.Answered account ->
          new BigDecimal(account.balance(wanted.id()), wanted.decimals());
      case QueryOutcome.NoQuorum none ->
          throw new NotPaidException(
              NotPaidException.NO_QUORUM,
              "authorities with %d of %d votes answered; check the network"
                  .formatted(none.answeredPower(), none.quorum()));
    };
  }

  /** The newest payments in the wallet's file, in and out, the oldest of them first. */
  public synchronized List<Payment> history(int paymentsMax) throws IOException, WalletException {
    List<Payment> payments = new ArrayList<>();
    HistoryPage page = HistoryPage.read(wallet.view().history(), HistoryRoles.BOTH, 0, paymentsMax);
    for (HistoryPage.Payment each : page.payments()) {
      switch (each.entry()) {
        case HistoryEntry.Sent sent -> payments.add(Payment.of(committee, sent.certificate()));
        case HistoryEntry.Received received ->
            payments.add(Payment.of(committee, received.certificate()));
        case HistoryEntry.Superseded _, HistoryEntry.Acknowledged _ -> {
          // Nobody was paid by these.
        }
      }
    }
    return payments;
  }

  /**
   * Makes a call without waiting for it, as in {@code async(() -> meshpay.pay(address, amount))}.
   * For Vert.x, {@code Future.fromCompletionStage} makes a future of the result.
   *
   * @return fails with what the call throws
   */
  public <T> CompletableFuture<T> async(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    calls.execute(
        () -> {
          try {
            result.complete(call.call());
          } catch (Exception failure) {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  /**
   * Waits for the calls under way, but for those that wait to be paid, and a moment for authorities
   * that still lack what others have; then ends the connections, and unlocks the wallet.
   */
  @Override
  public void close() throws IOException {
    incoming.stopWaiting();
    calls.close();
    synchronized (this) {
      try (wallet) {
        client
            .whenDelivered()
            .completeOnTimeout(null, DELIVERY_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .join();
        client.close();
      }
    }
  }

  private static long epochMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }
}
