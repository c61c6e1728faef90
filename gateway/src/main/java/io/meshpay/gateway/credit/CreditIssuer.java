package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.Redemption;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ErrorCode;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pays the credits booked in the gateway's ledger on the mesh, one at a time.
 *
 * <pre>
 * booked -assign a gateway and a sequence number-> assigned -pay, and record the receipt-> paid
 * </pre>
 *
 * <p>The sequence number is in the ledger before an order is signed with it, and a credit that is
 * assigned to one gateway is not paid by another. The processor can therefore be interrupted at any
 * point and run again: {@link PrimaryLedger} explains why no credit is paid twice.
 */
public final class CreditIssuer {
  private static final Logger LOG = LoggerFactory.getLogger(CreditIssuer.class);
  private static final int BATCH_CREDITS = 500;

  /** Each refused attempt costs a sequence number, so only one is made in this time. */
  static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Set<String> ORDER_REFUSALS =
      Set.of(
          ErrorCode.ACCOUNTS_FULL.name(),
          ErrorCode.INSUFFICIENT_BALANCE.name(),
          ErrorCode.INVALID_ACCOUNT_KEY.name());

  /**
   * Why a credit was refused when it was last tried.
   *
   * @param serial increases with each refusal, so that refused credits take turns
   */
  private record Deferral(long serial, NotPaidException reason, boolean wasSigned) {}

  private final PrimaryLedger ledger;
  private final IssuerAccount issuance;
  private final Supplier<Committee> committee;
  private final Guard guard;
  private final LongSupplier nanoClock;

  /** Whether the wallet may hold redemptions that are not in the ledger, as after a failure. */
  private boolean needsFullRedemptionScan = true;

  /** Credits that were refused when they were last tried. They are tried after all others. */
  private final Map<Long, Deferral> deferred = new HashMap<>();

  private boolean hasWarnedOfRedemptions;
  private long deferrals;
  private long pausedAtNanos;

  /** Receives the result of each credit. */
  @FunctionalInterface
  public interface Listener {
    void paid(OwedCredit credit, Payment payment);

    /** A credit cannot be paid now. It stays owed, and the others are paid. */
    default void deferred(OwedCredit credit, NotPaidException reason) {}
  }

  /** Decides whether the ledger is complete enough to pay from. */
  @FunctionalInterface
  public interface Guard {
    /**
     * Returns normally if credits may be paid.
     *
     * @param walletNextNumber the wallet has used every sequence number below this one
     * @throws NotPaidException if nothing may be paid
     */
    void check(long walletNextNumber) throws LedgerException, NotPaidException, IOException;
  }

  /** Creates a processor that assumes the ledger is complete. */
  public CreditIssuer(PrimaryLedger ledger, IssuerAccount issuance, Supplier<Committee> committee) {
    this(ledger, issuance, committee, _ -> {});
  }

  public CreditIssuer(
      PrimaryLedger ledger, IssuerAccount issuance, Supplier<Committee> committee, Guard guard) {
    this(ledger, issuance, committee, guard, System::nanoTime);
  }

  public CreditIssuer(
      PrimaryLedger ledger,
      IssuerAccount issuance,
      Supplier<Committee> committee,
      Guard guard,
      LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.ledger = ledger;
    this.issuance = issuance;
    this.committee = committee;
    this.guard = guard;
  }

  /**
   * Pays all outstanding credits.
   *
   * @return the number of credits paid
   * @throws NotPaidException if no further credit can be paid now
   */
  public int issue(Listener listener)
      throws LedgerException, NotPaidException, IOException, WalletException {
    try {
      issuance.resume();
    } catch (NotPaidException e) {
      if (!isRefusalOfOrder(e)) {
        throw e;
      }
      abandon(e);
    }
    guard.check(issuance.nextNumber());
    recordRedemptionsIfAvailable();
    int paid = 0;
    Set<Long> tried = new HashSet<>();
    for (List<OwedCredit> batch = next(tried); !batch.isEmpty(); batch = next(tried)) {
      for (OwedCredit credit : batch) {
        tried.add(credit.id());
        paid += issue(credit, listener) ? 1 : 0;
      }
    }
    return paid;
  }

  private List<OwedCredit> next(Set<Long> tried) throws LedgerException {
    return ledger.owed(issuance.address(), BATCH_CREDITS + deferred.size()).stream()
        .filter(each -> !tried.contains(each.id()))
        .sorted(Comparator.comparingLong(this::turn))
        .toList();
  }

  private long turn(OwedCredit credit) {
    Deferral deferral = deferred.get(credit.id());
    return credit.number() != null || deferral == null ? 0 : deferral.serial();
  }

  /**
   * Records redemptions (payments to the gateway's account) in the ledger.
   *
   * @throws NotPaidException with the code {@code NO_ANSWER} if no authority serves the history;
   *     the redemptions that the wallet already has are then recorded
   */
  public void recordRedemptions()
      throws LedgerException, NotPaidException, IOException, WalletException {
    boolean isFullScan = needsFullRedemptionScan;
    needsFullRedemptionScan = true;
    try {
      record(issuance.redemptions(isFullScan));
    } catch (NotPaidException e) {
      if (e.code().equals(NotPaidException.NO_ANSWER)) {
        record(isFullScan ? issuance.storedRedemptions() : List.of());
      }
      throw e;
    }
  }

  private void record(List<Redemption> redemptions) throws LedgerException {
    if (!redemptions.isEmpty()) {
      ledger.recordRedemptions(issuance.address(), redemptions);
    }
    needsFullRedemptionScan = false;
  }

