package io.meshpay.client;

/**
 * Thrown when a payment failed or has not completed yet. The message tells the user why and what to
 * do; {@link #code} identifies the cause for programs.
 */
public final class NotPaidException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * Too few authorities responded before the timeout. A signed order stays pending: repeat the
   * call, or call {@link MeshPay#resume}, to complete it.
   */
  public static final String NO_QUORUM = "NO_QUORUM";

  /** No authority responded to a history query before the timeout. */
  public static final String NO_ANSWER = "NO_ANSWER";

  /** The input is not a valid receipt of this committee. */
  public static final String NOT_VALID = "NOT_VALID";

  /** Another payment has used the sequence number. */
  public static final String NUMBER_SPENT = "NUMBER_SPENT";

  /** It can no longer be determined whether the payment was made. */
  public static final String OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN";

  private final String code;

  /**
   * Creates an exception. Public so that applications can throw it from test doubles of {@link
   * MeshPay}.
   */
  public NotPaidException(String code, String message) {
    super(message);
    this.code = code;
  }

  /**
   * Returns the machine-readable cause: a constant of this class, the name of a protocol error code
   * such as {@code INSUFFICIENT_BALANCE}, or one of {@code PAYMENT_PENDING}, {@code
   * ALREADY_RECEIVED}, {@code OTHER_PAYEE} and {@code ACCOUNT_FROZEN} (see {@link
   * MeshPay#unfreeze}).
   */
  public String code() {
    return code;
  }
}
