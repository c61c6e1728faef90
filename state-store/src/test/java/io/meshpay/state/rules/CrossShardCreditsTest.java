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

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    assertNull(shard.execute(order));
    assertNull(shard.vote(pay(payer, EpochLedger.UNACCEPTABLE, 1, 1)), "the account now exists");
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

  /** Returns the first credit of a source, which pays this amount to the order's recipient. */
  static ShardCredit credit(
      int source, int destination, TransferOrder order, long amount, boolean hasCertificate) {
    ShardPostings postings = new ShardPostings();
    postings.add(destination, 0, TestOrder.buffer(order.recipient()), 0, order.token(), amount);
    UnsafeBuffer certificate =
        new UnsafeBuffer(Certificate.of(GENESIS, order, List.of(), 0).toBytes());
    int certificateLength = hasCertificate ? certificate.capacity() : 0;
    UnsafeBuffer bytes = new UnsafeBuffer(new byte[1000]);
    int length =
        ShardCredit.write(
            source, 1, destination, postings, certificate, certificateLength, bytes, 0);
    // A relay's buffer may still hold the certificate of an earlier credit.
    bytes.putBytes(length, certificate.byteArray());
    return new ShardCredit().wrap(bytes, 0, length);
  }

  @Test
  void creditsApplyOnceAndInOrder() throws IOException {
    TransferOrder toThird = pay(PAYER, account(0, 3), 4, 1);
    assertNull(source.execute(pay(PAYER, PAYEE, 1, 0)));
    assertNull(source.execute(thaw(pay(PAYER, PAYEE, 2, 1), pay(PAYER, PAYEE, 3, 1), toThird)));
    List<byte[]> credits = shards.undelivered(1, 2);
    TestShard destination = shards.get(2);
    assertEquals(CreditResult.GAP, destination.apply(credits.get(1)));
    for (byte[] credit : credits) {
      assertEquals(CreditResult.APPLIED, destination.apply(credit));
      assertEquals(CreditResult.DUPLICATE, destination.apply(credit));
      assertEquals(CreditResult.DUPLICATE, destination.apply(credits.getFirst()));
    }
    assertEquals(2, destination.ledger().credits().watermark(1));
    assertEquals(2, source.ledger().credits().lastSent(2));
    assertEquals(1, destination.ledger().accounts());
    shards.quiesce();
    assertEquals(6, shards.balance(PAYEE));
    assertEquals(4, shards.balance(toThird.recipient()));

    ShardPostings none = ShardPostings.NONE;
    String message =
        assertThrows(
                IllegalStateException.class, () -> source.ledger().credits().requireOutgoing(none))
            .getMessage();
    assertEquals("the postings at position 2 do not follow from the change", message);
  }

  @Test
  void largestThawIsOneCredit() throws IOException {
    TransferOrder[] orders = new TransferOrder[ThawOrder.ORDERS_MAX];
    Arrays.setAll(orders, i -> pay(PAYER, PAYEE, 1 << i, 0));
    assertNull(source.execute(thaw(orders)));
    assertEquals(1, shards.undelivered(1, 2).size());
    shards.quiesce();
    assertEquals((1 << orders.length) - 1, shards.balance(PAYEE));
  }

  @Test
  void refusesACreditWithAnUnknownSourceDestinationAccountOrToken() {
    CrossShardCredits credits = shards.get(2).ledger().credits();
    LedgerState before = shards.get(2).state();
    TransferOrder order = pay(PAYER, PAYEE, 1, 0);
    for (ShardCredit wrong :
        List.of(
            credit(3, 2, order, 1, true),
            credit(1, 0, order, 1, true),
            credit(1, 2, pay(PAYER, PAYER, 1, 0), 1, true),
            credit(1, 2, pay(PAYER, PAYEE, 9, 1, 0), 1, true))) {
      assertThrows(IllegalArgumentException.class, () -> credits.apply(wrong));
      assertEquals(
          "no credit is possible at position 1",
          assertThrows(IllegalStateException.class, () -> credits.restore(wrong)).getMessage());
    }
    assertEquals(before, shards.get(2).state());
  }

  @ParameterizedTest
  @CsvSource({"5, true, 64, 1", "5, false, 0, 1", "0, true, 0, 0"})
  void gatewaysCreditGrantsQuotaOnceIfItHasACertificateAndMovesMoney(
      long amount, boolean hasCertificate, int quota, int accounts) {
    ShardCredit credit = credit(0, 2, pay(GATEWAY, PAYEE, 5, 0), amount, hasCertificate);
    TestShard destination = shards.get(2);
    assertEquals(CreditResult.APPLIED, destination.ledger().credits().apply(credit));
    assertEquals(CreditResult.DUPLICATE, destination.ledger().credits().apply(credit));
    assertEquals(quota, EntryQuotaTest.quota(destination.store(), PAYEE));
    assertEquals(accounts, destination.ledger().accounts());

    AccountStore store = new HeapAccountStore(1000);
    Ledger.open(store, GENESIS, List.of(), KEYS, () -> 7, destination.ledger().shard())
        .credits()
        .restore(credit);
    assertEquals(quota, EntryQuotaTest.quota(store, PAYEE));
  }

  @Test
  void refusesToOpenAStoreWithAnAccountOfAnotherShard() {
    AccountRecord head = new AccountRecord();
    head.reset(TestCommittee.USD);
    source.store().store(TestOrder.buffer(PAYEE), 0, AccountStore.HEAD_SLOT, head);
    assertThrows(
        IllegalStateException.class,
        () ->
            Ledger.open(
                source.store(), GENESIS, List.of(), KEYS, () -> 7, source.ledger().shard()));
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
  @Tag("slow")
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
