package io.meshpay.core.change.member;

import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;

/** The authority that runs a {@link ChangeParticipant}. Called on the participant's thread. */
public interface ChangeHost {
  MemberHealth health();

  /**
   * Returns whether this authority can read the next key that one of its approvals names. Another
   * process stores that key, so it may be missing.
   */
  default boolean canLoadNextKey(PublicKey key) {
    return true;
  }

  /** Returns whether this authority holds the private key of a member of {@code next}. */
  boolean hasKeyIn(Committee next);

  /**
   * Starts the next epoch, now or asynchronously, and then replaces the participant. It is called
   * again after an exception, and after a restart in the old epoch.
   *
   * @param isHistoryComplete whether the local ledger ended with exactly the opening's accounts
   */
  void start(Committee next, Opening opening, EpochState state, boolean isHistoryComplete)
      throws IOException;

  /** Leaves the committee. Otherwise like {@link #start}. */
  void retire(Committee next, boolean isHistoryComplete) throws IOException;
}
