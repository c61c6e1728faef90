package io.meshpay.client.session;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fetches incoming payments from the authorities' history and stores them in a wallet, so that the
 * payer need not present a receipt. A payee that is waiting for a payment fetches after every
 * notification. Each fetch therefore starts with the newest page, and requests an older page only
 * if every payment on the current page is new to the wallet.
 */
public final class IncomingPayments {
  private static final int PAGE_PAYMENTS = 50;

  /** The page size for an authority that has reported a new payment. */
  private static final int NOTIFIED_PAGE_PAYMENTS = 5;

  /**
   * An authority that reported a payment is queried alone for the timeout divided by this value.
   */
  private static final int NOTIFIER_TIMEOUT_DIVISOR = 10;

  /**
   * An authority is skipped, or a quorum check abandoned, after the timeout divided by this value.
   */
  private static final int CHECK_TIMEOUT_DIVISOR = 4;

  /** A start time that means: stop at the first payment that the wallet already has. */
  public static final long UNTIL_KNOWN = Long.MAX_VALUE;

  /** A start time that means: fetch the whole history. */
  public static final long ALL_SERVED = Long.MIN_VALUE;

  /**
   * The payments reported by one authority.
   *
   * @param certificates those missing from the wallet, oldest first
   * @param isComplete false if payments in the requested period may have been archived
   * @param isWholeHistory whether the requested period reaches back to the first payment
   */
  record Fetched(List<Certificate> certificates, boolean isComplete, boolean isWholeHistory) {}

  /** A payment that a final thaw has made, and for which no receipt can be issued. */
  public record Thawed(TransferOrder order, ThawCertificate thaw) {}

  /** No authority has listed all payments back to one that the wallet has. */
  public static final class GapException extends IOException {
    private static final long serialVersionUID = 1;

    private GapException() {
      super(
          ("older incoming payments may be missing: no authority serves them, or more than %d are"
                  + " new. Nothing was collected. Have the operators mount their archives; or call"
                  + " again to collect the newer ones, and compare them with the balance")
              .formatted(HistoryPager.PAYMENTS_MAX));
    }
  }

  private final ClientCalls calls;
  private final PublicKey account;
  private final WalletAccess wallet;
  private final ThawedArrivals thawed;

  /** The signals of the threads that are waiting. */
  private final Set<ArrivalSignal> signals = ConcurrentHashMap.newKeySet();

  private volatile boolean isGapReported;

  /** Checks for the result that a caller of {@link #await} is waiting for. */
  @FunctionalInterface
  public interface Look<T, E extends Exception> {
    /**
     * Checks once.
     *
     * @param authority the authority to query, as for {@link #takeIn(int, long)}
     * @return the result, or null if it is not available yet
     */
    @Nullable T look(int authority) throws IOException, WalletException, E;
  }

  /**
   * Creates an instance for an open wallet.
   *
   * @param wallet the payee's wallet
   */
  public IncomingPayments(ClientCalls calls, Wallet wallet) {
    this(calls, wallet.account(), WalletAccess.of(wallet));
  }

  /** Creates an instance for a wallet that is locked only while a payment is being stored. */
  public IncomingPayments(ClientCalls calls, PublicKey account, WalletAccess wallet) {
    this.calls = calls;
    this.account = account;
    this.wallet = wallet;
    thawed = new ThawedArrivals(calls, account, wallet);
  }

  /**
   * Runs a check immediately, and again whenever a payment may have arrived, until the check
   * returns a result. The wallet is used only during each check, so other threads are not blocked.
   *
   * @return the result, or null on timeout
   * @throws IOException on an I/O error, if the client is closed, or if {@link #stopWaiting} is
   *     called
   */
  public <T, E extends Exception> @Nullable T await(long millisMax, Look<T, E> look)
      throws IOException, WalletException, E {
    long endMicros = calls.nowMicros() + TimeUnit.MILLISECONDS.toMicros(millisMax);
    try (ArrivalSignal signal = calls.watch(account, signals)) {
      T found = look.look(HistoryQuestion.ANY);
      long leftMicros = endMicros - calls.nowMicros();
      while (found == null && leftMicros > 0) {
        Integer authority = signal.await(1 + TimeUnit.MICROSECONDS.toMillis(leftMicros));
        found = authority == null ? null : look.look(authority);
        leftMicros = endMicros - calls.nowMicros();
      }
      return found;
    }
  }

