package io.meshpay.authority;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import java.io.IOException;
import java.util.List;

/**
 * Applies the decisions of the {@link Lifecycle} to a single machine's pipeline and service state.
 *
 * @param name the authority's name
 */
record PipelineVoter(String name, Lifecycle lifecycle, Pipeline pipeline, ServiceState serviceState)
    implements Lifecycle.Voter {
  /** Completes startup by enabling voting, or reports why the data must not vote. */
  void finishStartup(DataDirectory directory) throws OperatorException {
    try {
      if (lifecycle.beginVoting()) {
        return;
      }
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
    String reason = lifecycle.revocation();
    if (reason.isEmpty()) {
      reason =
          directory.markers().isBackup()
              ? ServiceState.lostDataReason(
                  "its data is a backup or an older copy, which may be missing later votes", name)
              : "it was started with --read-only";
    }
    serviceState.leaveStarting(AuthorityState.RECOVERING, reason);
    Authority.LOG.warn("{} does not vote: {}", name, reason);
  }

  /** Disables voting permanently, because of evidence that votes are missing. */
  void revoke(String evidence) {
    lifecycle.revoke(ServiceState.lostDataReason(evidence, name));
  }

  @Override
  public void setVoting(boolean isVoting) {
    pipeline.setVoting(isVoting);
    if (!isVoting) {
      // A halted authority is already FAILED, so only a revocation changes the state here.
      for (AuthorityState from :
          List.of(AuthorityState.VOTING, AuthorityState.DISK_FULL, AuthorityState.CHANGING)) {
        serviceState.change(from, AuthorityState.RECOVERING, lifecycle.revocation());
      }
    } else if (pipeline.isStopped()) {
      serviceState.leaveStarting(AuthorityState.CHANGING, ServiceState.CHANGING_REASON);
    } else {
      serviceState.leaveStarting(AuthorityState.VOTING, "");
    }
  }

  @Override
  public void stopEpoch() {
    var _ = pipeline.stopEpoch(() -> {});
    if (serviceState.stopForChange()) {
      Authority.LOG.info("{} has stopped voting: its epoch is ending", name);
    }
  }
}
