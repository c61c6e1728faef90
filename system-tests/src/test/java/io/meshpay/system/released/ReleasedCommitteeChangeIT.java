package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.system.released.ReleasedCommittee.Running;
import io.meshpay.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Changes the committees that released versions created. Their READMEs list the values. */
final class ReleasedCommitteeChangeIT {
  @TempDir private Path folder;

  @Test
  void revokesAGatewayAndAddsAToken() throws Exception {
    ReleasedCommittee committee = ReleasedCommittee.unpack("a68d1f16", folder);
    Path oldFile =
        Files.copy(committee.file("committee.json"), folder.resolve("old-committee.json"));
    Endpoint endpoint = new Endpoint("127.0.0.1", FreePorts.onLoopback(1).getFirst());
    try (LocalCluster _ = committee.startProcesses()) {
      change(
          "--revoke-gateway",
          "gateway-1",
          "--add-gateway",
          "gateway-2=" + endpoint,
          "--add-token",
          "PTS:0");

      JsonNode first =
          run("wallet balance", "--wallet", path("wallets/0001.wallet"), "--committee", oldFile);
      String address = first.path("address").asString();
      assertBalance("0001", "EUR", "110.00", "0.00");
      assertBalance("0002", "EUR", "110.00", "0.00");
      assertBalance("0003", "EUR", "70.00", "0.00");
      assertBalance("0004", "EUR", "60.00", "40.00");

      CommandRun revoked =
          command(
              "gateway credit",
              "--config",
              path("gateway-1/gateway.toml"),
              "--to",
              address,
              "--amount",
              "5",
              "--id",
              "late");
      assertNotEquals(0, revoked.exitCode());
      assertTrue(revoked.err().contains("revoked"), revoked.err());
      assertBalance("0001", "EUR", "110.00", "0.00");

      Path config = path("change/gateway-2/gateway.toml");
      run("gateway restore", "--config", config, "--take-over", "gateway-1");
      run(
          "gateway credit",
          "--config",
          config,
          "--to",
          address,
          "--amount",
          "7",
          "--token",
          "PTS",
          "--id",
          "points");
      assertBalance("0001", "PTS", "7", "0");

      // The withdrawal was certified in the old epoch, and may have expired by today's clock.
      Files.writeString(
          config, Files.readString(config).replaceFirst("(?m)^port = 75\\d\\d", "port = 0"));
      GatewayProcess gateway = new GatewayProcess("gateway-2", endpoint, config, folder);
      try {
        gateway.awaitReady();
        wallet("withdraw", "0004", "--cancel");
      } finally {
        gateway.kill();
      }
      assertBalance("0004", "EUR", "100.00", "0.00");

      wallet("pay", "0002", "--to", address, "--amount", "1.00", "--token", "EUR");
      assertBalance("0001", "EUR", "111.00", "0.00");
      List<String> history =
          wallet("history", "0001", "--from-committee", "--all").findValuesAsString("amount");
      assertEquals(
          List.of("1.00", "12.50", "2.50", "20.00", "7"), history.stream().sorted().toList());
      run("wallet verify", "--committee", path("committee.json"), "--receipt", path("receipt-1"));
    }
    auditAll();
  }

  @Test
  void rotatesTheEncryptedKeysOfTheFirstRelease() throws Exception {
    ReleasedCommittee committee = ReleasedCommittee.unpack("8e50caa", folder);
    try (Running _ = committee.start()) {
      JsonNode before = wallet("balance", "0001").path("balances");
      change();
      assertEquals(2, CommitteeReader.readCommittee(path("change/committee.json")).epoch());
      assertEquals(before, wallet("balance", "0001").path("balances"));
    }
    auditAll();
  }

  private void change(Object... edits) throws Exception {
    Object[] where = {"--committee", path("committee.json"), "--dir", path("change")};
    run("committee change plan", Stream.concat(Stream.of(where), Stream.of(edits)).toArray());
    assertEquals(
        1,
        command("committee change apply", "--dir", path("change"), "--yes").exitCode(),
        "nobody has approved");
    assertEquals(
        "stable",
        run("committee change status", "--dir", path("change")).path("status").asString());
    Path passphrase = path("authority-passphrase");
    for (int number = 1; number <= 4; number++) {
      List<Object> words =
          new ArrayList<>(
              List.of(
                  "--plan",
                  path("change/plan.json"),
                  "--config",
                  path("authority-" + number + "/authority.toml"),
                  "--yes"));
      if (Files.exists(passphrase)) {
        words.addAll(List.of("--passphrase-file", passphrase));
      }
      run("committee change approve", words.toArray());
    }
    Await.until(
        () ->
            command("committee change apply", "--dir", path("change"), "--dry-run").exitCode()
                == 0);
    for (int repetition = 0; repetition < 2; repetition++) {
      assertEquals(
          "2",
          run("committee change apply", "--dir", path("change"), "--yes").path("epoch").asString());
    }
    Await.until(
        () ->
            command("committee status", "--committee", path("change/committee.json")).exitCode()
                == 0);
  }

  private void auditAll() {
    for (int number = 1; number <= 4; number++) {
      run(
          "audit verify",
          "--data",
          path("authority-" + number + "/data"),
          "--committee",
          path("committee.json"));
    }
  }

  private void assertBalance(String wallet, String token, String amount, String locked) {
    JsonNode balances = wallet("balance", wallet).path("balances");
    JsonNode balance =
        balances
            .valueStream()
            .filter(each -> each.path("token").asString().equals(token))
            .findFirst()
            .orElseThrow();
    assertEquals(
        List.of(amount, locked),
        List.of(balance.path("amount").asString(), balance.path("locked").asString()),
        wallet);
  }

  private JsonNode wallet(String command, String name, Object... more) {
    Object[] files = {
      "--wallet", path("wallets/" + name + ".wallet"), "--committee", path("committee.json")
    };
    return run("wallet " + command, Stream.concat(Stream.of(files), Stream.of(more)).toArray());
  }

  private static JsonNode run(String command, Object... options) {
    CommandRun run = command(command, options);
    assertEquals(0, run.exitCode(), () -> command + ": " + run.out() + run.err());
    return JsonMapper.shared().readTree(run.out());
  }

  private static CommandRun command(String command, Object... options) {
    return CommandRun.of(
        Stream.concat(
                Stream.of((command + " --json").split(" ")),
                Stream.of(options).map(Object::toString))
            .toArray(String[]::new));
  }

  private Path path(String name) {
    return folder.resolve("net").resolve(name);
  }
}
