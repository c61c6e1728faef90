package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Determines the payments that a sent certificate represents. A payment that a thaw has paid
 * normally gets its own certificate too, but has none if the committee changed first. Only the thaw
 * then records it, and it must still count as paid.
 */
public final class ThawedPayments {
  /**
   * Each listed transfer whose payment has no certificate, and the payment that it is merged into.
   */
  private final Map<Order, Order> withoutReceipt = new HashMap<>();

  private ThawedPayments() {}

  /** Indexes a wallet's history. */
  public static ThawedPayments of(History history) throws IOException, WalletException {
    ThawedPayments index = new ThawedPayments();
    forEachSent(history, index::addListed);
    if (!index.withoutReceipt.isEmpty()) {
      forEachSent(history, index::removeCertified);
    }
    return index;
  }

  /** Indexes some certificates. */
  public static ThawedPayments of(Collection<Certificate> certificates) {
    ThawedPayments index = new ThawedPayments();
    certificates.forEach(index::addListed);
    certificates.forEach(index::removeCertified);
    return index;
  }

  /**
   * Returns a wallet's sent payments that match a filter, oldest first, each with its own
   * certificate or else with that of the thaw which paid it.
   */
  public static SequencedMap<Order, Certificate> sent(History history, Predicate<Order> filter)
      throws IOException, WalletException {
    SequencedMap<Order, Certificate> found = new LinkedHashMap<>();
    List<ThawOrder> thaws = new ArrayList<>();
    forEachSent(
        history,
        sent -> {
          if (sent.order() instanceof ThawOrder thaw) {
            thaws.add(thaw);
            thaw.orders().stream().filter(filter).forEach(each -> found.putIfAbsent(each, sent));
          } else if (filter.test(sent.order())) {
            found.put(sent.order(), sent);
          }
        });
    for (ThawOrder thaw : thaws) {
      for (TransferOrder listed : thaw.orders()) {
        TransferOrder payment = thaw.paymentFor(listed);
        if (!payment.equals(listed) && found.containsKey(payment)) {
          found.remove(listed);
        }
      }
    }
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
      thaw.orders().forEach(each -> withoutReceipt.put(each, thaw.paymentFor(each)));
    }
  }

  private void removeCertified(Certificate certificate) {
    Order payment = withoutReceipt.get(certificate.order());
    if (payment != null) {
      withoutReceipt.values().removeIf(payment::equals);
    }
  }

  /** Returns the certificate's order or, for a thaw, its payments that have no certificate. */
  public List<Order> paidBy(Certificate certificate) {
    return certificate.order() instanceof ThawOrder thaw
        ? thaw.payments().stream()
            .filter(withoutReceipt::containsKey)
            .map(Order.class::cast)
            .toList()
        : List.of(certificate.order());
  }
}
