package io.meshpay.authority.change.coordinator;

/** Thrown when a change has not completed. The message tells the operator what to do next. */
public final class ChangeFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Why the change has not completed. */
  public enum Reason {
    /** A precondition is not met. The call has stopped nobody. */
    NOT_READY,
    /** A plan with a higher serial has taken over. */
    SUPERSEDED,
    /** Too few members have answered in time. Repeating the call continues the change. */
    TIMED_OUT
  }

  private final Reason reason;

  ChangeFailedException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
