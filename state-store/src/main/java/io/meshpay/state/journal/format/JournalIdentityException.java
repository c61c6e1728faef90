package io.meshpay.state.journal.format;

import java.io.IOException;

/**
 * Signals that a journal belongs to another authority, committee or epoch, or has a newer format
 * version.
 */
public final class JournalIdentityException extends IOException {
  private static final long serialVersionUID = 1;

  private JournalIdentityException(String message) {
    super(message);
  }

  JournalIdentityException(String file, String what) {
    this(file + " is not this authority's journal: " + what);
  }

  static JournalIdentityException ofNewerVersion(String file, int version) {
    return new JournalIdentityException(
        "%s was made by a newer MeshPay: it has journal format version %d, but this program"
                .formatted(file, version)
            + " reads only up to version %d. Use the newer MeshPay"
                .formatted(JournalFormat.VERSION));
  }
}
