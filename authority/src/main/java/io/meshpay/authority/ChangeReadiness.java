package io.meshpay.authority;

import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ChangeProgress;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberHealth.Sync;
import io.meshpay.core.change.message.MemberPhase;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Computes the health that a member reports to a coordinator. Confined to one thread. */
public final class ChangeReadiness {
  /** A shorter loss of contact, as at every start, is no reason to look for a later epoch. */
  private static final long PARTITION_GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final EpochContext context;
  private final LongSupplier nanoClock;
  private long lastContactNanos;

  /**
   * @param nanoClock a monotonic clock, in nanoseconds
   */
  public ChangeReadiness(EpochContext context, LongSupplier nanoClock) {
    this.context = context;
    this.nanoClock = nanoClock;
    lastContactNanos = nanoClock.getAsLong();
  }

  public MemberHealth health(CommitteeView view, boolean hasHeardOfLaterEpoch, LedgerStats stats) {
    ContactState contact = view.contact();
    long nowNanos = nanoClock.getAsLong();
    if (contact != ContactState.PARTITIONED) {
      lastContactNanos = nowNanos;
    }
    boolean hearsQuorum =
        contact != ContactState.PARTITIONED
            || (nowNanos - lastContactNanos < PARTITION_GRACE_NANOS && !hasHeardOfLaterEpoch);
    AuthorityState state = context.serviceState().now().state();
    return new MemberHealth(
        state == AuthorityState.VOTING || state == AuthorityState.CHANGING,
        state == AuthorityState.RECOVERING,
        hearsQuorum,
        syncOf(view),
        stats.entries() + stats.entriesReserved(),
        context.config().limits().accountsMax(),
        "");
  }

  /** Returns how status and metrics show a participant's phase. */
  public static ChangeProgress.Phase progress(MemberPhase phase) {
    return switch (phase) {
      case VOTING, RETIRED -> ChangeProgress.Phase.NONE;
      case STOPPED -> ChangeProgress.Phase.STOPPED;
      case LOCKED -> ChangeProgress.Phase.LOCKED;
      case FOLLOWING -> ChangeProgress.Phase.FOLLOWING;
      case STANDBY -> ChangeProgress.Phase.STANDBY;
    };
  }

  private static Sync syncOf(CommitteeView view) {
    if (!view.historyGap().isEmpty()) {
      return Sync.HISTORY_GAP;
    }
    return view.contact() == ContactState.RECOVERING ? Sync.CATCHING_UP : Sync.IN_SYNC;
  }
}
