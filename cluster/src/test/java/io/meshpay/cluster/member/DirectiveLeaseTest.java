package io.meshpay.cluster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class DirectiveLeaseTest {
  private static final long LEASE_NANOS = 100;
  private static final TransferOrder ORDER =
      TestCommittee.of(1).order(TestCommittee.key(2), TestCommittee.key(3).publicKey(), 1, 0);
  private static final Directive ALLOWING =
      new Directive(
          new CommitteeView(ContactState.CONNECTED, List.of(), 0),
          true,
          true,
          false,
          List.of(),
          List.of(ORDER));

  private long nowNanos;
  private final DirectiveLease lease = new DirectiveLease(() -> nowNanos, LEASE_NANOS);
  private final Leader leader = new Leader();

  private static final class Leader implements DirectiveLease.Target {
    boolean isWithdrawing = true;
    boolean isFull;
    List<TransferOrder> preferred = List.of(ORDER, ORDER);

    @Override
    public void setWithdrawing(boolean isWithdrawing) {
      this.isWithdrawing = isWithdrawing;
    }

    @Override
    public CompletableFuture<?> prefer(List<TransferOrder> orders) {
      if (isFull) {
        return CompletableFuture.failedFuture(new RejectedExecutionException());
      }
      preferred = orders;
      return CompletableFuture.completedFuture(orders);
    }
  }

  @Test
  void refusesWithdrawalsUnlessPrimaryKeepsAllowingThem() {
    lease.add(leader);
    assertFalse(leader.isWithdrawing);
    assertEquals(List.of(), leader.preferred);
    lease.renew(ALLOWING);
    nowNanos += LEASE_NANOS - 1;
    lease.expireIfDue();
    assertTrue(leader.isWithdrawing);
    nowNanos++;
    lease.expireIfDue();
    assertFalse(leader.isWithdrawing);
    assertEquals(CommitteeView.NONE, lease.current().view());
  }

  @Test
  void newLeaderGetsTheDirectiveOnlyWhileItIsValid() {
    lease.renew(ALLOWING);
    lease.add(leader);
    assertTrue(leader.isWithdrawing);
    assertEquals(List.of(ORDER), leader.preferred);
    lease.remove(leader);
    lease.renew(ALLOWING);
    assertFalse(leader.isWithdrawing);
    nowNanos += LEASE_NANOS;
    lease.add(leader);
    assertFalse(leader.isWithdrawing);
  }

  @Test
  void repeatsPreferencesThatFullPipelineRejected() {
    lease.add(leader);
    leader.isFull = true;
    lease.renew(ALLOWING);
    leader.isFull = false;
    lease.renew(ALLOWING);
    assertEquals(List.of(ORDER), leader.preferred);
  }
}
