package io.meshpay.protocol.layout;

import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates the Simple Binary Encoding (SBE) building blocks of an untrusted message, without
 * allocating: the message header, group dimensions (the headers of repeating groups) and
 * variable-length data.
 *
 * <p>Each check takes a position in a buffer and the {@code end} of the message. It returns the
 * position after the checked part, or one of the negative error codes below. {@code end} never
 * exceeds the buffer's capacity, so a part that ends at or before {@code end} is safe to read.
 */
public final class Layout {
  /** The message ends in the middle of a part. */
  public static final int TRUNCATED = -1;

  /** The header's schema id is not MeshPay's. */
  public static final int OTHER_SCHEMA = -2;

  /** The header's schema version is not supported. */
  public static final int OTHER_VERSION = -3;

  /** The header's template id is unknown or not allowed here. */
  public static final int UNKNOWN_TEMPLATE = -4;

  /** The block length of a message or group differs from the schema. */
  public static final int WRONG_BLOCK_LENGTH = -5;

  /** Bytes follow the last part. */
  public static final int TRAILING_BYTES = -6;

  /** An enumerated field has an undefined value. */
  public static final int UNKNOWN_VALUE = -7;

  /** A Merkle path is not a sequence of at most ten 32-byte nodes. */
  public static final int BAD_PATH = -8;

  /** A text field is empty, too long, not UTF-8, or not zero-padded. */
  public static final int BAD_TEXT = -9;

  /** A pending order's kind is inconsistent with its length or with the rest of the message. */
  public static final int BAD_PENDING_ORDER = -10;

  /** Parts that must be equal or sorted are not. */
  public static final int INCONSISTENT = -11;

  /** A length, count or offset exceeds its limit. */
  public static final int OUT_OF_RANGE = -12;

  private static final String[] TEXTS = {
    "truncated",
    "wrong schema id",
    "unsupported schema version",
    "unknown or misplaced template",
    "wrong block length",
    "trailing bytes after the end",
    "undefined enumeration value",
    "invalid Merkle path length",
    "invalid text field",
    "pending order does not match its kind",
    "inconsistent or unsorted fields",
    "length, count or offset out of range",
  };

  private static final int TEMPLATE_ID_OFFSET = MessageHeaderDecoder.templateIdEncodingOffset();
  private static final int SCHEMA_ID_OFFSET = MessageHeaderDecoder.schemaIdEncodingOffset();
  private static final int VERSION_OFFSET = MessageHeaderDecoder.versionEncodingOffset();

  /** Length of the header before every message and document. */
  public static final int HEADER_BYTES = MessageHeaderDecoder.ENCODED_LENGTH;

  /** Length of the dimension before a group. */
  public static final int GROUP_DIMENSION_BYTES = 2 * Short.BYTES;

  /** Size of the length prefix of variable-length data. */
  public static final int VAR_DATA_LENGTH_BYTES = Short.BYTES;

  /** The maximum length of variable-length data; 65535 is not a valid length. */
  public static final int VAR_DATA_BYTES_MAX = 65_534;

  private Layout() {}

  /** Returns a description of a negative error code. */
  public static String describe(int defect) {
    return TEXTS[-1 - defect];
  }

  /**
   * Returns the header's template id if the header is complete and has this schema and version,
   * otherwise a negative error code. {@link #block} checks the block length.
   */
  public static int template(DirectBuffer buffer, int position, int end) {
    if (end - position < HEADER_BYTES) {
      return TRUNCATED;
    }
    if (unsignedShort(buffer, position + SCHEMA_ID_OFFSET) != MessageHeaderDecoder.SCHEMA_ID) {
      return OTHER_SCHEMA;
    }
    if (unsignedShort(buffer, position + VERSION_OFFSET) != MessageHeaderDecoder.SCHEMA_VERSION) {
      return OTHER_VERSION;
    }
    return unsignedShort(buffer, position + TEMPLATE_ID_OFFSET);
  }

  /**
   * Checks that the header at {@code position} is followed by a block of exactly this length, and
   * returns the position after the block.
   */
  public static int block(DirectBuffer buffer, int position, int end, int blockBytes) {
    if (unsignedShort(buffer, position) != blockBytes) {
      return WRONG_BLOCK_LENGTH;
    }
    int next = position + HEADER_BYTES + blockBytes;
    return next > end ? TRUNCATED : next;
  }

  /**
   * Checks that a group dimension declares this block length, and returns the position after the
   * dimension.
   */
  public static int groupDimension(DirectBuffer buffer, int position, int end, int blockBytes) {
    if (end - position < GROUP_DIMENSION_BYTES) {
      return TRUNCATED;
    }
    if (unsignedShort(buffer, position) != blockBytes) {
      return WRONG_BLOCK_LENGTH;
    }
    return position + GROUP_DIMENSION_BYTES;
  }

  /** Returns the entry count of the group whose dimension is at {@code position}. */
  public static int groupCount(DirectBuffer buffer, int position) {
    return unsignedShort(buffer, position + Short.BYTES);
  }

  /**
   * Returns the position after the variable-length data whose length prefix is at {@code position}.
   */
  public static int varData(DirectBuffer buffer, int position, int end) {
    if (end - position < VAR_DATA_LENGTH_BYTES) {
      return TRUNCATED;
    }
    int next = position + VAR_DATA_LENGTH_BYTES + unsignedShort(buffer, position);
    return next > end ? TRUNCATED : next;
  }

  /** Returns the unsigned 16-bit integer at {@code position}. */
  public static int unsignedShort(DirectBuffer buffer, int position) {
    return buffer.getShort(position, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
  }
}
