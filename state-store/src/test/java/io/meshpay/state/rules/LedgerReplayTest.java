package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.GENESIS;
import static io.meshpay.state.rules.EpochLedger.KEYS;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.Int128;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests what all kinds of change have in common: their replay, and a store that fails halfway. */
final class LedgerReplayTest {
  private static final PublicKey PAYER = TestShards.account(0, 1);
  private static final PublicKey PAYEE = TestShards.account(0, 2);
  private static final TransferOrder A = pay(PAYER, PAYEE, 30, 0);
  private static final TransferOrder B = pay(PAYER, PAYEE, 20, 0);
  private static final WithdrawalOrder W = withdrawal(PAYER, 4, 2);

  private static final List<Change> HISTORY =
      List.of(
          vote(thaw(A, B)),
          vote(A),
          execution(A),
          execution(thaw(A, B)),
          execution(B),
          vote(withdrawal(PAYER, 5, 2)),
          execution(W),
          settlement(receipt(W, 1, Outcome.SETTLED, 1)),
          settlement(receipt(W, 1, Outcome.VOIDED, 2)),
          vote(pay(PAYER, PAYEE, 1, 3)),
          execution(pay(PAYER, PAYEE, 2, 3)),
          creditFromShardOne(pay(GATEWAY, PAYEE, 7, 0)));

  private record Change(BiConsumer<Ledger, LedgerVerdict> live, Consumer<Ledger> replay) {
    void apply(Ledger ledger) {
      live.accept(ledger, new LedgerVerdict());
    }
  }

  @Test
  void everyChangeIsReplayedOnceWithTheSameResult() {
    AccountStore liveStore = new HeapAccountStore(1000);
    AccountStore store = new HeapAccountStore(1000);
    Ledger live = funded(liveStore);
    Ledger replayed = funded(store);
    for (Change change : HISTORY) {
      change.apply(live);
      change.replay().accept(replayed);
      assertImpossible(change, replayed, store);
      assertEquals(LedgerState.of(live, liveStore), LedgerState.of(replayed, store));
      assertEquals(LedgerState.of(live, liveStore), LedgerState.of(open(store), store));
    }
    assertEquals(HISTORY.size(), live.journalPosition());
    assertEquals(List.of(4L, 5L), List.of(live.votes(), live.executions()));
    assertEquals(2, live.equivocations().seen());
    assertEquals(2, replayed.equivocations().seen());

    Ledger paused = funded(new HeapAccountStore(1000));
    paused.pauseDigest();
    HISTORY.forEach(change -> change.replay().accept(paused));
    paused.resumeDigest();
    assertEquals(LedgerState.digestOf(live), LedgerState.digestOf(paused));
  }

  @Test
  void voteThatTheRulesForbidIsNotReplayed() {
    EpochLedger authority = EpochLedger.funded().executed(pay(GATEWAY, CAROL, Long.MAX_VALUE, 0));
    assertImpossibleVotes(
        authority,
        pay(ALICE, BOB, 0, 0),
        pay(ALICE, BOB, 101, 0),
        pay(ALICE, BOB, 1, 1),
        pay(BOB, ALICE, 1, 0),
        pay(GATEWAY, BOB, 1, 1),
        thaw(pay(ALICE, BOB, 0, 0)));

    TransferOrder listed = pay(ALICE, BOB, 1, 0);
    TransferOrder uncovered = pay(ALICE, BOB, 101, 0);
    EpochLedger carrying = authority.change(EpochLedger.REVOKED, listed, uncovered);
    assertImpossibleVotes(carrying, pay(ALICE, BOB, 2, 0));
    vote(uncovered).replay().accept(carrying.ledger);
    assertEquals(List.of(uncovered), carrying.ledger.pendingOrders());

    assertNull(authority.vote(thaw(listed)));
    assertImpossibleVotes(authority, pay(ALICE, BOB, 2, 0));
  }

  private static void assertImpossibleVotes(EpochLedger authority, Order... orders) {
    for (Order order : orders) {
      assertImpossible(vote(order), authority.ledger, authority.store);
    }
  }

  private static void assertImpossible(Change change, Ledger ledger, AccountStore store) {
    LedgerState before = LedgerState.of(ledger, store);
    assertFails(
        "possible at position " + (before.journalPosition() + 1),
        () -> change.replay().accept(ledger));
    assertEquals(before, LedgerState.of(ledger, store));
  }

  @Test
  void ledgerRefusesEverythingAfterAnyWriteHasFailed() {
    int[] writesLeft = {-1};
    for (int failing = 0; ; failing++) {
      Ledger ledger = funded(failingStore(writesLeft));
      writesLeft[0] = failing;
      try {
        HISTORY.forEach(change -> change.apply(ledger));
        assertTrue(failing > HISTORY.size());
        return;
      } catch (UncheckedIOException e) {
        assertFails("reopen the ledger", ledger::pendingOrders);
      }
      if (failing == 0) {
        everyCall(ledger).forEach(call -> assertFails("reopen the ledger", call));
      }
    }
  }

