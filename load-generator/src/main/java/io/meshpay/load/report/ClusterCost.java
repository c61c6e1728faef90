package io.meshpay.load.report;

import io.meshpay.load.machine.PrometheusScrape;
import java.util.Formatter;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * The resources that the machines of one cluster used during a load test.
 *
 * @param meanBatchMessages the mean number of messages in the leaders' group commits
 * @param leaderChanges the most changes of leader that one machine saw; if there were any, the
 *     leaders' figures include time as followers
 */
public record ClusterCost(
    List<MachineCost> machines, double meanBatchMessages, long leaderChanges) {
  private static final String ROLE = "meshpay_cluster_replica_role{";
  private static final String LEADER_CHANGES = "meshpay_cluster_leader_changes_total";
  private static final Pattern SHARD = Pattern.compile("[{,]shard=\"([0-9]+)\"");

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

    /** Returns the increase of a counter over the shards that the machine led. */
    private double growthAsLeader(String counter) {
      Set<String> led = shardsLed();
      return after.series().entrySet().stream()
          .filter(each -> each.getKey().startsWith(counter + "{"))
          .filter(each -> led.contains(shardOf(each.getKey())))
          .mapToDouble(each -> each.getValue() - before.series().getOrDefault(each.getKey(), 0.0))
          .sum();
    }
  }

  public static ClusterCost of(List<MachineCost> machines) {
    double messages = 0;
    double batches = 0;
    double changes = 0;
    for (MachineCost machine : machines) {
      messages += machine.growthAsLeader(LoadCost.BATCHED_MESSAGES);
      batches += machine.growthAsLeader(LoadCost.BATCHES);
      changes = Math.max(changes, machine.after().growth(LEADER_CHANGES, machine.before()));
    }
    return new ClusterCost(List.copyOf(machines), messages / Math.max(1, batches), (long) changes);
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
    text.format("             mean batch of the leaders: %.1f messages%n", meanBatchMessages);
    if (leaderChanges > 0) {
      text.format("             leader changes during the measurement: %d%n", leaderChanges);
    }
  }

  void writeJson(ObjectNode node, long payments) {
    node.putObject("cpuMicrosPerPayment")
        .put("total", LoadJson.rounded(total().cpuMicrosPerPayment(payments)))
        .put("leaders", LoadJson.rounded(leaders().cpuMicrosPerPayment(payments)));
    node.put("meanBatchMessages", LoadJson.rounded(meanBatchMessages));
    node.put("leaderChanges", leaderChanges);
    ObjectNode each = node.putObject("machines");
    for (MachineCost machine : machines) {
      each.putObject(machine.name())
          .put(
              "cpuMicrosPerPayment", LoadJson.rounded(machine.cost().cpuMicrosPerPayment(payments)))
          .put("shardsLed", machine.shardsLed().size());
    }
  }
}
