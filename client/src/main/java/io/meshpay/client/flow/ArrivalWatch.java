package io.meshpay.client.flow;

import io.meshpay.client.flow.Progress.Step;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Long-polls all authorities for incoming payments to an account, and signals when to fetch the
 * account's history. Each authority responds as soon as it sees a payment, so the client need not
 * poll rapidly and an unresponsive authority causes no delay.
 *
 * <p>A notification is not proof of payment, and an authority may withhold it, so the flow also
 * triggers a periodic fallback poll. That poll is infrequent while the authorities that accept the
 * long poll have enough voting power to include an honest one. Otherwise it is frequent, for
 * example when the authorities run an older version.
 *
 * <p>The flow runs until it is cancelled.
 */
public final class ArrivalWatch implements Flow {
  /** The long-poll timeout at the authority. */
  static final int WAIT_MILLIS = 30_000;

  /** The minimum interval between requests to one authority, whatever it responds. */
  static final long REQUEST_INTERVAL_MIN_MICROS = TimeUnit.MILLISECONDS.toMicros(250);

  /** The fallback poll intervals with and without working long polls. */
  static final long SLOW_POLL_MICROS = TimeUnit.SECONDS.toMicros(10);

  static final long FAST_POLL_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

  private final Committee committee;
  private final FlowSettings settings;
  private final long firstRequestId;
  private final PublicKey account;
  private final List<WatchedAuthority> authorities = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();
  private long nextPollMicros = NEVER;
  private boolean isRestarted;

  /** The long-poll state of one authority. */
  private static final class WatchedAuthority extends AuthorityRetryState {
    /** Incremented for each request, so that a late response is not mistaken for the next one. */
    int request;

    /** The journal position from which payments are reported; 0 for future payments only. */
    long firstPosition;

    long sentAtMicros;

    /** Whether the authority rejected the most recent request that it responded to. */
    boolean isRefusing;

    WatchedAuthority(int authority) {
      super(authority);
    }
  }

  /**
   * Creates a watch.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   */
  public ArrivalWatch(
      Committee committee, FlowSettings settings, long firstRequestId, PublicKey account) {
    this.committee = committee;
    this.settings = settings;
    this.firstRequestId = firstRequestId;
    this.account = account;
    for (int authority = 0; authority < committee.members().size(); authority++) {
      authorities.add(new WatchedAuthority(authority));
    }
  }

  @Override
  public List<Effect> start(long nowMicros) {
    authorities.forEach(watched -> sendRequest(watched, nowMicros));
    nextPollMicros = isRestarted ? nowMicros : nowMicros + pollIntervalMicros();
    return Effect.take(effects);
  }

  /** The new watch polls at once, because a payment may have arrived during the change. */
  @Override
  public Flow restart(NextEpoch next) {
    ArrivalWatch watch =
        new ArrivalWatch(next.committee(), settings, next.firstRequestId(), account);
    watch.isRestarted = true;
    return watch;
  }

  /** Sends the long poll, always over TCP, because a datagram never gets a deferred response. */
  private void sendRequest(WatchedAuthority watched, long nowMicros) {
    ArrivalRequest request =
        new ArrivalRequest(requestId(watched), account, watched.firstPosition, WAIT_MILLIS);
    effects.add(new Effect.Send(watched.authority, request, true, watched.isAwaitingResponse));
    watched.isAwaitingResponse = true;
    watched.sentAtMicros = nowMicros;
    watched.sendAtMicros =
        nowMicros + TimeUnit.MILLISECONDS.toMicros(WAIT_MILLIS) + settings.retryMaxMicros();
  }

  private long requestId(WatchedAuthority watched) {
    return firstRequestId + watched.request % REQUEST_IDS;
  }

  @Override
  public List<Effect> onMessage(int authority, Message.Response message, long nowMicros) {
    WatchedAuthority watched = authorities.get(authority);
    if (message.requestId() != requestId(watched) || !watched.isAwaitingResponse) {
      return List.of();
    }
    watched.isAwaitingResponse = false;
    watched.request++;
    switch (message) {
      case ArrivalResponse response -> onArrivalResponse(watched, response, nowMicros);
      case ErrorMessage error -> onRefused(watched, error.code(), nowMicros);
      default -> onRefused(watched, ErrorCode.UNSUPPORTED, nowMicros);
    }
    return Effect.take(effects);
  }

  private void onArrivalResponse(
      WatchedAuthority watched, ArrivalResponse response, long nowMicros) {
    watched.isRefusing = false;
    watched.attempt = 0;
    watched.firstPosition = response.nextPosition();
    watched.sendAtMicros = Math.max(nowMicros, watched.sentAtMicros + REQUEST_INTERVAL_MIN_MICROS);
    if (response.hasArrived()) {
      effects.add(new Effect.ReportArrival(watched.authority));
    }
    if (watched.sendAtMicros == nowMicros) {
      sendRequest(watched, nowMicros);
    }
  }

  private void onRefused(WatchedAuthority watched, ErrorCode code, long nowMicros) {
    watched.isRefusing = true;
    boolean isUnknown = code == ErrorCode.UNSUPPORTED || code == ErrorCode.MALFORMED;
    watched.sendAtMicros =
        isUnknown
            ? NEVER
            : nowMicros
                + Backoff.doubled(
                    Math.max(REQUEST_INTERVAL_MIN_MICROS, settings.pauseMicros()),
                    settings.retryMaxMicros(),
                    watched.attempt++);
    nextPollMicros = Math.min(nextPollMicros, nowMicros + pollIntervalMicros());
  }

  private long pollIntervalMicros() {
    long power = committee.power(i -> !authorities.get(i).isRefusing);
    return power > committee.faultyMax() ? SLOW_POLL_MICROS : FAST_POLL_MICROS;
  }

  @Override
  public List<Effect> onTime(long nowMicros) {
    if (nowMicros >= nextPollMicros) {
      reportPoll(nowMicros);
    }
    for (WatchedAuthority watched : authorities) {
      if (watched.sendAtMicros <= nowMicros) {
        sendRequest(watched, nowMicros);
      }
    }
    return Effect.take(effects);
  }

  private void reportPoll(long nowMicros) {
    effects.add(new Effect.ReportArrival(HistoryQuestion.ANY));
    nextPollMicros = nowMicros + pollIntervalMicros();
  }

  /**
   * Repeats the long poll and polls once, because the lost connection may have dropped a
   * notification.
   */
  @Override
  public List<Effect> onReachable(int authority, long nowMicros) {
    WatchedAuthority watched = authorities.get(authority);
    watched.resetAttempts();
    sendRequest(watched, nowMicros);
    reportPoll(nowMicros);
    return Effect.take(effects);
  }

  @Override
  public long wakeAtMicros() {
    long earliest = nextPollMicros;
    for (WatchedAuthority watched : authorities) {
      earliest = Math.min(earliest, watched.sendAtMicros);
    }
    return earliest;
  }

  @Override
  public long firstRequestId() {
    return firstRequestId;
  }

  /** Reports background delivery, so that closing the client does not wait for this flow. */
  @Override
  public Progress progress() {
    return new Progress(Step.DELIVERY, 0, 0);
  }

  @Override
  public boolean isEnded() {
    return false;
  }
}
