package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Sha256;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import java.math.BigInteger;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An incremental, order-independent hash of the whole ledger state, which authorities compare to
 * detect divergence.
 *
 * <p>It is the sum modulo 2^256 of one SHA-256 per fact, each read as a little-endian number. The
 * sum is encoded as 32 little-endian bytes, and is zero for an empty state. The facts, with all
 * integers little-endian:
 *
 * <ul>
 *   <li>for every account whose next sequence number is above 0: the 16 ASCII bytes {@code "MeshPay
 *       sequence"} ‖ account (32) ‖ next sequence number (8);
 *   <li>for every account and token whose balance or locked amount is not zero: {@code "MeshPay
 *       balances"} ‖ account (32) ‖ token (4) ‖ balance (16) ‖ locked (16).
 * </ul>
 *
 * <p>The digest covers only what certificates determine. It omits pending orders, journal
 * positions, and which token is in the head record (which depends on arrival order). A change
 * subtracts the old fact and adds the new fact, without a scan.
 *
 * <p>This is AdHash (Bellare and Micciancio, "A New Paradigm for Collision-Free Hashing:
 * Incrementality at Reduced Cost", EUROCRYPT 1997). Wagner's generalised birthday attack finds
 * collisions of a 256-bit sum with far less than 2^128 work (about 2^(256/(k+1)) with 2^k terms),
 * so the digest must not be used to authenticate a state from an untrusted source. Only honest
 * authorities compare it, and a successful attack would merely delay the detection of a divergence.
 * LtHash (Facebook, 2019) resists the attack, but needs 2 KiB of state and a 2 KiB addition per
 * fact on the hot path.
 */
public final class StateDigest {
  /** Length in bytes. */
  public static final int BYTES = Digest.BYTES;

  private static final int ACCOUNT_OFFSET = 16;
  private static final int ACCOUNT_BYTES = 32;
  private static final int SEQUENCE_OFFSET = ACCOUNT_OFFSET + ACCOUNT_BYTES;
  private static final int SEQUENCE_FACT_BYTES = SEQUENCE_OFFSET + Long.BYTES;
  private static final int TOKEN_OFFSET = ACCOUNT_OFFSET + ACCOUNT_BYTES;
  private static final int BALANCES_OFFSET = TOKEN_OFFSET + Integer.BYTES;
  private static final int BALANCES_FACT_BYTES = BALANCES_OFFSET + 2 * Int128.BYTES;
  private static final int WORDS = BYTES / Long.BYTES;

  private final Sha256 sequenceHash = new Sha256(SEQUENCE_FACT_BYTES);
  private final Sha256 balancesHash = new Sha256(BALANCES_FACT_BYTES);
  private final UnsafeBuffer sequenceFact = fact(sequenceHash, "MeshPay sequence");
  private final UnsafeBuffer balancesFact = fact(balancesHash, "MeshPay balances");
  private final byte[] hash = new byte[BYTES];
  private final UnsafeBuffer hashBuffer = new UnsafeBuffer(hash);
  private final long[] sum = new long[WORDS];
  private boolean isPaused;

  /**
   * Computes the digest of a store by a full scan. The incremental digest must equal this value.
   */
  public static Digest of(AccountStore store) {
    StateDigest digest = new StateDigest();
    digest.resume(store);
    return digest.value();
  }

  /** Returns the digest of an authority from those of its shards, with no credit in flight. */
  public static Digest sum(Collection<Digest> shards) {
    StateDigest total = new StateDigest();
    for (Digest shard : shards) {
      shard.copyTo(total.hashBuffer, 0);
      total.add();
    }
    return total.value();
  }

  /** Returns the current digest. */
  public Digest value() {
    copyTo(hashBuffer, 0);
    return Digest.read(hashBuffer, 0);
  }

  /** Writes the {@link #BYTES} bytes of the digest at {@code offset}. */
  public void copyTo(MutableDirectBuffer into, int offset) {
    for (int i = 0; i < WORDS; i++) {
      into.putLong(offset + i * Long.BYTES, sum[i], ByteOrder.LITTLE_ENDIAN);
    }
  }

  /** Ignores updates until {@link #resume}. */
  void pause() {
    isPaused = true;
  }

  /** Recomputes the digest by scanning a store, and resumes updates. */
  void resume(AccountStore store) {
    isPaused = false;
    Arrays.fill(sum, 0);
    store.forEach(this::addEntry);
  }

  /** Adds the facts of one store entry. */
  public void addEntry(DirectBuffer account, int offset, int slot, AccountRecord record) {
    if (slot == AccountStore.HEAD_SLOT) {
      addSequence(account, offset, record.nextSequenceNumber());
    }
    addBalances(account, offset, record);
  }

  void addSequence(DirectBuffer account, int offset, long nextSequenceNumber) {
    if (nextSequenceNumber > 0 && !isPaused) {
      hashSequence(account, offset, nextSequenceNumber);
      add();
    }
  }

  void removeSequence(DirectBuffer account, int offset, long nextSequenceNumber) {
    if (nextSequenceNumber > 0 && !isPaused) {
      hashSequence(account, offset, nextSequenceNumber);
      subtract();
    }
  }

  void addBalances(DirectBuffer account, int offset, AccountRecord record) {
    if (!isPaused && !record.isEmpty()) {
      hashBalances(account, offset, record);
      add();
    }
  }

  void removeBalances(DirectBuffer account, int offset, AccountRecord record) {
    if (!isPaused && !record.isEmpty()) {
      hashBalances(account, offset, record);
      subtract();
    }
  }

  private void hashSequence(DirectBuffer account, int offset, long nextSequenceNumber) {
    ByteRanges.copyWords(account, offset, sequenceFact, ACCOUNT_OFFSET, ACCOUNT_BYTES);
    sequenceFact.putLong(SEQUENCE_OFFSET, nextSequenceNumber, ByteOrder.LITTLE_ENDIAN);
    sequenceHash.hash(SEQUENCE_FACT_BYTES, hash, 0);
  }

  private void hashBalances(DirectBuffer account, int offset, AccountRecord record) {
    ByteRanges.copyWords(account, offset, balancesFact, ACCOUNT_OFFSET, ACCOUNT_BYTES);
    balancesFact.putInt(TOKEN_OFFSET, record.token(), ByteOrder.LITTLE_ENDIAN);
    record.copyBalances(balancesFact, BALANCES_OFFSET);
    balancesHash.hash(BALANCES_FACT_BYTES, hash, 0);
  }

  private void add() {
    long carry = 0;
    for (int i = 0; i < WORDS; i++) {
      long term = hashBuffer.getLong(i * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
      long total = sum[i] + term + carry;
      // The carry out of the top bit, without a branch (Warren, "Hacker's Delight", section 2-16).
      carry = ((sum[i] & term) | ((sum[i] | term) & ~total)) >>> (Long.SIZE - 1);
      sum[i] = total;
    }
  }

  private void subtract() {
    long borrow = 0;
    for (int i = 0; i < WORDS; i++) {
      long term = hashBuffer.getLong(i * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
      long total = sum[i] - term - borrow;
      borrow = ((~sum[i] & term) | ((~sum[i] | term) & total)) >>> (Long.SIZE - 1);
      sum[i] = total;
    }
  }

  /** Returns the digest as a number, for tests. */
  BigInteger toBigInteger() {
    byte[] bigEndian = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      bigEndian[BYTES - 1 - i] = (byte) (sum[i / Long.BYTES] >>> (i % Long.BYTES * Byte.SIZE));
    }
    return new BigInteger(1, bigEndian);
  }

  /** Returns a view of a hash's message, which starts with the tag. */
  private static UnsafeBuffer fact(Sha256 hash, String tag) {
    UnsafeBuffer fact = new UnsafeBuffer(hash.message());
    fact.putBytes(0, tag.getBytes(StandardCharsets.US_ASCII));
    return fact;
  }
}
