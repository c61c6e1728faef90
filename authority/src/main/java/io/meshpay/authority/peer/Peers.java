package io.meshpay.authority.peer;

import io.meshpay.authority.peer.OwnState.Standing;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An authority among the others: tells them now and then that it is alive and how far it is, hears
 * the same of them, and fetches what it lacks. For one thread.
 *
 * <p>Two authorities that have executed the same certificates have the same digest. While payments
 * are under way digests differ, and that says nothing. So another authority is asked for what it
 * has executed:
 *
 * <ul>
 *   <li>after one of the two was away;
 *   <li>when it brings a certificate whose predecessor isn't here, or heartbeats are missing that
 *       may have had {@linkplain CertificateGossip certificates with them};
 *   <li>when both stand still, and differ all the same;
 *   <li>and if they have differed for an hour, as under constant load they never stand still. Not
 *       sooner: it costs each of them some work for each payment.
 * </ul>
 */
public final class Peers implements Chains.Others {
  private static final long DIFFERS_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

  /** Until one is asked again who told of certificates and didn't give them. */
  private static final long PAUSE_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** The first rescan of a journal waits this many times the silence limit. */
  private static final int RESCAN_SILENCES = 5;

  /** A heartbeat under way is compared with what this authority had in the meantime. */
  private static final int STANDINGS_KEPT = 8;

  /** What other authorities and this one's clocks are to it. */
  public interface Surroundings {
    /** Sends to another authority; the message may get lost. */
    void send(int authority, Message message);

    /** The same for this authority's newest heartbeat, which may take other things along. */
    void sendHeartbeat(int authority, Heartbeat beat);

    /** Microseconds since any moment. */
    long nowMicros();

    /** Microseconds since 1970, as this machine's clock has them. */
    long epochMicros();

    /** Certificates that this authority lacked are there now. */
    void retrieved(int authority, long certificates);

    /**
     * This authority's data is an older copy: to vote on it could be to vote twice.
     *
     * @param told how many changes the journal had, by what this authority has told others
     * @param left how many it has
     */
    void outdated(long told, long left);
  }

  private final Committee committee;
  private final int self;
  private final OwnState own;
  private final PeerSettings settings;
  private final Surroundings surroundings;
  private final Heartbeats heartbeats;
  private final ReplicaCheck replicas;
  private final BeatPace pace = new BeatPace();
  private final List<Peer> others = new ArrayList<>();

  /** What this authority had at its last heartbeats, the newest last. */
  private final Deque<Standing> standings = new ArrayDeque<>();

  /** Whether certificates come with heartbeats, and so get lost with them. */
  private boolean isGossipExpected;

  private long counter;

  /** This authority's last one. */
  private @Nullable Heartbeat lastBeat;

  /** One of this authority's that another has given back, and that wasn't looked at yet. */
  private @Nullable Heartbeat reminder;

  private long beatAtMicros = Peer.NEVER;
  private long voteAtMicros = Peer.NEVER;
  private long requestIds;
  private @Nullable Retrieval retrieval;
  private int asked;
  private long retrieved;

  public Peers(
      Committee committee,
      int self,
      Signer signer,
      SignatureVerifier verifier,
      OwnState own,
      PeerSettings settings,
      Surroundings surroundings) {
    this.committee = committee;
    this.self = self;
    this.own = own;
    this.settings = settings;
    isGossipExpected = settings.isOnRadio();
    this.surroundings = surroundings;
    heartbeats = new Heartbeats(committee, self, signer, verifier);
    replicas = new ReplicaCheck(committee.members().size(), surroundings, () -> ++requestIds);
    for (int i = 0; i < committee.members().size(); i++) {
      others.add(new Peer(i));
    }
  }

  /**
   * Goes on from what was {@linkplain #completePosition known} before; to be called before the
   * start.
   */
  public void resume(int authority, long completePosition) {
    others.get(authority).resume(completePosition);
  }

  /** Restores one of the {@link #furthestHeartbeats}, unless it is invalid; before the start. */
  public void resume(Heartbeat furthest) {
    if (heartbeats.isTrue(furthest)) {
      others.get(furthest.authority()).remember(furthest);
    }
  }

  /** Each peer's signed evidence of how long its journal has been, to be persisted. */
  public List<Heartbeat> furthestHeartbeats() {
    return others.stream().map(Peer::furthest).filter(Objects::nonNull).toList();
  }

  /** How much of this authority's journal the others have applied. */
  public ReplicaCheck replicas() {
    return replicas;
  }

  /** Up to which position of another one's journal this authority has all that was executed. */
  public long completePosition(int authority) {
    return others.get(authority).progress.completePosition();
  }

