package io.meshpay.core.change.opening;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The initial state of an epoch: the previous epoch's final state (by hash), the carried orders,
 * and the reporters' tree heads. The encoding is an {@link OpeningHeader} followed by the body.
 */
public final class Opening {
  /**
   * The last tree head of a reporter's journal.
   *
   * @param authority its index in the previous committee
   */
  public record Head(int authority, TreeHead head) {}

  private static final Comparator<Order> CARRIED_ORDER =
      Comparator.<Order, byte[]>comparing(order -> order.payer().toBytes(), Arrays::compareUnsigned)
          .thenComparing(order -> order.digest().toBytes(), Arrays::compareUnsigned);

  private final OpeningHeader header;
  private final List<Head> heads;
  private final List<Order> carried;

  private Opening(OpeningHeader header, List<Head> heads, List<Order> carried) {
    this.header = header;
    this.heads = heads;
    this.carried = carried;
  }

  /**
   * Derives the opening from verified reports. Every member computes the same one.
   *
   * @param state the state that the reports name
   */
  public static Opening derive(
      ChangeSignatures signatures, ReportQuorum reports, EpochState state) {
    return of(
        signatures.committee().id(),
        state,
        reports.entries().stream()
            .map(entry -> new Head(entry.report().authority(), entry.report().head()))
            .toList(),
        new CarryRule(signatures, state).carried(reports));
  }

  /** Assembles an opening without applying any rule. */
  public static Opening of(
      Digest previousId, EpochState state, List<Head> heads, Collection<Order> carried) {
    List<Order> sorted = carried.stream().sorted(CARRIED_ORDER).toList();
    BlobId stateId = new BlobId(state.hash(), state.bytes().length);
    return new Opening(
        new OpeningHeader(
            previousId, stateId, state.accountsHash(), BlobId.of(body(heads, sorted))),
        List.copyOf(heads),
        sorted);
  }

  /** Parses an opening. The caller must compare its {@link #digest} with a trusted committee. */
  public static Opening parse(byte[] bytes) throws InvalidChangeException {
    int split = Math.min(OpeningHeader.BYTES, bytes.length);
    return parse(
        OpeningHeader.parse(Arrays.copyOf(bytes, split)),
        Arrays.copyOfRange(bytes, split, bytes.length));
  }

  /** Parses the body that belongs to a header. */
  public static Opening parse(OpeningHeader header, byte[] body) throws InvalidChangeException {
    if (!BlobId.of(body).equals(header.body())) {
      throw new InvalidChangeException(
          "the opening is truncated or altered: its body does not match its header");
    }
    return FieldReader.parse(
        body,
        "opening",
        in ->
            new Opening(
                header,
                in.list(
                    Committee.AUTHORITIES_MAX, from -> new Head(from.u8(), Report.readHead(from))),
                in.list(Integer.MAX_VALUE, FieldReader::order)));
  }

  public OpeningHeader header() {
    return header;
  }

  /** Returns the next committee's {@code genesisDigest}. It covers the whole opening. */
  public Digest digest() {
    return BlobId.sha256(header.toBytes());
  }

  public Digest previousId() {
    return header.previousId();
  }

  public Digest stateHash() {
    return header.state().hash();
  }

  public int stateBytes() {
    return header.state().bytes();
  }

  public List<Head> heads() {
    return heads;
  }

  /** Returns all carried orders by payer and digest, including those that were carried before. */
  public List<Order> carried() {
    return carried;
  }

  /** Returns the orders that are their account's only carried one. Anybody may finish these. */
  public List<Order> loneOrders() {
    Map<PublicKey, Long> counts =
        carried.stream().collect(Collectors.groupingBy(Order::payer, Collectors.counting()));
    return carried.stream().filter(order -> counts.getOrDefault(order.payer(), 0L) == 1).toList();
  }

  /** Returns the encoded body. */
  public byte[] body() {
    return body(heads, carried);
  }

  private static byte[] body(List<Head> heads, List<Order> carried) {
    return new FieldWriter()
        .list(heads, (head, out) -> out.u8(head.authority).raw(head.head.toBytes()))
        .list(carried, (order, out) -> out.order(order))
        .toBytes();
  }

  public byte[] toBytes() {
    return new FieldWriter().raw(header.toBytes()).raw(body()).toBytes();
  }
}
