package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.state.rules.TestShards.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.CapacityMessage.Pair;
import io.meshpay.state.rules.CapacityMessage.Question;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the capacity rule that {@code EntryReservations} proves. */
final class ShardedCapacityTest {
  private static final int SHARDS = 3;
  private static final int PAYERS = 60;
  private static final int ENTRIES_MAX = 400;

  /** The window of so small a store, without the part for gateways. */
  private static final int WINDOW = 7;

  private final SplittableRandom random = Seed.splittable();
  private final List<PublicKey> payers =
      IntStream.range(0, PAYERS).mapToObj(i -> account(i % SHARDS, i)).toList();
  private final TestShards shards =
      new TestShards(TestShards.Epoch.funding(payers, ENTRIES_MAX), SHARDS, random.split());
  private int accountsUsed = PAYERS;

  ShardedCapacityTest() throws IOException {}

  private PublicKey newAccount(int shard) {
    return account(shard, accountsUsed++);
  }

  @Test
  @Tag("slow")
  void votesForNewAccountsStayWithinTheSharesWhateverIsDelayed() throws IOException {
    // Ordinary transfers may use 80% of the entries.
    int share = (ENTRIES_MAX * 8 / 10 - PAYERS) / SHARDS;
    int[] votes = new int[SHARDS];
    long[] numbers = new long[PAYERS];
    Map<Integer, TransferOrder> pending = new HashMap<>();
    Map<Integer, TransferOrder> refused = new HashMap<>();
    int abandoning = random.nextInt(PAYERS * 3 / 4);
    List<Runnable> reports = new ArrayList<>();
    for (int step = 0; step < 6000; step++) {
      int payer = random.nextInt(PAYERS);
      int source = payer % SHARDS;
      int destination = random.nextInt(SHARDS);
      TransferOrder order = pending.get(payer);
      if (order == null) {
        TransferOrder fresh = pay(payers.get(payer), newAccount(destination), 1, numbers[payer]);
        order = Objects.requireNonNullElse(refused.remove(payer), fresh);
        ErrorCode refusal = shards.get(source).vote(order);
        if (refusal == null) {
          pending.put(payer, order);
          votes[shards.of(order.recipient()).ledger().shard().index()]++;
        } else if (refusal == ErrorCode.OVERLOADED) {
          refused.put(payer, order);
        }
      } else if (payer >= abandoning || step > 5000) {
        pending.remove(payer);
        assertNull(shards.get(source).execute(order));
        numbers[payer]++;
      }
      if (source != destination) {
        exchange(source, destination, reports);
      }
    }
    for (int count : votes) {
      assertTrue(count <= share && count > share - SHARDS * (WINDOW + 1), count + " of " + share);
    }
  }

  private void exchange(int source, int destination, List<Runnable> reports) throws IOException {
    int choice = random.nextInt(400);
    if (choice == 0) {
      shards.get(source).crashAndRebuild();
    } else if (choice < 40) {
      shards.deliver(source, destination);
    } else if (choice < 80) {
      byte[] report = shards.report(source, destination);
      reports.add(() -> shards.get(source).ledger().credits().accept(report));
    } else if (choice < 200 && !reports.isEmpty()) {
      reports.get(random.nextInt(Math.max(0, reports.size() - 20), reports.size())).run();
    }
  }

  @Test
  void fullWindowDelaysNewAccountsButNotGatewaysOrKnownPayees() throws IOException {
    TestShard source = shards.get(0);
    fillWindow();
    PublicKey payer = payers.get(WINDOW * SHARDS);
    TransferOrder order = pay(payer, newAccount(1), 1, 0);
    LedgerState before = source.state();
    assertFalse(source.ledger().credits().wantsReport(1));
    assertEquals(ErrorCode.OVERLOADED, source.vote(order));
    assertEquals(ErrorCode.OVERLOADED, source.vote(thaw(order, pay(payer, payer, 2, 0))));
    assertTrue(source.ledger().credits().wantsReport(1));
    assertEquals(before, source.state());

    TransferOrder topUp = pay(GATEWAY, newAccount(1), 1, 0);
    TransferOrder toKnown = pay(payers.get((WINDOW + 1) * SHARDS), payers.get(1), 1, 0);
    for (TransferOrder other : List.of(topUp, toKnown)) {
      assertNull(source.vote(other));
      assertNull(source.execute(other));
    }
    assertEquals(ErrorCode.OVERLOADED, source.vote(order));
    shards.quiesce();
    assertFalse(source.ledger().credits().wantsReport(1));
    assertNull(source.vote(order));
  }

