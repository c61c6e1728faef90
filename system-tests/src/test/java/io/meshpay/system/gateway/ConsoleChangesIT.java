package io.meshpay.system.gateway;

import static io.meshpay.system.gateway.CustodySession.LOGIN;
import static io.meshpay.system.gateway.CustodySession.PIN;
import static io.meshpay.system.gateway.CustodySession.STALL;
import static io.meshpay.system.gateway.CustodySession.with;
import static io.meshpay.system.harness.SiteApi.newKey;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/** Tests the keys of the console's changes, the second person for a payee, and revoked logins. */
@Execution(ExecutionMode.SAME_THREAD)
final class ConsoleChangesIT {
  private static final String FIRST_IBAN = "DE89370400440532013000";
  private static final String OTHER_IBAN = "DE02120300000000202051";
  private static final String EDIT = "/console/edit-stall";
  private static final String CONFIRM = "/console/confirm-payee";
  private static final String CONFIRM_AT_TILL = "/till/confirm-payee";

  @TempDir private static Path shared;
  @AutoClose private static TestSite committee;

  @TempDir private Path folder;
  private final CustodialKeys keys = CustodialKeys.parse(CustodialKeys.generateSecret());

  @BeforeAll
  static void start() throws Exception {
    committee = TestSite.committee(shared).gateways(1).start(TestSite::authorities);
  }

  private CustodySession open(String directory) throws Exception {
    return new CustodySession(
        folder.resolve(directory),
        keys,
        CustodySession.calls(committee.client(), FlowSettings.DEFAULT.deadlineMicros()),
        TestSite.key(committee.files().gatewayWallet(1)),
        System::currentTimeMillis);
  }

  /** Opens an empty ledger with only the copy of another one's action log. */
  private CustodySession restore(String directory) throws Exception {
    Files.copy(
        folder.resolve(directory).resolve("log"),
        Files.createDirectory(folder.resolve("restored")).resolve("log"));
    return open("restored");
  }

  private static Map<String, ?> payee(String iban) {
    return Map.of("key", newKey(), "stallId", STALL, "payeeName", "Anna", "iban", iban);
  }

  private static JsonNode stall(CustodySession site) throws Exception {
    return site.console("stalls", Map.of()).at("/stalls/0");
  }

  private static void assertIbans(String current, String pending, CustodySession site)
      throws Exception {
    JsonNode stall = stall(site);
    assertEquals(
        List.of(current, pending),
        List.of(stall.path("iban").asString(), stall.at("/pendingPayee/iban").asString("none")));
  }

  @Test
  void aLateRepeatUndoesNothingAlsoWhenOnlyTheActionLogHasItsKey() throws Exception {
    Map<String, ?> fee = Map.of("key", newKey(), "stallId", STALL, "feeBasisPoints", 100);
    Map<String, ?> end = Map.of("key", newKey());
    Map<String, ?> add = Map.of("key", newKey(), "name", "Tea");
    JsonNode added;
    try (CustodySession site = open("site")) {
      added = site.console("add-stall", add);
      JsonNode edited = site.console("edit-stall", fee);
      site.console("edit-stall", Map.of("stallId", STALL, "feeBasisPoints", 200));
      assertEquals(edited, site.console("edit-stall", fee));
      site.assertRefused("KEY_REUSED", EDIT, "olga", with(fee, "feeBasisPoints", 300));
      site.console("end-sales", end);
      site.console("end-sales", Map.of("ended", false));
      String replies =
          site.custody
              .ledger()
              .transactions()
              .query("SELECT response FROM request", row -> row.getString(1))
              .toString();
      assertFalse(
          replies.contains(added.path("login").asString()) || replies.contains("pin"), replies);
    }
    try (CustodySession site = restore("site")) {
      site.assertRefused("KEY_REUSED", "/console/add-stall", "olga", with(add, "name", "Bar"));
      assertEquals(added, site.console("add-stall", add));
      site.console("edit-stall", fee);
      site.console("end-sales", end);
      assertEquals(200, stall(site).path("feeBasisPoints").asInt());
      assertFalse(site.custody.state().hasSalesEnded());
    }
  }

  @Test
  void theLogHasEachChangeAsFieldsAndAsTheReleasedText() throws Exception {
    try (CustodySession site = open("site")) {
      site.console(
          "edit-stall", Map.of("stallId", STALL, "name", "A; b -> c", "feeBasisPoints", 300));
      site.console("edit-stall", payee(FIRST_IBAN));
      JsonNode first = site.console("actions", Map.of("before", "", "limit", 1));
      assertEquals(FIRST_IBAN, first.at("/actions/0/settings/after/iban").asString());
      JsonNode edit =
          site.console("actions", Map.of("before", first.path("next"))).at("/actions/0");
      assertEquals(
          "name: Coffee -> A; b -> c; feeBasisPoints: 500 -> 300", edit.path("details").asString());
      assertEquals(
          List.of("Coffee", "A; b -> c"), edit.path("settings").findValuesAsString("name"));
      JsonNode older = site.console("actions", Map.of("before", edit.path("id")));
      assertEquals("Espresso", older.at("/actions/0/products/added/0/name").asString());
      assertFalse(older.has("next"));
      assertEquals(older, site.console("actions", Map.of("before", edit.path("id") + "/7")));
      assertThrows(
          IllegalArgumentException.class, () -> site.console("actions", Map.of("before", -1)));
    }
  }

