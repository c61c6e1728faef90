package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.meshpay.client.net.ScriptedFlows;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WithdrawalPrivacyTest extends ScriptedSessionFixture {
  private static final String ACCOUNT = "DE02120300000000202051 Anna";

  private PaymentResult withdraw() throws Exception {
    return session().withdraw(ALICE, ACCOUNT, TestCommittee.USD, 400, 1_000_000_000);
  }

  @Test
  void onlyTheGatewayGetsTheBankDetailsAlsoAfterACrash() throws Exception {
    flows.onOrder = _ -> ScriptedFlows.NO_QUORUM;
    assertInstanceOf(PaymentResult.NoQuorum.class, withdraw());
    reopen();
    flows.onOrder = flows::confirmed;
    assertInstanceOf(PaymentResult.Confirmed.class, withdraw());
    assertNotNull(session().settle());

    PayoutDetails details = flows.settled.getFirst();
    assertEquals(ACCOUNT, details.text());
    assertEquals(
        List.of(details.commitment()),
        flows.submitted.stream()
            .map(each -> ((WithdrawalOrder) each).externalRecipient())
            .distinct()
            .toList());
  }
}
