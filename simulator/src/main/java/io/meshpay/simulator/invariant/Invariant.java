package io.meshpay.simulator.invariant;

import org.jspecify.annotations.Nullable;

/**
 * The safety and liveness properties that must hold in every simulation run while fewer than a
 * third of the authorities are faulty.
 */
public enum Invariant {
  ONE_VOTE("an authority votes for at most one order per account and sequence number"),
  DURABLE_VOTE("a vote is durable before it is sent"),
  ONE_CERTIFICATE("at most one certificate exists per account and sequence number"),
  VALID_CERTIFICATE("an authority acknowledges, stores and serves only valid certificates"),
  BATCH_ROOT("an authority signs exactly the orders of a batch that it accepts, and no forged one"),
  PERSISTED_FIRST("a sender of batches persists each certificate before it sends it"),
  NOTHING_FORGOTTEN("everything that an authority has acknowledged survives a crash"),
  NO_ROLLBACK("a key refuses outdated data, and never its newest data"),
  ONE_END("a withdrawal ends exactly once: it is paid out or voided"),
  ONE_PAYOUT("a withdrawal is paid out once, and only after a quorum has acknowledged its receipt"),
  ONE_MINT("a credit is paid on the mesh once, however often it is requested"),
  LEDGER_ADDS_UP("a gateway's ledger adds up to what the committee has signed"),
  ONE_ACKNOWLEDGEMENT("an authority never acknowledges two contradicting receipts"),
  RESERVED_CAPACITY("a full account map still admits withdrawals and gateway credits"),
  BOUNDED_QUOTA("the money of one wallet creates no more accounts than its quota allows"),
  WITHIN_CAPACITY("an authority votes for no more new accounts than its capacity allows"),
  WALLET_USABLE("a wallet never gets stuck by signing a withdrawal that no quorum accepts"),
  NO_STARVATION("a flood does not starve heartbeats, catch-up or other clients"),
  CONSERVATION("money is neither created nor destroyed"),
  COVERED("no account spends more than its balance"),
  SAME_STATE("the same certificates produce the same state in any order of arrival"),
  IDEMPOTENT("a duplicate message changes nothing"),
  LIVENESS("after the faults stop, every wallet completes its pending operations"),
  FOUND_OUT("every honest authority detects each equivocating payer, and accuses no other"),
  ACCOUNTED("exactly the payments reported as final are executed, each once"),
  ONE_INTENT("all devices sign a request alike, and it is paid once and has one certificate"),
  OFFLINE_ORDER("a payer without a connection uses each sequence number once, in order"),
  ONE_SUCCESSOR("an epoch has at most one successor"),
  LIVE_SUCCESSOR("no committee is sealed after it has lost its quorum"),
  STOP_IS_FINAL("an authority signs no vote or acknowledgement after it has reported its state"),
  CERTIFICATE_PAID("every certificate is paid exactly once, in whichever epoch it is shown"),
  CARRIED_OVER("balances, sequence numbers and withdrawals carry over to the next epoch"),
  REVOKED("a revoked gateway can neither issue money nor end a withdrawal"),
  CHANGE_COMPLETES(
      "after the faults stop, every change completes and every covered account is thawed"),
  SAME_JOURNAL("the replicas of a shard have identical journals and ledgers"),
  CREDIT_BEFORE_ACKNOWLEDGEMENT("a cluster acknowledges a payment only after it has credited it"),
  FRESH_READ("a read shows everything that the cluster signed before the request arrived"),
  BATCH_DECLINED(
      "a cluster declines mixed batches, and all batches until its upgrade is finalized"),
  FRAMES_COUNTED(
      "a cluster answers each request once, and then releases exactly its frames in flight"),
  NO_OVERPAYMENT("no visitor or stall receives more than it is owed"),
  PAID_IN_FULL("after the faults stop, every visitor and stall gets all that it is owed"),
  BOOKS_BALANCE(
      "the postings and reports equal the cash, the bank balance and the signed balances"),
  RIGHT_PAYEE(
      "no transfer goes to an account that is replaced, unconfirmed or awaiting correction"),
  NO_GUESS(
      "a doubtful statement entry waits for the treasurer, and no report is balanced meanwhile"),
  TRUE_PROGRESS("a visitor sees whether a withdrawal is waiting, paid or returned"),
  REPLY_STAYS_TRUE("every reply that a cashier, a till or the console has seen stays true"),
  LIMITS("the limits of cashiers and cards hold, and end, whatever the wall clock does"),
  ONE_WRITER("only the desk machine that started last can change the ledger"),
  NO_EXCEPTION("no external input causes an unexpected exception");

  private final String text;

  Invariant(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }

  /** Returns the exception that aborts a run in which this invariant was violated. */
  public ViolationException violation(String what) {
    return new ViolationException(this, what, null);
  }

  public ViolationException violation(String what, Throwable cause) {
    return new ViolationException(this, what, cause);
  }

  /** Signals that a simulation run violated an invariant. */
  public static final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Invariant invariant;

    private ViolationException(Invariant invariant, String what, @Nullable Throwable cause) {
      super(what, cause);
      this.invariant = invariant;
    }

    public Invariant invariant() {
      return invariant;
    }
  }
}
