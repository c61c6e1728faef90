package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.load.machine.ProcessUsage;
import io.meshpay.load.machine.PrometheusScrape;
import io.meshpay.load.report.ClusterCost.MachineCost;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class ClusterCostTest {
  /** A machine with a replica of shards 0 and 1, which leads at most one of them. */
  private static MachineCost machine(String name, long cpuMicros, int led) {
    StringBuilder after = new StringBuilder();
    for (int shard = 0; shard < 2; shard++) {
      boolean leads = shard == led;
      after.append(
          """
          meshpay_cluster_replica_role{role="leader",shard="K"} %d
          meshpay_batches_total{shard="K"} 10
          meshpay_batched_messages_total{shard="K"} %d
          meshpay_step_seconds_bucket{shard="K",step="journal",le="+Inf"} 10
          """
              .formatted(leads ? 1 : 0, leads ? 400 : 10)
              .replace("K", Integer.toString(shard)));
    }
    return new MachineCost(
        name,
        new ProcessCost(new ProcessUsage(cpuMicros, cpuMicros / 50, 0, 0, 0), 0, 0, 0),
        PrometheusScrape.parse(""),
        PrometheusScrape.parse(after.toString()));
  }

  @Test
  void separatesLeadersFromFollowers() {
    ClusterCost cluster =
        new ClusterCost(
            List.of(machine("a", 3000, 0), machine("b", 2000, 1), machine("c", 500, -1)));
    ObjectNode json = JsonMapper.shared().createObjectNode();
    cluster.writeJson(json, 100);
    assertEquals(55, json.at("/cpuMicrosPerPayment/total").asDouble());
    assertEquals(50, json.at("/cpuMicrosPerPayment/leaders").asDouble());
    assertEquals(5, json.at("/machines/c/cpuMicrosPerPayment").asDouble());
    assertEquals(40, json.path("meanBatchMessages").asDouble());
    assertEquals(
        20, PipelineStepTiming.between(cluster.before(), cluster.after()).getFirst().batches());
  }
}
