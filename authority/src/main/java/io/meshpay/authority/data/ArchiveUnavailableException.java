package io.meshpay.authority.data;

import java.io.IOException;

/**
 * Signals that the journal archive is temporarily unavailable, for example because its disk is not
 * mounted.
 */
public final class ArchiveUnavailableException extends IOException {
  private static final long serialVersionUID = 1;

  ArchiveUnavailableException(String message) {
    super(message);
  }
}
