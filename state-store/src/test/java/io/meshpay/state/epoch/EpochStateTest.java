package io.meshpay.state.epoch;

import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.OTHER_GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.BEANS;
import static io.meshpay.testing.TestCommittee.USD;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.EndedWithdrawal;
import io.meshpay.state.rules.EpochLedger;
import io.meshpay.state.rules.TestOrder;
import io.meshpay.testing.Seed;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class EpochStateTest {
  private static final Committee GENESIS = EpochLedger.GENESIS;
  private static final WithdrawalOrder W = withdrawal(ALICE, 40, 0);

  /** Returns a ledger with every kind of item: open and ended withdrawals, and carried orders. */
  private static EpochLedger variedLedger() {
    EpochLedger first =
        EpochLedger.funded().credit(BOB, BEANS, Long.MAX_VALUE).credit(BOB, BEANS, Long.MAX_VALUE);
    assertNull(first.executed(W).settle(receipt(W, 0, Outcome.SETTLED, 1)));
    first.executed(pay(GATEWAY, BOB, 900, 0), pay(ALICE, CAROL, 60, 1), withdrawal(CAROL, 60, 0));
    return first.change(GENESIS, pay(BOB, ALICE, 1, 0), withdrawal(BOB, 2, 0));
  }

  @Test
  void importRestoresTheExportedState() throws MalformedStateException {
    EpochLedger ledger = variedLedger();
    EpochState state = EpochState.parse(ledger.export().bytes().clone());
    EpochLedger imported = EpochLedger.start(state, GENESIS);

    assertEquals(ledger.state().digest(), imported.state().digest());
    assertArrayEquals(state.bytes(), imported.export().bytes());
    assertEquals(BigInteger.valueOf(Long.MAX_VALUE).shiftLeft(1), state.balance(BOB, BEANS));
    assertEquals(BigInteger.valueOf(-860), state.balance(GATEWAY, USD));
    assertEquals(2, state.nextSequenceNumber(ALICE));
    assertEquals(60, requireNonNull(requireNonNull(state.account(CAROL)).withdrawal()).amount());
    assertEquals(
        new EndedWithdrawal(receipt(W, 0, Outcome.SETTLED, 1), USD, 40, false),
        state.ended(ALICE, 0));
    assertNull(state.ended(ALICE, 1));
    assertFalse(state.contains(EpochLedger.UNACCEPTABLE));
  }

  @Test
  void dependsOnlyOnWhatWasExecuted() {
    Random random = Seed.random();
    List<Order> credits = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      // Keys with a common prefix exercise the second level of the sort.
      byte[] key = new byte[PublicKey.BYTES];
      key[random.nextBoolean() ? 0 : 31] = (byte) random.nextInt(120, 136);
      credits.add(pay(TestOrder.account(100 + i), PublicKey.of(key), 1 + i % 2, 1 + i, 0));
    }
    EpochLedger one = EpochLedger.funded().executed(credits.toArray(Order[]::new));
    Collections.shuffle(credits, random);
    EpochLedger other = EpochLedger.funded();
    assertNull(other.vote(W));
    other.executed(credits.toArray(Order[]::new));

    assertArrayEquals(one.export().bytes(), other.export().bytes());
    assertEquals(List.of(W), other.ledger.pendingOrders());
    assertEquals(one.state().digest(), one.change(GENESIS).state().digest());
  }

  @Test
  void listsWhatAnotherStateHasOrLacks() {
    Settlement voided = receipt(W, 0, Outcome.VOIDED, 1);
    EpochLedger ahead = EpochLedger.funded().executed(W);
    assertNull(ahead.settle(voided));
    EpochState own = ahead.export();
    EpochState other = EpochLedger.funded().executed(pay(BOB, CAROL, 1, 0)).export();

    StateDifferences differences = own.differences(other, 10);
    assertEquals(
        Set.of(
            new StateDifferences.SequenceGap(ALICE, 1, 0),
            new StateDifferences.SequenceGap(BOB, 0, 1)),
        Set.copyOf(differences.gaps()));
    EndedWithdrawal ended = own.ended(ALICE, 0);
    assertEquals(
        List.of(new StateDifferences.ReceiptDifference(ALICE, 0, ended, null)),
        differences.receipts());
    assertEquals(
        List.of(new StateDifferences.ReceiptDifference(ALICE, 0, null, ended)),
        other.differences(own, 1).receipts());
    assertEquals(1, own.differences(other, 1).gaps().size());
    assertTrue(own.differences(own, 10).isEmpty());
  }

  private static EpochState endedBy(Settlement receipt) {
    EpochLedger ledger = EpochLedger.funded().executed(W);
    assertNull(ledger.settle(receipt));
    return ledger.export();
  }

  @Test
  void amendmentReplacesAVoidedReceiptWithoutAContest() {
    Settlement chosen = receipt(W, 1, Outcome.VOIDED, 2);
    EpochState own = endedBy(receipt(W, 0, Outcome.VOIDED, 1));
    EpochState amended = own.amended(List.of(new Amendment(chosen.withRequestId(9), false)));
    assertEquals(endedBy(chosen).hash(), amended.hash());
    assertNotEquals(own.hash(), amended.hash());
    assertEquals(own.accountsHash(), amended.accountsHash());
  }

  @Test
  void differentSettledReceiptsAreContested() {
    Settlement chosen = receipt(W, 0, Outcome.SETTLED, 2);
    EpochState amended =
        endedBy(receipt(W, 0, Outcome.SETTLED, 1)).amended(List.of(new Amendment(chosen, false)));
    assertEquals(new EndedWithdrawal(chosen, USD, 40, true), amended.ended(ALICE, 0));
    assertEquals(
        amended.hash(), endedBy(chosen).amended(List.of(new Amendment(chosen, true))).hash());
    assertSame(amended, amended.amended(List.of(new Amendment(chosen, false))));
  }

  @Test
  void amendmentNeverChangesAnEffect() {
    EpochState own = endedBy(receipt(W, 0, Outcome.SETTLED, 1));
    for (Settlement other :
        List.of(
            receipt(W, 0, Outcome.VOIDED, 1),
            receipt(W, 1, Outcome.SETTLED, 1),
            receipt(withdrawal(ALICE, 41, 0), 0, Outcome.SETTLED, 1),
            receipt(withdrawal(ALICE, 40, 1), 0, Outcome.SETTLED, 1))) {
      assertSame(own, own.amended(List.of(new Amendment(other, true))));
    }
  }

  @Test
  void amendmentRestoresAReceiptThatAnEarlierVersionDidNotStore() throws MalformedStateException {
    EpochLedger ledger = EpochLedger.funded();
    List<Amendment> amendments = new ArrayList<>();
    for (int number = 0; number < 3; number++) {
      WithdrawalOrder order = withdrawal(ALICE, 10, number);
      amendments.add(new Amendment(receipt(order, 0, Outcome.SETTLED, 1), false, USD, 10));
      assertNull(ledger.executed(order).settle(amendments.getLast().receipt()));
    }
    EpochState complete = ledger.change(GENESIS, pay(ALICE, BOB, 1, 3)).export();
    StateWriter pruned = new StateWriter();
    complete.forEachAccount(pruned::account);
    pruned.ended(requireNonNull(complete.ended(ALICE, 1)));
    complete.carried().forEach(pruned::carried);

    assertArrayEquals(
        complete.bytes(), EpochState.parse(pruned.toBytes()).amended(amendments).bytes());
    assertSame(complete, complete.amended(amendments));
    EpochState open = EpochLedger.funded().executed(withdrawal(ALICE, 10, 0)).export();
    assertSame(open, open.amended(amendments));
  }

  @Test
  void carriesExactlyTheOrdersThatWouldGetAVote() {
    List<Order> orders =
        List.of(
            pay(ALICE, BOB, 60, 1),
            pay(ALICE, BOB, 61, 1),
            pay(ALICE, BOB, 1, 0),
            pay(ALICE, BOB, 1, 2),
            pay(ALICE, BOB, 0, 1),
            pay(ALICE, BOB, BEANS, 1, 1),
            pay(ALICE, BOB, 9, 1, 1),
            pay(ALICE, EpochLedger.UNACCEPTABLE, 1, 1),
            pay(BOB, ALICE, 1, 0),
            pay(GATEWAY, BOB, 5, 0),
            pay(OTHER_GATEWAY, BOB, 5, 0),
            withdrawal(ALICE, 1, 1),
            withdrawal(CAROL, 10, 0),
            withdrawal(CAROL, 11, 0));
    EpochState state = EpochLedger.funded().credit(CAROL, USD, 10).executed(W).export();
    for (Order order : orders) {
      assertEquals(
          EpochLedger.start(state, EpochLedger.REVOKED).vote(order) == null,
          state.canCarry(order, EpochLedger.REVOKED, EpochLedger.KEYS),
          order::toString);
    }
    assertFalse(state.canCarry(thaw(pay(ALICE, BOB, 1, 0)), GENESIS, EpochLedger.KEYS));
  }

  @Test
  void refusesEveryTruncationAndExtension() {
    byte[] bytes = variedLedger().export().bytes();
    for (int length = 0; length < bytes.length + 3; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      if (length != bytes.length) {
        assertThrows(MalformedStateException.class, () -> EpochState.parse(cut));
      }
    }
  }

  @Test
  void mutatedBytesAreRefusedOrCanonical() {
    Random random = Seed.random();
    byte[] bytes = variedLedger().export().bytes();
    int refused = 0;
    int rounds = 5000 * Seed.ROUNDS;
    for (int round = 0; round < rounds; round++) {
      byte[] mutated = bytes.clone();
      for (int i = random.nextInt(3); i >= 0; i--) {
        mutated[random.nextInt(mutated.length)] =
            (byte) (random.nextBoolean() ? random.nextInt() : random.nextInt(3) - 1);
      }
      try {
        EpochState state = EpochState.parse(mutated);
        StateWriter writer = new StateWriter();
        state.forEachAccount(writer::account);
        state.forEachEnded(writer::ended);
        state.carried().forEach(writer::carried);
        assertArrayEquals(mutated, writer.toBytes());
      } catch (MalformedStateException e) {
        refused++;
      }
    }
    assertTrue(refused > 0 && refused < rounds, refused + " refused");
  }
}
