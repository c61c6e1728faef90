package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.mesh.FreePorts;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.system.cluster.EmbeddedAuthorities;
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
    try (PostgresProcess postgres = PostgresProcess.start(FreePorts.onLoopback(1).getFirst())) {
      assumeTrue(postgres != null, "PostgreSQL is not installed");
      play(postgres);
    }
  }

  private void play(@Nullable PostgresProcess postgres) throws Exception {
    Random random = Seed.random();
    CommitteeFixture founded = CommitteeFixture.create(folder.resolve("committee"), 2, 1);
    Path committee = founded.files().committee();
    ModelBank bank = new ModelBank(random);
    try (var _ = EmbeddedAuthorities.start(founded.members());
        MeshPay first = MeshPay.open(founded.files().wallet(1, 2), committee);
        MeshPay second = MeshPay.open(founded.files().wallet(2, 2), committee);
        GatewayOperator gateway = new GatewayOperator(founded.files().gatewayConfig(1), postgres)) {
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
