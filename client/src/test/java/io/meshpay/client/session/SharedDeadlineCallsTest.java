package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.QueryListener;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SharedDeadlineCallsTest {
  private static final QueryOutcome OUTCOME = new QueryOutcome.NoQuorum(0, 3, List.of());

  @Test
  void aLateEventLoopStillDeliversItsOutcome() throws IOException {
    assertEquals(OUTCOME, queryEndingAfter(Duration.ofSeconds(20)));
  }

  @Test
  void aDeadEventLoopIsReported() {
    IOException failure =
        assertThrows(IOException.class, () -> queryEndingAfter(Duration.ofMinutes(1)));
    assertEquals(
        "the client's event loop does not respond; restart the program", failure.getMessage());
  }

  /** Runs a query with a deadline of three seconds, in virtual time. */
  private static QueryOutcome queryEndingAfter(Duration delay) throws IOException {
    List<QueryListener> listeners = new ArrayList<>();
    CommitteeFlows flows =
        (CommitteeFlows)
            Proxy.newProxyInstance(
                CommitteeFlows.class.getClassLoader(),
                new Class<?>[] {CommitteeFlows.class},
                (_, _, arguments) -> listeners.add((QueryListener) arguments[2]));
    AtomicLong nowMillis = new AtomicLong();
    Waiting waiting =
        (_, millisMax) -> {
          if (nowMillis.addAndGet(millisMax) >= delay.toMillis()) {
            listeners.getFirst().onOutcome(OUTCOME);
          }
        };
    return new SharedDeadlineCalls(
            flows,
            FlowSettings.DEFAULT.withDeadlineMicros(3_000_000),
            () -> nowMillis.get() * 1000,
            waiting,
            ClientCalls.ProgressDisplay.NONE)
        .query(TestCommittee.key(1).publicKey());
  }
}
