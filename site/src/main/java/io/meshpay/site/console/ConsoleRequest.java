package io.meshpay.site.console;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated request to a {@link ConsoleOperation}.
 *
 * @param operation the last segment of the path
 * @param body JSON text that is not yet validated
 */
public record ConsoleRequest(String operation, String organiser, String body, NodeActionLog log) {
  /**
   * Durably records this request in the action log, once per idempotency key. Call it after the
   * change, and also when the request is a repeat: a crash may have come between the two.
   *
   * @param subject the name of what was changed, such as a cashier
   * @param units the amount that the action concerns, if any
   */
  public void record(String key, String subject, @Nullable Long units) throws IOException {
    record(key, subject, units, "");
  }

  /** Also records a language-neutral detail, such as the direction in which cash was moved. */
  public void record(String key, String subject, @Nullable Long units, String details)
      throws IOException {
    log.record(key, organiser, operation, subject, units, details);
  }
}
