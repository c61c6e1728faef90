package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.GENESIS;
import static io.meshpay.state.rules.EpochLedger.KEYS;
import static io.meshpay.state.rules.EpochLedger.OTHER_GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.state.rules.TestShards.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class CrossShardCreditsTest {
  private static final PublicKey PAYER = account(1, 1);
  private static final PublicKey PAYEE = account(2, 2);

  private final TestShards shards = TestShards.funding(3, PAYER);
  private final TestShard source = shards.get(1);

  CrossShardCreditsTest() throws IOException {}

  @Test
  void refusesEveryRequestOfAForeignPayerWithoutAChange() {
    TestShard other = shards.get(2);
    LedgerState before = other.state();
    Order withdrawal = withdrawal(PAYER, 5, 0);
    Order thaw = thaw(pay(PAYER, PAYEE, 1, 0), pay(PAYER, PAYEE, 2, 0));
    for (Order order : List.of(pay(PAYER, PAYEE, 1, 0), withdrawal, thaw)) {
      assertEquals(ErrorCode.NOT_VOTING, other.vote(order));
      assertEquals(ErrorCode.NOT_VOTING, other.execute(order));
    }
    assertEquals(ErrorCode.NOT_VOTING, other.settle(receipt(withdrawal, 0, Outcome.SETTLED, 1)));
    assertEquals(before, other.state());
  }

  @Test
  void checksTheKeyOfAForeignPayee() throws IOException {
    int payeeShard = ShardMap.of(GENESIS, 3).shardOf(EpochLedger.UNACCEPTABLE);
    PublicKey payer = account((payeeShard + 1) % 3, 1);
    TestShard shard = TestShards.funding(3, payer).of(payer);
    TransferOrder order = pay(payer, EpochLedger.UNACCEPTABLE, 1, 0);
    LedgerState before = shard.state();
    assertEquals(ErrorCode.INVALID_ACCOUNT_KEY, shard.vote(order));
    assertEquals(ErrorCode.INVALID_ACCOUNT_KEY, shard.vote(thaw(order, pay(payer, payer, 2, 0))));
    assertEquals(before, shard.state());
  }

  @Test
  void refusesACreditForAnotherShardWithoutAChange() throws IOException {
    assertNull(source.execute(pay(PAYER, PAYEE, 10, 0)));
    byte[] credit = shards.undelivered(1, 2).getFirst();
    TestShard other = shards.get(0);
    LedgerState before = other.state();
    assertThrows(IllegalArgumentException.class, () -> other.apply(credit));
    ShardCredit wrapped = new ShardCredit().wrap(new UnsafeBuffer(credit), 0, credit.length);
    assertThrows(IllegalArgumentException.class, () -> other.journal().appendCredit(wrapped));
    assertEquals(before, other.state());
    assertEquals(0, other.journal().position());
  }

  @Test
  void supersedingReceiptMovesTheAmountBetweenGatewaysInOneCredit() throws IOException {
    Order order = withdrawal(PAYER, 30, 0);
    assertNull(source.execute(order));
    assertNull(source.settle(receipt(order, 1, Outcome.SETTLED, 1)));
    shards.quiesce();
    assertEquals(30, shards.balance(OTHER_GATEWAY));

    assertEquals(
        ErrorCode.UNKNOWN_WITHDRAWAL, source.settle(receipt(order, 0, Outcome.SETTLED, 1)));
    assertEquals(1, shards.undelivered(1, 0).size());
    shards.quiesce();
    assertEquals(0, shards.balance(OTHER_GATEWAY));
    assertEquals(30, shards.balance(GATEWAY));
  }

  @Test
  void certificateAfterAThawReachesThePayeeWithoutPayingAgain() throws IOException {
    TransferOrder first = pay(PAYER, PAYEE, 1, 0);
    assertNull(source.execute(thaw(first, pay(PAYER, PAYEE, 2, 0))));
    assertNull(source.execute(first));
    assertNull(source.execute(first));
    assertEquals(2, shards.undelivered(1, 2).size());
    shards.quiesce();
    assertEquals(3, shards.balance(PAYEE));
    assertEquals(997, shards.balance(PAYER));
  }

  @Test
  void refusesToOpenTheStoreOfAnotherShard() {
    LedgerState before = source.state();
    for (Shard wrong :
        List.of(
            Shard.WHOLE,
            Shard.of(ShardMap.of(GENESIS, 3), 2),
            Shard.of(ShardMap.of(GENESIS, 2), 1))) {
      assertThrows(
          IllegalStateException.class,
          () -> Ledger.open(source.store(), GENESIS, List.of(), KEYS, () -> 7, wrong));
    }
    assertEquals(before, source.state());
    AccountStore unsharded = EpochLedger.funded().store;
    assertThrows(
        IllegalStateException.class,
        () -> Ledger.open(unsharded, GENESIS, List.of(), KEYS, () -> 7, source.ledger().shard()));
  }

  @Test
  void replayRefusesAChangeWithOtherPostings() {
    TransferOrder order = pay(PAYER, PAYEE, 10, 0);
    UnsafeBuffer certificate = new UnsafeBuffer(source.certificate(order).toBytes());
    ChangeBatch batch = new ChangeBatch(0);
    batch.appendExecution(
        certificate,
        0,
        certificate.capacity(),
        new UnsafeBuffer(order.digest().toBytes()),
        ShardPostings.NONE);
    assertThrows(IllegalStateException.class, () -> batch.replay(source.ledger()));
  }

  @Test
  void paymentAcrossShardsDoesNotAllocate() {
    Ledger payers = cachedLedger(1);
    Ledger payees = cachedLedger(2);
    UnsafeBuffer bytes = new UnsafeBuffer(pay(PAYER, PAYEE, 1, 0).toBytes());
    TransferOrderDecoder order = new TransferOrderDecoder().wrap(bytes, 0);
    UnsafeBuffer encoded = new UnsafeBuffer(new byte[ShardCredit.BYTES_MAX]);
    ShardCredit credit = new ShardCredit();
    LedgerVerdict verdict = new LedgerVerdict();
    AllocationAssertions.assertNone(
        10_000,
        _ -> {
          bytes.putLong(
              TransferOrder.SEQUENCE_NUMBER_OFFSET, payers.executions(), ByteOrder.LITTLE_ENDIAN);
          payers.vote(order, verdict);
          payers.execute(order, verdict);
          int length =
              ShardCredit.write(
                  1,
                  payers.journalPosition(),
                  2,
                  payers.credits().outgoing(),
                  bytes,
                  0,
                  encoded,
                  0);
          assertEquals(
              CreditResult.APPLIED, payees.credits().apply(credit.wrap(encoded, 0, length)));
        });
    assertEquals(payers.votes(), payees.journalPosition());
  }

  private static Ledger cachedLedger(int index) {
    AccountStore store = new WriteBackAccountStore(new HeapAccountStore(100), 1 << 14);
    Ledger ledger =
        Ledger.open(
            store, GENESIS, List.of(), KEYS, () -> 7, Shard.of(ShardMap.of(GENESIS, 3), index));
    ledger.credit(TestOrder.buffer(PAYER), 0, TestCommittee.USD, Long.MAX_VALUE / 2);
    ledger.credit(TestOrder.buffer(PAYEE), 0, TestCommittee.USD, 1);
    return ledger;
  }
}
