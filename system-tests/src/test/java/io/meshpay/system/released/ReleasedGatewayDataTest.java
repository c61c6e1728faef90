package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Opens the data of 0.0.2, which has a gateway and withdrawals. Its README lists the values. */
@Tag("slow")
final class ReleasedGatewayDataTest {
  private static final String GATEWAY = "gateway-1/gateway.wallet";

  @TempDir private Path folder;
  @AutoClose private TestSite site;

  @BeforeEach
  void unpack() throws Exception {
    site = TestSite.released(folder, "0.0.2/committee.zip");
  }

  @Test
  void balancesAndTheLedgerCarryOver() throws Exception {
    site.start(site.authorities());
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
            site.file("visitors.csv"),
            "--new-wallets",
            site.file("visitors"));
    assertEquals(0, list.path("credits").asInt());
    assertEquals(2, list.path("creditedBefore").asInt());
    assertEquals(
        List.of("30.00"),
        run("gateway withdrawals", GATEWAY).path("payable").findValuesAsString("amount"));

    // The withdrawal may have expired by today's clock; a cancellation works either way.
    try (var _ = site.gateway().start()) {
      run("wallet withdraw", "wallets/0004.wallet", "--cancel");
    }
    assertBalance("0004", "100.00", "0.00");
    site.stop(site.servers());
    for (int i = 1; i <= 4; i++) {
      Commands.expect(
          0,
          "audit verify",
          "--data",
          site.files().authorityData(i),
          "--committee",
          site.files().committee());
    }
  }

  private void assertBalance(String wallet, String amount, String locked) {
    JsonNode balance =
        run("wallet balance", "wallets/" + wallet + ".wallet").path("balances").path(0);
    assertEquals(amount, balance.path("amount").asString(), wallet);
    assertEquals(locked, balance.path("locked").asString(), wallet);
  }

  private JsonNode run(String command, String wallet, Object... more) {
    return Commands.json(
        0, command, "--wallet", site.file(wallet), "--committee", site.files().committee(), more);
  }
}
