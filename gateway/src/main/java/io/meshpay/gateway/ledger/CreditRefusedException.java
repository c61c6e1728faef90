package io.meshpay.gateway.ledger;

/** A credit could never be paid, so nothing was booked. */
public final class CreditRefusedException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public CreditRefusedException(String message) {
    super(message);
  }
}
