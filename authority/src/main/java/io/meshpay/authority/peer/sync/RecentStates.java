package io.meshpay.authority.peer.sync;

import io.meshpay.authority.peer.sync.LocalState.StateSummary;
import io.meshpay.protocol.message.Heartbeat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The local states at the last few heartbeats. A peer's heartbeat may be delayed, so it is compared
 * with all of them.
 */
final class RecentStates {
  private static final int STATES_MAX = 8;

  /** Oldest first. */
  private final List<StateSummary> states = new ArrayList<>();

  void add(StateSummary state) {
    states.add(state);
    if (states.size() > STATES_MAX) {
      states.removeFirst();
    }
  }

  /** Returns the newest state, or null before the first heartbeat. */
  @Nullable StateSummary newest() {
    return states.isEmpty() ? null : states.getLast();
  }

  /** Returns the newest state that has the heartbeat's digest, or null. */
  @Nullable StateSummary findEqual(Heartbeat beat) {
    for (StateSummary state : states.reversed()) {
      if (state.digest().equals(beat.stateDigest())) {
        return state;
      }
    }
    return null;
  }

  /** Returns whether the journal did not grow between the last two heartbeats. */
  boolean isIdle() {
    int count = states.size();
    return count >= 2 && states.get(count - 2).position() == states.getLast().position();
  }
}
