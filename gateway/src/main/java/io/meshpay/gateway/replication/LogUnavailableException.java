package io.meshpay.gateway.replication;

import java.io.IOException;

/** No majority of the witnesses has answered in time. A command may still be committed later. */
public final class LogUnavailableException extends IOException {
  private static final long serialVersionUID = 1;

  public LogUnavailableException(String message) {
    super(message);
  }
}
