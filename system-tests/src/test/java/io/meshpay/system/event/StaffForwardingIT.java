package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cashiers and organisers work through an access point that is not the desk's machine. */
final class StaffForwardingIT {
  private static final String EVENT =
      """
      version = 1
      cashier = [{name = "anna", limit = 500}]
      event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "Europe/Berlin", balanceCap = 150}
      organiser = {name = "Association", logins = ["chair"], readOnlyLogins = ["auditor"]}
      """;

  @Test
  void theDesksNodeStillDecidesAboutEveryLogin(@TempDir Path directory) throws Exception {
    try (TestSite site = TestSite.event(directory, EVENT, "desk", "gate").start()) {
      Server gate =
          site.servers().stream()
              .filter(each -> each.file("").endsWith("web-2"))
              .findAny()
              .orElseThrow();
      SiteApi api = gate.api();
      String cashier = site.login("cashier/anna", "code");
      String chair = site.login("organiser/chair", "code");
      String auditor = site.login("organiser/auditor", "code");

      Map<String, ?> topUp =
          Map.of(
              "key",
              SiteApi.newKey(),
              "address",
              Address.format(SigningKey.generate().publicKey()),
              "units",
              "1200");
      Poll.until(() -> api.call("/desk/top-up", cashier, topUp).path("arrived").asBoolean(false));
      site.web().api().call("/desk/top-up", cashier, topUp);
      assertEquals(
          1_200, api.call("/console/drawers", chair, Map.of()).path("inDrawersUnits").asLong());
      assertTrue(api.call("/console/health", auditor, Map.of()).has("machines"));
      Map<String, ?> large = Map.of("file", Base64.getEncoder().encodeToString(new byte[1 << 20]));
      assertEquals(
          "NOT_A_STATEMENT", api.attempt("/console/import-statement", chair, large).code());

      assertEquals("READ_ONLY", api.attempt("/console/end-sales", auditor, Map.of()).code());
      assertEquals(401, api.attempt("/console/stalls", cashier, Map.of()).status());
      assertEquals(401, api.attempt("/desk/top-up", chair, topUp).status());
      api.call("/console/revoke-cashier", chair, Map.of("key", SiteApi.newKey(), "name", "anna"));
      assertEquals(401, api.attempt("/desk/top-up", cashier, topUp).status());
      assertFalse(api.call("/console/stalls", chair, Map.of()).path("salesEnded").asBoolean());

      List<String> secrets =
          List.of(
              Files.readString(directory.resolve("keys/console.token")).strip(),
              LoginCodes.hash(chair),
              LoginCodes.hash(cashier),
              chair,
              cashier);
      for (Path file : FileTrees.walk(directory.resolve("gate"))) {
        String text =
            Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        assertFalse(secrets.stream().anyMatch(text::contains), file::toString);
      }
    }
  }
}