  @Test
  void aNewPayeeWaitsForAnotherLogin() throws Exception {
    try (CustodySession site = open("site")) {
      site.call(EDIT, "olga", with(payee(FIRST_IBAN), "feeBasisPoints", 100));
      assertEquals(100, stall(site).path("feeBasisPoints").asInt());
      site.assertRefused("SAME_PERSON", CONFIRM, "Olga", payee(FIRST_IBAN));
      site.call(EDIT, "olga", payee(OTHER_IBAN));
      site.assertRefused("PAYEE_CHANGED", CONFIRM, "otto", payee(FIRST_IBAN));
    }
    try (CustodySession site = restore("site")) {
      assertIbans("", OTHER_IBAN, site);
      site.call(CONFIRM, "otto", payee(OTHER_IBAN));
      assertIbans(OTHER_IBAN, "none", site);

      site.call(EDIT, "olga", payee(""));
      assertIbans(OTHER_IBAN, "", site);
      site.call(EDIT, "olga", payee(OTHER_IBAN));
      assertIbans(OTHER_IBAN, "none", site);
      site.assertRefused("PAYEE_CHANGED", CONFIRM, "otto", payee(""));

      // Otto's edit must not turn Olga's IBAN into one that she may confirm.
      site.call(EDIT, "olga", payee(FIRST_IBAN));
      site.call(EDIT, "otto", payee(FIRST_IBAN));
      site.assertRefused("SAME_PERSON", CONFIRM, "olga", payee(FIRST_IBAN));
      site.call(EDIT, "otto", Map.of("stallId", STALL, "payeeName", "Anna B."));
      assertIbans(OTHER_IBAN, OTHER_IBAN, site);
    }
  }

  @Test
  void aTillConfirmsWithItsPinUnlessTheSameOrganiserHasAddedIt() throws Exception {
    try (CustodySession site = open("site")) {
      site.call(EDIT, "olga", payee(FIRST_IBAN));
      JsonNode own =
          site.call("/console/add-terminal", "olga", Map.of("key", newKey(), "stallId", STALL));
      site.assertRefused(
          "SAME_PERSON",
          CONFIRM_AT_TILL,
          own.path("login").asString(),
          with(payee(FIRST_IBAN), "pin", own.path("pin")));
      JsonNode stranger =
          site.call("/console/add-stall", "otto", Map.of("key", newKey(), "name", "Tea"));
      site.assertRefused(
          "PAYEE_CHANGED",
          CONFIRM_AT_TILL,
          stranger.path("login").asString(),
          with(payee(FIRST_IBAN), "pin", stranger.path("pin")));
      Map<String, ?> request = with(payee(FIRST_IBAN), "pin", PIN);
      assertEquals(
          "WRONG_PIN",
          assertThrows(
                  SiteRefusal.class,
                  () -> site.call(CONFIRM_AT_TILL, LOGIN, with(request, "pin", "0000")))
              .code());
      assertIbans("", FIRST_IBAN, site);

      JsonNode confirmed = site.call(CONFIRM_AT_TILL, LOGIN, request);
      assertEquals(confirmed, site.call(CONFIRM_AT_TILL, LOGIN, request));
      assertEquals(confirmed, site.call("/till/payee", LOGIN, Map.of()));
      assertIbans(FIRST_IBAN, "none", site);
      assertEquals(List.of("Coffee, Till 1"), site.callersOf("confirm-payee"));
    }
  }

  @Test
  void theLastFullLoginCannotBeRevoked() throws Exception {
    List<String> ids = List.of(newKey(), newKey());
    Map<String, ?> first = Map.of("id", ids.get(0), "name", "olga", "fullIds", ids);
    try (CustodySession site = open("site")) {
      site.console("record-revocation", first);
      site.console("record-revocation", first);
      site.assertRefused(
          "LAST_LOGIN", "/console/record-revocation", "otto", with(first, "id", ids.get(1)));
      assertEquals(List.of("organiser-1"), site.callersOf("revoke-login"));
    }
    try (CustodySession site = restore("site")) {
      assertEquals(
          "[\"%s\"]".formatted(ids.get(0)),
          site.console("revoked-logins", Map.of("ids", ids)).path("ids").toString());
    }
  }
}
