package io.meshpay.core.lifecycle;

import io.meshpay.core.change.member.ChangeHost;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a key may vote. One instance is one run of one key in one epoch, on a single machine
 * or on a machine of a cluster, where it serves all replicas.
 *
 * <pre>
 * NEW -open-> OPEN -checkForRollback-> CHECKED -recover-> RECOVERED -beginVoting-> RUNNING
 *  |                                                          |                       |
 *  +-inspect-> INSPECTING                                     +--stop--> STOPPED <----+
 *
 * any phase -close-> CLOSED
 * </pre>
 *
 * <p>A key votes only while all of these hold. {@link #mayVote} sums them up, and the {@link Voter}
 * enforces them:
 *
 * <ol>
 *   <li>This process has locked the data and the key ({@link #open}).
 *   <li>The data is the copy with which the key last voted ({@link #checkForRollback}).
 *   <li>The ledger has every vote that the journal had made durable ({@link #recover}).
 *   <li>The peers have had the chance to show that votes are missing ({@link #onPeersHeard}).
 *   <li>The data has a new id, so no earlier copy of it can start ({@link #beginVoting}).
 *   <li>The data is not a backup, and nothing has shown a loss ({@link #revoke}) or a fatal error
 *       ({@link #halt}).
 *   <li>No committee change has stopped the epoch ({@link #onChangeStep}).
 * </ol>
 *
 * <p>A cluster differs in three ways. Its replicas are recovered and stopped independently, any
 * number of times. It begins voting when the other machines have accepted its data, possibly before
 * it has heard the peers or has copied a replica. And a change stops its epoch through the
 * replicated log of each shard, not through this class.
 *
 * <p>A call in the wrong phase throws {@link IllegalStateException} and changes nothing. Unusable
 * data causes a {@link io.meshpay.core.data.DataRefusedException}. A crash between any two writes
 * leaves data from which the next run starts. Thread-safe, once {@link #checkForRollback} has
 * returned.
 */
public final class Lifecycle {
  /** Operators find all messages about voting under the authority's logger name. */
  private static final Logger LOG = LoggerFactory.getLogger("io.meshpay.authority.Authority");

  /** In a cluster, says why the member must never vote with the epoch's data. */
  private static final String REVOKED = "revoked";

  /** How the key is run. */
  public enum Mode {
    SINGLE,
    /** A single machine that serves reads and changes nothing. */
    READ_ONLY,
    CLUSTER
  }

  /** What the process knows about the epoch when it starts. */
  public enum Start {
    NORMAL,
    /** It has seen the previous epoch end, so the key cannot have voted in this one. */
    WITNESSED,
    /** A link proves that the epoch has ended, so the key will not vote in it. */
    SUPERSEDED
  }

  /** How far the run has come. */
  public enum Phase {
    NEW,
    INSPECTING,
    OPEN,
    CHECKED,
    RECOVERED,
    RUNNING,
    STOPPED,
    CLOSED
  }

  /** How far a committee change has come. It only advances. */
  private enum Epoch {
    CURRENT,
    STOPPED,
    /** The data says whether its history is complete. */
    ENDED,
    /** The next epoch is stored. */
    SWITCHED
  }

  /** The port to the pipelines that sign votes. Each takes effect before it returns. */
  public interface Voter {
    /** Enables or disables votes and executions. */
    void setVoting(boolean isVoting);

    /** Refuses orders for the rest of the epoch, even while voting is enabled. */
    void stopEpoch();
  }

  /** Locks the data directory against other processes, and initialises it if it is empty. */
  @FunctionalInterface
  public interface DataLock<T, E extends Exception> {
    T acquire() throws IOException, E;
  }

  private final Mode mode;
  private final String name;
  private final EpochDirectories epochs;
  private final Committee committee;
  private final DataLossGuard guard;
  private final Path folder;

  /** Holds the data's ids. On a single machine, these are the markers of its only ledger. */
  private DataMarkerFiles markers;

  /** Where the rollback check found the ids. */
  private Path idsFolder;

  private boolean isReadOnly;
  private volatile Phase phase = Phase.NEW;
  private volatile Epoch epoch;
  private volatile @Nullable Voter voter;
  private volatile String revocation = "";
  private volatile boolean hasHeardPeers;
  private volatile boolean isHalted;

  /**
   * @param name the authority's name
   * @param guard the marker beside the key
   */
  public Lifecycle(
      Mode mode,
      Start start,
      String name,
      EpochDirectories epochs,
      Committee committee,
      DataLossGuard guard) {
    this.mode = mode;
    this.name = name;
    this.epochs = epochs;
    this.committee = committee;
    this.guard = guard;
    folder = epochs.folder(committee.epoch());
    idsFolder = folder;
    markers = new DataMarkerFiles(epochs.disk(), folder, true);
    hasHeardPeers = start != Start.NORMAL;
    epoch = start == Start.SUPERSEDED ? Epoch.STOPPED : Epoch.CURRENT;
  }

  /** Returns whether the key may sign a vote now. */
  public boolean mayVote() {
    return isEnabled() && epoch == Epoch.CURRENT;
  }

  /**
   * Returns whether a pipeline may be enabled. One whose epoch is stopped refuses orders itself.
   */
  public boolean isEnabled() {
    return hasBegunVoting() && hasHeardPeers && revocation.isEmpty() && !isHalted;
  }

  private boolean hasBegunVoting() {
    return phase == Phase.RUNNING;
  }

  /** Returns whether a single machine has no data yet, and refuses that if the key has voted. */
  public boolean isFirstStart() throws IOException {
    boolean isVacant = markers.isUninitialised();
    guard.requireDataIfVoted(isVacant, folder);
    return isVacant;
  }

  /**
   * Locks the data and then, unless the data is only read, the key.
   *
   * @return the lock on the data, which the caller releases after {@link #close}
   */
  public <T, E extends Exception> T open(DataLock<T, E> data) throws IOException, E {
    require("open", Phase.NEW);
    if (mode == Mode.SINGLE) {
      // Check before creating anything, because new files would obstruct a restore.
      var _ = isFirstStart();
    }
    T lock = data.acquire();
    isReadOnly = mustOnlyRead();
    if (!isReadOnly) {
      guard.lock();
    }
    phase = Phase.OPEN;
    return lock;
  }

  /** Allows only {@link #checkForRollback} and {@link #verify}, which change nothing. */
  public void inspect() throws IOException {
    require("inspect", Phase.NEW);
    if (!mustOnlyRead()) {
      guard.requireUnlocked();
    }
    isReadOnly = mustOnlyRead();
    phase = Phase.INSPECTING;
  }

  private boolean mustOnlyRead() {
    return mode == Mode.READ_ONLY || (mode == Mode.SINGLE && markers.isBackup());
  }

  /** Refuses a single machine's data if it lacks votes of the key. A reader accepts older data. */
  public void checkForRollback(LedgerHost ledger) throws IOException {
    requireThat("check a single ledger", mode != Mode.CLUSTER);
    require("check for rollback", Phase.OPEN, Phase.INSPECTING);
    loader(ledger).requireConsistentNewMarker(isReadOnly);
    if (!isReadOnly) {
      requireNewest(ledger.markers().isNew(), folder);
    }
    markers = ledger.markers();
    phase = phase == Phase.OPEN ? Phase.CHECKED : phase;
  }

  /**
   * Refuses the data of a cluster's machine if it lacks votes of the key.
   *
   * @param hasLedgers whether any replica has data
   * @param converted where a single machine's data is after its conversion to a cluster; it holds
   *     the ids until the cluster first begins voting
   */
  public void checkForRollback(boolean hasLedgers, Path converted) throws IOException {
    requireThat("check replicas", mode == Mode.CLUSTER);
    require("check for rollback", Phase.OPEN, Phase.INSPECTING);
    Path ids = !hasIds(folder) && hasIds(converted) ? converted : folder;
    requireNewest(!hasLedgers && !hasIds(ids), ids);
    idsFolder = ids;
    if (epochs.disk().exists(folder.resolve(REVOKED))) {
      byte[] reason = epochs.disk().read(folder.resolve(REVOKED));
      revocation = "voting is disabled: " + new String(reason, StandardCharsets.UTF_8).strip();
    }
    phase = phase == Phase.OPEN ? Phase.CHECKED : phase;
  }

  private boolean hasIds(Path data) {
    return epochs.disk().exists(data.resolve(DataMarkerFiles.IDS));
  }

  private void requireNewest(boolean isNew, Path ids) throws IOException {
    guard.requireDataIfVoted(isNew, folder);
    if (!isNew) {
      guard.requireNewest(ids);
    }
  }

  /** Runs the checks of {@link #recover} without changing anything; returns the journal's end. */
  public long verify(LedgerHost ledger) throws IOException {
    require("verify", Phase.INSPECTING);
    return checkedLoader(ledger).verify();
  }

  /** Rebuilds a ledger from its journal. The caller passes it to {@link #stop} in the end. */
  public OpenedStorage recover(LedgerHost ledger) throws IOException {
    if (mode == Mode.CLUSTER) {
      require("recover", Phase.CHECKED, Phase.RUNNING);
      OpenedStorage state = checkedLoader(ledger).load(committee, false);
      try {
        // A follower appends votes too, so a replica is no longer new once it is loaded.
        ledger.markers().markVoting();
      } catch (IOException failure) {
        try (var _ = state.journal()) {
          state.store().discard();
          throw failure;
        }
      }
      return state;
    }
    require("recover", Phase.CHECKED);
    boolean isStopped = epoch != Epoch.CURRENT || epochs.isStopped(committee);
    OpenedStorage state = loader(ledger).load(committee, isReadOnly);
    epoch = isStopped ? Epoch.STOPPED : Epoch.CURRENT;
    phase = Phase.RECOVERED;
    return state;
  }

  private StateLoader loader(LedgerHost ledger) {
    Path markFolder = mode == Mode.SINGLE ? ledger.markers().folder() : ledger.replicaMarkFolder();
    return new StateLoader(ledger, isReadOnly ? null : markFolder);
  }

  /** A cluster replaces ledgers while it runs, so it checks each when it loads it. */
  private StateLoader checkedLoader(LedgerHost ledger) throws IOException {
    StateLoader loader = loader(ledger);
    if (mode == Mode.CLUSTER) {
      loader.requireConsistentNewMarker(false);
    }
    return loader;
  }

  /** Connects the pipelines, which must not vote yet, and stops them if the epoch is stopped. */
  public synchronized void attach(Voter pipelines) {
    require("attach a voter", beforeVoting());
    voter = pipelines;
    if (epoch != Epoch.CURRENT) {
      pipelines.stopEpoch();
    }
  }

  private Phase beforeVoting() {
    return mode == Mode.CLUSTER ? Phase.CHECKED : Phase.RECOVERED;
  }

  /** Returns whether voting must wait for {@link #onPeersHeard}. */
  public boolean awaitsPeers() {
    return !hasHeardPeers && !isReadOnly;
  }

  /**
   * Records that the peers have had the chance to show a loss of data. Only they can recognise a
   * copy that was made during a run that later crashed, or one that includes the key's marker.
   */
  public synchronized void onPeersHeard() {
    hasHeardPeers = true;
    enableIfAllowed();
  }

  /**
   * Durably records that the data may contain votes from now on, and enables voting. From then on
   * the key refuses every other copy of the data, even a newer one.
   *
   * @return false if a single machine's data must not vote; nothing has changed then
   */
  public synchronized boolean beginVoting() throws IOException {
    require("begin voting", beforeVoting());
    var _ = attached();
    if (mode != Mode.CLUSTER) {
      if (isReadOnly || !revocation.isEmpty()) {
        return false;
      }
      requireThat("begin voting before the peers are heard", hasHeardPeers);
      // Done first, so that a crash before the new id is recorded does not look like data loss.
      markers.markVoting();
    } else if (!idsFolder.equals(folder)) {
      byte[] ids = epochs.disk().read(idsFolder.resolve(DataMarkerFiles.IDS));
      epochs.disk().replace(folder.resolve(DataMarkerFiles.IDS), ids);
    }
    guard.recordNextId(markers);
    phase = Phase.RUNNING;
    enableIfAllowed();
    return true;
  }

  private void enableIfAllowed() {
    if (isEnabled()) {
      attached().setVoting(true);
    }
  }

  /** Disables voting with this data for good, because there is evidence that it lacks votes. */
  public synchronized void revoke(String reason) {
    Voter pipelines = attached();
    if (isReadOnly || !revocation.isEmpty()) {
      return;
    }
    revocation = reason;
    pipelines.setVoting(false);
    LOG.error(
        "{} must not vote: {}. See \"When an authority's data is lost\" in docs/operate/recovery.md",
        name,
        reason);
    try {
      if (mode == Mode.CLUSTER) {
        markers.write(REVOKED, reason + "\n");
      } else {
        markers.markBackup();
      }
    } catch (IOException e) {
      LOG.error(
          "cannot {} in {} before the next start: {}",
          mode == Mode.CLUSTER
              ? "record that voting is disabled; create a file named revoked"
              : "mark the data as a backup; create a file named backup",
          markers.folder(),
          FailureText.describe(e));
    }
  }

  /** Disables voting at once, after a bug or a hardware failure. It waits for no other call. */
  public void halt() {
    isHalted = true;
    Voter pipelines = voter;
    if (pipelines != null) {
      pipelines.setVoting(false);
    }
  }

  /** Records that the member has reached another phase of a committee change. */
  public synchronized void onChangeStep(MemberPhase now) throws IOException {
    requireMember("take part in a change");
    if (mode != Mode.CLUSTER) {
      if (now == MemberPhase.VOTING) {
        return;
      }
      stopEpoch();
      if (epoch == Epoch.SWITCHED || now == MemberPhase.FOLLOWING) {
        return;
      }
      epochs.markStopped(committee.epoch());
    }
    if (now != MemberPhase.FOLLOWING) {
      renewDataId(); // Earlier copies of the data lack this promise or seal.
    }
  }

  private void stopEpoch() {
    attached().stopEpoch();
    epoch = epoch == Epoch.CURRENT ? Epoch.STOPPED : epoch;
  }

  /**
   * Makes earlier copies of the data unusable for voting, unless the data is still new or, in a
   * cluster, has not been accepted.
   */
  public synchronized void renewDataId() throws IOException {
    requireMember("renew the data id");
    if (mode == Mode.CLUSTER ? hasBegunVoting() : !markers.isNew()) {
      guard.recordNextId(markers);
    }
  }

  /**
   * Stops the epoch for good, as the first step of the switch to the next.
   *
   * @param isHistoryComplete see {@link ChangeHost#start}
   */
  public synchronized void endEpoch(boolean isHistoryComplete) throws IOException {
    requireMember("end the epoch");
    stopEpoch();
    epochs.markComplete(committee.epoch(), isHistoryComplete);
    epoch = epoch == Epoch.STOPPED ? Epoch.ENDED : epoch;
  }

  /**
   * Durably stores the next epoch. The caller then stops this run, and starts one in that epoch.
   */
  public synchronized void switchEpoch(Committee next, Opening opening, EpochState state)
      throws IOException {
    requireEnded(next);
    epochs.install(next, opening, state);
    epoch = Epoch.SWITCHED;
  }

  /** Durably stores a next epoch of which this authority is not a member. */
  public synchronized void retire(Committee next) throws IOException {
    requireEnded(next);
    epochs.install(next);
    epoch = Epoch.SWITCHED;
  }

  private void requireEnded(Committee next) {
    requireMember("switch the epoch");
    requireThat("switch before the epoch has ended", epoch.compareTo(Epoch.ENDED) >= 0);
    requireThat("switch to an epoch that is not later", next.epoch() > committee.epoch());
  }

  /**
   * Closes a ledger that no pipeline uses any more, and records a clean stop if it was one.
   *
   * @param hasFailed whether the account map may differ from the journal, after a bug or a hardware
   *     failure; if so, the next start trusts only the journal
   */
  public void stop(LedgerHost ledger, OpenedStorage state, boolean hasFailed) throws IOException {
    boolean hasVoted = false;
    if (mode == Mode.CLUSTER) {
      // A replica that is slow to close may outlast its machine's timeout.
      require("stop", Phase.CHECKED, Phase.RUNNING, Phase.CLOSED);
    } else {
      require("stop", Phase.RECOVERED, Phase.RUNNING);
      hasVoted = hasBegunVoting();
      phase = Phase.STOPPED;
    }
    boolean hasSwitched = epoch == Epoch.SWITCHED;
    boolean isTrusted = !isReadOnly && !hasFailed && state.isConsistent();
    try {
      state.journal().close();
      // An older copy that its peers stopped before it could vote must not displace the newest
      // data. A service manager may kill the process while a large map is saved, so this is first.
      if (isTrusted && hasVoted && !hasSwitched) {
        recordLastId();
      }
    } catch (IOException | RuntimeException e) {
      state.store().discard();
      throw e;
    }
    CleanStop stop = state.closeStore(isTrusted, hasSwitched);
    if (hasSwitched) {
      ledger.deleteAccounts();
    }
    if (stop != null) {
      ledger.forceAccounts();
      ledger.markers().writeCleanStop(stop);
    }
  }

  /** Keeps copies that were made during this run from starting. */
  private synchronized void recordLastId() throws IOException {
    guard.recordNextId(markers);
  }

  /** Releases the key. It is allowed in every phase, so that a failed start can call it. */
  public synchronized void close() throws IOException {
    phase = Phase.CLOSED;
    guard.close();
  }

  public Phase phase() {
    return phase;
  }

  /** Returns whether the data was opened read-only or is a backup. */
  public boolean isReadOnly() {
    return isReadOnly;
  }

  /** Returns why voting is disabled for good, or an empty string. */
  public String revocation() {
    return revocation;
  }

  private Voter attached() {
    Voter pipelines = voter;
    if (pipelines == null) {
      throw illegal("continue without a voter");
    }
    return pipelines;
  }

  private void requireMember(String action) {
    require(action, beforeVoting(), Phase.RUNNING);
    requireThat(action + " with read-only data", !isReadOnly);
  }

  private void require(String action, Phase... allowed) {
    requireThat(action, List.of(allowed).contains(phase));
  }

  private void requireThat(String action, boolean isAllowed) {
    if (!isAllowed) {
      throw illegal(action);
    }
  }

  private IllegalStateException illegal(String action) {
    return new IllegalStateException(
        "%s cannot %s: it is %s, %s".formatted(name, action, mode, phase));
  }
}
