package io.meshpay.mesh.link;

/**
 * Detects a machine that is paused or cut off, although its connection stays open. A machine that
 * is silent after a message gets a probe, which it answers without involving other machines. An
 * idle connection is not probed. Time passes in ticks of {@link ClusterLink#TICK_MILLIS}.
 */
final class MachineLiveness {
  /** The silence after a message, or after a probe, that leads to a probe. */
  static final int PROBE_TICKS = 2;

  /** The silence that leads to a probe while only earlier requests, such as long polls, wait. */
  static final int WAITING_PROBE_TICKS = 20;

  /** The age of an unanswered probe at which other machines are preferred. */
  static final int SUSPECT_TICKS = 2;

  /** The age of an unanswered probe at which the connection is given up. */
  static final int DEAD_TICKS = 12;

  private static final int NO_PROBE = -1;

  private long openRequests;
  private boolean hasSentSinceHeard;
  private boolean hasBeenHeard;
  private int silentTicks;
  private int probeTicks = NO_PROBE;

  void onSent(boolean isRequest) {
    if (!hasSentSinceHeard) {
      hasSentSinceHeard = true;
      silentTicks = 0;
    }
    openRequests += isRequest ? 1 : 0;
  }

  void onProbeSent() {
    probeTicks = Math.max(probeTicks, 0);
    silentTicks = 0;
  }

  /**
   * Records any frame from the machine.
   *
   * @param isResponse whether it answers a request other than a probe
   */
  void onHeard(boolean isResponse) {
    openRequests -= isResponse && openRequests > 0 ? 1 : 0;
    hasSentSinceHeard = false;
    hasBeenHeard = true;
    silentTicks = 0;
    probeTicks = NO_PROBE;
  }

  /** Advances the time, and returns whether a probe is due. */
  boolean tick() {
    silentTicks++;
    if (probeTicks != NO_PROBE) {
      probeTicks++;
    }
    return (hasSentSinceHeard || probeTicks != NO_PROBE)
        ? silentTicks >= PROBE_TICKS
        : openRequests > 0 && silentTicks >= WAITING_PROBE_TICKS;
  }

  boolean hasOpenRequests() {
    return openRequests > 0;
  }

  /** Returns whether anything is expected from the machine. */
  boolean isWaiting() {
    return hasSentSinceHeard || probeTicks != NO_PROBE || openRequests > 0;
  }

  /** An accepted connection proves nothing, because the kernel accepts for a paused process. */
  boolean isHealthy() {
    return hasBeenHeard && !isSuspect();
  }

  boolean isSuspect() {
    return probeTicks >= SUSPECT_TICKS;
  }

  boolean isDead() {
    return probeTicks >= DEAD_TICKS;
  }
}
