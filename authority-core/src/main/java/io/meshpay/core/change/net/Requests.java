package io.meshpay.core.change.net;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Query;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.Message;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Matches responses to requests, retransmits, and runs timers. A response counts only if it comes
 * from the peer that was asked. The callers' windows bound the number of open requests.
 */
public final class Requests {
  private static final long RETRANSMIT_MICROS_MIN = 200_000;
  private static final long RETRANSMIT_MICROS_MAX = 2_000_000;

  /** How long a request that is not retransmitted waits for its response. */
  private static final long EXPIRY_MICROS = 10_000_000;

  private record Timer(long dueMicros, long number, Scope scope, Runnable task) {}

  /**
   * An open request.
   *
   * @param handler returns whether the response ends the request
   */
  private record Call(AuthorityMember peer, Scope scope, Predicate<Message.Response> handler) {}

  private final AuthoritySender sender;
  private final LongSupplier microClock;
  private final Scope always = new Scope();
  private final Map<Long, Call> calls = new HashMap<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(
          Comparator.comparingLong(Timer::dueMicros).thenComparingLong(Timer::number));
  private long lastRequestId;
  private long lastTimerNumber;

  public Requests(AuthoritySender sender, LongSupplier microClock) {
    this.sender = sender;
    this.microClock = microClock;
    // A late response to an earlier instance on the same connection must not match.
    lastRequestId = (microClock.getAsLong() << 10) & (Long.MAX_VALUE >> 1);
  }

  public long nowMicros() {
    return microClock.getAsLong();
  }

  /** Sends a query until it gets a well-formed answer. */
  public void query(Scope scope, AuthorityMember peer, Query query, Consumer<Answer> onAnswer) {
    query(scope, peer, query, onAnswer, () -> {});
  }

  /**
   * Sends a query until it gets a well-formed answer.
   *
   * @param onError called for each other response
   */
  public void query(
      Scope scope, AuthorityMember peer, Query query, Consumer<Answer> onAnswer, Runnable onError) {
    byte[] payload = query.toBytes();
    call(
        scope,
        peer,
        id -> new ChangeRequest(id, payload),
        response -> {
          Answer answer = answerOf(response);
          if (answer == null) {
            onError.run();
            return false;
          }
          onAnswer.accept(answer);
          return true;
        });
  }

  private static @Nullable Answer answerOf(Message.Response response) {
    try {
      return response instanceof ChangeResponse change ? Answer.parse(change.payload()) : null;
    } catch (InvalidChangeException malformed) {
      return null;
    }
  }

  /** Sends a request until the handler returns true for a response. */
  public void call(
      Scope scope,
      AuthorityMember peer,
      LongFunction<Message.Request> request,
      Predicate<Message.Response> handler) {
    long id = ++lastRequestId;
    calls.put(id, new Call(peer, scope, handler));
    transmit(request.apply(id), RETRANSMIT_MICROS_MIN);
  }

  private void transmit(Message.Request request, long waitMicros) {
    Call call = calls.get(request.requestId());
    if (call == null || !call.scope.isActive()) {
      calls.remove(request.requestId());
      return;
    }
    long nextWaitMicros = Math.min(2 * waitMicros, RETRANSMIT_MICROS_MAX);
    after(always, waitMicros, () -> transmit(request, nextWaitMicros));
    sender.send(call.peer, request);
  }

  /** Sends a query once, for callers that poll. */
  public void queryOnce(AuthorityMember peer, Query query, Consumer<Answer> onAnswer) {
    once(
        peer,
        id -> new ChangeRequest(id, query.toBytes()),
        response -> {
          Answer answer = answerOf(response);
          if (answer != null) {
            onAnswer.accept(answer);
          }
        });
  }

  /** Sends a request once, for callers that poll. */
  public void once(
      AuthorityMember peer,
      LongFunction<Message.Request> request,
      Consumer<Message.Response> onResponse) {
    long id = ++lastRequestId;
    calls.put(
        id,
        new Call(
            peer,
            always,
            response -> {
              onResponse.accept(response);
              return true;
            }));
    after(always, EXPIRY_MICROS, () -> calls.remove(id));
    sender.send(peer, request.apply(id));
  }

  /** Runs a task after a delay, unless its scope has ended. */
  public void after(Scope scope, long delayMicros, Runnable task) {
    timers.add(new Timer(nowMicros() + delayMicros, ++lastTimerNumber, scope, task));
  }

  public void onResponse(AuthorityMember from, Message.Response response) {
    Call call = calls.get(response.requestId());
    if (call != null
        && call.peer.equals(from)
        && (!call.scope.isActive() || call.handler.test(response))) {
      calls.remove(response.requestId());
    }
  }

  /** Runs the timers that are due, and returns when the next one is. */
  public long tick() {
    long now = nowMicros();
    for (Timer next = timers.peek(); next != null; next = timers.peek()) {
      if (next.dueMicros > now) {
        return next.dueMicros;
      }
      timers.remove();
      if (next.scope.isActive()) {
        next.task.run();
      }
    }
    return Long.MAX_VALUE;
  }
}
