package io.meshpay.simulator.invariant;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.SimulatorMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Observes the orders, certificates and receipts of a simulation run across all epochs, and aborts
 * the run when an invariant is violated. An {@link EpochChecker} observes each committee.
 */
public final class InvariantChecker {
  public record OrderNumber(PublicKey payer, long number) {
    public static OrderNumber of(Order order) {
      return new OrderNumber(order.payer(), order.sequenceNumber());
    }
  }

  private final SignatureVerifier verifier;
  private final List<EpochChecker> epochs = new ArrayList<>();
  private final Map<Digest, Order> orders = new HashMap<>();

  /** The newest certificate of each order. A thaw that a change has dropped is removed. */
  private final Map<OrderNumber, List<Certificate>> certificates = new LinkedHashMap<>();

  /** The orders that devices have signed for each request. */
  private final Map<UUID, Set<Order>> intents = new HashMap<>();

  private final List<Order> promised = new ArrayList<>();
  private final WithdrawalChecker withdrawals = new WithdrawalChecker(epochs);
  private final BatchChecker batches = new BatchChecker(this);
  private Consumer<WithdrawalCertificate> withdrawalListener = _ -> {};

  /** Cached because the next request is usually the same, sent to another authority. */
  private byte[] lastRequest = {};

  public InvariantChecker(SignatureVerifier verifier) {
    this.verifier = verifier;
  }

  /** Returns the checker of a new epoch. */
  public EpochChecker begin(Committee committee, List<Order> carried) {
    EpochChecker epoch = new EpochChecker(this, committee, carried, verifier);
    epochs.add(epoch);
    return epoch;
  }

  /** Returns the newest observed certificate of every certified order. */
  public List<Certificate> certificates() {
    return certificates.values().stream().flatMap(List::stream).toList();
  }

  /** Returns the certificates with one sequence number; only a thaw allows more than one. */
  public List<Certificate> certificates(OrderNumber number) {
    return certificates.getOrDefault(number, List.of());
  }

  /** Returns the certified thaw that pays the orders with this sequence number, if any. */
  public @Nullable ThawOrder thawOf(OrderNumber number) {
    List<Certificate> next = certificates(new OrderNumber(number.payer(), number.number() + 1));
    return !next.isEmpty() && next.getFirst().order() instanceof ThawOrder thaw ? thaw : null;
  }

  boolean isThawed(Order order) {
    ThawOrder thaw = thawOf(OrderNumber.of(order));
    return thaw != null && thaw.orders().contains(order);
  }

  /** Returns whether a thaw has spent the number of a withdrawal, which is then never made. */
  private boolean isCancelled(Order order) {
    return order instanceof WithdrawalOrder && thawOf(OrderNumber.of(order)) != null;
  }

  /** Forgets the certificate of a carried withdrawal that votes for a thaw have blocked. */
  public void dropWithdrawal(Order withdrawal) {
    certificates.remove(OrderNumber.of(withdrawal));
  }

  /** Records the id of a request that several devices will pay. */
  public void intended(UUID request) {
    intents.put(request, new HashSet<>());
  }

  /** Forgets the certificate of a thaw that a change has dropped. */
  void dropThaw(ThawOrder thaw) {
    certificates.remove(OrderNumber.of(thaw));
  }

  /** Records a request from a client. */
  public void onRequest(byte[] request) {
    if (Arrays.equals(request, lastRequest)) {
      return;
    }
    lastRequest = request;
    if (BatchMessage.decodeOrNull(request) instanceof BatchMessage.Request batch) {
      batches.onRequest(batch);
      return;
    }
    switch (decode(request)) {
      case TransferRequest asked -> signed(asked.order());
      case WithdrawalRequest asked -> signed(asked.order());
      case ThawRequest asked -> signed(asked.order());
      case RecertifyRequest asked -> signed(asked.certificate().order());
      case ConfirmationRequest asked when isValid(asked.certificate()) ->
          certified(asked.certificate());
      case Settlement receipt -> withdrawals.issued(receipt);
      default -> {}
    }
  }

