package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Follows one critical alert through its stages: inactive before the fault, firing during it, and
 * ended after the remedy. A test gets it through {@link Proves}.
 *
 * <p>Each stage is judged on samples that were scraped after a garbage collection in every started
 * server, because Micrometer holds the subjects of its gauges weakly.
 */
final class AlertProof {
  private enum Stage {
    NEW,
    INACTIVE,
    FIRING,
    ENDED
  }

  private record Subject(TestPrometheus prometheus, TestSite site) {}

  private final String name;
  private Stage stage = Stage.NEW;
  private @Nullable Subject subject;
  private String labels = "";

  AlertProof(String name) {
    this.name = name;
  }

  /** Waits until the alert is neither pending nor firing. */
  void awaitInactive(TestPrometheus prometheus, TestSite site) throws Exception {
    subject = new Subject(prometheus, site);
    advance(Stage.NEW, Stage.INACTIVE).await(series(""), JsonNode::isEmpty);
  }

  /**
   * Waits until the alert fires with these labels, and with no others.
   *
   * @param matchers PromQL's label matchers, such as {@code gateway='gateway-1'}
   */
  void awaitFiring(String matchers) throws Exception {
    labels =
        "severity='critical', committee='%s', %s".formatted(TestPrometheus.COMMITTEE, matchers);
    advance(Stage.INACTIVE, Stage.FIRING)
        .await("count(%s) == count(%s)".formatted(firing(labels), firing("")));
  }

  /** Asserts that a step which is no remedy has not ended the alert. */
  void assertStillFiring() throws Exception {
    TestPrometheus prometheus = advance(Stage.FIRING, Stage.FIRING);
    prometheus.awaitEvaluation(); // This outlasts keep_firing_for.
    assertFalse(prometheus.query(firing(labels)).isEmpty(), name + " has ended too early");
  }

  /** Waits until the alert that has fired is neither pending nor firing. */
  void awaitEnd() throws Exception {
    advance(Stage.FIRING, Stage.ENDED).await(series(labels), JsonNode::isEmpty);
  }

  boolean isComplete() {
    return stage == Stage.ENDED;
  }

  /** An alert that is absent proves nothing unless the servers are scraped. */
  private TestPrometheus advance(Stage from, Stage to) throws Exception {
    assertEquals(from, stage, name);
    stage = to;
    TestSite site = Objects.requireNonNull(subject).site();
    TestPrometheus prometheus = subject.prometheus();
    site.collectGarbage();
    String started =
        site.servers().stream()
            .filter(Server::isStarted)
            .map(each -> each.statusOrigin().getAuthority())
            .collect(Collectors.joining("|"));
    prometheus.await("min(up{instance=~'%s'}) == 1".formatted(started));
    prometheus.awaitEvaluation();
    return prometheus;
  }

  private String firing(String matchers) {
    return series("alertstate='firing', " + matchers);
  }

  private String series(String matchers) {
    return "ALERTS{alertname='%s', %s}".formatted(name, matchers);
  }

  @Override
  public String toString() {
    return name;
  }
}
