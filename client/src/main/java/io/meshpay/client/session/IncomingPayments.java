package io.meshpay.client.session;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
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
 * Takes into a wallet what others have paid without handing over a receipt. Who waits for a payment
 * asks whenever one has come: so a question is for the newest ones, and for older ones only while
 * the wallet lacks all that came.
 */
public final class IncomingPayments {
  private static final int PAGE_PAYMENTS = 50;

  /** Of who says that there is a new one. */
  private static final int TOLD_PAYMENTS = 5;

  /** What part of the time one authority gets alone that has told of a payment. */
  private static final int PARTS_FOR_A_TELLER = 10;

  /** As they are kept in memory, about 1 KiB each. */
  private static final int PAYMENTS_MAX = 50_000;

  /** The part of the time-out after which an authority is skipped, or a quorum given up on. */
  private static final int PARTS_FOR_A_CHECK = 4;

  /** Instead of a time to go back to: stop at the first payment that the wallet already has. */
  public static final long UNTIL_KNOWN = Long.MAX_VALUE;

  /** Instead of a time to go back to: everything that the authorities still serve. */
  public static final long ALL_SERVED = Long.MIN_VALUE;

  /**
   * What one authority reported.
   *
   * @param certificates those that the wallet lacks, the oldest first
   * @param isComplete false if payments in the requested period may have been archived
   */
  private record Fetched(List<Certificate> certificates, boolean isComplete) {}

  private final ClientCalls calls;
  private final PublicKey account;
  private final WalletAccess wallet;

  /** Of those that wait. */
  private final Set<PaymentBell> bells = ConcurrentHashMap.newKeySet();

  /** Looks for what somebody waits for. */
  @FunctionalInterface
  public interface Look<T, E extends Exception> {
    /**
     * Looks once.
     *
     * @param authority whom to ask, as {@link #takeIn(int, long)} takes it
     * @return null if it isn't there
     */
    @Nullable T look(int authority) throws IOException, WalletException, E;
  }

  /**
   * @param wallet of the account that is paid
   */
  public IncomingPayments(ClientCalls calls, Wallet wallet) {
    this(calls, wallet.account(), WalletAccess.of(wallet));
  }

  /** For a wallet that is locked only while a payment is stored in it. */
  public IncomingPayments(ClientCalls calls, PublicKey account, WalletAccess wallet) {
    this.calls = calls;
    this.account = account;
    this.wallet = wallet;
  }

  /**
   * Looks at once, and then whenever authorities tell that something has come, until what is looked
   * for is there. No other thread needs to wait for that: the wallet is used by each look alone.
   *
   * @return what was found; null if the time is over
   * @throws IOException also if the client is closed, or {@link #stopWaiting} is called
   */
  public <T, E extends Exception> @Nullable T await(long millisMax, Look<T, E> look)
      throws IOException, WalletException, E {
    long endMicros = calls.nowMicros() + TimeUnit.MILLISECONDS.toMicros(millisMax);
    try (PaymentBell bell = calls.bell(account, bells)) {
      T found = look.look(HistoryQuestion.ANY);
      long leftMicros = endMicros - calls.nowMicros();
      while (found == null && leftMicros > 0) {
        Integer authority = bell.await(1 + TimeUnit.MICROSECONDS.toMillis(leftMicros));
        found = authority == null ? null : look.look(authority);
        leftMicros = endMicros - calls.nowMicros();
      }
      return found;
    }
  }

  /** Has nobody wait any longer. */
  public void stopWaiting() {
    bells.forEach(PaymentBell::onEnded);
  }

  /**
   * Asks whichever authority answers first. It may lag; the next call then finds what it lacked.
   *
   * @param nowMicros microseconds since 1970
   * @return what is new in the wallet, the oldest first; null if nobody answered, and then the
   *     wallet is as it was
   */
  public @Nullable List<Certificate> takeIn(long nowMicros) throws IOException, WalletException {
    return takeIn(HistoryQuestion.ANY, nowMicros);
  }

  /**
   * The same for who was told that something has come.
   *
   * @param authority who has told, and is asked first; {@link HistoryQuestion#ANY} for nobody
   */
  public @Nullable List<Certificate> takeIn(int authority, long nowMicros)
      throws IOException, WalletException {
    Fetched fetched =
        authority == HistoryQuestion.ANY
            ? null
            : fetch(question(authority, 0, TOLD_PAYMENTS), PARTS_FOR_A_TELLER, UNTIL_KNOWN);
    if (fetched == null) {
      fetched = fetch(question(HistoryQuestion.ANY, 0, PAGE_PAYMENTS), 1, UNTIL_KNOWN);
    }
    if (fetched == null) {
      return null;
    }
    store(fetched, nowMicros);
    return fetched.certificates();
  }

