package io.meshpay.client.flow;

import io.meshpay.client.flow.Progress.Step;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches part of an account's history from one authority, page by page. The first page is
 * requested from all authorities, and the first to respond validly serves the rest. Positions are
 * specific to one authority, so pages from several cannot be combined.
 *
 * <p>An invalid response marks its authority as faulty: its pages are discarded, and the query
 * restarts with the other authorities. The query also restarts if the authority rejects a request
 * or stops responding. In that case the pages already received are kept, because they are valid and
 * a later query can continue from them. They become the result unless another authority returns
 * more before the deadline.
 */
public final class HistoryQuery implements Flow {
  private static final int NONE = -1;

  private final Committee committee;
  private final AnswerCheck check;
  private final FlowSettings settings;
  private final long firstRequestId;
  private final HistoryQuestion query;
  private final List<Source> peers = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();

  private HistoryPageAccumulator part;
  private int chosen = NONE;

  /** The longest partial result from an authority that then failed, and that authority. */
  private @Nullable HistoryPageAccumulator bestPartial;

  private int bestPartialAuthority = NONE;
  private int page;
  private long deadlineMicros = NEVER;
  private long silentAtMicros = NEVER;
  private boolean isEnded;

  /** The query's state for one authority. */
  private static final class Source extends AuthorityRetryState {
    /** Whether the authority is excluded from the query. */
    boolean hasFailed;

    Source(int authority) {
      super(authority);
    }
  }

  /**
   * Creates a query.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param query must name an authority of the committee, or any
   */
  public HistoryQuery(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      HistoryQuestion query) {
    this.committee = committee;
    this.check = check;
    this.settings = settings;
    this.firstRequestId = firstRequestId;
    this.query = query;
    part = new HistoryPageAccumulator(committee, query, check);
    for (int authority = 0; authority < committee.members().size(); authority++) {
      if (query.authority() == HistoryQuestion.ANY || query.authority() == authority) {
        peers.add(new Source(authority));
      }
    }
    // After a change, the index may be that of a member that has left; the query then has no
    // answer.
    if (peers.isEmpty() && committee.epoch() == committee.genesisEpoch()) {
      throw new IllegalArgumentException(
          "the committee has no authority with index " + query.authority());
    }
  }

  @Override
  public List<Effect> start(long nowMicros) {
    deadlineMicros = nowMicros + settings.deadlineMicros();
    sendToAll(nowMicros);
    if (peers.isEmpty()) {
      conclude();
    }
    return Effect.take(effects);
  }

  /** Positions stay valid at the same member, which may have another index now. */
  @Override
  public Flow restart(NextEpoch next) {
    int authority = query.authority();
    if (authority != HistoryQuestion.ANY) {
      List<String> names = next.committee().members().stream().map(AuthorityMember::name).toList();
      int moved = names.indexOf(committee.members().get(authority).name());
      int fallback = query.beforePosition() == 0 ? HistoryQuestion.ANY : names.size();
      authority = moved >= 0 ? moved : fallback;
    }
    return new HistoryQuery(
        next.committee(),
        next.check(),
        next.until(settings, deadlineMicros),
        next.firstRequestId(),
        new HistoryQuestion(
            query.account(),
            query.roles(),
            authority,
            query.beforePosition(),
            query.paymentsMax()));
  }

  @Override
  public List<Effect> onMessage(int authority, Message.Response message, long nowMicros) {
    Source peer = asked(authority);
    if (isEnded || peer == null || message.requestId() != requestId()) {
      return List.of();
    }
    peer.isAwaitingResponse = false;
    switch (message) {
      case HistoryResponse response when LaterEpoch.isShownBy(response, committee) ->
          onRefused(peer, ErrorCode.WRONG_EPOCH, nowMicros);
      case HistoryResponse response -> onPage(peer, response, nowMicros);
      case ErrorMessage error -> onRefused(peer, error.code(), nowMicros);
      default -> onInvalid(peer, nowMicros);
    }
    return Effect.take(effects);
  }

  private void onPage(Source peer, HistoryResponse response, long nowMicros) {
    if (!part.add(response)) {
      onInvalid(peer, nowMicros);
      return;
    }
    chosen = peer.authority;
    if (part.isComplete()) {
      conclude();
      return;
    }
    page++;
    peer.attempt = 0;
    silentAtMicros = nowMicros + settings.retryMaxMicros();
    sendRequest(peer, nowMicros);
  }

  private void onInvalid(Source peer, long nowMicros) {
    peer.countInvalidResponse();
    peer.lastRefusal = null;
    part = new HistoryPageAccumulator(committee, query, check);
    fail(peer, nowMicros);
  }

