package io.meshpay.authority.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.peer.ReplicaCheck.Requirement;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Confirmation by account, as under constant load, when state digests never match. */
final class ReplicaCheckTest {
  private static final PublicKey PAYER = TestCommittee.key(1).publicKey();

  private final TestReplicas replicas = new TestReplicas();
  private final ReplicaCheck check = replicas.check;

  private void answer(PublicKey account, long next, long locked) {
    Balance balance = new Balance(TestCommittee.USD, BigInteger.TEN, BigInteger.valueOf(locked));
    check.onAnswer(1, new AccountInfo(1, account, next, List.of(balance), null));
  }

  @Test
  void everyAccountMustBeConfirmed() {
    List<Requirement> required =
        IntStream.rangeClosed(1, 40)
            .mapToObj(i -> new Requirement(TestCommittee.key(i).publicKey(), 4, false))
            .toList();
    check.ask(90, required);
    check.poll(1);
    assertEquals(16, replicas.around.sent.size());
    required.forEach(each -> answer(each.account(), each.account().equals(PAYER) ? 4 : 5, 0));
    assertEquals(0, check.confirmedPosition(1));

    replicas.around.sent.clear();
    check.poll(1);
    assertEquals(
        List.of(new Neighbourhood.Sent(1, new AccountInfoRequest(1, PAYER))), replicas.around.sent);
    answer(PAYER, 5, 0);
    assertEquals(90, check.confirmedPosition(1));
    assertEquals(0, check.confirmedPosition(2));
  }

  @Test
  void aLockBlocksAReceiptUnlessItBelongsToALaterWithdrawal() {
    check.ask(90, List.of(new Requirement(PAYER, 4, true)));
    check.poll(1);
    answer(PAYER, 9, 5);
    replicas.openWithdrawal = 9;
    answer(PAYER, 9, 5);
    assertEquals(0, check.confirmedPosition(1));
    answer(PAYER, 10, 5);
    assertEquals(90, check.confirmedPosition(1));
  }

  @Test
  void aMemberThatLostDataCannotConfirmTheCurrentRange() {
    check.confirm(1, 50);
    check.ask(90, List.of(new Requirement(PAYER, 4, false)));
    check.poll(1);
    check.forget(1);
    check.poll(1);
    answer(PAYER, 5, 0);
    assertEquals(0, check.confirmedPosition(1));
  }
}
