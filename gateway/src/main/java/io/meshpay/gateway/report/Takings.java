package io.meshpay.gateway.report;

import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import java.util.List;
import java.util.Map;

/**
 * The payments that a payee received and made on one day, as reported by the authorities.
 *
 * @param payments the verified payments, by order digest
 * @param otherDays the other payments that the authorities still serve
 * @param authorities the authorities that returned their complete history of the day
 * @param missingCounts for each authority, the number of the day's payments that are missing from
 *     its history
 */
public record Takings(
    Payee payee,
    Map<Digest, Order> payments,
    List<Order> otherDays,
    List<Integer> authorities,
    Map<Integer, Integer> missingCounts) {
  public Takings {
    payments = Map.copyOf(payments);
    otherDays = List.copyOf(otherDays);
    authorities = List.copyOf(authorities);
    missingCounts = Map.copyOf(missingCounts);
  }
}