  /**
   * Takes in what a quorum of authorities reports. Any two quorums share an honest authority, so no
   * payment that a quorum has executed is missed.
   *
   * @param sinceMicros how far to go back, by the payers' clocks; or {@link #UNTIL_KNOWN} or {@link
   *     #ALL_SERVED}
   * @return false if no quorum answered, so that payments may be missing
   */
  public boolean takeInFromQuorum(long sinceMicros, long nowMicros)
      throws IOException, WalletException {
    Committee committee = calls.committee();
    int paymentsMax = sinceMicros == UNTIL_KNOWN ? PAGE_PAYMENTS : HistoryQuestion.PAYMENTS_MAX;
    long answeredPower = 0;
    for (int i = 0; i < committee.members().size() && answeredPower < committee.quorum(); i++) {
      Fetched fetched = fetch(question(i, 0, paymentsMax), PARTS_FOR_A_CHECK, sinceMicros);
      if (fetched != null) {
        store(fetched, nowMicros);
        answeredPower += fetched.isComplete() ? committee.members().get(i).votingPower() : 0;
      }
    }
    return answeredPower >= committee.quorum();
  }

  /** Whether a quorum answers at the moment. */
  public boolean isQuorumReachable() throws IOException {
    return calls.begin().query(account, PARTS_FOR_A_CHECK) instanceof QueryOutcome.Answered;
  }

  private void store(Fetched fetched, long nowMicros) throws IOException, WalletException {
    if (!fetched.certificates().isEmpty()) {
      var _ =
          wallet.write(open -> open.receive(calls.committee(), fetched.certificates(), nowMicros));
    }
  }

  /**
   * Kept all at once: the next call stops at what is known, and would never see a gap before it.
   */
  private @Nullable Fetched fetch(HistoryQuestion first, int parts, long sinceMicros)
      throws IOException, WalletException {
    List<Certificate> newestFirst = new ArrayList<>();
    HistoryQuestion question = first;
    for (int seen = 0; ; ) {
      switch (calls.begin().history(question, parts)) {
        case HistoryOutcome.Answered page -> {
          if (page.payments().isEmpty() && page.nextBeforePosition() != 0) {
            return null; // All the time that there was has brought nothing.
          }
          List<Certificate> paid = paidByOthers(question, page);
          List<Certificate> unknown = wallet.read(view -> view.history().lacking(paid));
          newestFirst.addAll(unknown);
          seen += page.payments().size();
          boolean isFarEnough =
              sinceMicros == UNTIL_KNOWN
                  ? unknown.size() < paid.size()
                  : isBefore(page, sinceMicros);
          boolean isComplete = isFarEnough || page.nextBeforePosition() == 0;
          if (isComplete || seen > PAYMENTS_MAX - PAGE_PAYMENTS) {
            return new Fetched(newestFirst.reversed(), isComplete);
          }
          int paymentsMax = Math.max(PAGE_PAYMENTS, first.paymentsMax());
          question = question(page.authority(), page.nextBeforePosition(), paymentsMax);
        }
        case HistoryOutcome.NoAnswer none -> {
          // One authority of several that has archived everything says nothing about the others.
          boolean isEnd = question.authority() != HistoryQuestion.ANY && isArchived(none);
          boolean isComplete = sinceMicros == UNTIL_KNOWN || sinceMicros == ALL_SERVED;
          return isEnd ? new Fetched(newestFirst.reversed(), isComplete) : null;
        }
      }
    }
  }

  /** A whole page must be older, as a single payer's clock may be wrong. */
  private static boolean isBefore(HistoryOutcome.Answered page, long micros) {
    return page.payments().stream()
        .allMatch(each -> each.certificate().order().timestampMicros() < micros);
  }

  private HistoryQuestion question(int authority, long beforePosition, int paymentsMax) {
    return new HistoryQuestion(
        account, HistoryRoles.RECEIVED, authority, beforePosition, paymentsMax);
  }

  private static List<Certificate> paidByOthers(
      HistoryQuestion question, HistoryOutcome.Answered page) {
    return page.payments().stream()
        .map(ExecutedPayment::certificate)
        .filter(certificate -> !question.isSent(certificate.order()))
        .toList();
  }

  /** Whether there is nothing more to be had: what is older is no longer at hand. */
  private static boolean isArchived(HistoryOutcome.NoAnswer none) {
    return none.answers().stream()
        .anyMatch(answer -> answer.code() == ErrorCode.HISTORY_UNAVAILABLE);
  }
}
