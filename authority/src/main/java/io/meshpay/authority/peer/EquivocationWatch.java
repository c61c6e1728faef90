package io.meshpay.authority.peer;

import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.GossipItem;
import io.meshpay.protocol.message.GossipItem.CertificateItem;
import io.meshpay.protocol.message.GossipItem.EquivocationProof;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.GossipDecoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who has signed two orders with one number, though each authority may have seen but one
 * of them, and tells the others. For one thread.
 *
 * <p>Such an order gets no quorum, so it stays pending. This authority looks through its votes, a
 * part of the accounts at a time; about those that have been pending for some seconds it asks the
 * others, whose answers have the order that they have voted for, with its payer's signature. So a
 * payment that comes to its end costs nothing, and nobody needs to be believed.
 *
 * <p>Everything is bounded: what is remembered, asked, told and verified between two looks.
 */
public final class EquivocationWatch {
  /** A payment that is still on its way comes to an end sooner. */
  private static final long STUCK_MICROS = TimeUnit.SECONDS.toMicros(4);

  /** After a partition thousands of payments may be stuck whose payers have gone. */
  private static final int CONTESTS_MAX = 4096;

  private static final long ASK_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

  /** Where votes may still come that decide who is to get this authority's. */
  private static final long ASK_AGAIN_MICROS_MAX = TimeUnit.MINUTES.toMicros(1);

  private static final int LOOKED_UP_MAX = 128;
  private static final int ASKED_MAX = 4;
  private static final int TOLD_MAX = 4;

  /** Of what comes unasked: some milliseconds of work. */
  private static final int VERIFIED_MAX = 32;

  /** Apart from those that others of this authority's questions have. */
  private static final long FIRST_REQUEST_ID = 1L << 62;

  private final Committee committee;
  private final int self;
  private final CertificateCheck check;
  private final OwnVotes own;
  private final long lookMicros;
  private final IntPredicate isHeard;
  private final Peers.Surroundings surroundings;
  private final Equivocators equivocators = new Equivocators();

  /** By payer, the one that was looked up last at the end. */
  private final Map<PublicKey, Contest> contests = new LinkedHashMap<>();

  private final Map<GossipResult, Long> results = new EnumMap<>(GossipResult.class);

  /** By authority, whether it has been told what is known, and takes it. */
  private final boolean[] listens;

  private final boolean[] isDeaf;
  private boolean hasFavourites;
  private EquivocationView view = EquivocationView.NONE;
  private long lookAtMicros = Peer.NEVER;
  private long requestIds = FIRST_REQUEST_ID;
  private int verifiable = VERIFIED_MAX;

  /**
   * @param lookMicros from one look at a part of the accounts to the next
   * @param isHeard whether another authority is there
   */
  public EquivocationWatch(
      Committee committee,
      int self,
      SignatureVerifier verifier,
      OwnVotes own,
      long lookMicros,
      IntPredicate isHeard,
      Peers.Surroundings surroundings) {
    this.committee = committee;
    this.self = self;
    this.own = own;
    this.lookMicros = lookMicros;
    this.isHeard = isHeard;
    this.surroundings = surroundings;
    check = new CertificateCheck(committee, verifier);
    listens = new boolean[committee.members().size()];
    isDeaf = new boolean[listens.length];
  }

  /** Goes on from what was {@linkplain #known known} before; to be called before the start. */
  public void resume(Collection<Equivocation> known) {
    for (Equivocation proof : known) {
      if (proof.orders().isProof(check)) {
        learn(proof);
      }
    }
  }

  /** All that is known, the one found last at the end. */
  public List<Equivocation> known() {
    return view.proofs();
  }

  /** What there is to show; the same object while nothing has changed. */
  public EquivocationView view() {
    return view;
  }

  public void start() {
    lookAtMicros = surroundings.nowMicros() + lookMicros;
  }

  /** When there is something to do without any message. */
  public long wakeAtMicros() {
    return lookAtMicros;
  }

