package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.system.event.EventBank;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.ReleasedData;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests that this build continues the events that releases left under way: from their data, from a
 * backup, and from the witnesses' log.
 */
@ResourceLock(ReleasedData.EVENT_PORTS)
final class ReleasedEventIT extends ReleasedEventFixture {
  @ParameterizedTest
  @CsvSource({"1.3.0, true", "1.2.0, true", "1.1.0, true", "1.0.0, false"})
  void theEventContinues(String version, boolean hasWitnesses) throws Exception {
    unpack(version);
    try (TestSite event = startAuthorities()) {
      if (hasWitnesses) {
        event.launchWitnesses(WITNESSES);
      }
      event.start();
      assertFigures(event);
      assertRequestsAreRepeats(event);
      assertFigures(event);
      if (hasLevel2()) {
        bookWaitingEntry(event);
        assertLevelIsKept(event);
      } else if (hasWitnesses) {
        finalizeUpgrade(event);
      } else {
        assertEquals(
            "NOT_UPGRADED", assertThrows(CommandFailure.class, () -> finalizeMachine("m1")).code());
        assertEquals(
            "NOT_UPGRADED", event.gateway().json(1, "gateway finalize").path("code").asString());
        assertLevelIsKept(event);
      }
      run("site report", "--dir", file("desk"));
      run("site card", card("c", "serial"), "--dir", file("desk"));

      assertEquals("paid", call(event, "till/card-pay", TILL, sale("b")).path("status").asString());
      assertCard(event, "b", "active", "3400");
      assertStatementIsBooked(event);
    }
    for (int i = 1; i <= 4; i++) {
      String home = file("m%d/authority-%d".formatted(i, i));
      CommandRun.runJson(
          0, "audit", "verify", "--data", home + "/data", "--committee", home + "/committee.json");
    }
    switch (recordedLevel()) {
      case V1_1 -> ReleasedList.EVENT.checkBefore("1.2.0", outputs);
      case V1_2 -> ReleasedList.EVENT.checkBefore("1.3.0", outputs);
      case V1_3, V1_4 -> ReleasedList.EVENT.check("", outputs);
    }
  }

  @Test
  void itsBackupReplacesTheDesksMachine() throws Exception {
    unpack("1.0.0");
    Path spare = unpackBackup();
    try (TestSite event = startAuthorities()) {
      var _ = restore(event, spare);
      call(event, "console/confirm-restore", ORGANISER, Map.of());
      assertRequestsAreRepeats(event);
      assertBalances(event);

      // A restore pauses the unpaid withdrawals, because the bank may have paid them since.
      JsonNode money = awaitBalanced(event);
      assertEquals("WITHDRAWALS_ON_HOLD", money.at("/reasons/0/code").asString());
      assertEquals("5000", money.at("/reasons/0/units").asString());
      for (String part :
          List.of("/money/owed", "/money/held", "/drawers", "/final-report/sections")) {
        assertAsRecorded(event, part);
      }
    }
  }

  static Stream<Arguments> replacements() {
    return LongRun.pick(List.of("1.1.0"), List.of("1.1.0", "1.2.0", "1.3.0")).stream()
        .flatMap(version -> Stream.of(Arguments.of(version, true), Arguments.of(version, false)));
  }

  /**
   * The backup lacks everything from the cash-out of card a onwards. The bundle has no ledger at
   * all.
   */
  @ParameterizedTest
  @MethodSource("replacements")
  void aReplacementDeskGetsEverythingFromTheWitnesses(String version, boolean hasBackup)
      throws Exception {
    unpack(version);
    assertReplacementDeskGetsEverything(hasBackup);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0.0", "1.1.0", "1.2.0", "1.3.0"})
  void itsBundlesOpenAndARebuildKeepsKeysAndLogins(String version) throws Exception {
    unpack(version);
    List<String> machines = List.of("desk", "m1", "m2", "m3", "m4");
    List<Bundle> released = new ArrayList<>();
    for (String machine : machines) {
      released.add(Bundle.read(folder.resolve("bundles/" + machine + ".zip")));
      released.getLast().unpack(folder.resolve("fresh-" + machine));
      assertEquals(machine, MachineManifest.read(folder.resolve("fresh-" + machine)).name());
    }
    JsonNode logins = JsonMapper.shared().readTree(folder.resolve("keys/logins.json"));

    CommandRun.runJson(0, "site", "build", "--dir", folder.toString());
    assertEquals(
        List.of(),
        differences(logins, JsonMapper.shared().readTree(folder.resolve("keys/logins.json"))));
    for (Bundle before : released) {
      Bundle after = Bundle.read(folder.resolve("bundles/" + before.manifest().name() + ".zip"));
      assertEquals(before.manifest().site().id(), after.manifest().site().id());
      for (MachineManifest.Entry entry : before.manifest().files()) {
        if (entry.policy() == MachineManifest.Policy.ONCE) {
          assertTrue(after.manifest().files().contains(entry), entry.path());
        }
      }
    }
  }

  /** The bank executes the file that the release has written. */
  private void assertStatementIsBooked(TestSite event) throws Exception {
    EventBank bank = new EventBank();
    bank.execute(
        call(
                event,
                "console/bank-file",
                ORGANISER,
                Map.of("order", recorded.required("bankOrder").asString()))
            .at("/file/text")
            .asString());
    Path statement = Files.writeString(folder.resolve("statement.xml"), bank.statement());

    event.gateway().json(0, "gateway credit", "--file", statement);

    JsonNode tea = post(event, "console/statement", ORGANISER, Map.of("stall", "tea")).ok().json();
    assertEquals("paid", tea.at("/periods/0/status").asString());
    String journal =
        post(event, "console/export", ORGANISER, Map.of("kind", "journal"))
            .ok()
            .json()
            .path("text")
            .asString();
    assertTrue(journal.contains("\"liabilities:payouts-due\",\"assets:bank\",38.00"), journal);
  }

  /** The final report names a problem until the treasurer has booked the statement's entry. */
  private void bookWaitingEntry(TestSite event) throws Exception {
    Commands.expect(1, "site report", "--dir", file("desk"));
    List<String> entries = rows(recorded.requiredAt("/bank-entries/waiting"), "entry");
    call(
        event,
        "console/book-entries",
        ORGANISER,
        Map.of("key", SiteApi.newKey(), "entries", entries, "as", "not-ours"));
  }
}
