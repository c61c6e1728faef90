package io.meshpay.system.gateway;

import static io.meshpay.cli.CommandRun.runJson;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.system.cluster.EmbeddedAuthorities;
import io.meshpay.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows the advice of a gateway that is revoked, succeeds one, or has credits refused. */
final class GatewaySuccessionIT {
  private static final String IBAN = "DE02 1203 0000 0000 2020 51, Erika";

  @TempDir private Path folder;
  private CommitteeFixture fixture;
  private String payee = "";
  private String list = "";

  @BeforeEach
  void createCommittee() throws Exception {
    fixture = CommitteeFixture.create(folder.resolve("c"), 1, 1);
  }

  @Test
  void successorsCreditNothingTwiceAndPayNoWithdrawalTwice() throws Exception {
    try (var _ = EmbeddedAuthorities.start(fixture.members())) {
      Path revoked = fixture.files().gatewayConfig(1);
      work(revoked);
      revoke();
      assertEquals(10_000 + 50 + 7 - 3, balance());

      JsonNode credits = gateway(0, revoked, "status").path("credits");
      assertEquals(List.of("paid", "paid", "owed"), credits.findValuesAsString("status"));
      String text = CommandRun.of("gateway", "status", "--config=" + revoked).out();
      assertTrue(text.contains("owed: 1") && text.contains("books.place"), text);
      assertFalse(text.contains("resume --wallet"), text);

      copyIsPutOnHold(successor(2));
      takeOverFromTheMesh(successor(3));
      keepSeparate(successor(4));
      continueWithTheLedger(successor(5));
    }
  }

  @Test
  void creditThatTheAuthoritiesRefuseBlocksNoOther() throws Exception {
    Path config = fixture.files().gatewayConfig(1);
    setAccountsMax(10);
    try (var _ = EmbeddedAuthorities.start(fixture.members())) {
      List<String> rows = new ArrayList<>(List.of("address,amount"));
      for (int i = 0; i < 10; i++) {
        rows.add(Address.format(SigningKey.generate().publicKey()) + ",1");
      }
      try (MeshPay visitor = open(fixture.files().wallet(1, 1))) {
        rows.add(visitor.address() + ",5");
      }
      list = "--file=" + Files.write(folder.resolve("a.csv"), rows);
      JsonNode refused = gateway(1, config, "credit", list);
      assertTrue(refused.path("message").asString().contains("accountsMax"), refused.toString());
      assertEquals(10_005, balance());
      gateway(0, config, "status");
    }
    setAccountsMax(100);
    try (var _ = EmbeddedAuthorities.start(fixture.members())) {
      assertTrue(gateway(0, config, "resume").path("paidOut").asInt() > 0);
      assertEquals("15.00", gateway(0, config, "status").at("/tokens/0/circulating").asString());
      Files.delete(fixture.files().gatewayLedger(1));
      assertEquals(11, gateway(0, config, "restore").path("recoveredPayments").asInt());
    }
  }

  private void setAccountsMax(int entries) throws Exception {
    for (LocalAuthority member : fixture.members()) {
      Files.writeString(
          member.config(),
          Files.readString(member.config())
              .replaceFirst("(?m)^accountsMax = .*", "accountsMax = " + entries));
    }
  }

  /** Leaves a paid list, a payable withdrawal, a paid but unrecorded credit, and an owed one. */
  private void work(Path config) throws Exception {
    ExecutorService running = Executors.newSingleThreadExecutor();
    try (MeshPay visitor = open(fixture.files().wallet(1, 1))) {
      payee = visitor.address();
      list =
          "--file="
              + Files.writeString(folder.resolve("a.csv"), "address,amount\n" + payee + ",50\n");
      gateway(0, config, "credit", list);
      var _ =
          running.submit(() -> CommandRun.of("gateway", "run", "--config=" + config, "--port=0"));
      Await.until(() -> hasWithdrawn(visitor));
    } finally {
      running.shutdownNow();
      running.close();
    }
    try (MeshPay wallet = open(fixture.files().gatewayWallet(1));
        PrimaryLedger ledger =
            LedgerDatabase.openFile(fixture.files().gatewayLedger(1), System::currentTimeMillis)) {
      var _ =
          ledger.book(
              List.of(
                  new Credit("a", payee, "USD", 700, ""), new Credit("b", payee, "USD", 900, "")));
      long number = wallet.nextNumber();
      assertTrue(
          ledger.assign(
              ledger.owed(wallet.address(), 1).getFirst().id(), wallet.address(), number));
      var _ = wallet.pay(number, payee, "7", CreditOrderId.of("a"));
    }
  }