  /** To be called when it is {@link #wakeAtMicros}, or later. */
  public void onTime() {
    long now = surroundings.nowMicros();
    if (now < lookAtMicros) {
      return;
    }
    lookAtMicros = now + lookMicros;
    verifiable = VERIFIED_MAX;
    greet(now);
    own.look(this::onLook);
    tell(now);
  }

  private void onLook(OwnVotes.Look look) {
    long now = surroundings.nowMicros();
    look.conflicts().forEach(this::found);
    for (Order order : look.pending()) {
      Contest contest = contests.get(order.payer());
      boolean isNew = contest == null || !contest.isAbout(order);
      if (isNew && (contest != null || contests.size() < CONTESTS_MAX)) {
        contest = new Contest(committee, order, now + STUCK_MICROS);
        contests.put(order.payer(), contest);
      }
      if (contest != null && !contest.hasVoted(self)) {
        contest.add(order);
        contest.voted(self, order);
      }
    }
    lookUp(now);
  }

  /** Looks which of those that it is time for are still pending, and asks about some. */
  private void lookUp(long now) {
    List<Contest> due =
        contests.values().stream()
            .filter(contest -> contest.askAtMicros <= now)
            .limit(LOOKED_UP_MAX)
            .toList();
    if (!due.isEmpty()) {
      own.reachedNumbers(
          due.stream().map(Contest::payer).toList(), numbers -> ask(due, numbers, now));
    }
  }

  private void ask(List<Contest> due, List<Long> numbers, long now) {
    int asked = 0;
    for (int i = 0; i < due.size(); i++) {
      Contest contest = due.get(i);
      if (!contests.remove(contest.payer(), contest) || numbers.get(i) != contest.number()) {
        continue; // It has come to its end.
      }
      contests.put(contest.payer(), contest);
      if (asked < ASKED_MAX) {
        asked++;
        ask(contest, now);
      }
    }
    favour();
  }

  private void ask(Contest contest, long now) {
    long pauseMax = contest.isOpen() ? ASK_AGAIN_MICROS_MAX : ASK_MICROS_MAX;
    contest.askAtMicros = now + Backoff.doubled(STUCK_MICROS, pauseMax, contest.attempts);
    contest.asked(++requestIds);
    for (int authority = 0; authority < listens.length; authority++) {
      if (authority != self) {
        surroundings.send(authority, new AccountInfoRequest(requestIds, contest.payer()));
      }
    }
  }

  /** Takes what another authority answers; that of other questions is none of its business. */
  public void onAnswer(int authority, Message.Response answer) {
    switch (answer) {
      case AccountInfoResponse given -> onAccount(authority, given.info());
      case ErrorMessage refusal
          when refusal.code() == ErrorCode.UNSUPPORTED
              && refusal.requestTemplateId() == GossipDecoder.TEMPLATE_ID ->
          isDeaf[authority] = true;
      default -> {}
    }
  }

  private void onAccount(int authority, AccountInfo info) {
    Contest contest = contests.get(info.account());
    Order voted = info.pendingOrder();
    if (contest == null
        || !contest.isAnswer(authority, info.requestId())
        || voted == null
        || !contest.isAbout(voted)
        || (!contest.knows(voted) && !check.checkOrder(voted).isValid())) {
      return;
    }
    contest.add(voted);
    contest.voted(authority, voted);
    Equivocation.Pair conflict = contest.conflict();
    if (conflict != null) {
      found(conflict);
      favour();
    }
  }

  /** Both orders are signed. */
  private void found(Equivocation.Pair conflict) {
    if (!equivocators.has(conflict.first().payer(), conflict.first().sequenceNumber())) {
      learn(new Equivocation(conflict, surroundings.epochMicros()));
    }
  }

  private void learn(Equivocation proof) {
    long now = surroundings.nowMicros();
    equivocators.add(proof, now);
    contest(proof.orders(), now);
    show();
  }

