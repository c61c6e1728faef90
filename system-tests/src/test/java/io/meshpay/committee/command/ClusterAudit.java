package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.LocalAuthority;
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
  ClusterAudit(List<LocalAuthority> machines, Path committee, Path scratch) throws Exception {
    this.committee = committee;
    this.scratch = scratch;
    data.add(scratch.resolve("backup"));
    String config = machines.getFirst().config().toString();
    var _ = succeed("authority", "backup", "--config=" + config, "--to=" + data.getFirst());
    for (LocalAuthority machine : machines.subList(1, machines.size())) {
      data.add(AuthorityConfig.read(machine.config()).data());
    }
  }

  private static String succeed(String... arguments) {
    CommandRun run = CommandRun.of(arguments);
    assertEquals(0, run.exitCode(), run.toString());
    return run.out();
  }

  private String audit(String command, List<Path> folders, String... options) {
    List<String> arguments = new ArrayList<>(List.of("audit", command, "--committee=" + committee));
    folders.forEach(folder -> arguments.add("--data=" + folder));
    arguments.addAll(List.of(options));
    return succeed(arguments.toArray(String[]::new));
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
    String[] verify = {
      "audit", "verify-proof", "--proof=" + file, opening, "--committee=" + committee
    };
    Files.writeString(file, proof);
    assertTrue(succeed(verify).contains(payment.path("orderId").asString()));
    // The opening commits to the heads of all shards.
    String altered = proof.replaceFirst("(\"shardHeads\":\\[\\{\"treeSize\":\")", "$1" + "9");
    assertNotEquals(proof, altered);
    Files.writeString(file, altered);
    CommandRun refused = CommandRun.of(verify);
    assertEquals(1, refused.exitCode(), altered + refused);
  }
}
