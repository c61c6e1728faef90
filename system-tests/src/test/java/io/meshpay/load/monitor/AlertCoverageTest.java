package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.load.monitor.GrafanaConfigFiles.Rule;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Requires a proof against running servers for every critical alert. The proofs themselves run in
 * {@code .ci/long monitoring}: the table of {@link MonitoringTruthIT}, and the classes named {@code
 * *AlertsIT}.
 */
final class AlertCoverageTest {
  /** The critical alerts whose condition no test can cause, each with the reason. */
  private static final Map<String, String> UNPROVABLE = Map.of();

  @Test
  void everyCriticalAlertIsProvenOrCannotBe() throws IOException {
    Set<String> covered = new TreeSet<>(UNPROVABLE.keySet());
    covered.addAll(new MonitoringTruthIT().provenAlerts());
    tests()
        .flatMap(test -> Stream.of(test.getParameters()))
        .map(parameter -> parameter.getAnnotation(Proves.class))
        .filter(Objects::nonNull)
        .forEach(proves -> covered.add(proves.value()));
    List<String> critical =
        GrafanaConfigFiles.alerts().stream()
            .filter(alert -> alert.field("severity").equals("critical"))
            .map(Rule::name)
            .toList();
    assertEquals(
        new TreeSet<>(critical),
        covered,
        "each critical alert needs a test with @Proves, or a reason in UNPROVABLE");
  }

  /** A server's metrics vanish a minute before it is reported as down; see escalation.yml. */
  @Test
  void everyAlertOfAServerOutlastsItsMetrics() throws IOException {
    List<String> ending =
        GrafanaConfigFiles.alerts().stream()
            .filter(alert -> !alert.field("keep_firing_for").equals("2m"))
            .filter(alert -> !alert.expression().contains("ALERTS{alertname=\"" + alert.name()))
            .filter(alert -> !alert.expression().matches("increase\\(\\w+\\[15m]\\) > 0"))
            .filter(alert -> !alert.query().metrics().equals(Set.of("up")))
            .map(Rule::name)
            .toList();
    assertEquals(List.of(), ending, "these need keep_firing_for: 2m");
  }

  private static Stream<Method> tests() {
    return ReflectionSupport.streamAllClassesInPackage(
            AlertCoverageTest.class.getPackageName(),
            type -> !type.isAnnotationPresent(Disabled.class),
            name -> name.endsWith("AlertsIT"))
        .flatMap(type ->
            AnnotationSupport.findAnnotatedMethods(
                type, Test.class, HierarchyTraversalMode.TOP_DOWN)
                .stream())
        .filter(test -> !test.isAnnotationPresent(Disabled.class));
  }
}
