package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.Balance;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the account states reported by several authorities into one. See {@link AccountQuery} for
 * the rules and why they are safe.
 */
final class AccountStateMerger {
  private final Committee committee;
  private final @Nullable AccountInfo[] infos;

  /** Creates a merger from one response, or null, per authority. */
  AccountStateMerger(Committee committee, @Nullable AccountInfo[] infos) {
    this.committee = committee;
    this.infos = infos;
  }

  /** Returns the state that a quorum reports identically, or null if there is none. */
  @Nullable AccountInfo agreed() {
    for (AccountInfo candidate : infos) {
      if (candidate != null && powerEqualTo(candidate) >= committee.quorum()) {
        return candidate;
      }
    }
    return null;
  }

  /** Returns the voting power of the authorities that responded. */
  long answeredPower() {
    return power(_ -> true);
  }

  /**
   * Returns the highest sequence number that at least one honest authority is known to have
   * reached.
   */
  long provenSequenceNumber() {
    long best = 0;
    for (AccountInfo candidate : infos) {
      if (candidate != null
          && candidate.nextSequenceNumber() > best
          && isProven(powerAtLeast(candidate.nextSequenceNumber()))) {
        best = candidate.nextSequenceNumber();
      }
    }
    return best;
  }

  /**
   * Returns, for each token, the highest balance known to be reported by an honest authority at or
   * beyond this sequence number.
   */
  List<Balance> provenBalances(long sequenceNumber) {
    List<Balance> proven = new ArrayList<>();
    for (int token : tokens()) {
      BigInteger balance = provenBalance(sequenceNumber, token);
      if (balance != null) {
        Balance found = new Balance(token, balance, lockedOf(sequenceNumber, token));
        if (!isZero(found)) {
          proven.add(found);
        }
      }
    }
    return proven;
  }

  /** Returns the non-zero balances. Authorities may differ in whether they keep zero balances. */
  static List<Balance> nonZeroBalances(AccountInfo info) {
    return info.balances().stream().filter(balance -> !isZero(balance)).toList();
  }

  private @Nullable BigInteger provenBalance(long sequenceNumber, int token) {
    BigInteger best = null;
    for (AccountInfo candidate : infos) {
      if (candidate != null && candidate.nextSequenceNumber() >= sequenceNumber) {
        BigInteger balance = balance(candidate, token).balance();
        boolean isHigher = best == null || balance.compareTo(best) > 0;
        if (isHigher && isProven(powerHolding(sequenceNumber, token, balance))) {
          best = balance;
        }
      }
    }
    return best;
  }

  /**
   * Returns the highest locked amount reported at or beyond this sequence number. For display only.
   */
  private BigInteger lockedOf(long sequenceNumber, int token) {
    BigInteger most = BigInteger.ZERO;
    for (AccountInfo info : infos) {
      if (info != null && info.nextSequenceNumber() >= sequenceNumber) {
        most = most.max(balance(info, token).locked());
      }
    }
    return most;
  }

  private boolean isProven(long power) {
    return power > committee.faultyMax();
  }

  private long powerEqualTo(AccountInfo candidate) {
    return power(info ->
        info.nextSequenceNumber() == candidate.nextSequenceNumber()
            && nonZeroBalances(info).equals(nonZeroBalances(candidate)));
  }

  private long powerAtLeast(long sequenceNumber) {
    return power(info -> info.nextSequenceNumber() >= sequenceNumber);
  }

  private long powerHolding(long sequenceNumber, int token, BigInteger amount) {
    return power(info ->
        info.nextSequenceNumber() >= sequenceNumber
            && balance(info, token).balance().compareTo(amount) >= 0);
  }

  private Set<Integer> tokens() {
    Set<Integer> tokens = new HashSet<>();
    for (AccountInfo info : infos) {
      if (info != null) {
        info.balances().forEach(balance -> tokens.add(balance.token()));
      }
    }
    return new TreeSet<>(tokens);
  }

  private static Balance balance(AccountInfo info, int token) {
    for (Balance balance : info.balances()) {
      if (balance.token() == token) {
        return balance;
      }
    }
    return new Balance(token, BigInteger.ZERO, BigInteger.ZERO);
  }

  private static boolean isZero(Balance balance) {
    return balance.balance().signum() == 0 && balance.locked().signum() == 0;
  }

  private long power(Predicate<AccountInfo> claim) {
    return committee.power(i -> infos[i] != null && claim.test(infos[i]));
  }
}
