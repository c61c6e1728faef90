package io.meshpay.site.accounts.sales;

import java.util.Arrays;

/**
 * Estimates when payments were executed, which authorities do not record.
 *
 * <p>A payment that is new to the index was executed after the index was last complete. While the
 * gateway runs, that window is a few seconds long, so a payer's clock has no influence. After an
 * outage or a restore it may span days, and the payers' timestamps are the only evidence. Those are
 * believed that lie in the window and agree with the order of execution: the longest non-decreasing
 * subsequence. Every other payment gets the time of the believed payment before it.
 */
final class ExecutionTimes {
  /** The claim of a payment whose timestamp says nothing about its time. */
  static final long NO_CLAIM = Long.MIN_VALUE;

  private static final int NONE = -1;

  private ExecutionTimes() {}

  /**
   * Returns a time in the window for each payment.
   *
   * @param claimedMillis the payers' timestamps, in the order of execution
   */
  static long[] estimate(long[] claimedMillis, long earliestMillis, long nowMillis) {
    // Patience sorting: ends[n] is the smallest last element of a subsequence of length n + 1.
    int[] ends = new int[claimedMillis.length];
    int[] previous = new int[claimedMillis.length];
    int longest = 0;
    for (int i = 0; i < claimedMillis.length; i++) {
      if (claimedMillis[i] < earliestMillis || claimedMillis[i] > nowMillis) {
        continue;
      }
      int length = longest;
      while (length > 0 && claimedMillis[ends[length - 1]] > claimedMillis[i]) {
        length--;
      }
      previous[i] = length == 0 ? NONE : ends[length - 1];
      ends[length] = i;
      longest = Math.max(longest, length + 1);
    }
    long[] times = new long[claimedMillis.length];
    int end = times.length;
    long firstMillis = nowMillis;
    for (int i = longest == 0 ? NONE : ends[longest - 1]; i != NONE; i = previous[i]) {
      firstMillis = claimedMillis[i];
      Arrays.fill(times, i, end, firstMillis);
      end = i;
    }
    Arrays.fill(times, 0, end, firstMillis);
    return times;
  }
}