  /** Has the others asked what they have voted for, as this authority may be the one to decide. */
  private void contest(Equivocation.Pair orders, long now) {
    Contest contest = contests.get(orders.first().payer());
    if (contest == null || !contest.isAbout(orders.first())) {
      if (contest == null && contests.size() >= CONTESTS_MAX) {
        Iterator<Contest> oldest = contests.values().iterator();
        oldest.next();
        oldest.remove();
      }
      contest = new Contest(committee, orders.first(), now);
      contests.put(contest.payer(), contest);
    }
    contest.add(orders.first());
    contest.add(orders.second());
    contest.askAtMicros = Math.min(contest.askAtMicros, now);
  }

  private void favour() {
    List<TransferOrder> chosen = new ArrayList<>();
    for (Contest contest : contests.values()) {
      if (contest.isOpen()
          && !contest.hasVoted(self)
          && chosen.size() < Equivocators.ACCOUNTS_MAX
          && contest.favourite() instanceof TransferOrder order) {
        chosen.add(order);
      }
    }
    if (hasFavourites || !chosen.isEmpty()) {
      hasFavourites = !chosen.isEmpty();
      own.favour(chosen); // Also if they are the same: a busy pipeline may have missed them.
    }
  }

  /** Takes what may be anybody's: what it doesn't prove by itself changes nothing. */
  public void onGossip(Gossip gossip) {
    for (GossipItem item : gossip.items()) {
      if (gossip.epoch() != committee.epoch()) {
        count(GossipResult.WRONG_EPOCH, 1);
      } else {
        switch (item) {
          case CertificateItem _ -> count(GossipResult.CERTIFICATE, 1);
          case EquivocationProof told -> onProof(Equivocation.Pair.of(told.first(), told.second()));
        }
      }
    }
  }

  private void onProof(Equivocation.Pair told) {
    GossipResult refusal = refusal(told);
    if (refusal != null) {
      count(refusal, 1);
      return;
    }
    own.reachedNumbers(
        List.of(told.first().payer()),
        reached -> {
          boolean isReached = told.first().sequenceNumber() <= reached.getFirst();
          if (isReached) {
            found(told);
          }
          count(isReached ? GossipResult.TAKEN : GossipResult.UNREACHED, 1);
        });
  }

  private void count(GossipResult result, long items) {
    results.merge(result, items, Long::sum);
    show();
  }

  /** So many messages couldn't even be looked at. */
  public void dropped(long messages) {
    if (messages > 0) {
      count(GossipResult.BUSY, messages);
    }
  }

  /** Why a proof isn't taken; null if it is one. */
  private @Nullable GossipResult refusal(Equivocation.Pair told) {
    if (!told.isConflict()) {
      return GossipResult.NO_CONFLICT;
    }
    PublicKey payer = told.first().payer();
    if (equivocators.has(payer, told.first().sequenceNumber())) {
      return GossipResult.KNOWN;
    }
    if (!equivocators.hasRoomFor(payer)) {
      return GossipResult.FULL;
    }
    if (verifiable < 2) {
      return GossipResult.BUSY;
    }
    verifiable -= 2;
    return told.isProof(check) ? null : GossipResult.BAD_SIGNATURE;
  }

  /** Whoever was away may have missed everything, and may be another version now. */
  private void greet(long now) {
    for (int authority = 0; authority < listens.length; authority++) {
      boolean isThere = authority != self && isHeard.test(authority);
      if (isThere && !listens[authority]) {
        isDeaf[authority] = false;
        equivocators.tellAgain(now);
      }
      listens[authority] = isThere;
    }
  }

  private void tell(long now) {
    for (Equivocation proof : equivocators.due(now, 2 * lookMicros, TOLD_MAX)) {
      Equivocation.Pair orders = proof.orders();
      Gossip gossip =
          new Gossip(
              committee.epoch(),
              self,
              List.of(new EquivocationProof(orders.first(), orders.second())));
      for (int authority = 0; authority < listens.length; authority++) {
        if (listens[authority] && !isDeaf[authority]) {
          surroundings.send(authority, gossip);
        }
      }
    }
  }

  private void show() {
    view = new EquivocationView(equivocators.proofs(), results);
  }
}
