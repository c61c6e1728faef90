package io.meshpay.client.flow;

import io.meshpay.client.flow.Progress.Step;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.delivery.Courier;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One payment (FastPay, section 4.2): asks all authorities to vote, makes the certificate of the
 * first quorum of votes, has it persisted, sends it to all, and reports success at a quorum of
 * acknowledgements. Then it goes on delivering the certificate to the others for a while.
 *
 * <ul>
 *   <li>An answer that doesn't verify is ignored and counted, so a liar is no better than one that
 *       is silent. Whoever doesn't answer is asked again; repeating a request changes nothing.
 *   <li>Refusals are not signed. One of them proves nothing; when those with one code have more
 *       power than all faulty authorities together, an honest one is among them, and the votes that
 *       are left make no quorum: the payment is refused. Everything else is settled by the
 *       deadline.
 *   <li>An authority that lags is brought the certificates that it misses from {@link Evidence};
 *       its refusal counts only when nothing is left to bring.
 *   <li>Acknowledgements that come after the user was told success only end the delivery to the one
 *       that sent them, and aren't verified.
 *   <li>A {@linkplain #ofChain thrifty} payment first asks one authority alone, to do all of that
 *       with the others. Whatever is lacking after that is done as above.
 * </ul>
 */
public final class PaymentFlow implements Flow {
  private enum Phase {
    VOTING,
    CONFIRMING,
    DELIVERING,
    ENDED
  }

  private final Committee committee;
  private final Order order;
  private final FlowSettings settings;
  private final long firstRequestId;
  private final Peer[] peers;
  private final List<Effect> effects = new ArrayList<>();
  private final RequestSender desk;
  private final VoteRound votes;
  private final ConfirmationRound confirmations;

  /** Null unless it is thrifty. */
  private @Nullable ChainRound chain;

  private Phase phase = Phase.VOTING;
  private @Nullable Certificate certificate;
  private long startedMicros;
  private long certifiedMicros;
  private long deadlineMicros = NEVER;

  private PaymentFlow(PaymentContext subject, Evidence evidence, long firstRequestId) {
    this.firstRequestId = firstRequestId;
    committee = subject.committee();
    order = subject.order();
    settings = subject.settings();
    peers = new Peer[committee.members().size()];
    for (int i = 0; i < peers.length; i++) {
      peers[i] = new Peer(i, committee.members().get(i).votingPower());
    }
    Courier courier =
        new Courier(
            evidence,
            order,
            settings.delivery(),
            firstRequestId + RequestSender.CATCH_UP_ID,
            REQUEST_IDS - RequestSender.CATCH_UP_ID,
            new CourierOutbox());
    desk = new RequestSender(subject, firstRequestId, courier, effects);
    votes = new VoteRound(subject, peers, desk, courier);
    confirmations = new ConfirmationRound(subject, desk, courier);
  }

  /**
   * Pays.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param order signed, and persisted by its payer
   */
  public static PaymentFlow ofOrder(
      Committee committee,
      AnswerCheck check,
      Evidence evidence,
      FlowSettings settings,
      long firstRequestId,
      TransferOrder order) {
    return new PaymentFlow(
        new PaymentContext(committee, check, settings, order), evidence, firstRequestId);
  }

  /**
   * Pays with as few messages as it can.
   *
   * @param health of all that the same client sends
   * @see #ofOrder
   */
  public static PaymentFlow ofChain(
      Committee committee,
      AnswerCheck check,
      Evidence evidence,
      FlowSettings settings,
      long firstRequestId,
      TransferOrder order,
      AuthorityHealth health) {
    PaymentContext subject = new PaymentContext(committee, check, settings, order);
    PaymentFlow flow = new PaymentFlow(subject, evidence, firstRequestId);
    flow.chain = new ChainRound(subject, order, health, firstRequestId, flow.effects);
    return flow;
  }

  /**
   * Has a withdrawal certified, and its amount locked; {@link SettlementFlow} goes on from there.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param order signed, and persisted by its payer
   */
  public static PaymentFlow ofWithdrawal(
      Committee committee,
      AnswerCheck check,
      Evidence evidence,
      FlowSettings settings,
      long firstRequestId,
      WithdrawalOrder order) {
    return new PaymentFlow(
        new PaymentContext(committee, check, settings, order), evidence, firstRequestId);
  }

  /**
   * Delivers a certificate: of an own payment that stopped half-way, or of one received.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param certificate one that verifies
   */
  public static PaymentFlow ofCertificate(
      Committee committee,
      AnswerCheck check,
      Evidence evidence,
      FlowSettings settings,
      long firstRequestId,
      Certificate certificate) {
    Order order = certificate.order();
    PaymentFlow flow =
        new PaymentFlow(
            new PaymentContext(committee, check, settings, order), evidence, firstRequestId);
    flow.confirm(certificate);
    return flow;
  }

  private void confirm(Certificate made) {
    certificate = made;
    desk.setCertificate(made);
    phase = Phase.CONFIRMING;
  }

  @Override
  public List<Effect> start(long nowMicros) {
    startedMicros = nowMicros;
    certifiedMicros = nowMicros;
    deadlineMicros = nowMicros + settings.deadlineMicros();
    if (chain == null || !chain.begin(nowMicros)) {
      askAll(nowMicros);
    }
    return Effect.take(effects);
  }

  private void askAll(long nowMicros) {
    for (Peer peer : peers) {
      // One that is being brought certificates is asked when it has them.
      if (owesAnswer(peer)
          && !peer.delivery.isBeingServed()
          && !peer.delivery.awaitsPredecessor()) {
        desk.ask(peer, nowMicros);
      }
    }
  }

  @Override
  public List<Effect> onMessage(int authority, Message.Response message, long nowMicros) {
    if (phase == Phase.ENDED || authority < 0 || authority >= peers.length) {
      return List.of();
    }
    Peer peer = peers[authority];
    peer.isSilent = false;
    long id = message.requestId() - firstRequestId;
    if (chain != null && chain.isAwaited()) {
      if (id == RequestSender.CHAIN_ID && chain.isAwaitedFrom(authority)) {
        onChainAnswer(chain, message, nowMicros);
      }
    } else if (chain != null && id == RequestSender.CERTIFICATE_ID) {
      onCertificateAnswer(chain, peer, message, nowMicros);
    } else if (id == RequestSender.VOTE_ID) {
      if (phase == Phase.VOTING) {
        onVoteAnswer(peer, message, nowMicros);
      }
    } else if (id == RequestSender.CONFIRMATION_ID) {
      if (phase != Phase.VOTING) {
        onConfirmationAnswer(peer, message, nowMicros);
      }
    } else if (peer.delivery.isAnswer(message.requestId())) {
      desk.onCatchUpAnswer(peer, message, nowMicros);
    }
    return Effect.take(effects);
  }

  /** The chain's last authority brings the certificate to those who weren't asked. */
  private void onChainAnswer(ChainRound awaited, Message.Response message, long nowMicros) {
    if (message instanceof ChainResponse response) {
      votes.onChain(response.votes());
      if (votes.isQuorum()) {
        certify(votes.certificate(nowMicros), nowMicros);
        confirmations.onChain(response.acknowledgements(), peers);
      }
    }
    awaited.end(confirmations.isQuorum(), nowMicros);
    if (confirmations.isQuorum()) {
      end(new PaymentOutcome.Confirmed(certificate(), times(nowMicros)));
    } else {
      askAll(nowMicros);
    }
  }

  private void onVoteAnswer(Peer peer, Message.Response message, long nowMicros) {
    if (chain != null
        && message instanceof ErrorMessage error
        && error.code() == ErrorCode.SEQUENCE_ALREADY_USED) {
      peer.spent = error;
      chain.askForCertificate(peer);
    } else {
      weigh(peer, message, nowMicros);
    }
  }

  private void onCertificateAnswer(
      ChainRound asked, Peer peer, Message.Response message, long nowMicros) {
    ErrorMessage spent = peer.spent;
    if (phase != Phase.VOTING || spent == null) {
      return;
    }
    peer.spent = null;
    Certificate found = asked.certificateIn(message);
    if (found == null) {
      weigh(peer, spent, nowMicros);
    } else {
      certify(found, nowMicros);
      askAll(nowMicros);
    }
  }

  private void weigh(Peer peer, Message.Response message, long nowMicros) {
    PaymentOutcome.Refused refused = votes.onAnswer(peer, message, nowMicros);
    if (refused != null) {
      end(refused);
    } else if (votes.isQuorum()) {
      certify(votes.certificate(nowMicros), nowMicros);
      askAll(nowMicros);
    }
  }

  private void certify(Certificate made, long nowMicros) {
    certifiedMicros = nowMicros;
    confirm(made);
    effects.add(new Effect.Persist(made));
    for (Peer peer : peers) {
      peer.beginAnew();
      peer.pauses = 0;
      peer.lastRefusal = null;
    }
  }

  private void onConfirmationAnswer(Peer peer, Message.Response message, long nowMicros) {
    confirmations.onAnswer(peer, message, phase == Phase.DELIVERING, nowMicros);
    if (phase == Phase.CONFIRMING && confirmations.isQuorum()) {
      deliver(new PaymentOutcome.Confirmed(certificate(), times(nowMicros)), nowMicros);
    }
    if (confirmations.isComplete()) {
      phase = Phase.ENDED;
    }
  }

  /** The user knows; what follows is for the authorities that don't. */
  private void deliver(PaymentOutcome outcome, long nowMicros) {
    phase = Phase.DELIVERING;
    deadlineMicros = nowMicros + settings.deliveryMicros();
    effects.add(new Effect.ReportPayment(outcome));
  }

  private void end(PaymentOutcome outcome) {
    phase = Phase.ENDED;
    effects.add(new Effect.ReportPayment(outcome));
  }

  @Override
  public List<Effect> onTime(long nowMicros) {
    if (nowMicros >= deadlineMicros) {
      onDeadline(nowMicros);
    }
    if (chain != null && chain.isAwaited() && chain.untilMicros() <= nowMicros) {
      chain.end(false, nowMicros);
      askAll(nowMicros);
    }
    for (Peer peer : peers) {
      if (dueAtMicros(peer) <= nowMicros) {
        desk.resend(peer, nowMicros);
      }
    }
    return Effect.take(effects);
  }

  private void onDeadline(long nowMicros) {
    switch (phase) {
      case VOTING -> end(votes.noQuorum());
      case CONFIRMING -> deliver(certified(nowMicros), nowMicros);
      case DELIVERING -> phase = Phase.ENDED;
      case ENDED -> {}
    }
  }

  private PaymentOutcome certified(long nowMicros) {
    return new PaymentOutcome.Certified(
        certificate(),
        times(nowMicros),
        confirmations.acknowledgedPower(),
        committee.quorum(),
        Arrays.stream(peers).map(peer -> peer.answer(peer.isAcknowledged)).toList());
  }

  @Override
  public List<Effect> onReachable(int authority, long nowMicros) {
    Peer peer = peers[authority];
    if (dueAtMicros(peer) != NEVER) {
      peer.beginAnew();
      desk.resend(peer, nowMicros);
    }
    return Effect.take(effects);
  }

  /**
   * The flow of the payment before this one has brought that to an authority, or does no more. It
   * must be told: nothing is sent to whoever lacks that until then.
   */
  public List<Effect> onPredecessorDone(int authority, long nowMicros) {
    Peer peer = peers[authority];
    if (peer.delivery.endAwaiting()) {
      peer.sendAtMicros = nowMicros;
      return onReachable(authority, nowMicros);
    }
    return List.of();
  }

  /** What is paid. */
  public Order order() {
    return order;
  }

  @Override
  public long wakeAtMicros() {
    if (phase == Phase.ENDED) {
      return NEVER;
    }
    long earliest = chain != null && chain.isAwaited() ? chain.untilMicros() : deadlineMicros;
    for (Peer peer : peers) {
      earliest = Math.min(earliest, dueAtMicros(peer));
    }
    return earliest;
  }

  /** When something is due to be sent to this authority; {@link #NEVER} if it owes no answer. */
  private long dueAtMicros(Peer peer) {
    return owesAnswer(peer) ? desk.dueAtMicros(peer) : NEVER;
  }

  private boolean owesAnswer(Peer peer) {
    return switch (phase) {
      case VOTING -> peer.vote == null && (chain == null || !chain.isAwaited());
      case CONFIRMING, DELIVERING -> !peer.isAcknowledged;
      case ENDED -> false;
    };
  }

  @Override
  public long firstRequestId() {
    return firstRequestId;
  }

  @Override
  public Progress progress() {
    long acknowledged = confirmations.acknowledgedPower();
    return switch (phase) {
      case VOTING -> new Progress(Step.VOTES, votes.votedPower(), committee.quorum());
      case CONFIRMING -> new Progress(Step.ACKNOWLEDGEMENTS, acknowledged, committee.quorum());
      case DELIVERING -> new Progress(Step.DELIVERY, acknowledged, committee.totalPower());
      case ENDED -> new Progress(Step.NOTHING, acknowledged, committee.totalPower());
    };
  }

  @Override
  public boolean isEnded() {
    return phase == Phase.ENDED;
  }

  /** How many answers didn't verify or made no sense. */
  public int invalidAnswers() {
    int sum = 0;
    for (Peer peer : peers) {
      sum += peer.invalidAnswers;
    }
    return sum;
  }

  @Override
  public boolean isDelivered(int authority) {
    return peers[authority].isAcknowledged;
  }

  private PaymentTimes times(long nowMicros) {
    return new PaymentTimes(startedMicros, certifiedMicros, nowMicros);
  }

  private Certificate certificate() {
    if (certificate == null) {
      throw new IllegalStateException("no certificate in phase " + phase);
    }
    return certificate;
  }

  private final class CourierOutbox implements Courier.Outbox {
    @Override
    public void send(int authority, ConfirmationRequest request) {
      effects.add(new Effect.Send(authority, request, peers[authority].overStream));
    }

    @Override
    public boolean goOverStream(int authority) {
      return peers[authority].goOverStream();
    }
  }
}
