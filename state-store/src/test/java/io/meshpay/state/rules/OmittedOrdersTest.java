package io.meshpay.state.rules;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.format.BatchedCertificate;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.shard.ShardPostings;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests replicated executions that refer to their payer's pending order. */
final class OmittedOrdersTest {
  private static final PublicKey PAYER = TestOrder.account(1);
  private static final PublicKey PAYEE = TestOrder.account(2);
  private static final TestOrder FIRST = TestOrder.pay(PAYER, PAYEE, 5, 0);
  private static final TestOrder SECOND = TestOrder.pay(PAYER, PAYEE, 7, 1);
  private static final UnsafeBuffer DIGEST = new UnsafeBuffer(new byte[Digest.BYTES]);

  private static LedgerFixture funded() {
    return LedgerFixture.onHeap().credit(PAYER, TestOrder.USD, 100);
  }

  private static UnsafeBuffer certificate(TestOrder order) {
    UnsafeBuffer certificate = new UnsafeBuffer(new byte[BatchedCertificate.bytes(0)]);
    certificate.putBytes(0, order.toBytes());
    certificate.putLong(BatchedCertificate.PATH, order.amount());
    return certificate;
  }

  private static void pay(ChangeBatch changes, TestOrder order, boolean omitsOrder) {
    var _ = changes.appendVote(OrderKind.TRANSFER, certificate(order), 0, DIGEST);
    var _ =
        omitsOrder
            ? changes.appendPendingExecution(certificate(order), DIGEST, ShardPostings.NONE)
            : changes.appendBatchedExecution(certificate(order), DIGEST, ShardPostings.NONE);
  }

  @Test
  void onlyTheOrderThatHasTheVoteWasPending() {
    LedgerFixture leader = funded();
    leader.vote(FIRST);
    assertFalse(leader.verdict.wasPending());
    leader.execute(FIRST);
    assertTrue(leader.verdict.wasPending());
    leader.execute(FIRST);
    assertFalse(leader.verdict.wasPending(), "a repetition");
    leader.vote(SECOND.salted(1));
    leader.execute(SECOND);
    assertFalse(leader.verdict.wasPending(), "another order has the vote");
    leader.execute(TestOrder.pay(PAYER, PAYEE, 1, 2));
    assertFalse(leader.verdict.wasPending(), "no order has the vote");
  }

  @Test
  void aFollowerGetsTheLeadersStateAndWholeCertificates() {
    LedgerFixture leader = funded();
    ChangeBatch sent = new ChangeBatch(0);
    for (TestOrder order : List.of(FIRST, SECOND)) {
      leader.vote(order);
      leader.execute(order);
      pay(sent, order, true);
    }
    // This follower has the first payment already, as after a restart.
    LedgerFixture follower = funded();
    follower.vote(FIRST);
    follower.execute(FIRST);
    ChangeBatch received = ChangeBatch.wrap(sent.encode(0), 0);
    received.replay(follower.ledger);
    assertEquals(leader.state(), follower.state());

    ChangeBatch journaled = new ChangeBatch(2);
    received.appendTo(journaled);
    ChangeBatch expected = new ChangeBatch(2);
    pay(expected, SECOND, false);
    assertArrayEquals(expected.encode(0), journaled.encode(0));
  }

  @Test
  void aFollowerWithAnotherPendingOrderExecutesNothing() {
    ChangeBatch sent = new ChangeBatch(1);
    var _ = sent.appendPendingExecution(certificate(FIRST), DIGEST, ShardPostings.NONE);
    LedgerFixture follower = funded();
    follower.vote(FIRST.salted(1));
    LedgerState before = follower.state();
    ChangeBatch received = ChangeBatch.wrap(sent.encode(0), 0);
    assertThrows(IllegalStateException.class, () -> received.replay(follower.ledger));
    assertEquals(before, follower.state());
  }

  @Test
  void aPayerWithoutAnAccountDoesNotGetThePreviousPayersOrder() {
    LedgerFixture follower = funded();
    follower.vote(FIRST);
    UnsafeBuffer order = new UnsafeBuffer(new byte[FIRST.toBytes().length]);
    follower.ledger.readPendingTransfer(new UnsafeBuffer(PAYER.toBytes()), order, 0);
    assertArrayEquals(FIRST.toBytes(), order.byteArray());

    UnsafeBuffer stranger = new UnsafeBuffer(TestOrder.account(9).toBytes());
    IllegalStateException failure =
        assertThrows(
            IllegalStateException.class,
            () -> follower.ledger.readPendingTransfer(stranger, order, 0));
    assertEquals("the payer of a pending transfer has no account", failure.getMessage());
  }
}
