package io.meshpay.system.gateway;

import io.meshpay.client.MeshPay;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.PostgresProcess;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Property test that drives the gateway's commands with random bank files, lists, withdrawals,
 * crashes and restores. No account is ever credited more than was received for it, each ends with
 * exactly that amount, and the bank pays each withdrawal once. The seed fixes the inputs, but not
 * the keys or the timing.
 */
final class GatewayPropertyIT {
  @TempDir private Path folder;

  @Test
  void invariantsHoldWithSqlite() throws Exception {
    play(null);
  }

  @Test
  void invariantsHoldWithPostgresql() throws Exception {
    try (PostgresProcess postgres = PostgresProcess.start(TestSite.freePort())) {
      play(postgres);
    }
  }

  private void play(@Nullable PostgresProcess postgres) throws Exception {
    Random random = Seed.random();

    ModelBank bank = new ModelBank(random);
    try (TestSite site =
            TestSite.committee(folder.resolve("committee"))
                .wallets(2)
                .gateways(1)
                .start(TestSite::authorities);
        MeshPay first = site.open(1);
        MeshPay second = site.open(2);
        GatewayOperator gateway = new GatewayOperator(site.gateway(), postgres)) {
      List<ModelVisitor> visitors = List.of(new ModelVisitor(first), new ModelVisitor(second));
      try {
        new GatewayScenario(random, folder, gateway, bank, visitors).play(Seed.ROUNDS);
      } catch (AssertionError | Exception failure) {
        System.out.println(gateway.log() + "\n" + bank);
        throw failure;
      }
    }
  }
}
