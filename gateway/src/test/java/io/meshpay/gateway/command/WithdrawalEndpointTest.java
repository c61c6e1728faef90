package io.meshpay.gateway.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WithdrawalEndpointTest {
  private static final Endpoint FIRST = new Endpoint("127.0.0.1", 7440);
  private static final Endpoint SECOND = new Endpoint("127.0.0.1", 7441);

  private static PublicKey key(int number) {
    return TestCommittee.key(50 + number).publicKey();
  }

  private static WithdrawalEndpoint place(
      int gateway, @Nullable String ledger, @Nullable Endpoint said) {
    Committee usual = TestCommittee.of(1, 1, 1, 1).committee();
    Committee committee =
        new Committee(
            usual.epoch(),
            usual.genesisDigest(),
            usual.members(),
            List.of(
                new GatewayMember("gateway-0", key(0)),
                new GatewayMember("gateway-1", key(1), FIRST),
                new GatewayMember("gateway-2", key(2), SECOND)),
            usual.tokens());
    GatewayConfig config = GatewayConfig.of(Path.of("a.wallet"), Path.of("committee.json"));
    return WithdrawalEndpoint.of(
        new GatewayConfig(
            config.wallet(),
            config.committee(),
            null,
            new GatewayConfig.Books(ledger, null, null),
            config.http(),
            new GatewayConfig.Mesh(said, config.mesh().transport(), null),
            /* site= */ null),
        committee,
        key(gateway));
  }

  @Test
  void onlyFirstGatewayAcceptsWithdrawalsWithFileLedgers() {
    assertEquals(new WithdrawalEndpoint(FIRST, ""), place(1, "gateway.books", null));
    WithdrawalEndpoint second = place(2, "gateway.books", null);
    assertEquals(null, second.endpoint());
    assertTrue(
        second.disabledReason().startsWith("gateway-1 handles withdrawals"),
        second.disabledReason());
    assertEquals(null, place(0, null, null).endpoint());
  }

  @Test
  void gatewayWithSharedLedgerAcceptsWithdrawals() {
    assertEquals(SECOND, place(2, "jdbc:postgresql://db.example/books", null).endpoint());
    assertEquals(SECOND, place(2, null, SECOND).endpoint(), "its operator says so");
  }
}
