package io.meshpay.authority.audit;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.snapshot.Snapshot;
import io.meshpay.state.snapshot.SnapshotCorruptException;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.Int128;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every vote and execution in a journal obeyed the payment rules, by replaying the
 * journal into a separate ledger from genesis or a snapshot. The replay does not limit the number
 * of accounts, because the limit that the authority used at the time is unknown. Not thread-safe.
 */
final class LedgerReplayCheck {
  private final Committee committee;
  private final List<Order> carried;
  private final Shard shard;
  private final Ledger ledger;
  private final AccountStore store;
  private final LedgerVerdict verdict = new LedgerVerdict();
  private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[0]);
  private final TransferOrderDecoder order = new TransferOrderDecoder();
  private final WithdrawalOrderDecoder withdrawal = new WithdrawalOrderDecoder();
  private final SettlementDecoder receipt = new SettlementDecoder();
  private final OrderDigest orderDigest = new OrderDigest();
  private final UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);
  private final Map<Integer, BigInteger> sent = new HashMap<>();
  private long votes;
  private long executions;

  private LedgerReplayCheck(
      Committee committee, List<Order> carried, AccountStore store, Shard shard) {
    this.shard = shard;
    this.carried = carried;
    this.committee = committee;
    this.store = store;
    ledger = open(store);
  }

  private Ledger open(AccountStore accounts) {
    return Ledger.open(
        accounts,
        committee,
        carried,
        AccountKeys::isAcceptable,
        new SecureRandom()::nextLong,
        shard);
  }

  /** Starts with the opening balances. */
  static LedgerReplayCheck atGenesis(Committee committee, Genesis genesis, Shard shard) {
    LedgerReplayCheck rules =
        new LedgerReplayCheck(committee, List.of(), new HeapAccountStore(Long.MAX_VALUE), shard);
    for (OpeningBalance balance : genesis.balances()) {
      UnsafeBuffer account = new UnsafeBuffer(balance.account().toBytes());
      rules.ledger.credit(account, 0, balance.token(), balance.amount());
    }
    return rules;
  }

  /** Starts a later epoch from its opening. */
  static LedgerReplayCheck atOpening(
      Committee committee, VerifiedEpochGenesis sealed, Shard shard) {
    AccountStore store = new HeapAccountStore(Integer.MAX_VALUE);
    sealed.state().importInto(store, committee, sealed.opening().carried(), shard);
    return new LedgerReplayCheck(committee, sealed.opening().carried(), store, shard);
  }

  /** Starts from a trusted snapshot. Returns null if the snapshot is corrupt. */
  static @Nullable LedgerReplayCheck atSnapshot(
      Committee committee, List<Order> carried, Shard shard, SnapshotStore snapshots, long position)
      throws IOException {
    AccountStore store = new HeapAccountStore(Long.MAX_VALUE);
    try {
      Snapshot snapshot = snapshots.load(position, store, loaded -> {});
      LedgerReplayCheck rules = new LedgerReplayCheck(committee, carried, store, shard);
      boolean isValid =
          StateRebuilder.digestOf(rules.ledger).equals(snapshot.stateDigest())
              && rules.ledger.journalPosition() == position;
      return isValid ? rules : null;
    } catch (SnapshotCorruptException e) {
      return null;
    }
  }

  /** Returns whether a snapshot equals the replayed state, including pending orders. */
  boolean matchesSnapshot(SnapshotStore snapshots, long position) throws IOException {
    AccountStore other = new HeapAccountStore(Long.MAX_VALUE);
    var _ = snapshots.load(position, other, loaded -> {});
    var _ = open(other); // The version that wrote the snapshot may not have supported issuers.
    return isContained(other, store) && isContained(store, other);
  }

  /** Earlier versions kept no receipts, so either side may lack some. */
  private static boolean isContained(AccountStore part, AccountStore whole) {
    boolean[] isContained = {true};
    AccountRecord found = new AccountRecord();
    part.forEach((account, offset, slot, record) ->
        isContained[0] &=
            whole.load(account, offset, slot, found)
                ? isSame(slot, found, record)
                : slot == AccountStore.RECEIPT_SLOT);
    return isContained[0];
  }

  /**
   * Fingerprints are keyed with a store's own secret, so only their presence can be compared.
   * Quotas are not compared, because they depend on when the authority began to count them.
   */
  private static boolean isSame(int slot, AccountRecord one, AccountRecord other) {
    one.copyQuota(other);
    if (slot == AccountStore.HEAD_SLOT && one.fingerprint() != 0 && other.fingerprint() != 0) {
      one.buffer()
          .putLong(AccountRecord.FINGERPRINT_OFFSET, other.fingerprint(), ByteOrder.LITTLE_ENDIAN);
    }
    return slot == AccountStore.SALT_SLOT || one.buffer().compareTo(other.buffer()) == 0;
  }

  /** Applies the next change. Returns a short description of the rule that it violates, or null. */
  @Nullable String apply(JournalRecord record) {
    String broken = replay(record);
    if (broken != null) {
      return broken;
    }
    boolean isCredit = record.kind() == ChangeKind.CREDIT;
    ShardPostings postings = record.postings();
    if (!isCredit && !ledger.credits().outgoing().matches(postings)) {
      return subject(record) + ": its postings for other shards do not follow from it";
    }
    for (int i = 0; i < postings.count(); i++) {
      BigInteger amount = BigInteger.valueOf(postings.amount(i));
      sent.merge(postings.token(i), isCredit ? amount.negate() : amount, BigInteger::add);
    }
    return null;
  }

  private @Nullable String replay(JournalRecord record) {
    if (record.orderKind() == OrderKind.DEPOSIT) {
      return "a " + record.orderKind() + " order, which no authority of this version votes for";
    }
    boolean isTransfer = record.orderKind() == OrderKind.TRANSFER;
    bytes.wrap(record.order());
    switch (record.kind()) {
      case VOTE -> {
        // The journal does not keep the old certificate that selected one of several carried
        // orders.
        if (isTransfer) {
          ledger.recertify(order.wrap(bytes, 0), verdict);
        } else if (record.orderKind() == OrderKind.THAW) {
          ledger.thaws().vote(ThawOrder.read(bytes, 0), verdict);
        } else {
          ledger.withdrawals().recertify(withdrawal.wrap(bytes, 0), verdict);
        }
        votes++;
        if (verdict.error() == ErrorCode.OVERLOADED) {
          restoreVote(record);
          return null;
        }
      }
      case EXECUTION -> {
        if (isTransfer) {
          ledger.execute(order.wrap(bytes, 0), verdict);
        } else if (record.orderKind() == OrderKind.THAW) {
          ledger.thaws().execute(ThawOrder.read(bytes, 0), verdict);
        } else {
          orderDigest.compute(OrderKind.WITHDRAWAL, bytes, 0, digest, 0);
          ledger.withdrawals().execute(withdrawal.wrap(bytes, 0), digest, verdict);
        }
        executions++;
      }
      case SETTLEMENT -> {
        bytes.wrap(record.settlement());
        receipt.wrap(bytes, 0, SettlementDecoder.BLOCK_LENGTH, SettlementDecoder.SCHEMA_VERSION);
        if (receipt.gateway() >= committee.gateways().size()) {
          return subject(record) + ": the committee has no gateway " + receipt.gateway();
        }
        ledger.withdrawals().settle(receipt, verdict);
        if (verdict.hasChanged()) {
          return null; // A contradicting receipt is journaled although it is refused.
        }
      }
      case CREDIT -> {
        try {
          ledger.credits().restore(record.source(), record.sourcePosition(), record.postings());
          return null;
        } catch (IllegalStateException e) {
          return subject(record) + ": " + duplicateReason(record);
        }
      }
    }
    ErrorCode refusal = verdict.error();
    if (refusal != null) {
      return subject(record) + ": " + reason(record, refusal);
    }
    return verdict.hasChanged() ? null : subject(record) + ": " + duplicateReason(record);
  }

  /** Applies a vote that passed every rule, but waits for another shard to report its capacity. */
  private void restoreVote(JournalRecord record) {
    if (record.orderKind() == OrderKind.THAW) {
      ledger.thaws().restoreVote(ThawOrder.read(bytes, 0));
    } else {
      ledger.restoreVote(order);
    }
  }

  private String subject(JournalRecord record) {
    return switch (record.kind()) {
      case VOTE -> "the vote for order " + order(record).sequenceNumber();
      case EXECUTION -> "the execution of order " + order(record).sequenceNumber();
      case SETTLEMENT -> "the settlement of withdrawal " + receipt.sequenceNumber();
      case CREDIT ->
          "the credit for position " + record.sourcePosition() + " of shard " + record.source();
    };
  }

  private static Order order(JournalRecord record) {
    return Order.read(record.orderKind(), record.order(), 0);
  }

  private static String duplicateReason(JournalRecord record) {
    return switch (record.kind()) {
      case VOTE -> "the same vote appears earlier in the journal";
      case EXECUTION -> "the payer's order with this sequence number was already executed";
      case SETTLEMENT -> "the withdrawal had already ended";
      case CREDIT -> "it is not the next credit of that shard for this one";
    };
  }

  private String reason(JournalRecord record, ErrorCode refusal) {
    return switch (refusal) {
      case SEQUENCE_ALREADY_USED, SEQUENCE_TOO_HIGH, MISSING_PREDECESSOR ->
          "the payer's next sequence number is " + verdict.detail();
      case CONFLICTING_ORDER ->
          "this authority already voted for another order with this sequence number";
      case INSUFFICIENT_BALANCE ->
          record.orderKind() == OrderKind.THAW
              ? "the payer's balance does not cover the transfers that the thaw lists"
              : "the amount is %d units, but the payer has only %d"
                  .formatted(order(record).amount(), verdict.detail());
      case UNKNOWN_GATEWAY -> "the gateway is retired";
      case SEVERAL_CARRIED -> "the opening carries other orders with this sequence number";
      case THAW_PENDING -> "this authority already voted for a thaw that excludes it";
      case THAW_INCOMPLETE ->
          "the thaw omits an order that this authority voted for, executed or carries";
      case UNKNOWN_ACCOUNT -> "the payer has no account";
      case UNKNOWN_TOKEN -> "the committee has no token " + verdict.detail();
      case INVALID_AMOUNT -> order(record).amount() + " is not a valid amount";
      case WITHDRAWAL_UNDER_WAY ->
          "the payer's withdrawal %d was still open".formatted(verdict.detail());
      case UNKNOWN_WITHDRAWAL ->
          verdict.detail() == Settlement.CONTRADICTED
              ? duplicateReason(record)
              : "another order was executed with that sequence number";
      case INVALID_ACCOUNT_KEY -> "the recipient's key is not acceptable";
      case NOT_VOTING -> "the payer's account belongs to another shard";
      default -> refusal.toString();
    };
  }

  /** Returns the sum of all balances in a token, including locked amounts. */
  BigInteger total(int token) {
    Int128 total = new Int128();
    ledger.readTotal(token, total);
    return total.toBigInteger();
  }

  /** Takes on trust that a shard's snapshot differs from its opening supply only by its credits. */
  void assumeOpeningSupply(int token, BigInteger supply) {
    sent.put(token, supply.subtract(total(token)));
  }

  /** Returns the amount debited for other shards, minus the amount credited from them. */
  BigInteger sentToOtherShards(int token) {
    return sent.getOrDefault(token, BigInteger.ZERO);
  }

  Ledger ledger() {
    return ledger;
  }

  long votes() {
    return votes;
  }

  long executions() {
    return executions;
  }
}
