package io.meshpay.authority;

import io.meshpay.authority.change.message.MemberHealth;
import io.meshpay.authority.change.message.MemberHealth.Sync;
import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import java.util.concurrent.TimeUnit;

/** Exposes a member's pipeline, storage and contact with its peers to a committee change. */
final class ChangingMember implements ChangeComponent.Member {
  /** A shorter loss of contact, as at every start, is no reason to look for a later epoch. */
  private static final long PARTITION_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final EpochContext context;
  private final StorageComponent storage;
  private final Pipeline pipeline;
  private final PeerComponent peers;
  private final LedgerStatsCache ledger;
  private long heardNanos = System.nanoTime();

  ChangingMember(
      EpochContext context,
      StorageComponent storage,
      Pipeline pipeline,
      PeerComponent peers,
      LedgerStatsCache ledger) {
    this.context = context;
    this.storage = storage;
    this.pipeline = pipeline;
    this.peers = peers;
    this.ledger = ledger;
  }

  @Override
  public MemberHealth health() {
    CommitteeView view = peers.view();
    ContactState contact = view.contact();
    long nowNanos = System.nanoTime();
    if (contact != ContactState.PARTITIONED) {
      heardNanos = nowNanos;
    }
    boolean hearsQuorum =
        contact != ContactState.PARTITIONED
            || (nowNanos - heardNanos < PARTITION_NANOS && !peers.hasHeardOfLaterEpoch());
    AuthorityState state = context.serviceState().now().state();
    LedgerStats stats = ledger.last();
    return new MemberHealth(
        state == AuthorityState.VOTING || state == AuthorityState.CHANGING,
        state == AuthorityState.RECOVERING,
        hearsQuorum,
        syncOf(view),
        stats.entries() + stats.entriesReserved(),
        context.config().limits().accountsMax(),
        "");
  }

  private static Sync syncOf(CommitteeView view) {
    if (!view.historyGap().isEmpty()) {
      return Sync.HISTORY_GAP;
    }
    return view.contact() == ContactState.RECOVERING ? Sync.CATCHING_UP : Sync.IN_SYNC;
  }

  @Override
  public void refresh() {
    var _ = ledger.refresh().join();
  }

  @Override
  public void stop() {
    var _ = pipeline.stopEpoch(() -> {});
    if (context.serviceState().stopForChange()) {
      Authority.LOG.info("{} has stopped voting: its epoch is ending", context.config().name());
    }
  }

  @Override
  public void renewDataId() throws OperatorException {
    storage.renewDataId();
  }
}
