package io.meshpay.site.witness;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.site.witness.WitnessGroup.Member;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds a route to the leading witness, and keeps it while it works. A silent witness may be dead,
 * or only cut off from this machine, so the next one is asked to relay the request to it. That one
 * declines unless it still hears its leader. The simulator runs this class too. Thread-safe.
 */
public final class LeaderSearch {
  /** A new leader is usually elected sooner, and a web node waits eight seconds for the gateway. */
  private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(6);

  private static final long PAUSE_MILLIS = 100;

  /** The witness to ask, and the leader to which it relays the request, if any. */
  public record Route(Member witness, @Nullable Member relayTo) {}

  /** Sends a request once. */
  @FunctionalInterface
  public interface Attempt<T> {
    T send(Route route) throws IOException;
  }

  /** A witness's answer that it cannot serve a request, with its leader if it knows one. */
  public static final class DeclinedException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable Member leader;

    public DeclinedException(String reason, @Nullable Member leader) {
      super(reason);
      this.leader = leader;
    }
  }

  private final List<Member> members;
  private final Waiting waiting;
  private final LongSupplier nanoClock;
  private volatile Route preferred;

  public LeaderSearch(List<Member> members, Waiting waiting, LongSupplier nanoClock) {
    this.members = members;
    this.waiting = waiting;
    this.nanoClock = nanoClock;
    preferred = new Route(members.getFirst(), null);
  }

  /** Ends any relaying, because the leader has answered this machine. */
  void onLeaderReached(Member leader) {
    preferred = new Route(leader, null);
  }

  /** Returns the leader's reply to a request that can be repeated. */
  public <T> T ask(Attempt<T> attempt) throws IOException {
    long endNanos = nanoClock.getAsLong() + SEARCH_NANOS_MAX;
    Map<String, String> failures = new TreeMap<>();
    Set<Member> silent = new HashSet<>();
    for (Route route = preferred; nanoClock.getAsLong() - endNanos < 0; preferred = route) {
      Member witness = route.witness();
      try {
        return attempt.send(route);
      } catch (DeclinedException e) {
        failures.put(witness.machine(), String.valueOf(e.getMessage()));
        silent.remove(witness);
        Member named = e.leader == null ? witness : e.leader;
        Route referred =
            silent.contains(named) ? new Route(witness, named) : new Route(named, null);
        route =
            referred.equals(route) ? new Route(pauseAndPickNext(witness, silent), null) : referred;
      } catch (IOException e) {
        failures.put(witness.machine(), "does not answer");
        silent.add(witness);
        route = new Route(pauseAndPickNext(witness, silent), witness);
      }
    }
    throw new LogUnavailableException(
        "%d of the %d authority machines must run and reach each other (%s)"
            .formatted(
                members.size() / 2 + 1,
                members.size(),
                failures.entrySet().stream()
                    .map(each -> each.getKey() + " " + each.getValue())
                    .collect(Collectors.joining("; "))));
  }

  private Member pauseAndPickNext(Member last, Set<Member> silent) throws InterruptedIOException {
    try {
      waiting.await(new CompletableFuture<>(), PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the process is stopping");
    }
    if (members.stream().allMatch(each -> each.equals(last) || silent.contains(each))) {
      silent.clear();
    }
    Member next = last;
    do {
      next = members.get((members.indexOf(next) + 1) % members.size());
    } while (silent.contains(next));
    return next;
  }
}
