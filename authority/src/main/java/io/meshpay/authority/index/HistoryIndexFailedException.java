package io.meshpay.authority.index;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Signals that the history index is closed or had a disk error, and accepts no more payments until
 * it is reopened.
 */
public final class HistoryIndexFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  HistoryIndexFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