  /** Fills the window from shard 0 to shard 1 with abandoned votes. */
  private void fillWindow() {
    for (int i = 0; i < WINDOW; i++) {
      assertNull(shards.get(0).vote(pay(payers.get(i * SHARDS), newAccount(1), 1, 0)));
    }
  }

  /** Asks for a vote as a client does, and returns the answer to the retry. */
  private static @Nullable ErrorCode voteWithRetry(TestShards member, Order order)
      throws IOException {
    var _ = member.of(order.payer()).vote(order);
    member.quiesce();
    return member.of(order.payer()).vote(order);
  }

  @Test
  @Tag("slow")
  void abandonedVotesCountLikeEntriesAndLeaveTheReserves() throws IOException {
    int entriesMax = 1000;
    List<PublicKey> many = IntStream.range(0, 300).mapToObj(i -> account(0, 1000 + i)).toList();
    List<PublicKey> funded = new ArrayList<>(many);
    funded.addAll(payers);
    TestShards member =
        new TestShards(TestShards.Epoch.funding(funded, entriesMax), SHARDS, random);
    List<TransferOrder> abandoned = new ArrayList<>();
    for (PublicKey payer : many) {
      TransferOrder order = pay(payer, newAccount(1), 1, 0);
      ErrorCode refusal = voteWithRetry(member, order);
      if (refusal != null) {
        assertEquals(ErrorCode.ACCOUNTS_FULL, refusal);
        break;
      }
      abandoned.add(order);
      if (abandoned.size() % 40 == 0) {
        member.get(abandoned.size() / 40 % 2).crashAndRebuild();
      }
    }
    int share = (entriesMax * 8 / 10 - funded.size()) / SHARDS;
    int count = abandoned.size();
    assertTrue(count <= share && count > share - SHARDS * (WINDOW + 1), count + " of " + share);
    TestShard destination = member.get(1);
    assertEquals(
        ErrorCode.ACCOUNTS_FULL, destination.vote(pay(payers.get(1), newAccount(1), 1, 0)));
    assertNull(voteWithRetry(member, pay(many.getLast(), newAccount(2), 1, 0)));

    // The first votes relied on the window. The others turn their reservations into entries.
    for (TransferOrder order : abandoned.subList(WINDOW, count)) {
      assertNull(member.get(0).execute(order));
    }
    member.quiesce();
    assertEquals(1, destination.ledger().usage());
    destination.crashAndRebuild();
    assertEquals(1, destination.ledger().usage());

    // Votes for known payees have no limit, and fill the gateways' part of the window too.
    assertNull(member.get(0).vote(pay(payers.get(0), payers.get(1), 1, 0)));
    int reserve = entriesMax / 10 / SHARDS;
    for (int number = 0; number < reserve; number++) {
      TransferOrder topUp = pay(GATEWAY, newAccount(1), 1, number);
      assertNull(voteWithRetry(member, topUp));
      assertNull(member.get(0).execute(topUp));
    }
    member.quiesce();
    // An account's first withdrawal takes two entries.
    for (int i = 0; i < reserve / 2; i++) {
      assertNull(destination.vote(withdrawal(payers.get(i * SHARDS + 1), 1, 0)));
    }
  }

  @Test
  void thawGetsReservationsForAllItsPayees() throws IOException {
    fillWindow();
    PublicKey payer = payers.get(WINDOW * SHARDS);
    Order thaw = thaw(pay(payer, newAccount(1), 1, 0), pay(payer, newAccount(1), 2, 0));
    assertEquals(ErrorCode.OVERLOADED, voteWithRetry(shards, thaw));
    assertNull(voteWithRetry(shards, thaw));
  }

  @Test
  void payerGetsFewReservationsWithoutPaying() throws IOException {
    fillWindow();
    Ledger destination = shards.get(1).ledger();
    Set<Double> usages = new HashSet<>();
    for (int i = 0; i < 3 * PayeeReservations.PER_CLAIMANT_MAX; i++) {
      TransferOrder order = pay(payers.get(WINDOW * SHARDS), newAccount(1), 1, 0);
      assertEquals(ErrorCode.OVERLOADED, shards.get(0).vote(order));
      shards.quiesce();
      usages.add(destination.usage());
    }
    assertEquals(PayeeReservations.PER_CLAIMANT_MAX, usages.size());
    assertNull(voteWithRetry(shards, pay(payers.get((WINDOW + 1) * SHARDS), newAccount(1), 1, 0)));
  }

