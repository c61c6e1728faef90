package io.meshpay.authority.peer.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.peer.sync.ReplicationTracker.Requirement;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests confirmation by account, which is needed under constant load because state digests never
 * match.
 */
final class ReplicationTrackerTest {
  private static final PublicKey PAYER = TestCommittee.key(1).publicKey();

  private final TestReplicas replicas = new TestReplicas();
  private final ReplicationTracker check = replicas.check;

  private void answer(PublicKey account, long next, long locked) {
    Balance balance = new Balance(TestCommittee.USD, BigInteger.TEN, BigInteger.valueOf(locked));
    check.onResponse(1, new AccountInfo(1, account, next, List.of(balance), null));
  }

  @Test
  void requiresConfirmationOfEveryAccount() {
    List<Requirement> required =
        IntStream.rangeClosed(1, 40)
            .mapToObj(i -> new Requirement(TestCommittee.key(i).publicKey(), 4, null))
            .toList();
    check.requestConfirmation(1, 90, required);
    check.poll(1);
    assertEquals(16, replicas.around.sent.size());
    required.forEach(each -> answer(each.account(), each.account().equals(PAYER) ? 4 : 5, 0));
    assertEquals(0, check.confirmedPosition(1));

    replicas.around.sent.clear();
    check.poll(1);
    assertEquals(
        List.of(new FakePeerEnvironment.Sent(1, new AccountInfoRequest(1, PAYER))),
        replicas.around.sent);
    answer(PAYER, 5, 0);
    assertEquals(90, check.confirmedPosition(1));
    assertEquals(0, check.confirmedPosition(2));
  }

  @Test
  void receiptIsConfirmedOnlyByOneItDoesNotSupersede() {
    Settlement settled = receipt(Outcome.SETTLED);
    Settlement voided = receipt(Outcome.VOIDED);
    check.requestConfirmation(
        1, 90, List.of(new Requirement(PAYER, 4, voided).and(new Requirement(PAYER, 4, settled))));
    check.poll(1);
    assertEquals(
        List.of(new FakePeerEnvironment.Sent(1, new SettlementRequest(1, PAYER, 4))),
        replicas.around.sent);
    answer(PAYER, 9, 0);
    check.onResponse(1, settled);
    assertEquals(0, check.confirmedPosition(1));
    check.onResponse(1, voided);
    assertEquals(90, check.confirmedPosition(1));
  }

  private static Settlement receipt(Outcome outcome) {
    Digest order = Digest.of(new byte[Digest.BYTES]);
    Signature signature = Signature.of(new byte[Signature.BYTES]);
    return new Settlement(0, 1, 0, outcome, order, PAYER, 4, 0, signature);
  }

  @Test
  void memberThatLostDataCannotConfirmCurrentRange() {
    check.confirm(1, 50);
    check.requestConfirmation(51, 90, List.of(new Requirement(PAYER, 4, null)));
    check.poll(1);
    check.forget(1);
    check.poll(1);
    answer(PAYER, 5, 0);
    assertEquals(0, check.confirmedPosition(1));
  }

  @Test
  void roundThatWasPlannedBeforeALossCountsOnlyOnceTheGapIsConfirmed() {
    check.confirm(1, 50);
    check.forget(1);
    check.requestConfirmation(51, 90, List.of(new Requirement(PAYER, 4, null)));
    check.poll(1);
    answer(PAYER, 5, 0);
    assertEquals(0, check.confirmedPosition(1));
    assertEquals(49, check.extendByRounds(1, 49));
    assertEquals(90, check.extendByRounds(1, 50));

    check.requestConfirmation(1, 50, List.of(new Requirement(PAYER, 2, null)));
    check.poll(1);
    answer(PAYER, 5, 0);
    assertEquals(90, check.confirmedPosition(1));
  }

  @Test
  void shardsShareTheWindowAndAreConfirmedSeparately() {
    List<ReplicationTracker> shards = check.trackShards(2);
    Settlement settled = receipt(Outcome.SETTLED);
    shards
        .get(0)
        .requestConfirmation(
            1, 7, List.of(new Requirement(PAYER, 4, null), new Requirement(PAYER, 4, settled)));
    shards
        .get(1)
        .requestConfirmation(
            1,
            9,
            IntStream.range(2, 20)
                .mapToObj(i -> new Requirement(TestCommittee.key(i).publicKey(), 0, null))
                .toList());
    check.confirm(1, 50);
    check.poll(1);
    assertEquals(2 + 8, replicas.around.sent.size());
    answer(PAYER, 5, 0);
    check.onResponse(1, settled);
    assertEquals(7, shards.get(0).confirmedPosition(1));
    assertEquals(0, shards.get(1).confirmedPosition(1));
    check.forget(1);
    assertEquals(0, shards.get(0).confirmedPosition(1));
  }
}