  /**
   * Like {@link #recordRedemptions}, but only warns if no authority serves the history. All may
   * have deleted the segment with the newest redemption, and that must not stop credits for good.
   */
  void recordRedemptionsIfAvailable()
      throws LedgerException, NotPaidException, IOException, WalletException {
    try {
      recordRedemptions();
      hasWarnedOfRedemptions = false;
    } catch (NotPaidException e) {
      if (!e.code().equals(NotPaidException.NO_ANSWER)) {
        throw e;
      }
      if (!hasWarnedOfRedemptions) {
        LOG.warn(
            "no authority returns the history of the gateway's account, so the ledger may lack"
                + " refunds; check the network and the authorities' archives");
      }
      hasWarnedOfRedemptions = true;
    }
  }

  private boolean issue(OwedCredit owed, Listener listener)
      throws LedgerException, NotPaidException, IOException, WalletException {
    Long number = owed.number();
    Deferral earlier = deferred.get(owed.id());
    if (number == null && earlier != null && earlier.wasSigned() && isPaused()) {
      listener.deferred(owed, earlier.reason());
      return false;
    }
    NotPaidException refusal = null;
    while (true) {
      if (number == null) {
        number = issuance.nextNumber();
        if (!ledger.assign(owed.id(), issuance.address(), number)) {
          return false;
        }
      }
      try {
        Credit credit = owed.credit();
        // A machine that has replaced this one signs the same bytes, so the two cannot conflict.
        Payment payment =
            issuance.pay(
                number,
                credit.account(),
                amount(owed),
                CreditOrderId.of(credit.requestId()),
                TimeUnit.MILLISECONDS.toMicros(owed.bookedMillis()));
        ledger.paid(owed.id(), payment.receipt());
        deferred.remove(owed.id());
        listener.paid(owed, payment);
        return true;
      } catch (NotPaidException e) {
        boolean isSigned = issuance.nextNumber() != number;
        if (isSigned && e.code().equals(NotPaidException.OUTCOME_UNKNOWN)) {
          deferIfGapAccepted(owed, number, listener);
          return false;
        }
        if (refusal == null && isSigned && isRefusalOfOrder(e)) {
          abandon(e);
          refusal = e;
          continue; // The wallet now knows which order has used the number.
        }
        // After any other failure a signed order may hold the number, so the credit keeps it and
        // the wallet resumes the order.
        boolean isSpent = e.code().equals(NotPaidException.NUMBER_SPENT);
        boolean isUnsigned = !isSigned && (isRefusalOfOrder(e) || e.code().equals("PAYEE_REVOKED"));
        if (!isUnsigned && !isSpent) {
          throw e;
        }
        issuance.resume(); // Fails if an order is pending after all.
        if (isUnsigned && issuance.nextNumber() != number) {
          throw e;
        }
        new RecoveryRepository(ledger).release(issuance.address(), number);
        if (isUnsigned || refusal != null) {
          defer(owed, refusal == null ? e : refusal, refusal != null, listener);
          return false;
        }
        guard.check(issuance.nextNumber());
        number = null;
      }
    }
  }

  /**
   * Handles a credit whose sequence number was used by a payment that the wallet lacks. The credit
   * keeps the number until that certificate shows which payment it was. It may be a credit that the
   * ledger has lost, so nothing else is paid until the ledger accounts for the number: a restore
   * has accepted the gap, or the gateway has abandoned the order.
   */
  private void deferIfGapAccepted(OwedCredit owed, long number, Listener listener)
      throws LedgerException, NotPaidException {
    String reason =
        "credit %d may have been paid, but its certificate is missing; ".formatted(owed.id());
    if (!new RecoveryRepository(ledger).isOtherOrder(issuance.address(), number)) {
      throw new NotPaidException(
          NotPaidException.OUTCOME_UNKNOWN,
          reason + "stop the gateway, and run \"meshpay gateway restore\"");
    }
    String advice = reason + "run \"meshpay gateway close-credit %d\"".formatted(owed.id());
    defer(owed, new NotPaidException(NotPaidException.OUTCOME_UNKNOWN, advice), false, listener);
  }

  /**
   * Whether the authorities, or the wallet for them, have refused one order and not the gateway.
   */
  public static boolean isRefusalOfOrder(NotPaidException failure) {
    return ORDER_REFUSALS.contains(failure.code());
  }

  /** Frees the wallet from its refused order, or throws the refusal if that is not safe. */
  private void abandon(NotPaidException refusal)
      throws LedgerException, NotPaidException, IOException, WalletException {
    long next = issuance.nextNumber();
    guard.check(next);
    // Recorded first, so that a crash leaves no order on the mesh that the ledger does not know.
    new RecoveryRepository(ledger).recordOtherOrder(issuance.address(), next - 1);
    if (!issuance.abandon()) {
      throw refusal;
    }
  }

  private void defer(
      OwedCredit owed, NotPaidException reason, boolean wasSigned, Listener listener) {
    NotPaidException shown =
        reason.code().equals(ErrorCode.ACCOUNTS_FULL.name())
            ? new NotPaidException(
                reason.code(),
                "the authorities have no capacity for a new account; have their operators raise"
                    + " limits.accountsMax")
            : reason;
    deferred.put(owed.id(), new Deferral(++deferrals, shown, wasSigned));
    if (wasSigned) {
      pausedAtNanos = nanoClock.getAsLong();
    }
    listener.deferred(owed, shown);
  }

  private boolean isPaused() {
    return nanoClock.getAsLong() - pausedAtNanos < RETRY_NANOS;
  }

  private String amount(OwedCredit owed) {
    String symbol = owed.credit().token();
    Token token = committee.get().tokenBySymbol(symbol);
    if (token == null) {
      throw new IllegalStateException(
          "the ledger contains the token " + symbol + ", which the committee does not have");
    }
    return token.format(owed.credit().amount()) + " " + symbol;
  }
}
