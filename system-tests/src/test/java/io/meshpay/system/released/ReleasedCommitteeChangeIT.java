package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Changes the committees that released versions created. Their READMEs list the values. */
final class ReleasedCommitteeChangeIT {
  @TempDir private Path folder;
  @AutoClose private TestSite site;

  /** Each test replaces this with the site of its release. */
  @BeforeEach
  void beginEmpty() {
    site = TestSite.in(folder);
  }

  @Test
  void revokesAGatewayAndAddsAToken() throws Exception {
    site = TestSite.released(folder, "0.0.2/committee.zip");
    Path oldFile = Files.copy(site.file("committee.json"), folder.resolve("old-committee.json"));
    Endpoint endpoint = new Endpoint("127.0.0.1", TestSite.freePort());
    site.start(site.authorities());
    change(
        "--revoke-gateway",
        "gateway-1",
        "--add-gateway",
        "gateway-2=" + endpoint,
        "--add-token",
        "PTS:0");

    JsonNode first =
        Commands.json(
            0,
            "wallet balance",
            "--wallet",
            site.file("wallets/0001.wallet"),
            "--committee",
            oldFile);
    String address = first.path("address").asString();
    assertBalance("0001", "EUR", "110.00", "0.00");
    assertBalance("0002", "EUR", "110.00", "0.00");
    assertBalance("0003", "EUR", "70.00", "0.00");
    assertBalance("0004", "EUR", "60.00", "40.00");

    CommandRun revoked =
        Commands.run(
            "gateway credit",
            "--config",
            site.file("gateway-1/gateway.toml"),
            "--to",
            address,
            "--amount",
            "5",
            "--id",
            "late");
    assertNotEquals(0, revoked.exitCode());
    assertTrue(revoked.err().contains("revoked"), revoked.err());
    assertBalance("0001", "EUR", "110.00", "0.00");

    Path config = site.file("change/gateway-2/gateway.toml");
    Commands.json(0, "gateway restore", "--config", config, "--take-over", "gateway-1");
    Commands.json(
        0,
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
    try (var _ = site.add(config).set("port", TestSite.freePort()).start()) {
      wallet("withdraw", "0004", "--cancel");
    }
    assertBalance("0004", "EUR", "100.00", "0.00");

    wallet("pay", "0002", "--to", address, "--amount", "1.00", "--token", "EUR");
    assertBalance("0001", "EUR", "111.00", "0.00");
    // The first authority to respond may not have executed the last payment yet.
    List<String> history =
        Poll.until(
            () ->
                wallet("history", "0001", "--from-committee", "--all").findValuesAsString("amount"),
            amounts -> amounts.contains("1.00"));
    assertEquals(
        List.of("1.00", "12.50", "2.50", "20.00", "7"), history.stream().sorted().toList());
    Commands.json(
        0,
        "wallet verify",
        "--committee",
        site.file("committee.json"),
        "--receipt",
        site.file("receipt-1"));
    site.stop(site.servers());
    auditAll();
  }

  @Test
  void rotatesTheEncryptedKeysOfTheFirstRelease() throws Exception {
    site = TestSite.released(folder, "0.0.1/committee.zip");
    site.start(site.authorities());
    JsonNode before = wallet("balance", "0001").path("balances");
    change();
    assertEquals(2, CommitteeReader.readCommittee(site.file("change/committee.json")).epoch());
    assertEquals(before, wallet("balance", "0001").path("balances"));
    site.stop(site.servers());
    auditAll();
  }

  private void change(Object... edits) throws Exception {
    site.planChange(site.file("change"), edits);
    assertEquals(
        1,
        Commands.run("committee change apply", "--dir", site.file("change"), "--yes").exitCode(),
        "nobody has approved");
    assertEquals(
        "stable",
        Commands.json(0, "committee change status", "--dir", site.file("change"))
            .path("status")
            .asString());
    Path passphrase = site.file("authority-passphrase");
    List<Object> unlock =
        Files.exists(passphrase) ? List.of("--passphrase-file", passphrase) : List.of();
    site.authorities().forEach(each -> each.approve(site.file("change"), unlock));
    Poll.until(() ->
        Commands.run("committee change apply", "--dir", site.file("change"), "--dry-run").exitCode()
            == 0);
    for (int repetition = 0; repetition < 2; repetition++) {
      assertEquals(
          "2",
          Commands.json(0, "committee change apply", "--dir", site.file("change"), "--yes")
              .path("epoch")
              .asString());
    }
    Poll.until(() ->
        Commands.run("committee status", "--committee", site.file("change/committee.json"))
                .exitCode()
            == 0);
  }

  private void auditAll() {
    for (int number = 1; number <= 4; number++) {
      Commands.json(
          0,
          "audit verify",
          "--data",
          site.file("authority-" + number + "/data"),
          "--committee",
          site.file("committee.json"));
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
    return site.runWallet(0, site.file("wallets/" + name + ".wallet"), command, more);
  }
}
