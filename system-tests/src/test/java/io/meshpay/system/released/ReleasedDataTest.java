package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests that this build reads the data written by release 0.0.1. The README next to the data lists
 * the expected values.
 */
@Tag("slow")
final class ReleasedDataTest {
  private static final String TO_0004 =
      "mp17gmp5ffzg30ya0u08g87vuz6680tvnjl7qyf4ng97laj7lsmfgcs2ahlmd";

  @TempDir private Path folder;
  @AutoClose private TestSite site;

  @BeforeEach
  void unpack() throws Exception {
    site = TestSite.released(folder, "0.0.1/committee.zip");
  }

  @Test
  void aCommitteeGoesOnWithIt() throws Exception {
    site.start(site.authorities());
    site.authorities()
        .forEach(each -> assertEquals(AuthorityState.VOTING, each.embedded().state()));
    assertBalances("0001", "29.75", "47");
    assertBalances("0002", "48.29", "53");
    assertBalances("0003", "51.96", "50");
    assertBalances("0004", "50.00", "45");
    assertBalances("0005", "50.00", "55");
    assertBalances("sealed", "20.00", "0");

    assertEquals("confirmed", ofWallet("resume", "0005").path("status").asString());
    assertBalances("0005", "47.50", "55");
    assertBalances("0002", "50.79", "53");

    payTo0004("sealed", "1.50", "--passphrase-file", site.file("wallet-passphrase"));
    assertBalances("sealed", "18.50", "0");
    assertBalances("0004", "51.50", "45");
    site.stop(site.servers());
    for (int i = 1; i <= 4; i++) {
      assertSound("authority-" + i + "/data");
    }
  }

  @Test
  void whatWasStoppedOrKilledPassesAnAudit() {
    JsonNode stopped = assertSound("authority-1/data", "--archive", site.file("archive-1"));
    assertTrue(stopped.path("cleanStop").asBoolean());
    assertEquals("1", stopped.path("firstPosition").asString());
    assertSound("authority-4/data");
  }

  @Test
  void itsReceiptsAreValid() {
    for (int i = 1; i <= 4; i++) {
      Commands.expect(
          0,
          "wallet verify",
          "--committee",
          site.files().committee(),
          "--receipt",
          site.file("receipt-" + i));
    }
  }

  @Test
  void itsBackupServesReads() throws Exception {
    Server restored = site.authority(2).set("data", "'../backup-2'").launch();
    assertEquals(AuthorityState.RECOVERING, restored.embedded().state());
  }

  private void assertBalances(String wallet, String dollars, String beers, Object... more) {
    JsonNode balances = ofWallet("balance", wallet, more).path("balances");
    assertEquals(dollars, balances.path(0).path("amount").asString(), wallet);
    assertEquals(beers, balances.path(1).path("amount").asString(), wallet);
  }

  private void payTo0004(String payer, String dollars, Object... more) {
    ofWallet("pay", payer, "--to", TO_0004, "--token=USD", "--amount", dollars, more);
  }

  private JsonNode ofWallet(String command, String name, Object... more) {
    return site.runWallet(0, site.file("wallets/" + name + ".wallet"), command, more);
  }

  private JsonNode assertSound(String data, Object... more) {
    JsonNode report =
        Commands.json(
            0,
            "audit verify",
            "--data",
            site.file(data),
            "--committee",
            site.files().committee(),
            more);
    assertEquals("sound", report.path("status").asString());
    return report;
  }
}
