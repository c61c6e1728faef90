package io.meshpay.site.accounts.action;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.sales.index.NamedItems;
import io.meshpay.site.accounts.till.SettledShares;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the rows of the action log that hold a site's types to the bytes that 1.2.0 wrote. */
final class StoredActionsTest extends SiteFixture {
  private static final String KEY = "225f28fcd517f2452078895005042652";

  private SiteAction last(String subject, ActionKind kind) throws Exception {
    return requireNonNull(custody().actions().table().last(subject, kind));
  }

  @Test
  void stallsAndCards() throws Exception {
    var _ = custody().cards().setBlocked(KEY, ORGANISER, CARD.serial(), true);

    assertEquals(
        """
        {"id":"bar","address":"mp13cms6y8wnz5d3e3095hzyn5kzejhhsf8wz5nx7lgm89k0nyxs0cs2aay2r","status":"OPEN","settings":{"name":"bar","feeBasisPoints":0,"payeeName":"","iban":"","refundLimitUnits":"1000","returnLimitUnits":"1000","town":""},"planned":{"name":"bar","feeBasisPoints":0,"payeeName":"","iban":"","refundLimitUnits":"1000","returnLimitUnits":"1000","town":""},"terminals":[{"name":"Till","loginHash":"fcde2b2edba56bf408601fb721fe9b5c338d10ee429ea04fae5511b68fbf8fb9","pinHash":"3b9ce3c7b48778724f723db79ca49c92ecd2c9fe2605c12abd9167ebbcabed5a","inPlan":true,"revoked":false}]}\
        """,
        last(BAR, ActionKind.ADD_TERMINAL).stallJson());
    assertEquals(
        """
        {"serial":"000000000001","blocked":true,"pinHash":"","predecessor":"","successor":"","blank":false,"replaced":false}\
        """,
        last("card:000000000001", ActionKind.BLOCK_CARD).stallJson());
    assertEquals("cashier:anna", SiteAction.cashierSubject("anna"));
  }

  @Test
  void pricesAndRefundedItems() throws Exception {
    var tea = new StallRequest.Product("Tea", 3_00, 0, "Hot", "red");
    call(ORGANISER, new StallRequest.EditProduct(null, BAR, null, tea, null));

    assertEquals("prices:bar:1", last(BAR, ActionKind.EDIT_PRICES).key());
    assertEquals(
        """
        {"list":{"revision":1,"products":[{"name":"Tea","priceUnits":"300","depositUnits":"0","category":"Hot","colour":"red"}],"planned":[]},"changes":{"removed":[],"added":[{"name":"Tea","priceUnits":"300","depositUnits":"0","category":"Hot","colour":"red"}]}}\
        """,
        last(BAR, ActionKind.EDIT_PRICES).details());
    assertEquals(
        """
        {"lines":[{"name":"Tea","priceUnits":"300","depositUnits":"200","quantity":1}]}\
        """,
        SiteJson.write(new NamedItems(List.of(new TillRequest.Line("Tea", 3_00, 2_00, 1)))));
  }

  @Test
  void settledShares() throws Exception {
    SettledShares shares = new SettledShares(300, 0, 300, 1);
    shares.record(custody().actions(), ORGANISER, BAR, 1);

    assertEquals(
        """
        1 {"settledUnits":"300","tipUnits":"0","basketUnits":"300","baskets":"1"}\
        """,
        last(BAR, ActionKind.SETTLE_SHARES).details());
    assertEquals(shares, SettledShares.read(custody().actions(), BAR).get(1));
  }

  @Test
  void theOrganisersAccount() throws Exception {
    var account = new PayoutRequest.BankAccount("Club", "DE02120300000000202051", "", "", "", "");
    call(ORGANISER, new PayoutRequest.SetBankAccount(KEY, account));

    assertEquals(
        """
        {"name":"Club","iban":"DE02120300000000202051","details":{"bic":"","street":"","postcode":"","town":"","country":"DE"},"plannedIban":"DE89370400440532013000"}\
        """,
        last("", ActionKind.SET_BANK_ACCOUNT).details());
  }

  @Test
  void bankMovementsAndVouchers() throws Exception {
    call(ORGANISER, new PayoutRequest.MoveToBank(KEY, PayoutRequest.BankSource.SAFE, 5_00, true));
    var _ = custody().vouchers(new DeskNodeRequest.Vouchers("0123456789abcdef", 20, 5_00, false));

    assertEquals("move-to-bank:" + KEY, last("", ActionKind.MOVE_FROM_BANK).key());
    assertEquals("safe", last("", ActionKind.MOVE_FROM_BANK).details());
    assertEquals("vouchers:0123456789abcdef", last("", ActionKind.VOUCHERS).key());
    assertEquals("0123456789abcdef: 20 × 5.00", last("", ActionKind.VOUCHERS).details());
  }

  @Test
  void aLineOfTheCopy() {
    String line =
        """
        {"id":"25","key":"k","atMillis":"1799080022127","caller":"Tea, Till 1","action":"sold-out","stallId":"tea","units":"0","details":"Cake","stallJson":""}\
        """;
    SiteAction action =
        new SiteAction(25, "k", 1799080022127L, "Tea, Till 1", "sold-out", "tea", 0, "Cake", "");

    assertEquals(line, CustodyJson.MAPPER.writeValueAsString(action));
    assertEquals(action, CustodyJson.MAPPER.readValue(line, SiteAction.class));
  }
}
