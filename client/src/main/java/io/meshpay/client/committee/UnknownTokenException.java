package io.meshpay.client.committee;

/** Thrown for a token that the known committee does not have. A later epoch may have added it. */
public final class UnknownTokenException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with a user-facing message. */
  public UnknownTokenException(String message) {
    super(message);
  }
}