  /** Aborts all calls to {@link #await}. */
  public void stopWaiting() {
    signals.forEach(ArrivalSignal::onEnded);
  }

  /**
   * Fetches and stores new payments from the first authority to respond. If that authority lags, a
   * later call finds the rest.
   *
   * @param nowMicros microseconds since 1970
   * @return the payments that are new to the wallet, oldest first; null if no authority responded,
   *     in which case the wallet is unchanged
   * @throws GapException if storing the payments would hide older ones from all later calls. The
   *     wallet is unchanged, and the next call accepts the gap
   */
  public @Nullable List<Certificate> takeIn(long nowMicros) throws IOException, WalletException {
    return takeIn(HistoryQuestion.ANY, nowMicros);
  }

  /**
   * Like {@link #takeIn(long)}, after an authority has reported an arrival.
   *
   * @param authority that authority, which is queried first; {@link HistoryQuestion#ANY} for none
   */
  public @Nullable List<Certificate> takeIn(int authority, long nowMicros)
      throws IOException, WalletException {
    Fetched fetched = fetchNew(authority);
    if (fetched == null) {
      return null;
    }
    if (!fetched.isComplete() && !fetched.certificates().isEmpty() && !isGapReported) {
      isGapReported = true;
      throw new GapException();
    }
    store(fetched, nowMicros);
    isGapReported = false;
    return fetched.certificates();
  }

  /** Returns the payments without a receipt that this object has found. No wallet stores them. */
  public List<Thawed> withoutReceipt() {
    return thawed.withoutReceipt();
  }

  /**
   * Stores the receipts of payments that thaws have made, according to the first authority to
   * respond.
   */
  void takeInThawed(long nowMicros) throws IOException, WalletException {
    var _ = thawed.takeIn(HistoryQuestion.ANY, false, nowMicros);
  }

  @Nullable Fetched takeInNew(int authority, long nowMicros) throws IOException, WalletException {
    Fetched fetched = fetchNew(authority);
    if (fetched != null) {
      store(fetched, nowMicros);
    }
    return fetched;
  }

  private @Nullable Fetched fetchNew(int authority) throws IOException, WalletException {
    Fetched fetched =
        authority == HistoryQuestion.ANY || authority >= calls.committee().members().size()
            ? null
            : fetch(
                query(authority, NOTIFIED_PAGE_PAYMENTS), NOTIFIER_TIMEOUT_DIVISOR, UNTIL_KNOWN);
    if (fetched == null) {
      fetched = fetch(query(HistoryQuestion.ANY, PAGE_PAYMENTS), 1, UNTIL_KNOWN);
    }
    if (fetched == null) {
      return null;
    }
    // Another authority may still serve the pages that this one has pruned.
    for (int i = 0; !fetched.isComplete() && i < calls.committee().members().size(); i++) {
      Fetched other = fetch(query(i, PAGE_PAYMENTS), CHECK_TIMEOUT_DIVISOR, UNTIL_KNOWN);
      if (other != null && other.isComplete()) {
        return other;
      }
    }
    return fetched;
  }

