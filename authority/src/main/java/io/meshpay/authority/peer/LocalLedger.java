package io.meshpay.authority.peer;

import io.meshpay.authority.peer.chain.ChainRelay;
import io.meshpay.authority.peer.equivocation.LocalVotes;
import io.meshpay.authority.peer.sync.LocalState;

/**
 * Everything that the peer protocols need from this member's ledger, whether it is one pipeline or
 * the shards of a cluster.
 */
public interface LocalLedger extends LocalState, LocalVotes, ChainRelay.LocalAuthority {
  /** Runs a task on a thread that may send responses to clients. The task may be dropped. */
  void onResponseThread(Runnable task);

  /** Enables or disables voting for withdrawals; see {@code ContactState.allowsWithdrawals}. */
  void setWithdrawing(boolean isWithdrawing);
}
