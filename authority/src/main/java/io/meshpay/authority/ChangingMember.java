package io.meshpay.authority;

import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;

/** Exposes a member's pipeline, storage and contact with its peers to a committee change. */
final class ChangingMember implements ChangeComponent.Member {
  private final EpochContext context;
  private final StorageComponent storage;
  private final Pipeline pipeline;
  private final PeerComponent peers;
  private final LedgerStatsCache ledger;
  private final ChangeReadiness readiness;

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
    readiness = new ChangeReadiness(context, System::nanoTime);
  }

  @Override
  public MemberHealth health() {
    return readiness.health(peers.view(), peers.hasHeardOfLaterEpoch(), ledger.last());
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