  /**
   * Fetches and stores the payments reported by a quorum. Any two quorums share an honest
   * authority, so no payment that a quorum has executed is missed.
   *
   * @param sinceMicros how far to go back, by the payers' clocks; or {@link #UNTIL_KNOWN} or {@link
   *     #ALL_SERVED}
   * @return false if no quorum supplied that much history, so that payments may be missing
   */
  public boolean takeInFromQuorum(long sinceMicros, long nowMicros)
      throws IOException, WalletException {
    Committee committee = calls.committee();
    int paymentsMax = sinceMicros == UNTIL_KNOWN ? PAGE_PAYMENTS : HistoryQuestion.PAYMENTS_MAX;
    long answeredPower = 0;
    for (int i = 0; i < committee.members().size() && answeredPower < committee.quorum(); i++) {
      Fetched fetched = fetch(query(i, paymentsMax), CHECK_TIMEOUT_DIVISOR, sinceMicros);
      if (calls.committee().epoch() != committee.epoch()) {
        return takeInFromQuorum(
            sinceMicros, nowMicros); // The quorum must be one of a single epoch.
      }
      if (fetched != null) {
        store(fetched, nowMicros);
        boolean isComplete =
            thawed.takeIn(i, fetched.isWholeHistory(), nowMicros) && fetched.isComplete();
        answeredPower += isComplete ? committee.members().get(i).votingPower() : 0;
      }
    }
    return answeredPower >= committee.quorum();
  }

  /** Returns whether a quorum is currently reachable. */
  public boolean isQuorumReachable() throws IOException {
    return calls.begin().query(account, CHECK_TIMEOUT_DIVISOR) instanceof QueryOutcome.Answered;
  }

  private void store(Fetched fetched, long nowMicros) throws IOException, WalletException {
    if (!fetched.certificates().isEmpty()) {
      var _ =
          wallet.write(open -> open.receive(calls.committee(), fetched.certificates(), nowMicros));
    }
  }

  /**
   * Fetches all pages before anything is stored: the next call stops at the first known payment,
   * and would never notice a gap before it.
   */
  private @Nullable Fetched fetch(HistoryQuestion first, int timeoutDivisor, long sinceMicros)
      throws IOException, WalletException {
    List<Certificate> newestFirst = new ArrayList<>();
    HistoryPager pager =
        new HistoryPager(
            question -> calls.begin().history(question, timeoutDivisor),
            first,
            Math.max(PAGE_PAYMENTS, first.paymentsMax()));
    int seen = 0;
    while (pager.next() instanceof HistoryOutcome.Answered page) {
      boolean isOldest = page.nextBeforePosition() == 0;
      if (page.payments().isEmpty() && !isOldest) {
        return null; // The deadline passed without progress.
      }
      List<Certificate> paid = paidByOthers(first, page);
      List<Certificate> unknown = wallet.read(view -> view.history().lacking(paid));
      newestFirst.addAll(unknown);
      seen += page.payments().size();
      boolean isFarEnough =
          sinceMicros == UNTIL_KNOWN ? unknown.size() < paid.size() : isBefore(page, sinceMicros);
      if (isFarEnough || isOldest || seen > HistoryPager.PAYMENTS_MAX - PAGE_PAYMENTS) {
        return new Fetched(newestFirst.reversed(), isFarEnough || isOldest, isOldest);
      }
    }
    // One authority may have archived its history while the others still serve theirs.
    return pager.isPruned() ? new Fetched(newestFirst.reversed(), false, false) : null;
  }

  /** Returns whether the whole page is older, because a single payer's clock may be wrong. */
  private static boolean isBefore(HistoryOutcome.Answered page, long micros) {
    return page.payments().stream()
        .allMatch(each -> each.certificate().order().timestampMicros() < micros);
  }

  private HistoryQuestion query(int authority, int paymentsMax) {
    return new HistoryQuestion(account, HistoryRoles.RECEIVED, authority, 0, paymentsMax);
  }

  private static List<Certificate> paidByOthers(
      HistoryQuestion query, HistoryOutcome.Answered page) {
    return page.payments().stream()
        .map(ExecutedPayment::certificate)
        .filter(certificate ->
            !query.isSent(certificate.order()) && !(certificate instanceof ThawCertificate))
        .toList();
  }
}
