package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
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

/**
 * Tests that this build reads the data written by release 8e50caa. The README next to the data
 * lists the expected values.
 */
@Tag("slow")
final class ReleasedDataTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final String TO_0004 =
      "mp17gmp5ffzg30ya0u08g87vuz6680tvnjl7qyf4ng97laj7lsmfgcs2ahlmd";

  @TempDir private Path folder;
  private ReleasedCommittee committee;

  @BeforeEach
  void unpack() throws Exception {
    committee = ReleasedCommittee.unpack("8e50caa", folder);
  }

  @Test
  void aCommitteeGoesOnWithIt() throws Exception {
    try (Running running = committee.start()) {
      running.authorities().forEach(each -> assertEquals(AuthorityState.VOTING, each.state()));
      assertBalances("0001", "29.75", "47");
      assertBalances("0002", "48.29", "53");
      assertBalances("0003", "51.96", "50");
      assertBalances("0004", "50.00", "45");
      assertBalances("0005", "50.00", "55");
      assertBalances("sealed", "20.00", "0");

      assertEquals("confirmed", ofWallet("resume", "0005").path("status").asString());
      assertBalances("0005", "47.50", "55");
      assertBalances("0002", "50.79", "53");

      payTo0004("sealed", "1.50", "--passphrase-file", path("wallet-passphrase"));
      assertBalances("sealed", "18.50", "0");
      assertBalances("0004", "51.50", "45");
    }
    for (int i = 1; i <= 4; i++) {
      assertSound("authority-" + i + "/data");
    }
  }

  @Test
  void whatWasStoppedOrKilledPassesAnAudit() {
    JsonNode stopped = assertSound("authority-1/data", "--archive", path("archive-1"));
    assertTrue(stopped.path("cleanStop").asBoolean());
    assertEquals("1", stopped.path("firstPosition").asString());
    assertSound("authority-4/data");
  }

  @Test
  void itsReceiptsAreValid() {
    for (int i = 1; i <= 4; i++) {
      run("wallet", "verify", "--receipt", path("receipt-" + i));
    }
  }

  @Test
  void itsBackupServesReads() throws Exception {
    try (Running running = committee.startOn(2, "backup-2")) {
      assertEquals(AuthorityState.RECOVERING, running.authorities().getFirst().state());
    }
  }

  private void assertBalances(String wallet, String dollars, String beers, String... more) {
    JsonNode balances = ofWallet("balance", wallet, more).path("balances");
    assertEquals(dollars, balances.path(0).path("amount").asString(), wallet);
    assertEquals(beers, balances.path(1).path("amount").asString(), wallet);
  }

  private void payTo0004(String payer, String dollars, String... more) {
    List<String> words = new ArrayList<>(List.of("--to", TO_0004, "--token", "USD"));
    words.addAll(List.of("--amount", dollars));
    words.addAll(List.of(more));
    ofWallet("pay", payer, words.toArray(String[]::new));
  }

  private JsonNode ofWallet(String command, String name, String... more) {
    List<String> words = new ArrayList<>(List.of("wallet", command, "--json"));
    words.addAll(List.of("--wallet", path("wallets/" + name + ".wallet")));
    words.addAll(List.of(more));
    return JSON.readTree(run(words.toArray(String[]::new)));
  }

  private JsonNode assertSound(String data, String... more) {
    List<String> words = new ArrayList<>(List.of("audit", "verify", "--json"));
    words.addAll(List.of("--data", path(data)));
    words.addAll(List.of(more));
    JsonNode report = JSON.readTree(run(words.toArray(String[]::new)));
    assertEquals("sound", report.path("status").asString());
    return report;
  }

  /** Runs a command with the committee file, asserts that it succeeds, and returns its output. */
  private String run(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("--committee", path("committee.json")));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(0, run.exitCode(), () -> words + ": " + run.out() + run.err());
    return run.out();
  }

  private String path(String name) {
    return committee.file(name).toString();
  }
}
