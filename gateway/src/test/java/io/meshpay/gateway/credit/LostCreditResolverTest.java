package io.meshpay.gateway.credit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.NotPaidException;
import io.meshpay.gateway.credit.LostCreditResolver.Account;
import io.meshpay.gateway.credit.LostCreditResolver.Resolution;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.LostCreditRepository;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ledger has a paid credit of 7.00, and one of 20.00 whose certificate is lost. */
final class LostCreditResolverTest {
  private static final String GATEWAY = "mp1gateway";

  @TempDir private Path folder;
  private PrimaryLedger ledger;
  private LostCreditRepository credits;

  @BeforeEach
  void loseACertificate() throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0);
    credits = new LostCreditRepository(ledger);
    ledger.book(
        List.of(
            new Credit("a", "mp1anna", "USD", 700, ""),
            new Credit("b", "mp1ben", "USD", 2_000, "")));
    assertTrue(ledger.assign(1, GATEWAY, 0));
    ledger.paid(1, "receipt");
    assertTrue(ledger.assign(2, GATEWAY, 1));
    new RecoveryRepository(ledger).recordOtherOrder(GATEWAY, 1);
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  private Resolution resolve(
      long id, long nextNumber, long circulating, @Nullable Boolean statement) throws Exception {
    return new LostCreditResolver(
            credits, (_, _) -> new Account(nextNumber, BigInteger.valueOf(-circulating)))
        .close(id, statement, "Ann", 0);
  }

  private List<String> actions() throws Exception {
    return ledger
        .transactions()
        .query(
            "SELECT caller || ' ' || action || ' ' || units FROM site_action",
            row -> row.getString(1));
  }

  @ParameterizedTest
  @CsvSource({
    "2700, , true, true",
    "2700, true, true, true",
    "700, true, true, false",
    "700, false, false, false",
    "900, true, true, false",
    "900, false, false, false"
  })
  void theBalanceDecidesIfItCanAndOtherwiseTheOperator(
      long circulating, @Nullable Boolean statement, boolean wasReceived, boolean isProven)
      throws Exception {
    Resolution closed = resolve(2, 2, circulating, statement);

    assertEquals(List.of(wasReceived, isProven), List.of(closed.wasReceived(), closed.isProven()));
    assertEquals(
        List.of(wasReceived ? "Ann close-credit 2000" : "Ann reissue-credit 2000"), actions());
    assertEquals(wasReceived ? 2_700 : 700, CashFlow.read(ledger, "USD").issuedUnits());
    assertRefused("NOT_LOST", () -> resolve(2, 2, circulating, statement));
    FakeIssuerAccount issuer = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    assertEquals(
        wasReceived ? 0 : 1,
        new CreditIssuer(ledger, issuer, TestCommittee.of(1)::committee).issue((_, _) -> {}));
    assertEquals(0, ledger.backlog().owed().count());
  }

  @Test
  void refusesOtherCreditsAndStatementsThatTheMeshContradicts() throws Exception {
    ledger.book(List.of(new Credit("c", "mp1cleo", "USD", 5, "")));
    assertRefused("CONTRADICTED", () -> resolve(2, 2, 2_700, false));

    assertRefused("OUTCOME_UNKNOWN", () -> resolve(2, 1, 700, false));
    assertRefused("NOT_LOST", () -> resolve(1, 2, 700, false));
    assertRefused("NOT_LOST", () -> resolve(3, 2, 700, true));
    assertTrue(ledger.assign(3, GATEWAY, 2));
    assertRefused("NOT_LOST", () -> resolve(3, 3, 700, false));
  }

  @Test
  void aLostWithdrawalMayHideThePayment() throws Exception {
    assertRefused("UNDECIDED", () -> resolve(2, 2, 700 + 2_000 - 2_000, null));
  }

  @Test
  void anotherLostOrderMayExplainTheBalance() throws Exception {
    new RecoveryRepository(ledger).recordOtherOrder(GATEWAY, 2);

    assertRefused("UNDECIDED", () -> resolve(2, 3, 2_700, null));
  }

  private void assertRefused(String code, Executable request) throws Exception {
    List<?> before = List.of(ledger.owed(GATEWAY, 10), ledger.after(0, 10), actions());
    assertEquals(code, assertThrows(NotPaidException.class, request).code());
    assertEquals(before, List.of(ledger.owed(GATEWAY, 10), ledger.after(0, 10), actions()));
  }
}
