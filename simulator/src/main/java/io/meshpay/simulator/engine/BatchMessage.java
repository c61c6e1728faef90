package io.meshpay.simulator.engine;

import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.BatchConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.BatchConfirmationRequestEncoder;
import io.meshpay.protocol.sbe.BatchResponseDecoder;
import io.meshpay.protocol.sbe.BatchResponseEncoder;
import io.meshpay.protocol.sbe.BatchTransferRequestDecoder;
import io.meshpay.protocol.sbe.BatchTransferRequestEncoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.DigestList;
import io.meshpay.protocol.value.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A batch message (docs/spec/batches.md) as a value. It shares no code with the production client,
 * so that the checks do not repeat that client's mistakes.
 */
public sealed interface BatchMessage {
  long requestId();

  byte[] encode();

  String describe();

  /** A request for votes or for executions. */
  sealed interface Request extends BatchMessage {
    long epoch();

    /** Returns the orders that the message includes. */
    List<TransferOrder> orders();

    /** Returns the number of orders that it concerns. */
    int size();
  }

  /** A BATCH_TRANSFER_REQUEST. */
  record Transfers(long requestId, long epoch, List<TransferOrder> orders) implements Request {
    @Override
    public int size() {
      return orders.size();
    }

    @Override
    public byte[] encode() {
      ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
      var encoder =
          new BatchTransferRequestEncoder()
              .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
      var group = encoder.requestId(requestId).epoch(epoch).ordersCount(orders.size());
      orders.forEach(order -> order.encode(buffer, group.next().order().offset()));
      return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    @Override
    public String describe() {
      return "batch of " + orders.stream().map(SimulatorMessages::describe).toList();
    }
  }

  /** One member's signature on a root. */
  record RootSignature(int authority, Signature signature) {}

