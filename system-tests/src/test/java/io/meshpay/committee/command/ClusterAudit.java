package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Audits the stopped machines of a cluster that has been through committee changes. */
final class ClusterAudit {
  private final Path committee;
  private final Path scratch;
  private final List<Path> data = new ArrayList<>();

  /** Takes a backup of the first machine, and uses it in place of that machine's data. */
  ClusterAudit(List<Server> machines, Path committee, Path scratch) throws Exception {
    this.committee = committee;
    this.scratch = scratch;
    data.add(scratch.resolve("backup"));
    machines.getFirst().expect(0, "authority backup", "--to", data.getFirst());
    for (Server machine : machines.subList(1, machines.size())) {
      data.add(machine.settings().data());
    }
  }

  private String audit(String command, List<Path> folders, String... options) {
    List<String> sources = folders.stream().map(folder -> "--data=" + folder).toList();
    return Commands.expect(0, "audit " + command, "--committee=" + committee, sources, options)
        .out();
  }

  /** Returns each epoch's shard count and ending, such as "2 equal". */
  List<String> endings(Path genesis) {
    String given = "--genesis=" + genesis;
    // A replica that is behind must not be reported as a violation.
    data.forEach(machine -> audit("verify", List.of(machine), given));
    return JsonMapper.shared()
        .readTree(audit("verify", data, given, "--json"))
        .path("epochs")
        .valueStream()
        .map(
            epoch -> epoch.path("shardCount").asString("1") + " " + epoch.path("ending").asString())
        .toList();
  }

  /** Proves a payment of an ended, sharded epoch against the following opening. */
  void assertProvable(long epoch) throws IOException {
    JsonNode payment =
        JsonMapper.shared()
            .readTree(
                audit("export", data, "--format=jsonl", "--epoch=" + epoch)
                    .lines()
                    .toList()
                    .getLast());
    String shard = payment.path("shard").asString();
    var _ =
        audit("verify", List.of(data.getLast().resolve("epochs/" + epoch + "/shards/" + shard)));
    String opening = "--opening=" + data.getFirst().resolve("epochs/" + (epoch + 1) + "/opening");
    String proof =
        audit(
            "prove",
            data,
            opening,
            "--shard=" + shard,
            "--position=" + payment.path("position").asString());
    Path file = scratch.resolve("proof.json");
    List<String> verify = List.of("--proof=" + file, opening, "--committee=" + committee);
    Files.writeString(file, proof);
    assertTrue(
        Commands.expect(0, "audit verify-proof", verify)
            .out()
            .contains(payment.path("orderId").asString()));
    // The opening commits to the heads of all shards.
    String altered = proof.replaceFirst("(\"shardHeads\":\\[\\{\"treeSize\":\")", "$1" + "9");
    assertNotEquals(proof, altered);
    Files.writeString(file, altered);
    Commands.expect(1, "audit verify-proof", verify);
  }
}
