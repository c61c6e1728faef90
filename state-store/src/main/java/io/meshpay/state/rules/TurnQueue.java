package io.meshpay.state.rules;

import org.agrona.collections.Long2LongHashMap;

/**
 * A token bucket that serves its claimants first come, first served, without holding their
 * requests. A claimant gets a turn, which is a time, and keeps it across retries. It has one turn
 * at most, so retrying faster than others gains nothing.
 */
final class TurnQueue {
  static final int CLAIMANTS_MAX = 4096;

  private static final long NONE = Long.MIN_VALUE;
  private static final long PURGE_INTERVAL_MICROS = 1_000_000;

  private final long tokenMicros;
  private final long burstMicros;
  private final Long2LongHashMap turns = new Long2LongHashMap(NONE);
  private long lastTurnMicros = Long.MIN_VALUE;
  private long nextPurgeMicros;

  /**
   * @param tokenMicros the time in which the bucket gains one token
   * @param burst the tokens in a full bucket
   */
  TurnQueue(long tokenMicros, long burst) {
    this.tokenMicros = tokenMicros;
    burstMicros = Math.multiplyExact(tokenMicros, burst);
  }

  /** Gives the claimant a turn unless it has one. Returns the time until then; 0 if it is due. */
  long waitMicros(long claimant, int tokens, long nowMicros) {
    long turn = turns.get(claimant);
    if (turn == NONE) {
      if (turns.size() == CLAIMANTS_MAX && !purge(nowMicros)) {
        return Math.max(tokenMicros, PURGE_INTERVAL_MICROS);
      }
      turn = Math.max(lastTurnMicros, nowMicros - burstMicros) + tokens * tokenMicros;
      lastTurnMicros = turn;
      turns.put(claimant, turn);
    }
    return Math.max(0, turn - nowMicros);
  }

  /** Ends the claimant's turn. */
  void use(long claimant) {
    turns.remove(claimant);
  }

  /** Forgets the turns that are due and unused. Returns whether there were any. */
  private boolean purge(long nowMicros) {
    if (nowMicros >= nextPurgeMicros) {
      nextPurgeMicros = nowMicros + PURGE_INTERVAL_MICROS;
      for (Long2LongHashMap.EntryIterator each = turns.entrySet().iterator(); each.hasNext(); ) {
        each.next();
        if (each.getLongValue() <= nowMicros) {
          each.remove();
        }
      }
    }
    return turns.size() < CLAIMANTS_MAX;
  }
}
