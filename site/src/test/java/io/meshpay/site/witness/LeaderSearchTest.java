package io.meshpay.site.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.site.witness.LeaderSearch.DeclinedException;
import io.meshpay.site.witness.LeaderSearch.Route;
import io.meshpay.site.witness.WitnessGroup.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every broken path to every leader, in virtual time. */
final class LeaderSearchTest {
  private static final InetSocketAddress UNUSED = new InetSocketAddress(0);
  private static final List<Member> MEMBERS =
      IntStream.range(0, 4).mapToObj(i -> new Member("m" + i, UNUSED, UNUSED)).toList();

  private long nowMillis;
  private long timeoutMillis = 2_000;
  private final LeaderSearch search =
      new LeaderSearch(
          MEMBERS,
          (_, millis) -> nowMillis += millis,
          () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

  /** Witnesses other than the relays behave as those of release 1.1.0. */
  private Route ask(Member leader, List<Member> cut, List<Member> relays) throws IOException {
    return search.ask(route -> {
      if (cut.contains(route.witness())) {
        nowMillis += timeoutMillis;
        throw new IOException("no answer");
      }
      if (route.equals(new Route(leader, null))
          || (leader.equals(route.relayTo()) && relays.contains(route.witness()))) {
        return route;
      }
      throw new DeclinedException("does not lead", leader);
    });
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 2_000})
  void brokenPathCostsOneTimeoutIfAnyOtherWitnessRelays(long timeout) throws IOException {
    timeoutMillis = timeout;
    for (Member leader : MEMBERS) {
      for (Member cut : MEMBERS) {
        for (Member relay : MEMBERS.stream().filter(each -> !each.equals(cut)).toList()) {
          search.onLeaderReached(cut);
          nowMillis = 0;
          assertEquals(
              ask(leader, List.of(cut), List.of(relay)), ask(leader, List.of(cut), List.of(relay)));
          assertTrue(nowMillis <= timeout + 300, nowMillis + " ms");
        }
      }
    }
  }

  @Test
  void relaysPastAWitnessThatIsDown() throws IOException {
    assertEquals(
        new Route(MEMBERS.get(2), MEMBERS.getFirst()),
        ask(MEMBERS.getFirst(), MEMBERS.subList(0, 2), MEMBERS));
  }

  @Test
  void withoutRelaysTheLeaderIsFoundOnceItsPathWorks() throws IOException {
    Member leader = MEMBERS.getFirst();
    assertThrows(LogUnavailableException.class, () -> ask(leader, List.of(leader), List.of()));
    assertEquals(new Route(leader, null), ask(leader, List.of(), List.of()));
  }
}
