package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.util.Collections;
import java.util.List;

/**
 * Shows how much of the change and thaw protocols some runs have exercised.
 *
 * @param carriedOrders the orders that openings have carried, counted once per opening
 * @param conflictingOrders those of them that were carried beside another with the same number
 * @param thaws the thaws that were executed
 */
public record ChangeCounts(long changes, long carriedOrders, long conflictingOrders, long thaws) {
  public static final ChangeCounts NONE = new ChangeCounts(0, 0, 0, 0);

  /** Counts a finished run. */
  public static ChangeCounts of(SimulatedWorld world) {
    long carried = 0;
    long conflicting = 0;
    for (SimulatedEpoch epoch : world.epochs()) {
      List<PublicKey> payers = epoch.start().carried().stream().map(Order::payer).toList();
      carried += payers.size();
      conflicting +=
          payers.stream().filter(payer -> Collections.frequency(payers, payer) > 1).count();
    }
    long thaws =
        world.checker().certificates().stream().filter(ThawCertificate.class::isInstance).count();
    return new ChangeCounts(world.changes().completed(), carried, conflicting, thaws);
  }

  public ChangeCounts plus(ChangeCounts other) {
    return new ChangeCounts(
        changes + other.changes,
        carriedOrders + other.carriedOrders,
        conflictingOrders + other.conflictingOrders,
        thaws + other.thaws);
  }
}
