package io.meshpay.state.epoch;

import static io.meshpay.state.epoch.StateFormat.require;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.OrderRules;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountKeyCheck;
import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.CanonicalOrder;
import io.meshpay.state.rules.EndedWithdrawal;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerImport;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountStore;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that survives an epoch: accounts, open and ended withdrawals, and the orders that are
 * still carried from earlier epochs. Two authorities that executed the same certificates and
 * receipts export the same bytes, up to the differences that {@link #amended} removes.
 *
 * <p>The state is one array in the {@link StateFormat} and an index, about 45 bytes per account in
 * total. Items are decoded on demand. Immutable and thread-safe.
 */
public final class EpochState {
  /** The maximum length of a state, enough for about 25 million accounts. */
  public static final int BYTES_MAX = 1 << 30;

  private final byte[] bytes;
  private final int[] accountOffsets;
  private final int endedOffset;
  private final int endedCount;
  private final List<Order> carried;
  private final Map<PublicKey, List<Order>> carriedByPayer;
  private final Digest hash;

  private EpochState(
      byte[] bytes, int[] accountOffsets, int endedOffset, int endedCount, List<Order> carried) {
    this.bytes = bytes;
    this.accountOffsets = accountOffsets;
    this.endedOffset = endedOffset;
    this.endedCount = endedCount;
    this.carried = carried;
    carriedByPayer =
        carried.stream()
            .collect(Collectors.groupingBy(Order::payer, Collectors.toUnmodifiableList()));
    hash = sha256(0, bytes.length);
  }

  /** Exports a ledger. Call this on the ledger's thread; it scans the store. */
  public static EpochState export(Ledger ledger) {
    return read(encode(ledger));
  }

  /**
   * Merges the exports of all shards of an authority. Once all credits are delivered, the result
   * has the bytes that an unsharded ledger exports.
   *
   * @throws IllegalArgumentException if an account is in two parts
   */
  public static EpochState merge(List<EpochState> shards) {
    return shards.size() == 1 ? shards.getFirst() : read(StateMerge.encode(shards));
  }

  private static byte[] encode(Ledger ledger) {
    StateWriter writer = new StateWriter();
    ledger.export(writer);
    return writer.toBytes();
  }

  /**
   * Parses untrusted bytes. Signatures are not verified.
   *
   * @param bytes retained without a copy, so the caller must not modify them
   * @throws MalformedStateException unless the bytes are a canonical encoding
   */
  public static EpochState parse(byte[] bytes) throws MalformedStateException {
    try {
      return read(bytes);
    } catch (BufferUnderflowException e) {
      throw new MalformedStateException("it is truncated");
    } catch (IllegalArgumentException e) {
      throw new MalformedStateException(String.valueOf(e.getMessage()));
    }
  }

  private static EpochState read(byte[] bytes) {
    require(bytes.length <= BYTES_MAX, "it is too large");
    ByteBuffer from = StateFormat.at(bytes, 0);
    require(from.getLong() == StateFormat.MAGIC, "its header has an unknown format or version");
    int[] offsets = new int[readCount(from, StateFormat.ACCOUNT_BYTES_MIN)];
    int endedCount = readCount(from, StateFormat.ENDED_BYTES);
    int carriedCount = readCount(from, TransferOrder.BYTES);
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = from.position();
      var _ = StateFormat.readAccount(from);
      require(
          i == 0 || compareKeys(bytes, offsets[i - 1], bytes, offsets[i]) < 0,
          "its accounts are not sorted");
    }
    int endedOffset = from.position();
    for (int i = 0; i < endedCount; i++) {
      var _ = StateFormat.readEnded(from);
    }
    List<Order> carried = new ArrayList<>();
    for (int i = 0; i < carriedCount; i++) {
      Order order = StateFormat.readOrder(from);
      require(
          i == 0 || CanonicalOrder.ORDERS.compare(carried.getLast(), order) < 0,
          "its carried orders are not sorted");
      carried.add(order);
    }
    require(!from.hasRemaining(), "it has trailing bytes");
    EpochState state =
        new EpochState(bytes, offsets, endedOffset, endedCount, List.copyOf(carried));
    state.requireConsistent();
    return state;
  }

  /** Reads a count, which must not declare more items than the remaining bytes can hold. */
  private static int readCount(ByteBuffer from, int itemBytesMin) {
    int count = from.getInt();
    require(count >= 0 && count <= from.remaining() / itemBytesMin, "it is truncated");
    return count;
  }

  private void requireConsistent() {
    Settlement previous = null;
    for (int i = 0; i < endedCount; i++) {
      Settlement receipt = endedAt(i).receipt();
      require(
          previous == null || CanonicalOrder.RECEIPTS.compare(previous, receipt) < 0,
          "its ended withdrawals are not sorted");
      require(
          receipt.sequenceNumber() < nextSequenceNumber(receipt.account()),
          "an ended withdrawal has an unspent sequence number");
      previous = receipt;
    }
    for (Order order : carried) {
      require(
          contains(order.payer()) && order.sequenceNumber() == nextSequenceNumber(order.payer()),
          "a carried order does not have its payer's next sequence number");
    }
  }

  /** Returns the encoding without a copy. The caller must not modify it. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the SHA-256 of {@link #bytes}. */
  public Digest hash() {
    return hash;
  }

  /**
   * Returns the SHA-256 of the accounts alone: their sequence numbers, balances and open
   * withdrawals.
   */
  public Digest accountsHash() {
    return sha256(StateFormat.HEADER_BYTES, endedOffset);
  }

  /** Returns the number of accounts. */
  public int accounts() {
    return accountOffsets.length;
  }

  public boolean contains(PublicKey account) {
    return indexOf(account) >= 0;
  }

  /** Returns an account, or null if it does not exist. */
  public @Nullable AccountState account(PublicKey account) {
    int index = indexOf(account);
    return index < 0 ? null : accountAt(index);
  }

  /** Returns an account's next sequence number; 0 if it does not exist. */
  public long nextSequenceNumber(PublicKey account) {
    int index = indexOf(account);
    return index < 0 ? 0 : nextSequenceNumberAt(index);
  }

  /** Returns an account's balance without its locked amount; 0 if it does not exist. */
  public BigInteger balance(PublicKey account, int token) {
    AccountState state = account(account);
    return state == null ? BigInteger.ZERO : state.balance(token);
  }

  /** Visits the accounts in ascending order. */
  public void forEachAccount(Consumer<AccountState> visitor) {
    for (int i = 0; i < accounts(); i++) {
      visitor.accept(accountAt(i));
    }
  }

  /** Visits the ended withdrawals in ascending order. */
  public void forEachEnded(Consumer<EndedWithdrawal> visitor) {
    for (int i = 0; i < endedCount; i++) {
      visitor.accept(endedAt(i));
    }
  }

  /** Returns an ended withdrawal, or null if there is none under this number. */
  public @Nullable EndedWithdrawal ended(PublicKey account, long sequenceNumber) {
    int index = indexOfEnded(account, sequenceNumber);
    return index < 0 ? null : endedAt(index);
  }

  /** Returns the orders that are still carried from earlier epochs, sorted by payer and digest. */
  public List<Order> carried() {
    return carried;
  }

  /** Returns one payer's {@link #carried()} orders. */
  public List<Order> carried(PublicKey payer) {
    return carriedByPayer.getOrDefault(payer, List.of());
  }

  /**
   * Returns whether an order passes the vote rule in this state, as every order with an unexecuted
   * certificate does. The caller verifies the payer's signature.
   *
   * @param closing the committee of the epoch that this state ends
   */
  public boolean canCarry(Order order, Committee closing, AccountKeyCheck keys) {
    AccountState payer = account(order.payer());
    if (payer == null || order.sequenceNumber() != payer.nextSequenceNumber()) {
      return false;
    }
    if (carriedByPayer.containsKey(order.payer())) {
      return carried(order.payer()).contains(order);
    }
    if (OrderRules.refusalOfCertificate(closing, order) != null
        || !isCovered(order, payer, closing)) {
      return false;
    }
    if (order instanceof TransferOrder transfer) {
      return contains(transfer.recipient())
          || keys.isAcceptable(new UnsafeBuffer(transfer.recipient().toBytes()), 0);
    }
    return order.kind() == OrderKind.WITHDRAWAL && payer.withdrawal() == null;
  }

  /**
   * An active gateway always counts as covered: a superseded receipt can lower its balance after a
   * vote. A retired gateway has had no votes.
   */
  private static boolean isCovered(Order order, AccountState payer, Committee closing) {
    int gateway = closing.issuers().indexOf(order.payer());
    return gateway >= 0
        ? !closing.isRetired(gateway)
        : payer.balance(order.token()).compareTo(BigInteger.valueOf(order.amount())) >= 0;
  }

  /**
   * Returns this state with other receipts of the same effect. Honest members can hold different
   * receipts of one rank, which no further delivery would make equal. An amendment is ignored if
   * this state has a receipt of another rank or order, or if the withdrawal has not ended here. No
   * balance changes. The caller verifies the receipts' signatures, and that the committee has each
   * token.
   */
  public EpochState amended(List<Amendment> amendments) {
    NavigableMap<Settlement, EndedWithdrawal> changed = AmendmentRules.changes(this, amendments);
    return changed.isEmpty() ? this : withEnded(changed);
  }

  /** Returns a copy with these ended withdrawals, which replace those of the same number. */
  private EpochState withEnded(NavigableMap<Settlement, EndedWithdrawal> changed) {
    int added =
        (int)
            changed.keySet().stream()
                .filter(key -> indexOfEnded(key.account(), key.sequenceNumber()) < 0)
                .count();
    byte[] copy = new byte[Math.addExact(bytes.length, added * StateFormat.ENDED_BYTES)];
    ByteBuffer into = StateFormat.at(copy, 0).put(bytes, 0, endedOffset);
    into.putInt(StateFormat.ENDED_COUNT_OFFSET, endedCount + added);
    for (int i = 0; i < endedCount; i++) {
      EndedWithdrawal own = endedAt(i);
      Map<Settlement, EndedWithdrawal> due = changed.headMap(own.receipt(), true);
      due.putIfAbsent(own.receipt(), own);
      due.values().forEach(ended -> StateFormat.putEnded(into, ended));
      due.clear();
    }
    changed.values().forEach(ended -> StateFormat.putEnded(into, ended));
    into.put(bytes, bytes.length - into.remaining(), into.remaining());
    return new EpochState(copy, accountOffsets, endedOffset, endedCount + added, carried);
  }

  /** Returns the first {@code max} differences of each kind between this state and another. */
  public StateDifferences differences(EpochState other, int max) {
    return StateDifferences.between(this, other, max);
  }

  /**
   * Writes this state into an empty store as the genesis of the next epoch. Open the store with
   * {@link Ledger#open} and the same orders.
   *
   * @param carriedOrders all orders that the opening carries, including {@link #carried()}
   * @throws IllegalArgumentException if the committee, the orders or the store do not fit this
   *     state
   */
  public void importInto(
      AccountStore store, Committee next, Collection<? extends Order> carriedOrders) {
    importInto(store, next, carriedOrders, Shard.WHOLE);
  }

  /** Writes one shard's part of this state into an empty store. Pass the orders of all shards. */
  public void importInto(
      AccountStore store, Committee next, Collection<? extends Order> carriedOrders, Shard shard) {
    require(
        new HashSet<Order>(carriedOrders).containsAll(carried),
        "cannot import the state: the opening drops an order that is still carried");
    // A store can hold twice its limit.
    require(
        (long) accounts() + endedCount <= 2 * store.entriesMax(),
        "cannot import the state: it has more than twice the account limit of "
            + store.entriesMax()
            + " entries; raise the limit");
    LedgerImport target = new LedgerImport(store, TokenSet.of(next), shard);
    forEachAccount(target::account);
    forEachEnded(target::ended);
    target.carry(carriedOrders);
  }

  AccountState accountAt(int index) {
    return StateFormat.readAccount(StateFormat.at(bytes, accountOffsets[index]));
  }

  long nextSequenceNumberAt(int index) {
    return StateFormat.readVarint(StateFormat.at(bytes, accountOffsets[index] + PublicKey.BYTES));
  }

  int compareAccounts(int index, EpochState other, int otherIndex) {
    return compareKeys(bytes, accountOffsets[index], other.bytes, other.accountOffsets[otherIndex]);
  }

  int endedCount() {
    return endedCount;
  }

  EndedWithdrawal endedAt(int index) {
    return StateFormat.readEnded(
        StateFormat.at(bytes, endedOffset + index * StateFormat.ENDED_BYTES));
  }

  private int indexOf(PublicKey account) {
    byte[] key = account.toBytes();
    return search(accounts(), index -> compareKeys(bytes, accountOffsets[index], key, 0));
  }

  private int indexOfEnded(PublicKey account, long sequenceNumber) {
    return search(
        endedCount,
        index -> {
          Settlement receipt = endedAt(index).receipt();
          int order = CanonicalOrder.ACCOUNTS.compare(receipt.account(), account);
          return order != 0 ? order : Long.compare(receipt.sequenceNumber(), sequenceNumber);
        });
  }

  /** Returns the index of the item for which the comparison yields 0, or -1. */
  private static int search(int size, IntUnaryOperator comparison) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = comparison.applyAsInt(middle);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private static int compareKeys(byte[] one, int offset, byte[] other, int otherOffset) {
    return Arrays.compareUnsigned(
        one, offset, offset + PublicKey.BYTES, other, otherOffset, otherOffset + PublicKey.BYTES);
  }

  private Digest sha256(int from, int to) {
    return Digest.sha256(ByteBuffer.wrap(bytes, from, to - from));
  }
}
