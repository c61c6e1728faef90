package io.meshpay.authority.probe;

import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the members' endpoints from the committee file while the authority runs. The committee id
 * does not cover endpoints, so they can change without affecting anything that is signed.
 *
 * <p>A file of a later epoch is passed to a listener, so that the authority follows it. A file of
 * an earlier epoch is brought up to date, and any other committee is ignored.
 */
public final class CommitteeFileWatcher {
  public static final long PERIOD_MILLIS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(CommitteeFileWatcher.class);

  private final Path file;
  private final Consumer<Committee> onMoved;
  private final Consumer<Committee> onLaterEpoch;
  private Committee current;
  private long reportedEpoch;
  private String loggedFailure = "";

  /**
   * @param onMoved receives the committee whenever an endpoint has changed
   * @param onLaterEpoch receives each verified successor of the committee, once
   */
  public CommitteeFileWatcher(
      Path file, Committee current, Consumer<Committee> onMoved, Consumer<Committee> onLaterEpoch) {
    this.onLaterEpoch = onLaterEpoch;
    reportedEpoch = current.epoch();
    this.file = file;
    this.current = current;
    this.onMoved = onMoved;
  }

  /** Reads the file, which may block. A file that cannot be used changes nothing. */
  public synchronized void reload() {
    Committee read;
    try {
      read = CommitteeFiles.readCommittee(file);
    } catch (OperatorException e) {
      logFailure(String.valueOf(e.getMessage()));
      return;
    }
    if (!read.id().equals(current.id())) {
      onOtherCommittee(read);
      return;
    }
    loggedFailure = "";
    boolean hasMoved = false;
    for (int i = 0; i < read.members().size(); i++) {
      AuthorityMember member = read.members().get(i);
      if (!member.endpoint().equals(current.members().get(i).endpoint())) {
        LOG.info("{} has moved to {}, according to {}", member.name(), member.endpoint(), file);
        hasMoved = true;
      }
      hasMoved |= !read.machines(i).equals(current.machines(i));
    }
    current = read;
    if (hasMoved) {
      onMoved.accept(read);
    }
  }

  private void onOtherCommittee(Committee read) {
    try {
      var _ = current.chain().merge(read.chain());
      if (read.epoch() > reportedEpoch) {
        reportedEpoch = read.epoch();
        LOG.info("{} now describes the later epoch {}", file, read.epoch());
        onLaterEpoch.accept(read);
      } else if (read.epoch() < current.epoch() && CommitteeUpdater.update(file, current)) {
        LOG.warn(
            "{} was replaced by a file of the earlier epoch {}; it is up to date again",
            file,
            read.epoch());
      }
    } catch (InvalidLinkException | InvalidCommitteeException e) {
      logFailure(file + " now describes another committee");
    } catch (IOException e) {
      logFailure(file + " is from an earlier epoch: " + FailureText.describe(e));
    }
  }

  private void logFailure(String failure) {
    if (!failure.equals(loggedFailure)) {
      loggedFailure = failure;
      LOG.warn("endpoints were not reloaded: {}. Correct the file before the next start", failure);
    }
  }
}
