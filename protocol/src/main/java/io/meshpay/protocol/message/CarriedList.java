package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.CarriedListDecoder;
import java.util.List;

/**
 * CARRIED_LIST: the summary that store-and-forward (DTN) nodes exchange. It lists the payments that
 * the sending node stores and the payments that it requests from the receiving node. Requested
 * payments are sent in {@link Gossip}, whether or not they are certified yet.
 *
 * <p>Layout: header 8, epoch i64, then three groups: {@code offered} (group header 4; order i64,
 * votes i64, recipient u32, ageMinutes u16, copies u8), {@code wanted} (order i64) and {@code
 * chances} (destination u32, chance u8).
 *
 * @param wanted the requested orders, identified by the first 8 bytes of their digests
 */
public record CarriedList(
    long epoch, List<Offered> offered, List<Long> wanted, List<Chance> chances) implements Message {
  /** The maximum age that can be encoded; it also stands for any greater age. */
  public static final int AGE_MINUTES_MAX = 0xFFFF;

  private static final int BYTE_MAX = 0xFF;

  /**
   * A stored payment that the sender offers to forward.
   *
   * @param order the first 8 bytes of the order digest
   * @param votes a bit mask of the authorities that have voted; bit 0 is authority 0
   * @param recipient the first 4 bytes of the payee's key
   * @param ageMinutes the time since the order was signed, as estimated by the nodes that forwarded
   *     it
   * @param copies the number of further copies that the receiver may forward, 0..255
   */
  public record Offered(long order, long votes, int recipient, int ageMinutes, int copies) {
    /** Rejects values that cannot be encoded. */
    public Offered {
      FieldRangeCheck.checkUnsignedShort("ageMinutes", ageMinutes);
      checkUnsignedByte("copies", copies);
    }
  }

  /**
   * The sender's delivery predictability (RFC 6693): how likely it is to meet a destination.
   *
   * @param destination an authority's index, or the first 4 bytes of an account's key
   * @param chance the probability, scaled to 0..255
   */
  public record Chance(int destination, int chance) {
    /** Rejects values that cannot be encoded. */
    public Chance {
      checkUnsignedByte("chance", chance);
    }
  }

  /** Creates the message with defensive copies of the lists. */
  public CarriedList {
    offered = List.copyOf(offered);
    wanted = List.copyOf(wanted);
    chances = List.copyOf(chances);
  }

  private static void checkUnsignedByte(String field, int value) {
    if (value < 0 || value > BYTE_MAX) {
      throw new IllegalArgumentException(field + " " + value + " is outside the range 0..255");
    }
  }

  @Override
  public int templateId() {
    return CarriedListDecoder.TEMPLATE_ID;
  }
}