  private static List<Executable> everyCall(Ledger ledger) {
    LedgerVerdict verdict = new LedgerVerdict();
    AccountView view = new AccountView(TokenSet.of(GENESIS));
    List<Executable> calls =
        new ArrayList<>(
            List.of(
                () -> ledger.recertify(transfer(A), verdict),
                () -> ledger.carriedOrders(PAYER),
                () -> ledger.readAccount(TestOrder.buffer(PAYER), 0, view),
                () -> ledger.readTotal(USD, new Int128()),
                () -> EpochState.export(ledger),
                () -> ledger.withdrawals().receipt(PAYER, 0),
                () -> ledger.thaws().voteForReceipt(thaw(A), A.digest(), verdict),
                () -> ledger.thaws().voted(PAYER),
                () -> ledger.thaws().isThawed(PAYER, 0),
                () -> ledger.credits().report(new byte[0]).join()));
    for (Change change : HISTORY) {
      calls.add(() -> change.apply(ledger));
      calls.add(() -> change.replay().accept(ledger));
    }
    return calls;
  }

  private static void assertFails(String ending, Executable call) {
    String message = String.valueOf(assertThrows(IllegalStateException.class, call).getMessage());
    assertTrue(message.endsWith(ending), message);
  }

  /** Returns a store that fails once, when {@code writesLeft[0]} has counted down to zero. */
  private static AccountStore failingStore(int[] writesLeft) {
    AccountStore heap = new HeapAccountStore(1000);
    return (AccountStore)
        Proxy.newProxyInstance(
            AccountStore.class.getClassLoader(),
            new Class<?>[] {AccountStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("store") && writesLeft[0]-- == 0) {
                throw new UncheckedIOException(new IOException("the disk is gone"));
              }
              return method.invoke(heap, arguments);
            });
  }

  private static Ledger open(AccountStore store) {
    Shard shard = Shard.of(ShardMap.of(GENESIS, 2), 0);
    return Ledger.open(store, GENESIS, List.of(), KEYS, () -> 7, shard);
  }

  private static Ledger funded(AccountStore store) {
    Ledger ledger = open(store);
    ledger.credit(TestOrder.buffer(PAYER), 0, USD, 100);
    return ledger;
  }

  private static Change vote(Order order) {
    return switch (order) {
      case ThawOrder thaw ->
          new Change(
              (ledger, verdict) -> ledger.thaws().vote(thaw, verdict),
              ledger -> ledger.thaws().restoreVote(thaw));
      case TransferOrder _ ->
          new Change(
              (ledger, verdict) -> ledger.vote(transfer(order), verdict),
              ledger -> ledger.restoreVote(transfer(order)));
      default ->
          new Change(
              (ledger, verdict) -> ledger.withdrawals().vote(withdrawalOf(order), verdict),
              ledger -> ledger.withdrawals().restoreVote(withdrawalOf(order)));
    };
  }

  private static Change execution(Order order) {
    UnsafeBuffer digest = new UnsafeBuffer(order.digest().toBytes());
    return switch (order) {
      case ThawOrder thaw ->
          new Change(
              (ledger, verdict) -> ledger.thaws().execute(thaw, verdict),
              ledger -> ledger.thaws().restoreExecution(thaw));
      case TransferOrder _ ->
          new Change(
              (ledger, verdict) -> ledger.execute(transfer(order), verdict),
              ledger -> ledger.restoreExecution(transfer(order)));
      default ->
          new Change(
              (ledger, verdict) ->
                  ledger.withdrawals().execute(withdrawalOf(order), digest, verdict),
              ledger -> ledger.withdrawals().restoreExecution(withdrawalOf(order), digest));
    };
  }

  private static Change settlement(Settlement receipt) {
    SettlementDecoder decoder =
        new SettlementDecoder()
            .wrap(
                new UnsafeBuffer(receipt.block()),
                0,
                Settlement.BLOCK_BYTES,
                SettlementDecoder.SCHEMA_VERSION);
    return new Change(
        (ledger, verdict) -> ledger.withdrawals().settle(decoder, verdict),
        ledger -> ledger.withdrawals().restoreSettlement(decoder));
  }

  private static Change creditFromShardOne(TransferOrder order) {
    ShardCredit credit = CrossShardCreditsTest.credit(1, 0, order, order.amount(), true);
    return new Change(
        (ledger, _) -> ledger.credits().apply(credit), ledger -> ledger.credits().restore(credit));
  }

  private static TransferOrderDecoder transfer(Order order) {
    return new TransferOrderDecoder().wrap(new UnsafeBuffer(order.toBytes()), 0);
  }

  private static WithdrawalOrderDecoder withdrawalOf(Order order) {
    return new WithdrawalOrderDecoder().wrap(new UnsafeBuffer(order.toBytes()), 0);
  }
}
