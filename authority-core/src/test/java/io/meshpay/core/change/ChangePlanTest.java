package io.meshpay.core.change;

import static io.meshpay.core.change.TestNetwork.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.ChangePlanJson;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChangePlanTest {
  private final TestCommittee genesis =
      TestCommittee.of(1, 1, 1, 1).withGateways(TestCommittee.key(4).publicKey());
  private final Committee base = genesis.committee();
  private final ChangePlan same = ChangePlan.unchanged(base, 1, TestCommittee.key(5).publicKey());

  private ChangePlan with(
      List<ChangePlan.Member> members,
      List<GatewayMember> gateways,
      Set<Integer> retired,
      List<Token> tokens) {
    return new ChangePlan(base.id(), 1, 1, same.coordinator(), members, gateways, retired, tokens);
  }

  private ChangePlan withOnly(String name, @Nullable PublicKey key) {
    ChangePlan.Member member = new ChangePlan.Member(name, new Endpoint("a", 1), 1, key);
    return with(List.of(member), same.gateways(), Set.of(), same.tokens());
  }

  @Test
  void describesEveryDifferenceAndSurvivesItsFile() throws Exception {
    PublicKey key = TestCommittee.key(6).publicKey();
    PublicKey issuer = TestCommittee.key(7).publicKey();
    ChangePlan plan =
        with(
            List.of(
                same.members().get(0),
                new ChangePlan.Member("authority-2", new Endpoint("b", 2), 3, null),
                new ChangePlan.Member("authority-3", new Endpoint("c", 3), 1, key)),
            List.of(
                base.gateways().getFirst(),
                new GatewayMember("bank", issuer, new Endpoint("d", 4))),
            Set.of(0),
            Stream.concat(base.tokens().stream(), Stream.of(new Token(9, "EUR", 2))).toList());

    plan.validate(base);

    assertEquals(plan, ChangePlanJson.parse(ChangePlanJson.write(plan)));
    assertEquals(
        List.of(
            "change the voting power of authority-2 from 1 to 3",
            "move authority-2 from 127.0.0.1:1 to b:2",
            "replace authority authority-3: address c:3, voting power 1, key " + key,
            "remove authority authority-4",
            "rotate the keys of authority-1, authority-2",
            "revoke gateway gateway-1",
            "add gateway bank, which may issue money: d:4, key " + issuer,
            "add token EUR (id 9, 2 decimals)"),
        plan.describe(base));
  }

  @Test
  void refusesPlansThatYieldNoValidSuccessor() {
    assertInvalid(same, genesis.next().committee(), "the committee is in epoch 2");
    assertInvalid(same, TestCommittee.of(1, 1).committee(), "is for committee");
    assertInvalid(withOnly("stranger", null), base, "no key for stranger");
    assertInvalid(withOnly("new", base.members().getLast().key()), base, "already used in epoch 1");
    assertInvalid(with(same.members(), List.of(), Set.of(), same.tokens()), base, "gateway");
    assertInvalid(with(same.members(), same.gateways(), Set.of(1), same.tokens()), base, "gateway");
  }

  private static void assertInvalid(ChangePlan plan, Committee committee, String reason) {
    assertContains(
        assertThrows(InvalidChangeException.class, () -> plan.validate(committee)).getMessage(),
        reason);
  }
}
