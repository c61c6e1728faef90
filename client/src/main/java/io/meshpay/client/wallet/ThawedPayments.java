package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Determines the payments that a sent certificate represents. A payment that a thaw has paid
 * normally gets its own certificate too, but has none if the committee changed first. Only the thaw
 * then records it, and it must still count as paid.
 */
public final class ThawedPayments {
  private final Set<Order> withoutReceipt = new HashSet<>();

  private ThawedPayments() {}

  /** Indexes a wallet's history. */
  public static ThawedPayments of(History history) throws IOException, WalletException {
    ThawedPayments index = new ThawedPayments();
    forEachSent(history, index::addListed);
    if (!index.withoutReceipt.isEmpty()) {
      forEachSent(history, sent -> index.withoutReceipt.remove(sent.order()));
    }
    return index;
  }

  /** Indexes some certificates. */
  public static ThawedPayments of(Collection<Certificate> certificates) {
    ThawedPayments index = new ThawedPayments();
    certificates.forEach(index::addListed);
    certificates.forEach(each -> index.withoutReceipt.remove(each.order()));
    return index;
  }

  /**
   * Returns a wallet's sent payments that match a filter, oldest first, each with its own
   * certificate or else with that of the thaw which paid it.
   */
  public static SequencedMap<Order, Certificate> sent(History history, Predicate<Order> filter)
      throws IOException, WalletException {
    SequencedMap<Order, Certificate> found = new LinkedHashMap<>();
    forEachSent(
        history,
        sent -> {
          if (sent.order() instanceof ThawOrder thaw) {
            thaw.orders().stream().filter(filter).forEach(each -> found.putIfAbsent(each, sent));
          } else if (filter.test(sent.order())) {
            found.put(sent.order(), sent);
          }
        });
    return found;
  }

  private static void forEachSent(History history, Consumer<Certificate> action)
      throws IOException, WalletException {
    History.Reader reader = history.read();
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      if (entry instanceof HistoryEntry.Sent(Certificate sent)) {
        action.accept(sent);
      }
    }
  }

  private void addListed(Certificate certificate) {
    if (certificate.order() instanceof ThawOrder thaw) {
      withoutReceipt.addAll(thaw.orders());
    }
  }

  /** Returns the certificate's order or, for a thaw, its payments that have no certificate. */
  public List<Order> paidBy(Certificate certificate) {
    return certificate.order() instanceof ThawOrder thaw
        ? thaw.orders().stream().filter(withoutReceipt::contains).map(Order.class::cast).toList()
        : List.of(certificate.order());
  }
}
