package io.meshpay.cluster.change;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The epochs and offers that a machine reports to the other machines.
 *
 * @param epoch the newest epoch that it has stored, or null if it waits for its first
 * @param isMember whether the cluster is a member of that epoch
 * @param isStopped whether a change is known to have stopped that epoch
 * @param held the ids of the offers whose keys it can read, and whose shapes its settings allow
 * @param published those of them that the primary has published
 */
record Inventory(
    @Nullable Long epoch,
    boolean isMember,
    boolean isStopped,
    List<Digest> held,
    List<Digest> published) {

  boolean isIn(long wanted) {
    return epoch != null && epoch == wanted;
  }

  boolean hasReached(long wanted) {
    return epoch != null && epoch >= wanted;
  }

  static Inventory read(FieldReader in) {
    return new Inventory(
        in.optional(FieldReader::i64),
        in.flag(),
        in.flag(),
        in.list(OfferStore.OFFERS_MAX, FieldReader::digest),
        in.list(OfferStore.OFFERS_MAX, FieldReader::digest));
  }

  byte[] toBytes() {
    return new FieldWriter()
        .optional(epoch, (value, out) -> out.i64(value))
        .flag(isMember)
        .flag(isStopped)
        .list(held, (id, out) -> out.fixed(id))
        .list(published, (id, out) -> out.fixed(id))
        .toBytes();
  }
}
