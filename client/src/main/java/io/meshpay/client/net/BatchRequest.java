package io.meshpay.client.net;

import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.sbe.BatchConfirmationRequestEncoder;
import io.meshpay.protocol.sbe.BatchTransferRequestEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.util.BitSet;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One batch request, which stands for the single requests of its payments, and the conversion of
 * its responses into theirs. It trusts nothing: the flows verify those responses like any others.
 */
abstract sealed class BatchRequest {
  final long id;
  final long epoch;
  final List<Digest> digests;
  private final List<? extends Message.Request> singles;

  /** The authorities that have not answered yet. */
  final BitSet awaited = new BitSet();

  /** The tree of the last response. Usually all responses have the same. */
  private @Nullable BatchTree tree;

  private BatchRequest(
      long id, long epoch, List<? extends Message.Request> singles, List<Digest> digests) {
    this.id = id;
    this.epoch = epoch;
    this.singles = singles;
    this.digests = digests;
  }

  int size() {
    return singles.size();
  }

  Message.Request single(int order) {
    return singles.get(order);
  }

  /** Returns the tree of a set of orders that is not empty. */
  BatchTree tree(long accepted) {
    if (tree == null || tree.accepted() != accepted) {
      tree = new BatchTree(leaves(), accepted);
    }
    return tree;
  }

  abstract List<Digest> leaves();

  abstract Message.Response response(int order, SignedLeaf leaf);

  /** A BATCH_TRANSFER_REQUEST. */
  static final class Transfers extends BatchRequest {
    private final List<TransferRequest> requests;

    Transfers(long id, long epoch, List<TransferRequest> requests) {
      super(id, epoch, requests, requests.stream().map(each -> each.order().digest()).toList());
      this.requests = requests;
    }

    @Override
    List<Digest> leaves() {
      return digests;
    }

    @Override
    Message.Response response(int order, SignedLeaf leaf) {
      return new TransferResponse(single(order).requestId(), digests.get(order), leaf);
    }

    /** Encodes the request at offset 0, and returns its length. */
    int encode(MutableDirectBuffer buffer) {
      var encoder =
          new BatchTransferRequestEncoder()
              .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
      var group = encoder.requestId(id).epoch(epoch).ordersCount(size());
      for (TransferRequest request : requests) {
        request.order().encode(buffer, group.next().order().offset());
      }
      return encoder.limit();
    }
  }

  /** A BATCH_CONFIRMATION_REQUEST. */
  static final class Confirmations extends BatchRequest {
    private final List<ConfirmationRequest> requests;
    private final Digest root;

    /** The authorities to which the orders were sent with the confirmation. */
    final BitSet sentOrders = new BitSet();

    /**
     * @param requests in the order of the leaves under the root, all with the same root signatures
     */
    Confirmations(
        long id,
        long epoch,
        List<ConfirmationRequest> requests,
        List<Digest> digests,
        Digest root) {
      super(id, epoch, requests, digests);
      this.requests = requests;
      this.root = root;
    }

    @Override
    List<Digest> leaves() {
      return digests.stream().map(new LeafHash()::acknowledgement).toList();
    }

    @Override
    Message.Response response(int order, SignedLeaf leaf) {
      return new ConfirmationResponse(single(order).requestId(), digests.get(order), leaf);
    }

    /** Encodes the request at offset 0, and returns its length. */
    int encode(MutableDirectBuffer buffer, boolean withOrders) {
      var encoder =
          new BatchConfirmationRequestEncoder()
              .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
      encoder.requestId(id).epoch(epoch).leafCount(size()).putRoot(root.toBytes(), 0, Digest.BYTES);
      List<SignedLeaf> votes = requests.getFirst().certificate().votes();
      var signatures = encoder.signaturesCount(votes.size());
      for (SignedLeaf vote : votes) {
        signatures
            .next()
            .authority(vote.authority())
            .putRootSignature(vote.rootSignature().toBytes(), 0, Signature.BYTES);
      }
      var orders = encoder.ordersCount(withOrders ? size() : 0);
      for (int i = 0; withOrders && i < size(); i++) {
        requests.get(i).certificate().order().encode(buffer, orders.next().order().offset());
      }
      return encoder.limit();
    }
  }
}
