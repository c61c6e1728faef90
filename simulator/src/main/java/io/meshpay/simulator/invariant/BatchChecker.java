package io.meshpay.simulator.invariant;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Turns batch messages into the single requests and responses that they stand for, so that the
 * other checkers treat both alike. It also checks what only a batch can get wrong.
 */
public final class BatchChecker {
  private final InvariantChecker all;

  /** By request id. Senders use an id for one request, whose orders they may add later. */
  private final Map<Long, BatchMessage.Request> requests = new HashMap<>();

  private final Map<Digest, List<TransferOrder>> ordersByRoot = new HashMap<>();
  private final Map<BatchEvent, Long> counts = new EnumMap<>(BatchEvent.class);

  BatchChecker(InvariantChecker all) {
    this.all = all;
  }

  public void count(BatchEvent event) {
    counts.merge(event, 1L, Long::sum);
  }

  /** Returns how often each event has occurred, if at all. */
  public Map<BatchEvent, Long> counts() {
    return counts;
  }

  /** Returns the orders that a request includes or names; empty if nobody has sent them. */
  public List<TransferOrder> ordersOf(BatchMessage.Request request) {
    return request instanceof BatchMessage.Confirmation named && named.orders().isEmpty()
        ? ordersByRoot.getOrDefault(named.root(), List.of())
        : request.orders();
  }

  /** Records a request from a client. */
  public void onRequest(BatchMessage.Request request) {
    requests.put(request.requestId(), request);
    List<TransferOrder> orders = request.orders();
    if (!orders.isEmpty()) {
      orders.forEach(all::signed);
      ordersByRoot.put(root(orders), orders);
    }
    if (request instanceof BatchMessage.Confirmation confirmation) {
      certificates(confirmation).forEach(all::certified);
    }
  }

  private static Digest root(List<TransferOrder> orders) {
    return BatchMessage.tree(BatchMessage.digests(orders)).root();
  }

  /** Returns the certificates of a confirmation, or none unless all are valid. */
  private List<Certificate> certificates(BatchMessage.Confirmation confirmation) {
    List<TransferOrder> orders = ordersOf(confirmation);
    if (orders.size() != confirmation.size() || !root(orders).equals(confirmation.root())) {
      return List.of();
    }
    List<Certificate> certificates = confirmation.certificates(orders);
    return certificates.stream().allMatch(all::isValid) ? certificates : List.of();
  }

  /** Checks an honest member's response, and returns the votes or acknowledgements in it. */
  List<Message.Response> expand(
      BatchMessage.Response response, int authority, CertificateCheck check) {
    String name = check.committee().members().get(authority).name();
    BatchMessage.Request request = requests.get(response.requestId());
    if (request == null) {
      throw Invariant.ACCOUNTED.violation(name + " responds to a batch that was never sent");
    }
    boolean acceptsAny = response.refusals().size() < request.size();
    if (request instanceof BatchMessage.Confirmation confirmation) {
      boolean isValid = !certificates(confirmation).isEmpty();
      if (acceptsAny && !(isValid && request.epoch() == check.committee().epoch())) {
        throw Invariant.VALID_CERTIFICATE.violation(
            name + " acknowledges part or all of the invalid " + request.describe());
      }
      if (acceptsAny || !isValid) {
        count(isValid ? BatchEvent.CONFIRMED : BatchEvent.FORGERY_REFUSED);
      }
    }
    countRefusals(ordersOf(request), response, this::count);
    return acceptsAny
        ? derive(name, request, ordersOf(request), response, authority, check)
        : List.of();
  }

  /**
   * Verifies and returns the vote or acknowledgement of each accepted order, of which there must be
   * one.
   */
  public static List<Message.Response> derive(
      String name,
      BatchMessage.Request request,
      List<TransferOrder> orders,
      BatchMessage.Response response,
      int authority,
      CertificateCheck check) {
    List<TransferOrder> accepted = BatchMessage.accepted(orders, response.refusals());
    MerkleTree tree = BatchMessage.tree(BatchMessage.leaves(request, accepted));
    var signer = new BatchMessage.RootSignature(authority, response.signature());
    boolean isVote = request instanceof BatchMessage.Transfers;
    List<Message.Response> singles = new ArrayList<>();
    for (TransferOrder order : accepted) {
      Digest digest = order.digest();
      SignedLeaf leaf = BatchMessage.leaf(tree, singles.size(), signer);
      Verdict verdict =
          isVote ? check.checkVote(digest, leaf) : check.checkAcknowledgement(digest, leaf);
      if (!verdict.isValid() || !check.checkOrder(order).isValid()) {
        throw Invariant.BATCH_ROOT.violation(
            "%s answers the %s with a %s, but a signature for %s is invalid"
                .formatted(
                    name,
                    request.describe(),
                    response.describe(),
                    SimulatorMessages.shortHex(digest)));
      }
      singles.add(
          isVote
              ? new TransferResponse(0, digest, leaf)
              : new ConfirmationResponse(0, digest, leaf));
    }
    return singles;
  }

  /** Reports the situations that the refusals in a response show. */
  public static void countRefusals(
      List<TransferOrder> orders, BatchMessage.Response response, Consumer<BatchEvent> count) {
    if (!response.refusals().isEmpty() && response.refusals().size() < orders.size()) {
      count.accept(BatchEvent.PARTIAL_REFUSAL);
    }
    response
        .refusals()
        .forEach((index, code) -> {
          if (code == ErrorCode.CONFLICTING_ORDER) {
            OrderNumber number = OrderNumber.of(orders.get(index));
            boolean isInside =
                BatchMessage.accepted(orders, response.refusals()).stream()
                    .map(OrderNumber::of)
                    .anyMatch(number::equals);
            count.accept(isInside ? BatchEvent.CONFLICT_INSIDE : BatchEvent.CONFLICT_ACROSS);
          }
        });
  }
}
