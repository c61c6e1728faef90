package io.meshpay.authority.index;

import java.io.IOException;

/**
 * Signals that a history index file is corrupt. No data is lost: the index is rebuilt from the
 * journal when it is next opened.
 */
public final class HistoryCorruptException extends IOException {
  private static final long serialVersionUID = 1L;

  HistoryCorruptException(String file, long offset, String what) {
    super(
        "history index damaged: "
            + file
            + " at byte "
            + offset
            + ": "
            + what
            + "; it will be rebuilt from the journal at the next start");
  }
}