  /** Begins to tell of itself. */
  public void start() {
    counter = surroundings.epochMicros();
    voteAtMicros = surroundings.nowMicros() + settings.firstVoteMicros();
    beat();
  }

  /**
   * There is a new way to another authority. It may have been started just now, so the first that
   * it hears is what it has told last itself, and then at once how this one is.
   */
  public void connected(int authority) {
    others.get(authority).connected();
    pace.quicken();
    counter++; // The gap tells it that gossip may be lost, although it gets the last heartbeat.

    Heartbeat furthest = others.get(authority).furthest();
    if (furthest != null) {
      surroundings.send(authority, furthest);
    }
    if (lastBeat != null) {
      surroundings.send(authority, lastBeat);
    }
  }

  /** Nobody is where another authority should be. */
  public void unreachable(int authority) {
    others.get(authority).leaveOut();
  }

  /**
   * Whether this authority needn't wait any longer for what others know of it. Who is heard has
   * {@linkplain #connected told} that before, and as many as give a quorum with it are enough.
   */
  public boolean isInformed() {
    if (standings.isEmpty()) {
      return false;
    }
    long power = committee.members().get(self).votingPower();
    boolean isMoreToCome = false;
    for (Peer peer : others) {
      if (peer.authority != self && isHeard(peer.authority)) {
        power += committee.members().get(peer.authority).votingPower();
      } else if (peer.authority != self) {
        isMoreToCome |= !peer.isOut();
      }
    }
    return power >= committee.quorum() || !isMoreToCome || surroundings.nowMicros() >= voteAtMicros;
  }

  private void beat() {
    beatAtMicros = surroundings.nowMicros() + settings.beatMicros();
    own.read(this::tell);
  }

  private void tell(Standing standing) {
    standings.addLast(standing);
    if (standings.size() > STANDINGS_KEPT) {
      standings.removeFirst();
    }
    recall();
    lookForSilence();
    others.forEach(this::compare);
    others.stream()
        .filter(peer -> isHeard(peer.authority))
        .forEach(peer -> replicas.poll(peer.authority));
    if (pace.isDue(settings.isOnRadio() && isCalm())) {
      Heartbeat beat = heartbeats.sign(++counter, surroundings.epochMicros(), standing);
      lastBeat = beat;
      for (Peer peer : others) {
        if (peer.authority != self) {
          surroundings.sendHeartbeat(peer.authority, beat);
        }
      }
    }
    retrieve();
  }

  /** The rest of a chain has what its last link didn't live to bring. */
  private void lookForSilence() {
    long now = surroundings.nowMicros();
    for (Peer peer : others) {
      if (peer.hasFallenSilent(now, settings.silenceMicros()) && isGossipExpected) {
        others.forEach(other -> other.suspect(now));
      }
    }
  }

  /** Whether nothing happens here, and nobody is missed. */
  private boolean isCalm() {
    return stoodStill() && view().contact() == Contact.CONNECTED;
  }

  /** Takes a heartbeat that may be anybody's. Returns whether it is a member's, and new. */
  public boolean onHeartbeat(Heartbeat beat) {
    if (!heartbeats.isTrue(beat)) {
      return false;
    }
    if (beat.authority() == self) {
      if (reminder == null || beat.journalPosition() > reminder.journalPosition()) {
        reminder = beat;
      }
      recall();
      return false;
    }
    Peer peer = others.get(beat.authority());
    Heartbeat before = peer.last();
    if (!peer.beats(beat, surroundings.nowMicros(), settings.silenceMicros())) {
      return false;
    }
    if (before != null && beat.journalPosition() < before.journalPosition()) {
      replicas.forget(peer.authority);
    }
    if (isGossipExpected && before != null && beat.counter() != before.counter() + 1) {
      peer.suspect(surroundings.nowMicros());
    }
    compare(peer);
    retrieve();
    return true;
  }

  /** What it has told of its journal was on the disk, and must still be. */
  private void recall() {
    Standing now = standings.peekLast();
    Heartbeat told = reminder;
    if (now != null && told != null) {
      reminder = null;
      if (told.journalPosition() > now.position()) {
        surroundings.outdated(told.journalPosition(), now.position());
      }
    }
  }

  /** Finds out whether this authority has, or had, just what the other one tells of. */
  private void compare(Peer peer) {
    Heartbeat beat = peer.last();
    Standing equal = beat == null ? null : equalStanding(beat);
    if (beat != null && equal != null) {
      peer.progress.confirmEqual(beat.journalPosition());
      peer.isEqual(surroundings.nowMicros());
      replicas.confirm(peer.authority, equal.position());
    }
  }

  /** The newest of this authority's recent standings that has the heartbeat's digest. */
  private @Nullable Standing equalStanding(Heartbeat beat) {
    for (Standing had : standings.reversed()) {
      if (had.digest().equals(beat.stateDigest())) {
        return had;
      }
    }
    return null;
  }

