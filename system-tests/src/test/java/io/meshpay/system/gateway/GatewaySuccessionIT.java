package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows the advice of a gateway that is revoked, succeeds one, or has credits refused. */
final class GatewaySuccessionIT {
  private static final String IBAN = "DE02 1203 0000 0000 2020 51, Erika";

  @TempDir private Path folder;
  @AutoClose private TestSite site;
  private String payee = "";
  private String list = "";

  @BeforeEach
  void createCommittee() throws Exception {
    site = TestSite.committee(folder.resolve("c")).wallets(1).gateways(1).create();
  }

  @Test
  void successorsCreditNothingTwiceAndPayNoWithdrawalTwice() throws Exception {
    site.start(site.authorities());
    Server revoked = site.gateway();
    work(revoked);
    revoke();
    assertEquals(10_000 + 50 + 7 - 3, balance());

    JsonNode credits = revoked.json(0, "gateway status").path("credits");
    assertEquals(List.of("paid", "paid", "owed"), credits.findValuesAsString("status"));
    String text = revoked.run("gateway status").out();
    assertTrue(text.contains("owed: 1") && text.contains("books.place"), text);
    assertFalse(text.contains("resume --wallet"), text);

    copyIsPutOnHold(successor(2));
    takeOverFromTheMesh(successor(3));
    keepSeparate(successor(4));
    continueWithTheLedger(successor(5));
  }

  @Test
  void creditThatTheAuthoritiesRefuseBlocksNoOther() throws Exception {
    Server gateway = site.gateway();
    restartWithAccountsMax(10);
    List<String> rows = new ArrayList<>(List.of("address,amount"));
    for (int i = 0; i < 10; i++) {
      rows.add(Address.format(SigningKey.generate().publicKey()) + ",1");
    }
    try (MeshPay visitor = site.open(1)) {
      rows.add(visitor.address() + ",5");
    }
    list = "--file=" + Files.write(folder.resolve("a.csv"), rows);
    JsonNode refused = gateway.json(1, "gateway credit", list);
    assertTrue(refused.path("message").asString().contains("accountsMax"), refused.toString());
    assertEquals(10_005, balance());
    gateway.json(0, "gateway status");

    restartWithAccountsMax(100);
    assertTrue(gateway.json(0, "gateway resume").path("paidOut").asInt() > 0);
    assertEquals("15.00", gateway.json(0, "gateway status").at("/tokens/0/circulating").asString());
    Files.delete(site.files().gatewayLedger(1));
    assertEquals(11, gateway.json(0, "gateway restore").path("recoveredPayments").asInt());
  }

  private void restartWithAccountsMax(int entries) throws Exception {
    site.stop(site.authorities());
    for (Server member : site.authorities()) {
      member.set("accountsMax", entries);
    }
    site.start(site.authorities());
  }

  /** Leaves a paid list, a payable withdrawal, a paid but unrecorded credit, and an owed one. */
  private void work(Server gateway) throws Exception {

    try (MeshPay visitor = site.open(1)) {
      payee = visitor.address();
      list =
          "--file="
              + Files.writeString(folder.resolve("a.csv"), "address,amount\n" + payee + ",50\n");
      gateway.json(0, "gateway credit", list);
      gateway.start();
      assertEquals(IBAN, visitor.withdraw(IBAN, "3").payee());
      gateway.stop();
    }
    try (MeshPay wallet = site.open(site.files().gatewayWallet(1));
        PrimaryLedger ledger =
            LedgerDatabase.openFile(site.files().gatewayLedger(1), System::currentTimeMillis)) {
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

  private void copyIsPutOnHold(Server gateway) {
    site.gateway().json(0, "gateway backup", "--to=" + gateway.file("gateway.books"));
    JsonNode listed = gateway.json(0, "gateway withdrawals");
    assertEquals(0, listed.path("payable").size());
    assertEquals("held", listed.path("notPayable").path(0).path("status").asString());
    gateway.json(0, "gateway withdrawals", "--release=1");
    assertEquals(1, gateway.json(0, "gateway withdrawals").path("payable").size());
  }

  private void takeOverFromTheMesh(Server gateway) throws Exception {
    int before = balance();
    JsonNode refused = gateway.json(1, "gateway credit", list);
    assertTrue(
        refused.path("message").asString().contains("restore --take-over gateway-1"),
        refused.toString());
    Files.copy(
        site.gateway().file("gateway.payout-details"), gateway.file("gateway.payout-details"));
    assertEquals(
        0,
        gateway
            .json(0, "gateway restore", "--take-over=gateway-1")
            .path("missingWithdrawals")
            .size());
    assertEquals(0, gateway.json(0, "gateway credit", list).path("paidOut").asInt());
    assertEquals(before, balance());
    JsonNode held = gateway.json(0, "gateway withdrawals").path("notPayable").path(0);
    assertEquals("held", held.path("status").asString());
    assertEquals(IBAN, held.path("to").asString());
  }

  private void keepSeparate(Server gateway) throws Exception {
    int before = balance();
    List<String> credit = List.of("--to=" + payee, "--amount=1", "--id=other");
    assertEquals(
        "LEDGER_BEHIND", gateway.json(1, "gateway credit", credit).path("code").asString());
    gateway.json(2, "gateway restore", "--keep-separate=gateway-2");
    gateway.json(0, "gateway restore", "--keep-separate=gateway-1");
    gateway.json(0, "gateway credit", credit);
    Path other = site.files().gatewayLedger(1);
    JsonNode refused =
        gateway.json(1, "gateway restore", "--take-over=gateway-1", "--from=" + other);
    assertEquals("LEDGER_IN_USE", refused.path("code").asString());
    assertEquals(0, gateway.json(0, "gateway credit", credit).path("paidOut").asInt());
    assertEquals(before + 1, balance());
  }

  private void continueWithTheLedger(Server gateway) throws Exception {
    int before = balance();
    gateway.json(1, "gateway credit", list);
    gateway.set("place", "\"" + site.files().gatewayLedger(1) + "\"");
    assertEquals(1, gateway.json(0, "gateway resume").path("paidOut").asInt());
    assertEquals(0, gateway.json(0, "gateway credit", list).path("paidOut").asInt());
    assertEquals(before + 9, balance());
    assertEquals(1, gateway.json(0, "gateway withdrawals").path("payable").size());
  }

  private void revoke() throws Exception {
    site.changeCommittee(
        folder.resolve("change"),
        "--revoke-gateway=gateway-1",
        Stream.of(2, 3, 4, 5).map(each -> "--add-gateway=gateway-" + each).toList());
  }

  private Server successor(int number) {
    return site.add(folder.resolve("change/gateway-" + number + "/gateway.toml"));
  }

  private int balance() throws Exception {
    try (MeshPay visitor = site.open(1)) {
      return visitor.balance("USD").intValueExact();
    }
  }
}
