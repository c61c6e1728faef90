package io.meshpay.authority;

import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Decides whether an authority may vote with its current data. If the data is a backup or an older
 * copy, it may lack earlier votes, so the authority could vote for a second order with the same
 * sequence number.
 */
final class VotingGuard {
  private final String name;
  private final StorageComponent storage;
  private final Pipeline pipeline;
  private final ServiceState serviceState;

  /** Why voting is disabled; empty if it is allowed. */
  private String disabledReason;

  /**
   * @param name the authority's name
   */
  VotingGuard(String name, StorageComponent storage, Pipeline pipeline, ServiceState serviceState) {
    this.name = name;
    this.storage = storage;
    this.pipeline = pipeline;
    this.serviceState = serviceState;
    disabledReason = disabledReason(storage);
  }

  private String disabledReason(StorageComponent storage) {
    if (!storage.isReadOnly()) {
      return "";
    }
    return DataDirectory.isBackup(storage.directory().folder())
        ? ServiceState.lostDataReason(
            "its data is a backup or an older copy, which may be missing later votes", name)
        : "it was started with --read-only";
  }

  /** Completes startup by enabling voting, unless the data is read-only or the epoch is ending. */
  synchronized void finishStartup() throws OperatorException {
    if (!disabledReason.isEmpty()) {
      serviceState.leaveStarting(AuthorityState.RECOVERING, disabledReason);
      Authority.LOG.warn("{} does not vote: {}", name, disabledReason);
      return;
    }
    storage.beginVoting();
    pipeline.setVoting(true);
    if (pipeline.isStopped()) {
      serviceState.leaveStarting(AuthorityState.CHANGING, ServiceState.CHANGING_REASON);
    } else {
      serviceState.leaveStarting(AuthorityState.VOTING, "");
    }
  }

  /**
   * Disables voting permanently, because the data is an older copy.
   *
   * @param evidence shows that votes are missing
   */
  synchronized void revoke(String evidence) {
    if (!disabledReason.isEmpty()) {
      return;
    }
    String reason = ServiceState.lostDataReason(evidence, name);
    disabledReason = reason;
    pipeline.setVoting(false);
    for (AuthorityState from :
        List.of(AuthorityState.VOTING, AuthorityState.DISK_FULL, AuthorityState.CHANGING)) {
      serviceState.change(from, AuthorityState.RECOVERING, reason);
    }
    Authority.LOG.error(
        "{} must not vote: {}. See \"When an authority's data is lost\" in" + " docs/recovery.md",
        name,
        reason);
    Path folder = storage.directory().folder();
    try {
      DataBackup.mark(folder);
    } catch (IOException e) {
      Authority.LOG.error(
          "cannot mark the data as a backup; create a file named backup in {} before"
              + " the next start: {}",
          folder,
          FailureText.describe(e));
    }
  }
}
