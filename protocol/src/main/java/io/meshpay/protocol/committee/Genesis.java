package io.meshpay.protocol.committee;

import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The opening balances of a network. Instances are immutable, validated, and sorted in canonical
 * order: by account (bytes compared as unsigned), then by token id.
 */
public final class Genesis {
  private static final byte[] TAG = "MeshPay genesis\0".getBytes(StandardCharsets.US_ASCII);

  private final PackedBalances balances;
  private final Map<Integer, Long> supplies = new HashMap<>();
  private final Digest digest;

  /**
   * Creates and validates a genesis.
   *
   * @param balances in any order, with each pair of account and token at most once
   * @throws InvalidCommitteeException if a pair appears twice, an amount is below 1, a key is not
   *     acceptable, or a token's supply exceeds 2^63-1
   */
  public Genesis(List<OpeningBalance> balances) {
    this(PackedBalances.copyOf(balances));
  }

  /** Takes ownership of the list. */
  Genesis(PackedBalances unsorted) {
    checkKeys(unsorted);
    for (OpeningBalance balance : unsorted) {
      check(balance);
      add(balance);
    }
    balances = unsorted.sorted();
    for (int i = 1; i < balances.size(); i++) {
      if (balances.compare(i - 1, i) == 0) {
        throw invalid(balances.get(i), " has token " + balances.get(i).token() + " twice");
      }
    }
    digest = digest(balances);
  }

  /** Returns the balances in canonical order. */
  public List<OpeningBalance> balances() {
    return balances;
  }

  /** Returns the total supply of a token, or 0 if no account holds it. */
  public long supply(int token) {
    return supplies.getOrDefault(token, 0L);
  }

  /**
   * Returns the genesis digest: SHA-256 over tag "MeshPay genesis\0" ‖ u32 number of balances ‖ the
   * balances in canonical order, each account 32 ‖ token u32 ‖ amount i64. Integers are
   * little-endian.
   */
  public Digest digest() {
    return digest;
  }

  /**
   * Checks that the committee's genesis digest matches this genesis and that the committee defines
   * all of its tokens.
   *
   * @throws InvalidCommitteeException if either check fails
   */
  public void checkBelongsTo(Committee committee) {
    if (!digest.equals(committee.genesisDigest())) {
      throw new InvalidCommitteeException(
          "genesis digest "
              + digest
              + " does not match the committee's genesis digest "
              + committee.genesisDigest());
    }
    for (int token : supplies.keySet()) {
      if (committee.token(token) == null) {
        throw new InvalidCommitteeException("the committee has no token " + token);
      }
    }
  }

  /**
   * Validates the keys in parallel, because this dominates the cost: it takes minutes for ten
   * million accounts.
   */
  private static void checkKeys(List<OpeningBalance> balances) {
    balances.parallelStream()
        .filter(balance -> !AccountKeys.isAcceptable(balance.account()))
        .findFirst()
        .ifPresent(balance -> {
          throw invalid(balance, " is not an acceptable Ed25519 key");
        });
  }

  private static void check(OpeningBalance balance) {
    if (balance.token() < 1) {
      throw invalid(balance, ": token id " + balance.token() + " is outside the range 1..2^31-1");
    }
    if (balance.amount() < 1) {
      throw invalid(balance, ": amount " + balance.amount() + " is outside the range 1..2^63-1");
    }
  }

  private static InvalidCommitteeException invalid(OpeningBalance balance, String why) {
    return new InvalidCommitteeException("account " + balance.account() + why);
  }

  private void add(OpeningBalance balance) {
    long sum = supply(balance.token());
    if (balance.amount() > Long.MAX_VALUE - sum) {
      throw new InvalidCommitteeException(
          "the balances of token " + balance.token() + " add up to more than 2^63-1");
    }
    supplies.put(balance.token(), sum + balance.amount());
  }

  private static Digest digest(PackedBalances balances) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update(TAG);
    ByteBuffer count = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    sha256.update(count.putInt(balances.size()).flip());
    balances.update(sha256);
    return Digest.finish(sha256);
  }
}
