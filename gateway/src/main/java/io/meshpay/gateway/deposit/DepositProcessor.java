package io.meshpay.gateway.deposit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.Refund;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ErrorCode;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Pays the credits booked in the gateway's ledger on the mesh, one at a time. It can be interrupted
 * at any point and run again: {@link PrimaryLedger} explains why no credit is paid twice.
 */
public final class DepositProcessor {
  private static final int BATCH_CREDITS = 500;

  private final PrimaryLedger ledger;
  private final IssuerAccount issuance;
  private final Supplier<Committee> committee;
  private final Guard guard;

  /** Whether the wallet may hold refunds that are not in the ledger, as after a failure. */
  private boolean needsFullRefundScan = true;

  /** Credits that were refused when they were last tried. They are tried after all others. */
  private final Set<Long> deferred = new HashSet<>();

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
  public DepositProcessor(
      PrimaryLedger ledger, IssuerAccount issuance, Supplier<Committee> committee) {
    this(ledger, issuance, committee, _ -> {});
  }

  public DepositProcessor(
      PrimaryLedger ledger, IssuerAccount issuance, Supplier<Committee> committee, Guard guard) {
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
  public int payOut(Listener listener)
      throws LedgerException, NotPaidException, IOException, WalletException {
    issuance.resume();
    guard.check(issuance.nextNumber());
    recordRefunds();
    int paid = 0;
    Set<Long> tried = new HashSet<>();
    for (List<OwedCredit> batch = next(tried); !batch.isEmpty(); batch = next(tried)) {
      for (OwedCredit credit : batch) {
        tried.add(credit.id());
        paid += payOut(credit, listener) ? 1 : 0;
      }
    }
    return paid;
  }

  private List<OwedCredit> next(Set<Long> tried) throws LedgerException {
    return ledger.owed(issuance.address(), BATCH_CREDITS + deferred.size()).stream()
        .filter(each -> !tried.contains(each.id()))
        .sorted(Comparator.comparing(each -> each.number() == null && deferred.contains(each.id())))
        .toList();
  }

  /** Records refunds (payments to the gateway's account) in the ledger. */
  public void recordRefunds()
      throws LedgerException, NotPaidException, IOException, WalletException {
    boolean isFullScan = needsFullRefundScan;
    needsFullRefundScan = true;
    List<Refund> refunds = issuance.refunds(isFullScan);
    if (!refunds.isEmpty()) {
      ledger.recordRefunds(issuance.address(), refunds);
    }
    needsFullRefundScan = false;
  }

  private boolean payOut(OwedCredit owed, Listener listener)
      throws LedgerException, NotPaidException, IOException, WalletException {
    Long number = owed.number();
    while (true) {
      if (number == null) {
        number = issuance.nextNumber();
        if (!ledger.assign(owed.id(), issuance.address(), number)) {
          return false;
        }
      }
      try {
        Credit credit = owed.credit();
        Payment payment =
            issuance.pay(
                number, credit.account(), amount(owed), CreditOrderId.of(credit.requestId()));
        ledger.paid(owed.id(), payment.receipt());
        deferred.remove(owed.id());
        listener.paid(owed, payment);
        return true;
      } catch (NotPaidException e) {
        // After any other failure a signed order may hold the number. Signing a second one would
        // be an equivocation, so the credit keeps its number and the wallet resumes it.
        boolean isUnsigned =
            e.code().equals(ErrorCode.INSUFFICIENT_BALANCE.name())
                || e.code().equals("PAYEE_REVOKED");
        if (!isUnsigned && !e.code().equals(NotPaidException.NUMBER_SPENT)) {
          throw e;
        }
        issuance.resume(); // Fails if an order is pending after all.
        if (isUnsigned && issuance.nextNumber() != number) {
          throw e;
        }
        new RecoveryRepository(ledger).release(issuance.address(), number);
        if (isUnsigned) {
          deferred.add(owed.id());
          listener.deferred(owed, e);
          return false;
        }
        guard.check(issuance.nextNumber());
        number = null;
      }
    }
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
