package io.meshpay.authority.change.coordinator;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The verified certificates that one round of reconciliation has fetched, one per account and
 * number.
 */
final class CertificatePool {
  private final Map<PublicKey, NavigableMap<Long, Certificate>> accounts = new LinkedHashMap<>();
  private int size;

  int size() {
    return size;
  }

  boolean has(PublicKey account, long sequenceNumber) {
    NavigableMap<Long, Certificate> known = accounts.get(account);
    return known != null && known.containsKey(sequenceNumber);
  }

  /** Only a thawed number has several certificates, and its thaw pays all of them. */
  void add(Certificate certificate) {
    Order order = certificate.order();
    if (accounts
            .computeIfAbsent(order.payer(), _ -> new TreeMap<>())
            .putIfAbsent(order.sequenceNumber(), certificate)
        == null) {
      size++;
    }
  }

  /** Returns an account's next sequence number after executing the pool from {@code from}. */
  long reach(PublicKey account, long from) {
    NavigableMap<Long, Certificate> known = accounts.get(account);
    long next = from;
    while (known != null
        && (known.containsKey(next) || known.get(next + 1) instanceof ThawCertificate)) {
      next++;
    }
    return next;
  }

  /** Returns the certificates that a state has not executed, or all if the state is unknown. */
  List<Certificate> missingFrom(@Nullable EpochState state) {
    List<Certificate> missing = new ArrayList<>();
    accounts.forEach((account, known) ->
        missing.addAll(
            known.tailMap(state == null ? 0 : state.nextSequenceNumber(account)).values()));
    return missing;
  }
}
