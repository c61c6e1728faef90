package io.meshpay.load.target;

/**
 * Tracks how many payments each load test account has completed, across load phases. Several load
 * threads share one instance, and each writes only the entries of its own accounts. Other threads
 * read it only after the load threads have stopped, except for the positions, which may be stale.
 */
public final class AccountProgress {
  private final long[] acknowledged;
  private final boolean[] isStopped;
  private final long[] next;

  /** Saves a cache miss per payment. A thread needs to see only its own write. */
  private boolean isAnyStopped;

  public AccountProgress(int accounts, int threads) {
    acknowledged = new long[accounts];
    isStopped = new boolean[accounts];
    next = new long[threads];
  }

  public int accounts() {
    return acknowledged.length;
  }

  /**
   * Returns the number of an account's acknowledged payments, which is its next sequence number.
   */
  public long acknowledged(int account) {
    return acknowledged[account];
  }

  /** Returns the total number of acknowledged payments. */
  public long acknowledged() {
    long sum = 0;
    for (long of : acknowledged) {
      sum += of;
    }
    return sum;
  }

  void countAcknowledged(int account) {
    acknowledged[account]++;
  }

  /** Whether a payment of the account has failed, so that its next sequence number is unknown. */
  public boolean isStopped(int account) {
    return isAnyStopped && isStopped[account];
  }

  void stop(int account) {
    isStopped[account] = true;
    isAnyStopped = true;
  }

  /** Returns the first order that a thread has not reached. */
  long next(int thread) {
    return next[thread];
  }

  void setNext(int thread, long order) {
    next[thread] = order;
  }

  /** Returns the first order that no thread has reached; unused pre-signed orders start here. */
  public long position() {
    long position = 0;
    for (long of : next) {
      position = Math.max(position, of);
    }
    return position;
  }

  /** Returns the first order that some thread has not reached. */
  public long slowestPosition() {
    long position = Long.MAX_VALUE;
    for (long of : next) {
      position = Math.min(position, of);
    }
    return position;
  }
}