  private void onRefused(Source peer, ErrorCode code, long nowMicros) {
    peer.lastRefusal = code;
    if (code == ErrorCode.MESSAGE_TOO_LARGE && !peer.overStream) {
      peer.overStream = true;
      sendRequest(peer, nowMicros);
    } else if (code == ErrorCode.OVERLOADED || code == ErrorCode.MESSAGE_TOO_LARGE) {
      // MESSAGE_TOO_LARGE here is the response to a duplicate datagram, after the switch to TCP.
      peer.pause(settings, nowMicros);
    } else if (code == ErrorCode.WRONG_EPOCH || code == ErrorCode.NOT_VOTING) {
      peer.pause(settings, nowMicros); // The committee is changing.
    } else {
      fail(peer, nowMicros);
    }
  }

  /** Excludes an authority, and restarts the query with the others if it was the chosen one. */
  private void fail(Source peer, long nowMicros) {
    boolean wasChosen = chosen == peer.authority;
    peer.hasFailed = true;
    chosen = NONE;
    if (exceedsBestPartial()) {
      bestPartial = part;
      bestPartialAuthority = peer.authority;
    }
    part = new HistoryPageAccumulator(committee, query, check);
    if (peers.stream().allMatch(each -> each.hasFailed)) {
      conclude();
    } else if (wasChosen) {
      page++;
      silentAtMicros = NEVER;
      sendToAll(nowMicros);
    }
  }

  @Override
  public List<Effect> onTime(long nowMicros) {
    if (!isEnded && nowMicros >= deadlineMicros) {
      conclude();
    }
    if (!isEnded && nowMicros >= silentAtMicros) {
      silentAtMicros = NEVER;
      Source silent = asked(chosen);
      if (silent != null && peers.stream().anyMatch(peer -> peer != silent && !peer.hasFailed)) {
        fail(silent, nowMicros);
      }
    }
    for (Source peer : peers) {
      if (!isEnded && isAsked(peer) && peer.sendAtMicros <= nowMicros) {
        sendRequest(peer, nowMicros);
      }
    }
    return Effect.take(effects);
  }

  @Override
  public List<Effect> onReachable(int authority, long nowMicros) {
    Source peer = asked(authority);
    if (!isEnded && peer != null) {
      peer.resetAttempts();
      sendRequest(peer, nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public long wakeAtMicros() {
    if (isEnded) {
      return NEVER;
    }
    long earliest = Math.min(deadlineMicros, silentAtMicros);
    for (Source peer : peers) {
      if (isAsked(peer)) {
        earliest = Math.min(earliest, peer.sendAtMicros);
      }
    }
    return earliest;
  }

  @Override
  public long firstRequestId() {
    return firstRequestId;
  }

  @Override
  public Progress progress() {
    return new Progress(
        isEnded ? Step.NOTHING : Step.HISTORY, part.payments().size(), query.paymentsMax());
  }

  @Override
  public boolean isEnded() {
    return isEnded;
  }

  /** Returns the authority's state if a response is expected from it, or null otherwise. */
  private @Nullable Source asked(int authority) {
    for (Source peer : peers) {
      if (peer.authority == authority && isAsked(peer)) {
        return peer;
      }
    }
    return null;
  }

  private boolean isAsked(Source peer) {
    return !peer.hasFailed && (chosen == NONE || chosen == peer.authority);
  }

  /**
   * Returns a distinct id for each page, so that a late response is not mistaken for the next page.
   */
  private long requestId() {
    return firstRequestId + page % REQUEST_IDS;
  }

  private void sendToAll(long nowMicros) {
    for (Source peer : peers) {
      if (isAsked(peer)) {
        peer.resetAttempts();
        sendRequest(peer, nowMicros);
      }
    }
  }

  private void sendRequest(Source peer, long nowMicros) {
    HistoryRequest request =
        new HistoryRequest(
            requestId(), query.account(), query.roles(), part.beforePosition(), part.remaining());
    effects.add(new Effect.Send(peer.authority, request, peer.overStream, peer.isAwaitingResponse));
    peer.onRequestSent(settings, nowMicros);
  }

  private boolean exceedsBestPartial() {
    return part.payments().size() > (bestPartial == null ? 0 : bestPartial.payments().size());
  }

  private void conclude() {
    isEnded = true;
    effects.add(new Effect.ReportHistory(outcome()));
  }

  private HistoryOutcome outcome() {
    HistoryPageAccumulator given = chosen == NONE ? null : part;
    if (bestPartial != null && !exceedsBestPartial() && !(given != null && given.isComplete())) {
      return answered(bestPartialAuthority, bestPartial);
    }
    return given != null
        ? answered(chosen, given)
        : new HistoryOutcome.NoAnswer(peers.stream().map(peer -> peer.answer(false)).toList());
  }

  private HistoryOutcome answered(int authority, HistoryPageAccumulator given) {
    boolean lacksOlder =
        peers.stream()
            .anyMatch(peer ->
                peer.authority == authority && peer.lastRefusal == ErrorCode.HISTORY_UNAVAILABLE);
    return new HistoryOutcome.Answered(
        authority, given.payments(), given.beforePosition(), lacksOlder);
  }
}
