package io.meshpay.site.witness;

import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.raft.DamagedLogException;
import io.meshpay.raft.GroupFiles;
import io.meshpay.raft.Peer;
import io.meshpay.raft.RaftNode;
import io.meshpay.raft.RaftReplica;
import io.meshpay.raft.RaftStatus;
import io.meshpay.raft.RaftStatus.PeerStatus;
import io.meshpay.raft.RaftStatus.Role;
import io.meshpay.raft.ReplicaOwner;
import io.meshpay.site.witness.WitnessGroup.Member;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one machine's copy of the log in its Raft group, and repairs it without an operator.
 *
 * <pre>
 * empty -enough others are unused-> founder
 * empty -the group has a leader-> joining -the leader admits it-> member
 * empty -two copies without a leader permit it-> member
 * joining -two copies without a leader permit it-> empty
 * founder or member -its files are damaged, or the leader has removed it-> empty
 * </pre>
 *
 * <ul>
 *   <li>A copy that is lost has forgotten its votes, so its machine returns under a new peer id,
 *       unless it has the {@link RestartPermit}.
 *   <li>A majority has every committed entry, so no majority is unused once there is one.
 *   <li>A discarded copy is kept until the next one is discarded, and its witness is not unused.
 *   <li>The leader admits the machines of its bundle, and removes others only while all of those
 *       work. Bundles that disagree can therefore move copies, but cannot lose the log.
 * </ul>
 */