  /** Records an order, so that responses that name its digest can be checked. */
  public void signed(Order order) {
    orders.putIfAbsent(order.digest(), order);
    Set<Order> signatures = order instanceof TransferOrder ? intents.get(order.orderId()) : null;
    if (signatures != null
        && signatures.add(order)
        && signatures.stream()
                .filter(each -> each.sequenceNumber() == order.sequenceNumber())
                .count()
            > 1) {
      throw Invariant.ONE_INTENT.violation(
          "another device has signed other bytes for " + SimulatorMessages.describe(order));
    }
    if (order instanceof ThawOrder thaw) {
      thaw.orders().forEach(this::signed);
    }
  }

  /** Checks a certificate that an honest authority has read from its journal. */
  public void requireValid(String authority, Certificate stored) {
    if (!isValid(stored)) {
      throw Invariant.VALID_CERTIFICATE.violation(
          authority
              + " has an invalid certificate of "
              + SimulatorMessages.describe(stored.order()));
    }
  }

  boolean isValid(Certificate certificate) {
    return epochs.stream().anyMatch(epoch -> epoch.isCertificate(certificate));
  }

  /** Records a certificate that a client created or presented. */
  public void certified(Certificate certificate) {
    Order order = certificate.order();
    signed(order);
    if (order instanceof ThawOrder && certificate.epoch() < epochs.getLast().committee().epoch()) {
      return; // The opening has decided whether this thaw was executed.
    }
    List<Certificate> known =
        certificates.computeIfAbsent(OrderNumber.of(order), _ -> new ArrayList<>());
    for (int i = 0; i < known.size(); i++) {
      Certificate other = known.get(i);
      if (other.order().equals(order)) {
        known.set(i, other.epoch() < certificate.epoch() ? certificate : other);
        return;
      }
      if (ReferenceLedger.isSamePayment(order, other.order())) {
        throw Invariant.ONE_INTENT.violation(
            "a payee can get two certificates for " + SimulatorMessages.describe(order));
      }
      if (!Stream.of(order, other.order()).allMatch(each -> isThawed(each) || isCancelled(each))) {
        throw Invariant.ONE_CERTIFICATE.violation(
            "conflicting certificates for "
                + SimulatorMessages.describe(other.order())
                + " and for "
                + SimulatorMessages.describe(order));
      }
    }
    known.add(certificate);
    if (intents.getOrDefault(order.orderId(), Set.of()).stream()
            .filter(each ->
                certificates(OrderNumber.of(each)).stream()
                    .anyMatch(made -> made.order().equals(each)))
            .count()
        > 1) {
      throw Invariant.ONE_INTENT.violation(
          "a request is paid again by " + SimulatorMessages.describe(order));
    }
    if (certificate instanceof WithdrawalCertificate withdrawal
        && !WithdrawalChecker.isAbandoned(order)) {
      withdrawalListener.accept(withdrawal);
    }
  }

  /** Records that a wallet has told its owner that an order is paid. */
  public void promised(Order order) {
    promised.add(order);
  }

  /** Returns the orders that must be paid: those with a certificate, and those reported as paid. */
  public List<Order> owed() {
    return Stream.concat(certificates().stream().map(Certificate::order), promised.stream())
        .toList();
  }

  /** Adds a listener that is called once for each certified withdrawal. */
  public void onWithdrawal(Consumer<WithdrawalCertificate> listener) {
    withdrawalListener = withdrawalListener.andThen(listener);
  }

  public WithdrawalChecker withdrawals() {
    return withdrawals;
  }

  public BatchChecker batches() {
    return batches;
  }

  static Message decode(byte[] message) {
    try {
      return MessageCodec.decode(new UnsafeBuffer(message), 0, message.length);
    } catch (MalformedMessageException e) {
      throw Invariant.NO_EXCEPTION.violation("an honest node sent a malformed message: " + e);
    }
  }

  Order order(Digest digest) {
    Order order = orders.get(digest);
    if (order == null) {
      throw Invariant.ACCOUNTED.violation("response to an order that was never sent");
    }
    return order;
  }
}
