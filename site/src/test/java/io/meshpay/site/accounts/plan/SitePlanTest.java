package io.meshpay.site.accounts.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.SitePlan.PlannedStall;
import io.meshpay.site.accounts.plan.SitePlan.PlannedTerminal;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import io.meshpay.testing.Seed;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public final class SitePlanTest {
  public static final StallSettings COFFEE =
      new StallSettings("Coffee", 250, "Coffee Cart Ltd", "de02 1203 0000 0000 2020 51", 5_000);

  private static final SitePlan PLAN =
      plan(stall("coffee", COFFEE, "first"), stall("tea", StallSettings.named("Tea"), "second"));

  public static SitePlan plan(PlannedStall... stalls) {
    return new SitePlan(
        "Festival",
        "EUR",
        ZoneId.of("Europe/Berlin"),
        LocalTime.of(6, 0),
        "Association",
        "",
        "fingerprint",
        List.of(stalls),
        CardLimits.defaults(2),
        /* balanceCapUnits= */ 0,
        DebtorDetails.NONE,
        /* cardTerminal= */ false,
        /* feeOnTips= */ true,
        RefundTerms.NONE);
  }

  public static PlannedStall stall(String id, StallSettings settings, String... logins) {
    return new PlannedStall(
        id,
        settings,
        List.of(new Product("Espresso", 250)),
        Stream.of(logins)
            .map(each -> new PlannedTerminal(each, CustodialKeys.loginHash(each), "123456"))
            .toList());
  }

  @Test
  void acceptsNamesAsKeyboardsTypeThem() {
    StallSettings settings = new StallSettings("آب\u200cمیوه ☕\ufe0f", 0, "علی\u200cرضا", "", 0);
    assertEquals("آب میوه ☕\ufe0f", settings.name());
    assertEquals("علی رضا", settings.payeeName());
    assertEquals("آب میوه", new Product("آب\u200cمیوه", 100).name());
    assertThrows(IllegalArgumentException.class, () -> new Product("Te\u200ca", 100));
  }

  @Test
  void roundTripsWithAmountsAsStrings() {
    assertEquals(PLAN, SitePlan.parse(PLAN.toJson()));
    assertTrue(PLAN.toJson().contains("\"refundLimitUnits\" : \"5000\""), PLAN.toJson());
  }

  @Test
  void readsAPlanWithoutTheSettingsThatCameLater() {
    String released = PLAN.toJson().replaceFirst("(?s),\\s*\"organiserDetails\".*", "}");
    assertFalse(released.contains("cardTerminal"), released);
    assertEquals(PLAN, SitePlan.parse(released));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"version\" : 1 | \"version\" : 2 | upgrade MeshPay",
        "\"Tea\"         | \"COFFEE\"      | the stall name \"COFFEE\" occurs twice",
        "\"tea\"         | \"../tea\"      | invalid stall id",
        "\"tea\"         | \"added-1\"     | reserved for the console",
        "DE02            | DE03            | invalid IBAN",
        "Coffee Cart Ltd | ' '             | needs the name of its holder",
        "\"5000\"        | \"-1\"          | invalid refund limit",
        "feeBasisPoints  | fee             | feeBasisPoints",
      })
  void refusesAnInvalidPlan(String valid, String invalid, String expected) {
    String json = PLAN.toJson().replace(valid, invalid);
    String message =
        assertThrows(IllegalArgumentException.class, () -> SitePlan.parse(json)).getMessage();
    assertTrue(String.valueOf(message).contains(expected), message);
  }

  @Test
  void aDamagedPlanIsRefusedOrValid() {
    Random random = Seed.random();
    List<String> insertions = List.of("", "null", "\"", "[", "{}", ",", "-", "9", "\0", "null,");
    String valid = PLAN.toJson();
    int refused = 0;
    for (int round = 0; round < 2_000 * Seed.ROUNDS; round++) {
      int start = random.nextInt(valid.length());
      String json =
          new StringBuilder(valid)
              .replace(
                  start,
                  start + random.nextInt(12),
                  insertions.get(random.nextInt(insertions.size())))
              .toString();
      SitePlan parsed;
      try {
        parsed = SitePlan.parse(json);
      } catch (IllegalArgumentException e) {
        refused++;
        continue;
      }
      assertEquals(parsed, SitePlan.parse(parsed.toJson()), json);
    }
    assertTrue(refused > 0);
  }
}
