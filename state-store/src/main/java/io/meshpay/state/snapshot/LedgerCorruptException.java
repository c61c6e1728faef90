package io.meshpay.state.snapshot;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The accounts in memory differ from what the ledger stored, so a vote may have been lost. */
public final class LedgerCorruptException extends IOException {
  private static final long serialVersionUID = 1L;

  LedgerCorruptException(long position, @Nullable Throwable cause) {
    super(
        "the accounts in memory do not match the ledger's state digest or checksum at position "
            + position
            + "; check the machine's memory and restart the authority",
        cause);
  }
}
