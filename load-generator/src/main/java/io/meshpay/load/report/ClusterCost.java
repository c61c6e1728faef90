package io.meshpay.load.report;

import io.meshpay.load.machine.PrometheusScrape;
import java.util.Formatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The resources that the machines of one cluster used during a load test. */
public record ClusterCost(List<MachineCost> machines) {
  private static final String ROLE = "meshpay_cluster_replica_role{";
  private static final String LEADER_CHANGES = "meshpay_cluster_leader_changes_total";
  private static final Pattern SHARD = Pattern.compile("(?<=[{,])shard=\"([0-9]+)\",?");

  /**
   * One machine's usage.
   *
   * @param before its metrics at the start of the measurement
   * @param after its metrics at the end
   */
  public record MachineCost(
      String name, ProcessCost cost, PrometheusScrape before, PrometheusScrape after) {
    /** Returns the shards that the machine led at the end. */
    Set<String> shardsLed() {
      return after.series().entrySet().stream()
          .filter(each -> each.getKey().startsWith(ROLE) && each.getValue() > 0)
          .filter(each -> each.getKey().contains("role=\"leader\""))
          .map(each -> shardOf(each.getKey()))
          .collect(Collectors.toSet());
    }

    /** Returns a scrape without the followers' series, and without the shard label. */
    private PrometheusScrape asLeader(PrometheusScrape scrape) {
      Set<String> led = shardsLed();
      Map<String, Double> values = new HashMap<>();
      Map<String, Double> series = new HashMap<>();
      scrape
          .series()
          .forEach((key, value) -> {
            String shard = shardOf(key);
            if (shard.isEmpty() || led.contains(shard)) {
              values.merge(key.replaceFirst("\\{.*", ""), value, Double::sum);
              series.merge(SHARD.matcher(key).replaceFirst(""), value, Double::sum);
            }
          });
      return new PrometheusScrape(values, series);
    }
  }

  /** Returns the leaders' metrics at the start, added up as if one authority had them. */
  public PrometheusScrape before() {
    return PrometheusScrape.sum(
        machines.stream().map(each -> each.asLeader(each.before())).toList());
  }

  /** Returns the same at the end. */
  public PrometheusScrape after() {
    return PrometheusScrape.sum(
        machines.stream().map(each -> each.asLeader(each.after())).toList());
  }

  /** Returns the mean number of messages in the leaders' group commits. */
  double meanBatchMessages() {
    PrometheusScrape from = before();
    PrometheusScrape to = after();
    return to.growth(LoadCost.BATCHED_MESSAGES, from)
        / Math.max(1, to.growth(LoadCost.BATCHES, from));
  }

  /**
   * Returns the most changes of leader that one machine saw. If there were any, the leaders'
   * figures include time as followers.
   */
  long leaderChanges() {
    return machines.stream()
        .mapToLong(each -> (long) each.after().growth(LEADER_CHANGES, each.before()))
        .max()
        .orElse(0);
  }

  private static String shardOf(String series) {
    Matcher shard = SHARD.matcher(series);
    return shard.find() ? shard.group(1) : "";
  }

  /** Returns the usage of all machines together. */
  public ProcessCost total() {
    return ProcessCost.sum(machines.stream().map(MachineCost::cost).toList());
  }

  /** Returns the usage of the machines that lead a shard, including their work as followers. */
  public ProcessCost leaders() {
    return ProcessCost.sum(
        machines.stream()
            .filter(machine -> !machine.shardsLed().isEmpty())
            .map(MachineCost::cost)
            .toList());
  }

  void writeText(Formatter text, long payments) {
    text.format(
        "cluster      µs of CPU per payment: %.1f in total, %.1f on machines that lead%n",
        total().cpuMicrosPerPayment(payments), leaders().cpuMicrosPerPayment(payments));
    for (MachineCost machine : machines) {
      text.format(
          "             %s: %.1f µs, shards led: %d%n",
          machine.name(), machine.cost().cpuMicrosPerPayment(payments), machine.shardsLed().size());
    }
    text.format("             mean batch of the leaders: %.1f messages%n", meanBatchMessages());
    if (leaderChanges() > 0) {
      text.format("             leader changes during the measurement: %d%n", leaderChanges());
    }
  }

  void writeJson(ObjectNode node, long payments) {
    node.putObject("cpuMicrosPerPayment")
        .put("total", LoadJson.rounded(total().cpuMicrosPerPayment(payments)))
        .put("leaders", LoadJson.rounded(leaders().cpuMicrosPerPayment(payments)));
    node.put("meanBatchMessages", LoadJson.rounded(meanBatchMessages()));
    node.put("leaderChanges", leaderChanges());
    ObjectNode each = node.putObject("machines");
    for (MachineCost machine : machines) {
      each.putObject(machine.name())
          .put(
              "cpuMicrosPerPayment", LoadJson.rounded(machine.cost().cpuMicrosPerPayment(payments)))
          .put("shardsLed", machine.shardsLed().size());
    }
  }
}
