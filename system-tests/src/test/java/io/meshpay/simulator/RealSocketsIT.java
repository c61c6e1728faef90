package io.meshpay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.EventTrace;
import io.meshpay.simulator.world.Fault;
import io.meshpay.simulator.world.PlannedPayment;
import io.meshpay.simulator.world.Scenario;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Validates the simulator against real authorities: the same payments must end in the same state
 * over sockets and in a simulation. In both, an authority stops, restarts and catches up from its
 * peers.
 */
final class RealSocketsIT {
  private static final Scenario SCENARIO =
      new Scenario(4, 20, 4, EnumSet.of(Fault.KILL), SignatureMode.REAL);

  private static final int ATTEMPTS_MAX = 5;

  @TempDir private Path folder;
  private final List<MeshPay> wallets = new ArrayList<>();
  private final List<List<PlannedPayment>> planned = new ArrayList<>();
  private final Queue<Certificate> paid = new ConcurrentLinkedQueue<>();

  @AfterEach
  void closeWallets() throws Exception {
    for (MeshPay wallet : wallets) {
      wallet.close();
    }
  }

  @Test
  void realAuthoritiesReachSimulatedState() throws Exception {
    long seed = Seed.printed();
    TestSite site =
        TestSite.committee(folder).wallets(SCENARIO.wallets()).asProcesses(LongRun.IS_ON).create();
    SimulatedGenesis founding = founding(site.files());
    String simulated = simulate(founding, seed);
    for (int i = 0; i < SCENARIO.wallets(); i++) {
      planned.add(PlannedPayment.of(SCENARIO, founding, new SeededRandom(seed), i));
    }
    requireFunds(founding.genesis());

    Server restarted = site.authority(1 + Math.floorMod(seed, SCENARIO.authorities()));
    try (site) {
      site.start();
      for (int i = 1; i <= SCENARIO.wallets(); i++) {
        wallets.add(site.open(i));
      }

      payAll(0).join();
      CompletableFuture<Void> whileItStops = payAll(1);
      restarted.stop();
      whileItStops.join();
      payAll(2).join();
      CompletableFuture<Void> whileItStarts = payAll(3);
      restarted.start();
      whileItStarts.join();
      assertEquals(SCENARIO.wallets() * SCENARIO.payments(), paid.size());
      site.authorities().forEach(each -> each.awaitStatus("stateDigest", simulated));
    }
  }

  /** Loads the committee and keys from the files, and adds a double spender without an account. */
  private static SimulatedGenesis founding(CommitteeLayout files) throws Exception {
    Committee committee = CommitteeFile.read(files.committee());
    List<SigningKey> members = new ArrayList<>();
    for (int i = 1; i <= SCENARIO.authorities(); i++) {
      members.add(KeyDocument.read(Files.readString(files.authorityKey(i)), null));
    }
    List<SigningKey> wallets = new ArrayList<>();
    for (int i = 1; i <= SCENARIO.wallets(); i++) {
      wallets.add(TestSite.key(files.wallet(i, SCENARIO.wallets())));
    }
    Genesis genesis = GenesisJson.parse(Files.readString(files.genesis()), committee);
    return new SimulatedGenesis(members, wallets, SigningKey.generate(), committee, genesis);
  }

  /** Runs the simulation and returns the final state digest. */
  private static String simulate(SimulatedGenesis founding, long seed) {
    List<String> stops = new ArrayList<>();
    EventTrace trace = new EventTrace(stops::add, line -> line.endsWith(" is killed"));
    String state = new Simulation(SCENARIO, founding, seed, trace).run().state().toHex();
    assertFalse(stops.isEmpty(), "no authority has stopped");
    return state;
  }

  /** Asserts that the balances cover the payments in any order. */
  private static void requireFunds(Genesis genesis) {
    for (OpeningBalance opened : genesis.balances()) {
      assertTrue(opened.amount() >= SCENARIO.payments() * PlannedPayment.AMOUNT_MAX);
    }
  }

  /** Makes every wallet's payment with the given index concurrently. */
  private CompletableFuture<Void> payAll(int number) {
    List<CompletableFuture<Boolean>> payments = new ArrayList<>();
    for (int i = 0; i < wallets.size(); i++) {
      MeshPay wallet = wallets.get(i);
      PlannedPayment payment = planned.get(i).get(number);
      payments.add(wallet.async(() -> paid.add(pay(wallet, payment))));
    }
    return CompletableFuture.allOf(payments.toArray(CompletableFuture[]::new));
  }

  /** Pays, retrying after a timeout; repeating the call completes the same payment. */
  private static Certificate pay(MeshPay wallet, PlannedPayment payment) throws Exception {
    String payee = Address.format(payment.payee());
    String amount = payment.token().format(payment.amount()) + " " + payment.token().symbol();
    for (int tries = 1; ; tries++) {
      try {
        String receipt = wallet.pay(payee, amount).receipt();
        return Receipt.parse(receipt.getBytes(StandardCharsets.US_ASCII)).certificate();
      } catch (NotPaidException e) {
        if (!e.code().equals(NotPaidException.NO_QUORUM) || tries == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }
}