  /** A BATCH_CONFIRMATION_REQUEST. */
  record Confirmation(
      long requestId,
      long epoch,
      int size,
      Digest root,
      List<RootSignature> signatures,
      List<TransferOrder> orders)
      implements Request {
    /** Returns the unverified certificates, if these are the orders under the root. */
    public List<Certificate> certificates(List<TransferOrder> covered) {
      MerkleTree tree = tree(digests(covered));
      List<Certificate> certificates = new ArrayList<>();
      for (TransferOrder order : covered) {
        List<SignedLeaf> votes =
            signatures.stream().map(each -> leaf(tree, certificates.size(), each)).toList();
        certificates.add(new TransferCertificate(epoch, order, votes));
      }
      return certificates;
    }

    @Override
    public byte[] encode() {
      ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
      var encoder =
          new BatchConfirmationRequestEncoder()
              .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
      encoder.requestId(requestId).epoch(epoch).leafCount(size);
      var signers =
          encoder.putRoot(root.toBytes(), 0, Digest.BYTES).signaturesCount(signatures.size());
      for (RootSignature each : signatures) {
        signers
            .next()
            .authority(each.authority)
            .putRootSignature(each.signature.toBytes(), 0, Signature.BYTES);
      }
      var group = encoder.ordersCount(orders.size());
      orders.forEach(order -> order.encode(buffer, group.next().order().offset()));
      return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    @Override
    public String describe() {
      return "batch confirmation of root %s, signed by %s, with the orders %s"
          .formatted(
              SimulatorMessages.shortHex(root),
              signatures.stream().map(RootSignature::authority).toList(),
              digests(orders).stream().map(SimulatorMessages::shortHex).toList());
    }
  }

  /**
   * A BATCH_RESPONSE, without the details of its refusals.
   *
   * @param refusals by the index of the order
   */
  record Response(
      long requestId, int ordersMax, Signature signature, SortedMap<Integer, ErrorCode> refusals)
      implements BatchMessage {
    @Override
    public byte[] encode() {
      ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
      var encoder =
          new BatchResponseEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
      encoder.requestId(requestId).ordersMax(ordersMax);
      var group =
          encoder
              .putRootSignature(signature.toBytes(), 0, Signature.BYTES)
              .refusalsCount(refusals.size());
      refusals.forEach((index, code) -> group.next().index(index).code(code.number()).detail(0));
      return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    @Override
    public String describe() {
      return "batch response, refusing " + refusals + ", with a limit of " + ordersMax;
    }
  }

  /** Decodes untrusted bytes; returns null unless they are a well-formed batch message. */
  static @Nullable BatchMessage decodeOrNull(byte[] bytes) {
    DirectBuffer buffer = new UnsafeBuffer(bytes);
    return switch (BatchShape.check(buffer, 0, bytes.length)) {
      case BatchTransferRequestDecoder.TEMPLATE_ID -> transfers(buffer);
      case BatchConfirmationRequestDecoder.TEMPLATE_ID -> confirmation(buffer);
      case BatchResponseDecoder.TEMPLATE_ID -> response(buffer);
      default -> null;
    };
  }

  private static Transfers transfers(DirectBuffer buffer) {
    var message =
        new BatchTransferRequestDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    List<TransferOrder> orders = new ArrayList<>();
    message.orders().forEach(each -> orders.add(TransferOrder.read(buffer, each.order().offset())));
    return new Transfers(message.requestId(), message.epoch(), orders);
  }

  private static Confirmation confirmation(DirectBuffer buffer) {
    var message =
        new BatchConfirmationRequestDecoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    List<RootSignature> signatures = new ArrayList<>();
    for (var each : message.signatures()) {
      Signature signature = Signature.read(buffer, message.limit() - Signature.BYTES);
      signatures.add(new RootSignature(each.authority(), signature));
    }
    List<TransferOrder> orders = new ArrayList<>();
    message.orders().forEach(each -> orders.add(TransferOrder.read(buffer, each.order().offset())));
    Digest root =
        Digest.read(
            buffer, message.offset() + BatchConfirmationRequestDecoder.rootEncodingOffset());
    return new Confirmation(
        message.requestId(), message.epoch(), message.leafCount(), root, signatures, orders);
  }

  private static Response response(DirectBuffer buffer) {
    var message =
        new BatchResponseDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    SortedMap<Integer, ErrorCode> refusals = new TreeMap<>();
    message.refusals().forEach(each -> refusals.put(each.index(), ErrorCode.ofNumber(each.code())));
    Signature signature =
        Signature.read(
            buffer, message.offset() + BatchResponseDecoder.rootSignatureEncodingOffset());
    return new Response(message.requestId(), message.ordersMax(), signature, refusals);
  }

  /** Returns those of a request's orders that are not refused. */
  static List<TransferOrder> accepted(
      List<TransferOrder> orders, Map<Integer, ErrorCode> refusals) {
    return IntStream.range(0, orders.size())
        .filter(index -> !refusals.containsKey(index))
        .mapToObj(orders::get)
        .toList();
  }

  static List<Digest> digests(List<TransferOrder> orders) {
    return orders.stream().map(TransferOrder::digest).toList();
  }

  /** Returns the leaves that an authority signs if it accepts these orders of a request. */
  static List<Digest> leaves(Request request, List<TransferOrder> accepted) {
    return request instanceof Transfers
        ? digests(accepted)
        : digests(accepted).stream().map(new LeafHash()::acknowledgement).toList();
  }

  /** Returns the tree over one or more leaves. */
  static MerkleTree tree(List<Digest> leaves) {
    MerkleTree tree = new MerkleTree(leaves.size());
    leaves.forEach(leaf -> tree.addLeaf(new UnsafeBuffer(leaf.toBytes()), 0));
    tree.build();
    return tree;
  }

  /** Derives one signed leaf from a signature on the tree's root. */
  static SignedLeaf leaf(MerkleTree tree, int index, RootSignature signer) {
    UnsafeBuffer path = new UnsafeBuffer(new byte[tree.pathBytes(index)]);
    DigestList nodes = DigestList.read(path, 0, tree.copyPath(index, path, 0));
    return new SignedLeaf(signer.authority, index, tree.size(), signer.signature, nodes);
  }
}