  @Test
  void reservationIsReportedOnlyOnceCommittedAndCountsOnce() {
    fillWindow();
    TestShard destination = shards.get(1);
    double before = destination.ledger().usage();
    TransferOrder order = pay(payers.get(WINDOW * SHARDS), newAccount(1), 1, 0);
    assertEquals(ErrorCode.OVERLOADED, shards.get(0).vote(order));
    byte[] query = shards.get(0).ledger().credits().query(1);
    CrossShardCredits credits = destination.ledger().credits();

    destination.lead().isStalled = true;
    assertFalse(credits.report(query).isDone());
    double reserved = destination.ledger().usage();
    assertTrue(reserved > before);
    assertFalse(credits.report(query).isDone());

    destination.lead();
    assertEquals(before, destination.ledger().usage());
    for (int repeat = 0; repeat < 3; repeat++) {
      assertTrue(credits.report(query).isDone());
      assertEquals(reserved, destination.ledger().usage());
      destination.lead();
    }
  }

  @Test
  void endedLeadershipCreatesNoEntriesAndReportsNothing() {
    TestShard shard = shards.get(1);
    PublicKey payer = payers.get(1);
    TransferOrder order = pay(payer, newAccount(1), 1, 0);
    shard.lead().hasEnded = true;
    LedgerState before = shard.state();
    for (Order each :
        List.of(order, withdrawal(payer, 1, 0), thaw(order, pay(payer, payer, 2, 0)))) {
      assertEquals(ErrorCode.OVERLOADED, shard.vote(each));
    }
    byte[] query = shards.get(0).ledger().credits().query(1);
    assertTrue(shard.ledger().credits().report(query).isCompletedExceptionally());
    assertEquals(before, shard.state());
    shard.lead();
    assertNull(shard.vote(order));
  }

  @Test
  void formerLeaderReplaysVotesThatCreateEntries() {
    shards.get(1).lead().hasEnded = true;
    Ledger ledger = shards.get(1).ledger();
    UnsafeBuffer order = new UnsafeBuffer(withdrawal(payers.get(1), 1, 0).toBytes());
    ledger.withdrawals().restoreVote(new WithdrawalOrderDecoder().wrap(order, 0));
    assertEquals(1, ledger.journalPosition());
  }

  @Test
  void fullShardRefusesNewAccountsAndIsAskedAboutExistingOnes() throws IOException {
    PublicKey existing = newAccount(1);
    long number = 0;
    TransferOrder local = pay(payers.get(1), existing, 1, number);
    while (shards.get(1).vote(local) == null) {
      assertNull(shards.get(1).execute(local));
      local = pay(payers.get(1), newAccount(1), 1, ++number);
    }
    assertEquals(ErrorCode.ACCOUNTS_FULL, shards.get(1).vote(local));
    // A certificate that the other members formed takes the shard beyond its share.
    assertNull(shards.get(1).execute(local));
    shards.quiesce();

    TestShard source = shards.get(0);
    TransferOrder toExisting = pay(payers.get(0), existing, 1, 0);
    TransferOrder toNew = pay(payers.get(3), newAccount(1), 1, 0);
    LedgerState before = source.state();
    assertEquals(ErrorCode.OVERLOADED, source.vote(toExisting));
    assertEquals(ErrorCode.OVERLOADED, source.vote(toNew));
    shards.quiesce();
    assertEquals(ErrorCode.ACCOUNTS_FULL, source.vote(toNew));
    assertEquals(before, source.state());
    assertNull(source.vote(toExisting));
    assertNull(source.vote(pay(payers.get(6), newAccount(2), 1, 0)));

    assertNull(shards.get(1).execute(pay(payers.get(4), toNew.recipient(), 1, 0)));
    shards.quiesce();
    assertNull(source.vote(toNew));
  }

  @Test
  @Tag("slow")
  void arbitraryCapacityMessageIsRefusedOrAnsweredWithoutAChange() {
    CrossShardCredits credits = shards.get(1).ledger().credits();
    LedgerState before = shards.get(1).state();
    byte[] valid =
        new CapacityMessage(
                0, 1, 1, 2, 3, List.of(new Question(new Pair(payers.get(1), 1), 4, false, true)))
            .toBytes();
    int refused = 0;
    for (int round = 0; round < 5000; round++) {
      byte[] bytes =
          Arrays.copyOf(valid, random.nextInt(4) == 0 ? random.nextInt(1, 120) : valid.length);
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        var _ = credits.report(bytes);
        credits.accept(bytes);
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertTrue(refused > 0 && refused < 5000);
    assertEquals(before, shards.get(1).state());
    assertThrows(
        IllegalArgumentException.class,
        () -> credits.lead(new byte[PayeeReservations.RECORD_BYTES + 1], shards.get(1).lead()));
  }
}
