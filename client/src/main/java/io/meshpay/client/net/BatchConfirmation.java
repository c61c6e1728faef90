package io.meshpay.client.net;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.value.Digest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The confirmation requests that the payments of a batch emit while they process one authority's
 * votes. A flow emits its request only after its certificate is persisted, so these requests may
 * become a batch only if none under the root is missing.
 */
final class BatchConfirmation {
  private final BatchRequest.Transfers batch;
  private final BatchTree tree;
  private final List<ConfirmationRequest> requests = new ArrayList<>();
  private final List<Digest> digests = new ArrayList<>();

  /** For each authority, the requests that are addressed to it. */
  private final List<List<ConfirmationRequest>> addressed = new ArrayList<>();

  /** The order whose flow is running. */
  private int order;

  BatchConfirmation(BatchRequest.Transfers batch, BatchTree tree, int members) {
    this.batch = batch;
    this.tree = tree;
    for (int i = 0; i < members; i++) {
      addressed.add(new ArrayList<>());
    }
  }

  void moveTo(int nextOrder) {
    order = nextOrder;
  }

  /**
   * Keeps a request and returns true if it confirms the current order with votes from this tree.
   */
  boolean offer(int authority, ConfirmationRequest request) {
    if (requests.isEmpty() || !requests.getLast().equals(request)) {
      long flow = PaymentBatcher.firstId(batch.single(order).requestId());
      if (PaymentBatcher.firstId(request.requestId()) != flow
          || !isFromTree(request.certificate())) {
        return false;
      }
      requests.add(request);
      digests.add(batch.digests.get(order));
    }
    addressed.get(authority).add(request);
    return true;
  }

  private boolean isFromTree(Certificate certificate) {
    if (!certificate.order().equals(((TransferRequest) batch.single(order)).order())) {
      return false;
    }
    List<SignedLeaf> votes = certificate.votes();
    List<SignedLeaf> first = requests.isEmpty() ? votes : requests.getFirst().certificate().votes();
    if (votes.size() != first.size()) {
      return false;
    }
    for (int i = 0; i < votes.size(); i++) {
      SignedLeaf signer = first.get(i);
      if (!votes.get(i).equals(tree.leaf(order, signer.authority(), signer.rootSignature()))) {
        return false;
      }
    }
    return true;
  }

  List<ConfirmationRequest> addressedTo(int authority) {
    return addressed.get(authority);
  }

  /** Returns the batch request that replaces the collected ones, or null if any is missing. */
  BatchRequest.@Nullable Confirmations toBatch(long id) {
    return requests.size() == Long.bitCount(tree.accepted())
        ? new BatchRequest.Confirmations(id, batch.epoch, requests, digests, tree.root())
        : null;
  }
}
