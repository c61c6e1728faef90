package io.meshpay.authority.index;

/**
 * The range of journal positions that a history index run covers.
 *
 * @param firstPosition the first position, at least 1
 * @param lastPosition the last position; the run holds every payment executed in the range
 * @param entries the entry count, at least 1
 * @param level 0 for a flushed memtable; a merged run is one level above its inputs
 */
record RunRange(long firstPosition, long lastPosition, long entries, int level) {
  static final String NAME_END = ".run";

  RunRange {
    if (firstPosition < 1 || lastPosition < firstPosition || entries < 1 || level < 0) {
      throw new IllegalArgumentException(
          "invalid run: " + firstPosition + ".." + lastPosition + ", " + entries + ", " + level);
    }
  }

  /** Returns the file name, which is unique because no two runs cover the same range. */
  String fileName() {
    return "%020d-%020d".formatted(firstPosition, lastPosition) + NAME_END;
  }
}
