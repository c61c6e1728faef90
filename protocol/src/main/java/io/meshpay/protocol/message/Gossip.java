package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.GossipDecoder;
import java.util.List;

/**
 * GOSSIP: certificates and equivocation proofs that authorities forward to each other. The message
 * is unsigned because every item can be verified on its own.
 *
 * <p>Layout: header 8, epoch i64, authority u16, group of items (group header 4; kind u8 and a
 * u16-length-prefixed payload each).
 */
public record Gossip(long epoch, int authority, List<GossipItem> items) implements Message {
  /** Rejects values that cannot be encoded, and copies the items. */
  public Gossip {
    FieldRangeCheck.checkUnsignedShort("authority", authority);
    items = List.copyOf(items);
  }

  @Override
  public int templateId() {
    return GossipDecoder.TEMPLATE_ID;
  }
}
