package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.system.released.ReleasedCommittee.Running;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Opens the data of a68d1f16, which has a gateway and withdrawals. Its README lists the values. */
@Tag("slow")
final class ReleasedGatewayDataTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final String GATEWAY = "gateway-1/gateway.wallet";

  @TempDir private Path folder;
  private ReleasedCommittee committee;

  @BeforeEach
  void unpack() throws Exception {
    committee = ReleasedCommittee.unpack("a68d1f16", folder);
  }

  @Test
  void balancesAndTheLedgerCarryOver() throws Exception {
    try (Running _ = committee.start()) {
      assertBalance("0001", "110.00", "0.00");
      assertBalance("0002", "110.00", "0.00");
      assertBalance("0003", "70.00", "0.00");
      assertBalance("0004", "60.00", "40.00");

      String address = run("wallet balance", "wallets/0001.wallet").path("address").asString();
      JsonNode slip =
          run("gateway credit", GATEWAY, "--to", address, "--amount", "20", "--id", "slip-1");
      assertEquals(0, slip.path("credits").asInt());
      assertBalance("0001", "110.00", "0.00");
      JsonNode list =
          run(
              "gateway credit",
              GATEWAY,
              "--file",
              path("visitors.csv"),
              "--new-wallets",
              path("visitors"));
      assertEquals(0, list.path("credits").asInt());
      assertEquals(2, list.path("creditedBefore").asInt());
      assertEquals(
          List.of("30.00"),
          run("gateway withdrawals", GATEWAY).path("payable").findValuesAsString("amount"));

      // The withdrawal may have expired by today's clock; a cancellation works either way.
      GatewayProcess gateway = committee.startGateway();
      try {
        run("wallet withdraw", "wallets/0004.wallet", "--cancel");
      } finally {
        gateway.handle().destroyForcibly();
        gateway.handle().onExit().join();
      }
      assertBalance("0004", "100.00", "0.00");
    }
    for (int i = 1; i <= 4; i++) {
      String data = path("authority-" + i + "/data");
      CommandRun audit =
          CommandRun.of("audit", "verify", "--data", data, "--committee", path("committee.json"));
      assertEquals(0, audit.exitCode(), audit.out() + audit.err());
    }
  }

  private void assertBalance(String wallet, String amount, String locked) {
    JsonNode balance =
        run("wallet balance", "wallets/" + wallet + ".wallet").path("balances").path(0);
    assertEquals(amount, balance.path("amount").asString(), wallet);
    assertEquals(locked, balance.path("locked").asString(), wallet);
  }

  private JsonNode run(String command, String wallet, String... more) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(
        List.of("--json", "--wallet", path(wallet), "--committee", path("committee.json")));
    words.addAll(List.of(more));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(0, run.exitCode(), () -> words + ": " + run.out() + run.err());
    return JSON.readTree(run.out());
  }

  private String path(String name) {
    return committee.file(name).toString();
  }
}
