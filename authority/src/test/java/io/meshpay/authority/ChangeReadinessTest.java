package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.ChangingCommittee.Machine;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.TransferOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the precautions against a change that could not be completed after its stop. */
final class ChangeReadinessTest {
  @TempDir Path temporary;

  @Test
  @Tag("slow")
  void reportsAnApprovalWhoseNextKeyIsMissing() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(temporary, 1)) {
      Machine machine = committee.machine(0);
      machine.start();
      ChangePlan plan = committee.rotation();
      var _ = machine.approve(plan);
      assertEquals("", obstacle(machine, plan));

      Path next = machine.folder.resolve(machine.keyFiles().getLast());
      Path elsewhere = Files.move(next, temporary.resolve("elsewhere"));
      assertTrue(obstacle(machine, plan).contains("cannot read the next key"));

      Files.move(elsewhere, next);
      assertEquals("", obstacle(machine, plan));
    }
  }

  private static String obstacle(Machine machine, ChangePlan plan) throws Exception {
    Message answer = machine.ask(new ChangeRequest(1, new Query.Status(plan.digest()).toBytes()));
    byte[] payload = assertInstanceOf(ChangeResponse.class, answer).payload();
    MemberStatus status = assertInstanceOf(MemberStatus.class, Answer.parse(payload));
    assertEquals(plan.serial(), status.approvedSerial());
    return status.health().obstacle();
  }

  @Test
  @Tag("slow")
  void refusesToApproveAPlanThatNoOtherCouldSupersede() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(temporary, 1)) {
      Machine machine = committee.machine(0);
      machine.start();
      ChangePlan plan =
          ChangePlan.unchanged(
              committee.genesis, Long.MAX_VALUE, committee.rotation().coordinator());

      OperatorException refused =
          assertThrows(OperatorException.class, () -> machine.approve(plan));

      assertTrue(String.valueOf(refused.getMessage()).contains("no later plan could take over"));
      assertEquals(List.of("authority.key"), machine.keyFiles());
    }
  }

  @Test
  void aProposalHasRoomForAPendingPaymentOfAMillionAccountsAtFourMembers() {
    long accounts = 1_000_000;

    assertTrue(4 * accounts * (1 + TransferOrder.BYTES) < Command.BYTES_MAX);
  }
}
