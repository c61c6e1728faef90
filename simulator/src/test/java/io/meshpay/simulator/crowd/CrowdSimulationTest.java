package io.meshpay.simulator.crowd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.dtn.DtnSettings;
import io.meshpay.mesh.dtn.ForwardingStrategy;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.replica.FaultFreeCommittee;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
final class CrowdSimulationTest {
  private static final int PEOPLE = 100;

  /** A crowd so sparse that few people have a route to the authorities. */
  private static CrowdSettings field(ForwardingStrategy forwarding, long seed) {
    return new CrowdSettings(
        PEOPLE,
        4,
        0,
        500,
        500,
        45,
        0.5,
        3,
        MobilityModel.WAYPOINT,
        CrowdPaymentMode.CARRY,
        false,
        DtnSettings.DEFAULT.with(forwarding),
        seed);
  }

  private static CrowdResult run(CrowdSettings settings) throws IOException {
    return new CrowdSimulation(settings, minute -> {}, null).run();
  }

  @Test
  void paymentsCompleteWithoutRouteToAuthorities() throws IOException {
    CrowdResult result = run(field(ForwardingStrategy.EPIDEMIC, Seed.printed()));
    assertTrue(result.connectedShare() < 0.5, result.text());
    assertTrue(result.acceptedShare() > 0.6, result.text());
  }

  @Tag("system")
  @ParameterizedTest
  @EnumSource(ForwardingStrategy.class)
  void sameSeedProducesSameRun(ForwardingStrategy forwarding) throws IOException {
    long seed = Seed.printed();
    CrowdResult first = run(field(forwarding, seed));
    assertEquals(first.digest(), run(field(forwarding, seed)).digest());
    assertNotEquals(first.digest(), run(field(forwarding, seed + 1)).digest());
    assertTrue(first.accepted() > 0, first.text());
  }

  /** The expected value is the sum of the IEEE 802.11 timing components. */
  @Test
  void frameAirtimeMatchesStandard() {
    // 22 + 8 * (500 + 113) bits are 52 symbols.
    assertEquals(34 + 67.5 + 20 + 52 * 4 + 16 + 28, RadioChannel.micros(500));
  }

  /** Nodes near a sender wait; distant nodes do not. */
  @Test
  void onlyNeighboursContendForChannel() {
    RadioTopology plane = new RadioTopology(4, 1000, 100, 50);
    plane.put(0, 10, 10);
    plane.put(1, 40, 10);
    plane.put(2, 900, 10);
    plane.put(3, 930, 10);
    plane.updateNeighbours();
    RadioChannel air = new RadioChannel(plane, 4);
    long first = air.send(0, 1, 500, 0);
    assertEquals(first, air.send(2, 3, 500, 0));
    assertEquals(Math.round(2 * RadioChannel.micros(500)), air.send(1, 0, 500, 0));
    assertEquals(0, plane.connected(1, 2));
    assertEquals(1, plane.connected(1, 1));
  }

  /**
   * The lab's line topology: four authorities in range of each other, and a payer four hops away.
   */
  @ParameterizedTest
  @CsvSource({"DIRECT, 64", "THRIFTY, 12"})
  void fourHopPaymentUsesExpectedFrameCount(CrowdPaymentMode paying, int frames)
      throws IOException {
    CrowdSettings line =
        new CrowdSettings(
            4,
            4,
            0,
            200,
            10,
            35,
            1,
            1,
            MobilityModel.WAYPOINT,
            paying,
            true,
            DtnSettings.DEFAULT,
            1);
    RadioTopology plane = new RadioTopology(8, 200, 10, 35);
    IntStream.range(4, 8).forEach(node -> plane.put(node, 30.0 * (node - 3), 0));
    plane.updateNeighbours();
    RadioChannel air = new RadioChannel(plane, 8);
    EventScheduler timeline = new EventScheduler();
    FaultFreeCommittee committee = FaultFreeCommittee.open(4, 4, new SeededRandom(1), () -> 0);
    MeshRoutes paths = new MeshRoutes(line, plane, air, timeline);
    paths.recompute();
    Signer payer = committee.signer(0);
    TransferOrder order =
        TransferOrder.sign(
            payer,
            committee.committee().signingContext(),
            new UUID(1, 1),
            payer.publicKey(),
            1,
            1,
            0,
            0);
    AtomicInteger paid = new AtomicInteger();
    new RoutedPayments(line, committee, paths, timeline).pay(7, order, paid::incrementAndGet);
    while (timeline.next()) {
      // Run until no events remain.
    }
    assertEquals(1, paid.get());
    int ofBalance = 8 * 4;
    int ofSearches = 8 * (paying == CrowdPaymentMode.THRIFTY ? 4 + 2 : 4);
    assertEquals(frames + ofBalance + ofSearches, air.frames());
  }

  private static CrowdResult denseCrowd(int relays, long seed) throws IOException {
    return run(
        new CrowdSettings(
            500,
            4,
            relays,
            90,
            60,
            35,
            8,
            1,
            MobilityModel.WAYPOINT,
            CrowdPaymentMode.THRIFTY,
            true,
            DtnSettings.DEFAULT,
            seed));
  }

  @Test
  @Tag("system")
  void denseCrowdNeedsLimitedForwardingToPay() throws IOException {
    long seed = Seed.printed();

    assertTrue(denseCrowd(0, seed).acceptedShare() < 0.5);
    assertEquals(1, denseCrowd(6, seed).acceptedShare());
  }
}
