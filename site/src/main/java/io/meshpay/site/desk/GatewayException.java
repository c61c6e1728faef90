package io.meshpay.site.desk;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The gateway gave no usable response. A request that moves money may or may not have taken effect,
 * so repeat it with the same idempotency key.
 */
public final class GatewayException extends IOException {
  private static final long serialVersionUID = 1;

  GatewayException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
