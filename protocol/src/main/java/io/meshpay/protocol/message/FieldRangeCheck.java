package io.meshpay.protocol.message;

/** Range checks for wire fields that are narrower than their Java types. */
final class FieldRangeCheck {
  private static final int UNSIGNED_SHORT_MAX = 0xFFFF;

  private FieldRangeCheck() {}

  static void checkUnsignedShort(String field, int value) {
    if (value < 0 || value > UNSIGNED_SHORT_MAX) {
      throw new IllegalArgumentException(field + " " + value + " is outside the range 0..65535");
    }
  }

  /** Returns whether the text is non-empty and contains only the ASCII characters from ! to ~. */
  static boolean isPrintable(String text) {
    return !text.isEmpty() && text.chars().allMatch(character -> isPrintable(character));
  }

  static boolean isPrintable(int character) {
    return character > ' ' && character < 0x7F;
  }
}
