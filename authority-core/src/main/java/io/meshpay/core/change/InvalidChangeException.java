package io.meshpay.core.change;

/** Thrown when a document of a committee change is malformed, forged or does not apply. */
public final class InvalidChangeException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * @param message the reason, suitable for the operator
   */
  public InvalidChangeException(String message) {
    super(message);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
