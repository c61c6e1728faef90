package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.BatchConfirmationRequestEncoder;
import io.meshpay.protocol.sbe.BatchResponseDecoder;
import io.meshpay.protocol.sbe.BatchTransferRequestEncoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes batch requests, and decodes their responses. */
final class BatchMessages {
  static final long REQUEST_ID = 77;

  /** A BATCH_RESPONSE, with its refusals by index. */
  record Response(int ordersMax, Signature signature, Map<Integer, ErrorCode> refusals) {}

  private BatchMessages() {}

  static byte[] transfers(long epoch, List<TransferOrder> orders) {
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    var encoder =
        new BatchTransferRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
    var group = encoder.requestId(REQUEST_ID).epoch(epoch).ordersCount(orders.size());
    orders.forEach(order -> order.encode(buffer, group.next().order().offset()));
    return Arrays.copyOf(buffer.byteArray(), encoder.limit());
  }

  /**
   * @param votes any one vote of each signer
   * @param included the orders to send along
   */
  static byte[] confirmation(
      long epoch,
      List<TransferOrder> orders,
      List<SignedLeaf> votes,
      List<TransferOrder> included) {
    MerkleTree tree = new MerkleTree(orders.size());
    orders.forEach(order -> tree.addLeaf(new UnsafeBuffer(order.digest().toBytes()), 0));
    tree.build();
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    var encoder =
        new BatchConfirmationRequestEncoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
    encoder
        .requestId(REQUEST_ID)
        .epoch(epoch)
        .leafCount(orders.size())
        .putRoot(tree.root().toBytes(), 0, Digest.BYTES);
    var signatures = encoder.signaturesCount(votes.size());
    for (SignedLeaf vote : votes) {
      signatures
          .next()
          .authority(vote.authority())
          .putRootSignature(vote.rootSignature().toBytes(), 0, Signature.BYTES);
    }
    var group = encoder.ordersCount(included.size());
    included.forEach(order -> order.encode(buffer, group.next().order().offset()));
    return Arrays.copyOf(buffer.byteArray(), encoder.limit());
  }

  static Response response(byte[] bytes) {
    UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    assertEquals(BatchResponseDecoder.TEMPLATE_ID, BatchShape.check(buffer, 0, bytes.length));
    var decoder =
        new BatchResponseDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    assertEquals(REQUEST_ID, decoder.requestId());
    Map<Integer, ErrorCode> refusals = new TreeMap<>();
    decoder.refusals().forEach(each -> refusals.put(each.index(), ErrorCode.ofNumber(each.code())));
    Signature signature =
        Signature.read(
            buffer, decoder.offset() + BatchResponseDecoder.rootSignatureEncodingOffset());
    return new Response(decoder.ordersMax(), signature, refusals);
  }
}
