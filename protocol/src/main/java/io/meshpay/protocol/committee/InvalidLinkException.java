package io.meshpay.protocol.committee;

/** Thrown when a link or another chain does not extend a {@link CommitteeChain}. */
public final class InvalidLinkException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Why the link was refused. */
  public enum Reason {
    /** It is truncated, or does not define a valid successor. */
    MALFORMED,
    /** Its seals do not verify, or are not those of a quorum. */
    FORGED,
    /** It is valid, and already part of the chain. */
    REPLAYED,
    /** It starts from an epoch that the chain has not reached. */
    GAP,
    /** It is valid, but the chain has another committee in that epoch. */
    FORKED,
    /** It starts from a committee that is not in the chain. */
    OTHER_LEDGER
  }

  private final Reason reason;

  /** Creates an exception with a user-facing message. */
  public InvalidLinkException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
