package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.gateway.ledger.Redemption;
import io.meshpay.protocol.address.Address;
import io.meshpay.testing.TestCommittee;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory gateway wallet that can simulate a crash at any write. Like {@link
 * io.meshpay.client.MeshPay}, it allows exactly one payment per sequence number, in order.
 */
public final class FakeIssuerAccount implements IssuerAccount {
  /** Simulates a process crash. */
  public static final class KilledError extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** The payee and amount of each payment, by sequence number. */
  public final List<String> payments = new CopyOnWriteArrayList<>();

  /** Payments to these are refused before anything is signed. */
  final Set<String> refusedAddresses = new HashSet<>();

  /** Payments to these are signed, and then refused by the authorities. */
  final Set<String> addressesWithoutCapacity = new HashSet<>();

  /** Whether a refused payment has votes, so that it cannot be given up. */
  boolean hasVotes;

  /** Whether every authority refuses to list the payments to this account. */
  boolean isHistoryPruned;

  /** The sequence numbers whose certificates nobody has after they were executed. */
  final Set<Long> lostNumbers = new HashSet<>();

  private @Nullable String pending;

  private final SplittableRandom random;
  private final int killOneIn;
  private boolean hasReportedRedemption;

  public FakeIssuerAccount(SplittableRandom random, int killOneIn) {
    this.random = random;
    this.killOneIn = killOneIn;
  }

  /** Simulates a crash at random. */
  void maybeCrash() {
    if (random.nextInt(killOneIn) == 0) {
      throw new KilledError();
    }
  }

  /** Simulates a manual payment from the wallet, which completes a pending payment first. */
  void payManually() {
    if (pending != null) {
      payments.add(pending);
      pending = null;
    }
    payments.add("by hand");
  }

  @Override
  public String address() {
    return "mp1desk";
  }

  @Override
  public void resume() throws NotPaidException {
    maybeCrash();
    String signed = pending;
    if (signed != null) {
      if (addressesWithoutCapacity.contains(signed.substring(0, signed.indexOf(' ')))) {
        throw new NotPaidException("ACCOUNTS_FULL", "no capacity");
      }
      payments.add(signed);
      pending = null;
    }
  }

  @Override
  public boolean abandon() {
    maybeCrash();
    if (pending == null || hasVotes) {
      return false;
    }
    pending = null;
    payments.add("to itself");
    maybeCrash();
    return true;
  }

  @Override
  public List<Redemption> redemptions(boolean isFullScan) throws NotPaidException {
    maybeCrash();
    if (isHistoryPruned) {
      throw new NotPaidException(NotPaidException.NO_ANSWER, "no authority returned the history");
    }
    boolean isReported = isFullScan || !hasReportedRedemption;
    hasReportedRedemption = true;
    return isReported ? List.of(new Redemption("a", "mp1guest", "USD", 250)) : List.of();
  }

  @Override
  public List<Redemption> storedRedemptions() {
    String payer = Address.format(TestCommittee.key(1).publicKey());
    return List.of(new Redemption("stored", payer, "USD", 100));
  }

  @Override
  public long nextNumber() {
    maybeCrash();
    return payments.size() + (pending == null ? 0L : 1L);
  }

  @Override
  public Payment pay(long number, String address, String amount, UUID orderId, long timestampMicros)
      throws NotPaidException {
    maybeCrash();
    if (refusedAddresses.contains(address)) {
      throw new NotPaidException("INSUFFICIENT_BALANCE", "the account has too little available");
    }
    if (number == payments.size()) {
      pending = address + " " + amount;
      resume();
      maybeCrash();
    }
    if (lostNumbers.contains(number)) {
      throw new NotPaidException(NotPaidException.OUTCOME_UNKNOWN, "it is not in the history");
    }
    if (number > payments.size() || !payments.get((int) number).equals(address + " " + amount)) {
      throw new NotPaidException(NotPaidException.NUMBER_SPENT, "it went to another payment");
    }
    return new Payment(
        address(), address, new BigDecimal("1.00"), "USD", Instant.EPOCH, "receipt " + number);
  }
}
