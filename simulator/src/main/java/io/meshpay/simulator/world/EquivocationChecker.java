package io.meshpay.simulator.world;

import io.meshpay.protocol.order.Order;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that every honest authority has detected each equivocating payer. A payer counts as
 * equivocating if honest authorities have voted for different orders from that payer with the same
 * sequence number.
 */
public final class EquivocationChecker {
  private EquivocationChecker() {}

  /** Returns whether every honest authority has detected every such payer. */
  public static boolean areAllDetected(SimulatedWorld world) {
    return unaware(world).isEmpty();
  }

  /** Lists which authority has not detected which payer. */
  public static String describeUndetected(SimulatedWorld world) {
    return String.join("; ", unaware(world));
  }

  private static List<String> unaware(SimulatedWorld world) {
    List<AuthorityNode> honest = world.honestAuthorities();
    Map<InvariantChecker.OrderNumber, Order> first = new HashMap<>();
    List<String> unaware = new ArrayList<>();
    for (AuthorityNode authority : honest) {
      for (Order order : authority.pendingOrders()) {
        Order other = first.putIfAbsent(InvariantChecker.OrderNumber.of(order), order);
        if (other != null && !other.equals(order)) {
          honest.stream()
              .filter(each -> !each.equivocators().contains(order.payer()))
              .forEach(each ->
                  unaware.add(
                      each.name()
                          + " has not detected the equivocation of "
                          + SimulatorMessages.shortHex(order.payer())));
        }
      }
    }
    return unaware;
  }
}