  /** Asks the next of those who may have what this authority lacks. */
  private void retrieve() {
    Retrieval current = retrieval;
    if (current != null) {
      if (!current.isEnded()) {
        return;
      }
      ended(others.get(asked), current);
    }
    for (int i = 1; i <= others.size(); i++) {
      int next = (asked + i) % others.size();
      Peer peer = others.get(next);
      rescanIfDue(peer);
      if (next != self && isToAsk(peer)) {
        asked = next;
        begin(peer);
        return;
      }
    }
  }

  private void rescanIfDue(Peer peer) {
    Heartbeat beat = peer.last();
    if (beat != null && !peer.hasMore() && isHeard(peer.authority)) {
      peer.progress.rescanIfDue(
          peer.stoodStill() && stoodStill() && equalStanding(beat) == null,
          surroundings.nowMicros(),
          RESCAN_SILENCES * settings.silenceMicros());
    }
  }

  private boolean isToAsk(Peer peer) {
    long now = surroundings.nowMicros();
    return peer.hasMore()
        && peer.isHeard(now, settings.silenceMicros())
        && peer.askAtMicros() <= now
        && (peer.mayLack()
            || peer.isSuspected()
            || peer.progress.hasGap()
            || (peer.stoodStill() && stoodStill())
            || now - peer.levelAtMicros() > DIFFERS_MICROS_MAX);
  }

  private boolean stoodStill() {
    Standing last = standings.pollLast();
    if (last == null) {
      return false;
    }
    Standing before = standings.peekLast();
    standings.addLast(last);
    return before != null && before.position() == last.position();
  }

  private void begin(Peer peer) {
    Retrieval begun =
        new Retrieval(
            peer,
            own,
            settings.retryMicros(),
            surroundings::nowMicros,
            new Questions() {
              @Override
              public void ask(Message.Request request) {
                surroundings.send(peer.authority, request);
              }

              @Override
              public long nextRequestId() {
                return ++requestIds;
              }

              @Override
              public long dueAtMicros(int attempt) {
                return surroundings.nowMicros()
                    + Backoff.doubled(settings.retryMicros(), Peer.NEVER >> 1, attempt);
              }
            });
    retrieval = begun;
    begun.start();
  }

  private void ended(Peer peer, Retrieval ended) {
    retrieval = null;
    long now = surroundings.nowMicros();
    if (ended.isWhole() && ended.hasReachedTarget()) {
      peer.isLevel(ended.beganMicros());
    }
    boolean isWorthIt = ended.isWhole() || ended.fetched() > 0;
    peer.askAgainAt(now + (isWorthIt ? settings.beatMicros() : PAUSE_MICROS));
    if (ended.fetched() > 0) {
      retrieved += ended.fetched();
      surroundings.retrieved(peer.authority, ended.fetched());
    }
  }

  /** Takes what another authority answers. */
  public void onAnswer(int authority, Message.Response answer) {
    if (answer instanceof ErrorMessage refusal
        && refusal.code() == ErrorCode.UNSUPPORTED
        && refusal.requestTemplateId() == HeartbeatDecoder.TEMPLATE_ID) {
      unreachable(authority); // It is of a version without heartbeats.
    }
    if (answer instanceof SettlementResponse given) {
      replicas.onAnswer(authority, given.receipt());
    }
    if (answer instanceof AccountInfoResponse given) {
      replicas.onAnswer(authority, given.info());
    } else if (retrieval != null && authority == asked) {
      retrieval.onAnswer(answer);
      retrieve();
    }
  }

  /** To be called when it is {@link #wakeAtMicros}, or later. */
  public void onTime() {
    if (beatAtMicros <= surroundings.nowMicros()) {
      beat();
    }
    if (retrieval != null) {
      retrieval.onTime();
      retrieve();
    }
  }

  @Override
  public void fetchFrom(int authority) {
    if (authority < others.size()) {
      others.get(authority).suspect(surroundings.nowMicros());
    }
  }

  @Override
  public void expectGossip() {
    isGossipExpected = true;
  }

  @Override
  public boolean isHeard(int authority) {
    return others.get(authority).isHeard(surroundings.nowMicros(), settings.silenceMicros());
  }

  /** What is known of the others now. */
  public CommitteeView view() {
    ContactSurvey survey = new ContactSurvey(committee, self);
    for (Peer peer : others) {
      if (peer.authority != self) {
        survey.add(peer, isHeard(peer.authority));
      }
    }
    return survey.view(retrieved);
  }

  /** When there is something to do without any message. */
  public long wakeAtMicros() {
    return retrieval == null ? beatAtMicros : Math.min(beatAtMicros, retrieval.wakeAtMicros());
  }
}
