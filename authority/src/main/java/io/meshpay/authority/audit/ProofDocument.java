package io.meshpay.authority.audit;

import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.InclusionProof;
import io.meshpay.state.journal.read.JournalRecord;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON form of a Merkle inclusion proof and the order that it proves. Parsing ignores the root
 * in the document: a verifier must obtain the root from a trusted source.
 *
 * @param order the order that was voted for or executed
 * @param shardHeads in a shard's proof for an opening, the heads to which the opening's head
 *     commits
 */
record ProofDocument(Order order, InclusionProof proof, @Nullable ShardHeads shardHeads) {
  private static final HexFormat HEX = HexFormat.of();

  /** Returns a copy of the order in a journal record. */
  static Order order(JournalRecord record) {
    return Order.read(record.orderKind(), record.order(), 0);
  }

  ObjectNode toJson(Digest treeRoot) {
    ArrayNode path = JsonTrees.array();
    proof.path().forEach(node -> path.add(node.toHex()));
    ObjectNode json =
        JsonTrees.object()
            .put("change", proof.kind().name())
            .put("position", Long.toString(proof.position()))
            .put("orderKind", order.kind().name())
            .put("order", HEX.formatHex(order.toBytes()))
            .put("orderDigest", proof.orderDigest().toHex())
            .put("treeSize", Long.toString(proof.treeSize()))
            .put("treeRoot", treeRoot.toHex())
            .set("path", path);
    if (shardHeads != null) {
      json.set(
          "shardHeads",
          JsonTrees.array(shardHeads.heads().stream().map(ProofDocument::toJson).toList()));
    }
    return json;
  }

  private static ObjectNode toJson(TreeHead head) {
    return JsonTrees.object()
        .put("treeSize", Long.toString(head.treeSize()))
        .put("root", head.root().toHex());
  }

  /**
   * Parses a document. Every field but {@code shardHeads} is required, and 64-bit numbers are
   * decimal strings.
   *
   * @throws IllegalArgumentException if the document is invalid; the message gives the reason and
   *     location
   */
  static ProofDocument parse(String text) {
    Parser parser = new Parser();
    StrictJson.read(new StringReader(text), parser::fields, parser::optionalFields);
    return parser.document();
  }

  /** Collects the fields during parsing. The initial values are always overwritten. */
  private static final class Parser {
    private final List<Digest> path = new ArrayList<>();
    private final List<TreeHead> shardHeads = new ArrayList<>();
    private ChangeKind change = ChangeKind.VOTE;
    private OrderKind orderKind = OrderKind.NULL_VAL;
    private byte[] order = {};
    private long position;
    private long treeSize;

    Map<String, Runnable> fields(StrictJson json) {
      return Map.of(
          "change", () -> change = json.text(text -> named(ChangeKind.class, text)),
          "position", () -> position = json.decimal(),
          "orderKind", () -> orderKind = json.text(text -> named(OrderKind.class, text)),
          "order", () -> order = json.text(HEX::parseHex),
          // These two fields are untrusted, so they are only checked for syntax.
          "orderDigest", () -> json.text(Digest::fromHex),
          "treeRoot", () -> json.text(Digest::fromHex),
          "treeSize", () -> treeSize = json.decimal(),
          "path", () -> json.array(() -> path.add(json.text(Digest::fromHex))));
    }

    Map<String, Runnable> optionalFields(StrictJson json) {
      return Map.of("shardHeads", () -> json.array(() -> readShardHead(json)));
    }

    private void readShardHead(StrictJson json) {
      long[] size = new long[1];
      Digest[] root = new Digest[1];
      json.object(
          Map.of(
              "treeSize", () -> size[0] = json.decimal(),
              "root", () -> root[0] = json.text(Digest::fromHex)));
      // The limits keep the sum of the sizes from overflowing.
      if (shardHeads.size() == ShardMap.SHARDS_MAX
          || size[0] > Long.MAX_VALUE / ShardMap.SHARDS_MAX) {
        throw json.wrong("too many shards or changes");
      }
      shardHeads.add(new TreeHead(size[0], 0, root[0]));
    }

    private static <E extends Enum<E>> E named(Class<E> names, String text) {
      try {
        return Enum.valueOf(names, text);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("unknown value: " + text, e);
      }
    }

    ProofDocument document() {
      if (order.length == 0 || order.length != Order.bytes(orderKind)) {
        throw new IllegalArgumentException(order.length + " bytes is not a valid order length");
      }
      Order read = Order.read(orderKind, new UnsafeBuffer(order), 0);
      // Recompute the digest instead of trusting the document, so that the proof is bound to this
      // order.
      Digest orderDigest = new OrderDigest().of(read);
      return new ProofDocument(
          read,
          new InclusionProof(change, position, orderDigest, treeSize, path),
          shardHeads.isEmpty() ? null : new ShardHeads(shardHeads));
    }
  }
}
