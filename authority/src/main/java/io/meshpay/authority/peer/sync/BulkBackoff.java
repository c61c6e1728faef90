package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.delivery.Backoff;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether catch-up asks one peer for {@linkplain AntiEntropy#BULK_REQUEST bulk responses}.
 * On a slow link, they arrive only after the retry timeout and are discarded, so each timeout
 * suspends them for twice as long as the previous one. A session without a timeout resets the
 * pause.
 */
final class BulkBackoff {
  private static final long PAUSE_MICROS_MAX = TimeUnit.MINUTES.toMicros(10);

  private boolean isEnabled;
  private int timeouts;
  private long resumeAtMicros = Long.MIN_VALUE;

  void startSession(long nowMicros) {
    if (isEnabled) {
      timeouts = 0;
    }
    isEnabled = nowMicros >= resumeAtMicros;
  }

  boolean isEnabled() {
    return isEnabled;
  }

  void onTimeout(long nowMicros, long firstPauseMicros) {
    if (isEnabled) {
      isEnabled = false;
      resumeAtMicros = nowMicros + Backoff.doubled(firstPauseMicros, PAUSE_MICROS_MAX, timeouts++);
    }
  }
}