  /** The gateway may take longer to start than one attempt lasts. */
  private static boolean hasWithdrawn(MeshPay visitor) throws Exception {
    try {
      return visitor.withdraw(IBAN, "3").payee().equals(IBAN);
    } catch (NotPaidException e) {
      assertEquals("NO_RECEIPT", e.code());
      return false;
    }
  }

  private void copyIsPutOnHold(Path config) {
    gateway(
        0,
        fixture.files().gatewayConfig(1),
        "backup",
        "--to=" + config.resolveSibling("gateway.books"));
    JsonNode listed = gateway(0, config, "withdrawals");
    assertEquals(0, listed.path("payable").size());
    assertEquals("held", listed.path("notPayable").path(0).path("status").asString());
    gateway(0, config, "withdrawals", "--release=1");
    assertEquals(1, gateway(0, config, "withdrawals").path("payable").size());
  }

  private void takeOverFromTheMesh(Path config) throws Exception {
    int before = balance();
    JsonNode refused = gateway(1, config, "credit", list);
    assertTrue(
        refused.path("message").asString().contains("restore --take-over gateway-1"),
        refused.toString());
    Files.copy(
        fixture.files().gatewayConfig(1).resolveSibling("gateway.payout-details"),
        config.resolveSibling("gateway.payout-details"));
    assertEquals(
        0,
        gateway(0, config, "restore", "--take-over=gateway-1").path("missingWithdrawals").size());
    assertEquals(0, gateway(0, config, "credit", list).path("paidOut").asInt());
    assertEquals(before, balance());
    JsonNode held = gateway(0, config, "withdrawals").path("notPayable").path(0);
    assertEquals("held", held.path("status").asString());
    assertEquals(IBAN, held.path("to").asString());
  }

  private void keepSeparate(Path config) throws Exception {
    int before = balance();
    String[] credit = {"credit", "--to=" + payee, "--amount=1", "--id=other"};
    assertEquals("LEDGER_BEHIND", gateway(1, config, credit).path("code").asString());
    gateway(2, config, "restore", "--keep-separate=gateway-2");
    gateway(0, config, "restore", "--keep-separate=gateway-1");
    gateway(0, config, credit);
    Path other = fixture.files().gatewayLedger(1);
    JsonNode refused = gateway(1, config, "restore", "--take-over=gateway-1", "--from=" + other);
    assertEquals("LEDGER_IN_USE", refused.path("code").asString());
    assertEquals(0, gateway(0, config, credit).path("paidOut").asInt());
    assertEquals(before + 1, balance());
  }

  private void continueWithTheLedger(Path config) throws Exception {
    int before = balance();
    gateway(1, config, "credit", list);
    String place = "place = \"" + fixture.files().gatewayLedger(1) + "\"";
    Files.writeString(config, Files.readString(config).replaceFirst("(?m)^place = .*", place));
    assertEquals(1, gateway(0, config, "resume").path("paidOut").asInt());
    assertEquals(0, gateway(0, config, "credit", list).path("paidOut").asInt());
    assertEquals(before + 9, balance());
    assertEquals(1, gateway(0, config, "withdrawals").path("payable").size());
  }

  private void revoke() {
    String change = "--dir=" + folder.resolve("change");
    runJson(
        0,
        "committee",
        "change",
        "plan",
        "--committee=" + fixture.files().committee(),
        change,
        "--revoke-gateway=gateway-1",
        "--add-gateway=gateway-2",
        "--add-gateway=gateway-3",
        "--add-gateway=gateway-4",
        "--add-gateway=gateway-5");
    for (LocalAuthority member : fixture.members()) {
      runJson(
          0,
          "committee",
          "change",
          "approve",
          "--plan=" + folder.resolve("change/plan.json"),
          "--config=" + member.config(),
          "--yes");
    }
    runJson(0, "committee", "change", "apply", change, "--yes");
  }

  private Path successor(int number) {
    return folder.resolve("change/gateway-" + number + "/gateway.toml");
  }

  private MeshPay open(Path wallet) throws Exception {
    return MeshPay.open(wallet, fixture.files().committee());
  }

  private int balance() throws Exception {
    try (MeshPay visitor = open(fixture.files().wallet(1, 1))) {
      return visitor.balance("USD").intValueExact();
    }
  }

  private static JsonNode gateway(int exitCode, Path config, String... command) {
    return runJson(
        exitCode,
        Stream.of(Stream.of("gateway"), Stream.of(command), Stream.of("--config=" + config))
            .flatMap(each -> each)
            .toArray(String[]::new));
  }
}