final class LogReplica implements ReplicaOwner, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplica.class);
  private static final long POLL_MILLIS = 500;
  private static final long RETRY_MILLIS = 5_000;

  /**
   * A member that has been silent for less than this is not replaced, so two machines cannot take
   * turns.
   */
  private static final long SILENCE_MILLIS_MIN = 3_000;

  /**
   * Ratis would send a witness that catches up eight requests of 8 MiB at once, and repeat those
   * that take three seconds (GrpcLogAppender.timeoutAppendRequest). That fills its heap, and never
   * ends on a radio.
   */
  private static final int REQUEST_ENTRIES_MAX = 16;

  /** Other witnesses compare this text, because the status of 1.1.0 has no field for it. */
  private static final String JOINING = "is joining the others";

  /** A started replica. */
  record Run(RaftReplica raft, LogStateMachine machine) {}

  /** Why a run ends. */
  private enum Ending {
    DISCARD,
    COPY_CHECKPOINT,
    STOP
  }

  private final WitnessGroup group;
  private final Member self;
  private final WitnessClient others;
  private final Path directory;
  private final RestartPermit permit;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().name("witness").unstarted(this::supervise);
  private volatile @Nullable ReplicaRecord stored;
  private volatile @Nullable Run run;
  private volatile CompletableFuture<Ending> ending = new CompletableFuture<>();
  private volatile boolean isEmpty;
  private volatile String problem = "is starting";

  LogReplica(WitnessGroup group, Member self, Path directory) {
    this.group = group;
    this.self = self;
    this.directory = directory;
    others = new WitnessClient(group);
    permit = new RestartPermit(Path.of(directory + ".restart"));
  }

  void start() {
    thread.start();
  }

  /**
   * Returns the running replica if it leads the group and hears a majority. Without one, a proposal
   * would prevent a restart from two copies: Ratis steps down only after a timeout without events
   * (LeaderStateImpl.EventProcessor), and no copy grants a permit in a joint configuration.
   */
  Run leading() throws IOException {
    Run current = run;
    if (current == null || !current.machine().isLeading()) {
      String reason = status().problem();
      throw new IOException(reason.isEmpty() ? "does not lead" : reason);
    }
    List<PeerStatus> peers = current.raft().status().peers();
    if (2 * heard(peers).size() <= peers.size()) {
      throw new IOException("reaches too few of the others");
    }
    return current;
  }

  private RaftStatus raftStatus() {
    Run current = run;
    return current == null ? RaftStatus.STOPPED : current.raft().status();
  }

  /** Returns the machines from which a message has just arrived. */
  private List<String> heard(List<PeerStatus> peers) {
    return peers.stream()
        .filter(
            each -> each.silentMillis() >= 0 && each.silentMillis() < group.electionTimeoutMillis())
        .map(each -> WitnessGroup.machineOf(each.id()))
        .toList();
  }

  /**
   * Passes a request on to a machine, if it leads. Waiting for a dead one would delay the failover.
   */
  DataInputStream relay(String machine, long millisMax, byte[] request) throws IOException {
    Member leader = WitnessGroup.referredBy(leader());
    if (leader == null
        || !leader.machine().equals(machine)
        || !heard(raftStatus().peers()).contains(machine)) {
      throw new IOException("hears no leader on " + machine);
    }
    return others.ask(leader, request, millisMax);
  }

  String permitRestart(String machine) throws IOException {
    return permit.grant(machine, raftStatus());
  }

  /** Returns a referral to the leader, or an empty string. */
  String leader() {
    RaftStatus raft = raftStatus();
    return raft.peers().stream()
        .filter(each -> each.id().equals(raft.leader()))
        .map(WitnessGroup::referralTo)
        .findFirst()
        .orElse("");
  }

  WitnessStatus status() {
    Run current = run;
    if (current == null) {
      ReplicaRecord known = stored;
      LogState state = known == null ? LogState.EMPTY : known.checkpoint();
      return new WitnessStatus(
          isEmpty, List.of(), state, state, problem, FormatLevel.LATEST.number());
    }
    RaftStatus raft = current.raft().status();
    return new WitnessStatus(
        raft.term() == 0 && raft.role() != Role.JOINING && raft.role() != Role.STOPPED,
        current.machine().isLeading()
            ? raft.peers().stream().map(PeerStatus::id).toList()
            : List.of(),
        current.machine().state(),
        current.machine().checkpoint(),
        raft.role() == Role.JOINING
            ? JOINING
            : raft.leader() == null ? "reaches too few of the others" + permit.advice() : "",
        FormatLevel.LATEST.number());
  }

  /** Starts to add a peer, in place of any member on its machine. This replica must lead. */
  void admit(String peerId) throws IOException {
    RaftReplica raft = leading().raft();
    String machine = WitnessGroup.machineOf(peerId);
    Member member = group.member(machine);
    if (member == null) {
      throw new IOException("has a bundle in which " + machine + " runs no authority");
    }
    List<PeerStatus> peers = raft.status().peers();

    List<PeerStatus> present =
        peers.stream().filter(each -> WitnessGroup.machineOf(each.id()).equals(machine)).toList();
    if (present.isEmpty()) {
      logEnd(raft.addPeer(member.peer(peerId)), machine);
    } else if (present.size() == 1 && present.getFirst().silentMillis() >= SILENCE_MILLIS_MIN) {
      logEnd(raft.replacePeer(present.getFirst().id(), member.peer(peerId)), machine);
    } else {
      throw new IOException("has another working member for " + machine);
    }
  }

  /** Starts to remove a member that the bundle does not list, if all those that it lists work. */
  private void removeUnlisted(RaftReplica raft, List<PeerStatus> peers) {
    // To a new leader, each member has been silent for two timeouts (LeaderStateImpl.addSenders).
    List<String> working = heard(peers);
    if (group.members().stream().allMatch(each -> working.contains(each.machine()))) {
      peers.stream()
          .map(PeerStatus::id)
          .filter(id -> group.member(WitnessGroup.machineOf(id)) == null)
          .findFirst()
          .ifPresent(id -> logEnd(raft.removePeer(id), WitnessGroup.machineOf(id)));
    }
  }

  /** A change that has failed is tried again at the next poll. */
  private static void logEnd(CompletableFuture<Void> change, String machine) {
    var _ =
        change.whenComplete(
            (_, failure) -> LOG.debug("Changing the member on {} has ended", machine, failure));
  }

  private Path recordFile() {
    return directory.resolve("replica");
  }

  private void store(ReplicaRecord next) throws IOException {
    next.write(recordFile());
    stored = next;
  }

  private ReplicaRecord stored() {
    return Objects.requireNonNull(stored);
  }

  private void supervise() {
    try {
      while (closed.getCount() > 0) {
        try {
          runOnce();
        } catch (IOException | RuntimeException e) {
          String failure =
              "cannot keep its copy: %s; check its disk".formatted(FailureText.describe(e));
          if (!failure.equals(problem)) {
            LOG.error("{} {}", self.machine(), failure);
          }
          problem = failure;
          var _ = closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void runOnce() throws IOException, InterruptedException {
    stored = ReplicaRecord.read(recordFile());
    if (stored == null && !begin()) {
      return;
    }
    Path raftDirectory = directory.resolve("raft");
    try {
      GroupFiles.of(raftDirectory, group.id(), 0, 0).check(stored().expectation());
      switch (serve(raftDirectory)) {
        case DISCARD -> discard();
        case COPY_CHECKPOINT -> copyCheckpoint();
        case STOP -> {}
      }
    } catch (DamagedLogException e) {
      LOG.warn("{}; fetching a new copy from the other machines", e.getMessage());
      discard();
    }
  }

  private Path discarded() {
    return Path.of(directory + ".discarded");
  }

  private void discard() throws IOException {
    stored = null;
    if (Files.exists(directory)) {
      Path kept = discarded();
      StagedDirectory.deleteTree(kept);
      DurableFiles.move(directory, kept);
      DurableFiles.forceFolderOf(kept);
    }
  }

  /** Chooses the peer id of an empty witness. Returns false if it must wait for the others. */
  private boolean begin() throws IOException, InterruptedException {
    discard();
    isEmpty = !Files.exists(discarded().resolve(recordFile().getFileName()));
    Map<Member, WitnessStatus> statuses = others.statuses();
    Collection<WitnessStatus> answers = statuses.values();
    boolean isFounder =
        isEmpty
            && answers.stream().allMatch(WitnessStatus::isUnused)
            && answers.size() >= group.foundersMin().getAsInt();
    boolean isJoining = answers.stream().anyMatch(WitnessStatus::isLeader);
    String peerId;
    if (isJoining) {
      peerId = self.machine() + "." + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    } else {
      peerId = isFounder ? self.machine() : obtainOldPeerId(statuses);
    }
    if (peerId == null) {
      problem = "has no copy yet, and waits for the others";
      var _ = closed.await(2 * POLL_MILLIS, TimeUnit.MILLISECONDS);
      return false;
    }
    isEmpty = false;
    store(new ReplicaRecord(peerId, false, !isJoining, LogState.EMPTY, false));
    return true;
  }

  private @Nullable String obtainOldPeerId(Map<Member, WitnessStatus> statuses) throws IOException {
    List<Member> copies =
        statuses.entrySet().stream()
            .filter(each -> each.getValue().state().isBegun())
            .filter(each -> !each.getValue().problem().equals(JOINING))
            .map(Map.Entry::getKey)
            .sorted(Comparator.comparing(Member::machine))
            .toList();
    return copies.size() == 2
        ? permit.obtain(others, self.machine(), copies.getFirst(), copies.getLast())
        : null;
  }

  private Ending serve(Path raftDirectory) throws IOException, InterruptedException {
    ending = new CompletableFuture<>();
    List<Peer> founders =
        permit.peersOr(group.members().stream().map(each -> each.peer(each.machine())).toList());
    try (RaftNode node =
        RaftNode.start(
            raftDirectory,
            stored().peerId(),
            self.raft(),
            group.tls(),
            group.id(),
            0,
            group.electionTimeoutMillis(),
            REQUEST_ENTRIES_MAX)) {
      Run started = new Run(node.replica(0, founders), new LogStateMachine(stored().checkpoint()));
      synchronized (this) {
        started.raft().start(stored().expectation(), started.machine(), this);
        store(stored().started());
        run = started;
      }
      problem = "is restarting";
      while (!ending.isDone() && !closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        RaftStatus status = started.raft().status();
        checkMembership(status);
        if (started.machine().isLeading()) {
          removeUnlisted(started.raft(), status.peers());
        }
      }
      // Ratis stops a peer that a leader has removed, which is no failure.
      if (ending.isCompletedExceptionally() && !isReplaced(findLeader())) {
        throw new IOException(FailureText.describe(ending.exceptionNow()), ending.exceptionNow());
      }
      return ending.isCompletedExceptionally() ? Ending.DISCARD : ending.getNow(Ending.STOP);
    } finally {
      run = null;
    }
  }

  private Map.@Nullable Entry<Member, WitnessStatus> findLeader() {
    return others.statuses().entrySet().stream()
        .filter(each -> each.getValue().isLeader())
        .findFirst()
        .orElse(null);
  }

  private boolean isReplaced(Map.@Nullable Entry<Member, WitnessStatus> leader) {
    return leader != null
        && stored().hasJoined()
        && !leader.getValue().members().contains(stored().peerId());
  }

  private void checkMembership(RaftStatus raft) throws IOException {
    if (raft.role() != Role.JOINING && raft.leader() != null) {
      if (!stored().hasJoined()) {
        LOG.info("{} has joined the other witnesses", self.machine());
        synchronized (this) {
          store(stored().joined());
        }
      }
      permit.release(others);
      return;
    }
    Map.Entry<Member, WitnessStatus> leader = findLeader();
    if (isReplaced(leader)) {
      LOG.warn("the other witnesses have replaced or removed {}", self.machine());
      ending.complete(Ending.DISCARD);
    } else if (leader != null && !stored().hasJoined()) {
      try {
        var _ = others.ask(leader.getKey(), WitnessConnection.JOIN, stored().peerId());
      } catch (IOException e) {
        LOG.debug("Cannot join yet", e);
      }
    } else if (raft.role() == Role.JOINING
        && !stored().hasJoined()
        && obtainOldPeerId(others.statuses()) != null) {
      // The leader lost its majority before it could admit this peer, and none can follow it.
      ending.complete(Ending.DISCARD);
    }
  }

  /** Every checkpoint is committed, and a new leader may need this member before it can serve. */
  private void copyCheckpoint() throws IOException {
    for (WitnessStatus each : others.statuses().values()) {
      if (each.problem().isEmpty() && each.checkpoint().index() > stored().checkpoint().index()) {
        store(stored().at(each.checkpoint(), true));
      }
    }
  }

  @Override
  public synchronized long saveCheckpoint() throws IOException {
    Run current = run;
    if (current != null && current.machine().checkpoint().index() > stored().checkpoint().index()) {
      store(stored().at(current.machine().checkpoint(), false));
    }
    return stored().checkpoint().index();
  }

  @Override
  public void onTooFarBehind() {
    ending.complete(Ending.COPY_CHECKPOINT);
  }

  @Override
  public void onConflict(String evidence) {
    LOG.error("the copy on {} is discarded, because {}", self.machine(), evidence);
    ending.complete(Ending.DISCARD);
  }

  @Override
  public void onFailure(Throwable cause) {
    ending.completeExceptionally(cause);
  }

  @Override
  public void close() throws IOException {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the witness is still stopping");
    }
  }
}
