package io.meshpay.gateway.credit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.NotPaidException;
import io.meshpay.gateway.credit.FakeIssuerAccount.KilledError;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CreditIssuerTest {
  private static final int CREDITS = 40;

  private final TestCommittee committee = TestCommittee.of(1);
  @TempDir private Path folder;

  private static List<Credit> credits() {
    List<Credit> credits = new ArrayList<>();
    for (int i = 0; i < CREDITS; i++) {
      credits.add(new Credit("slip " + i, "mp1guest" + i, "USD", 100 + i, ""));
    }
    return credits;
  }

  private static List<String> wanted() {
    return credits().stream()
        .map(each -> each.account() + " " + BigInteger.valueOf(each.amount()))
        .map(each -> each.replaceFirst("(\\d\\d)$", ".$1 USD"))
        .toList();
  }

  /** The gateway is killed between any two steps, and its wallet is used manually in between. */
  @Tag("system")
  @Test
  void paysEachCreditOnceDespiteCrashes() throws Exception {
    SplittableRandom random = Seed.splittable();
    FakeIssuerAccount issuance = new FakeIssuerAccount(random, 5);
    int kills = 0;
    boolean isDone = false;
    while (!isDone) {
      try (PrimaryLedger file = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
        file.book(credits());
        PrimaryLedger ledger = file.behind(new CrashingBarrier(issuance));
        var _ =
            new CreditIssuer(ledger, issuance, committee::committee)
                .issue((owed, payment) -> issuance.maybeCrash());
        isDone = true;
      } catch (KilledError killed) {
        kills++;
        if (random.nextInt(10) == 0) {
          issuance.payManually();
        }
      }
    }
    assertTrue(kills > 10, kills + " kills");
    List<String> paid = new ArrayList<>(issuance.payments);
    paid.removeIf("by hand"::equals);
    assertEquals(wanted().stream().sorted().toList(), paid.stream().sorted().toList());
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      assertEquals(List.of(), ledger.owed(issuance.address(), 1));
      assertEquals(CREDITS, ledger.turnoverOf(issuance.address()).getFirst().topUps());
      assertEquals(
          1, ledger.turnover(0, 1).getFirst().redemptions(), "what came back is booked once");
    }
  }

  @Test
  void aCreditThatIsRefusedBeforeSigningBlocksNoOther() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    issuance.refusedAddresses.add("mp1guest0");
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      ledger.book(credits());
      CreditIssuer issuer = new CreditIssuer(ledger, issuance, committee::committee);
      assertEquals(CREDITS - 1, issuer.issue((_, _) -> {}));
      assertEquals(0, issuer.issue((_, _) -> {}));
      issuance.refusedAddresses.clear();
      assertEquals(1, issuer.issue((_, _) -> {}));
    }
    assertEquals(wanted().stream().sorted().toList(), issuance.payments.stream().sorted().toList());
  }

  private static List<String> credited(FakeIssuerAccount issuance) {
    return issuance.payments.stream().filter(each -> !each.equals("to itself")).sorted().toList();
  }

  @Test
  void aCreditThatIsRefusedAfterSigningBlocksNoOtherDespiteCrashes() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(Seed.splittable(), 12);
    issuance.addressesWithoutCapacity.add("mp1guest0");
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      ledger.book(credits());
      RecoveryRepository recovery = new RecoveryRepository(ledger);
      CreditIssuer.Guard complete =
          next -> assertEquals(0, recovery.countUnknown(issuance.address(), 0, next));
      for (int owed : new int[] {1, 0}) {
        while (ledger.owed(issuance.address(), CREDITS).size() > owed) {
          try {
            var _ =
                new CreditIssuer(ledger, issuance, committee::committee, complete)
                    .issue((_, _) -> issuance.maybeCrash());
          } catch (KilledError killed) {
            // The next process continues.
          }
        }
        assertEquals(CREDITS - owed, credited(issuance).size());
        issuance.addressesWithoutCapacity.clear();
      }
    }
    assertEquals(wanted().stream().sorted().toList(), credited(issuance));
  }

  @Test
  void refusedCreditsAreRetriedInTurnAndAtABoundedRate() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    issuance.addressesWithoutCapacity.addAll(List.of("mp1guest0", "mp1guest1"));
    AtomicLong nanos = new AtomicLong();
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      ledger.book(credits().subList(0, 3));
      CreditIssuer issuer =
          new CreditIssuer(ledger, issuance, committee::committee, _ -> {}, nanos::get);
      assertEquals(1, issuer.issue((_, _) -> {}));
      assertEquals(0, issuer.issue((_, _) -> {}));
      assertEquals(3, issuance.payments.size(), "waiting costs no sequence number");
      issuance.addressesWithoutCapacity.remove("mp1guest1");
      for (int paid : new int[] {0, 1}) {
        nanos.addAndGet(CreditIssuer.RETRY_NANOS);
        assertEquals(paid, issuer.issue((_, _) -> {}));
      }
    }
  }

  @Test
  void aRefusedCreditWithVotesKeepsItsNumber() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    issuance.addressesWithoutCapacity.add("mp1guest0");
    issuance.hasVotes = true;
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      ledger.book(credits());
      CreditIssuer issuer = new CreditIssuer(ledger, issuance, committee::committee);
      assertThrows(NotPaidException.class, () -> issuer.issue((_, _) -> {}));
      assertEquals(List.of(), issuance.payments);
      issuance.addressesWithoutCapacity.clear();
      assertEquals(CREDITS, issuer.issue((_, _) -> {}));
    }
    assertEquals(wanted().stream().sorted().toList(), credited(issuance));
  }

  @Test
  void aCreditWithoutItsCertificateBlocksTheOthersOnlyUntilTheGapIsAccepted() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    issuance.lostNumbers.add(0L);
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      ledger.book(credits());
      CreditIssuer issuer = new CreditIssuer(ledger, issuance, committee::committee);
      for (int attempt = 0; attempt < 2; attempt++) {
        NotPaidException refusal =
            assertThrows(NotPaidException.class, () -> issuer.issue((_, _) -> {}));
        assertEquals(NotPaidException.OUTCOME_UNKNOWN, refusal.code());
        assertEquals(1, issuance.payments.size());
      }

      new RecoveryRepository(ledger).recordOtherOrder(issuance.address(), 0);
      assertEquals(CREDITS - 1, issuer.issue((_, _) -> {}));
      assertEquals(0, issuer.issue((_, _) -> {}));
      assertEquals(1, ledger.owed(issuance.address(), CREDITS).size());

      issuance.lostNumbers.clear();
      assertEquals(1, issuer.issue((_, _) -> {}));
    }
    assertEquals(wanted().stream().sorted().toList(), credited(issuance));
  }

  @Test
  void creditsArePaidWhileRedemptionsCannotBeFetched() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    issuance.isHistoryPruned = true;
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("desk.books"), () -> 0)) {
      ledger.book(credits());
      CreditIssuer issuer = new CreditIssuer(ledger, issuance, committee::committee);
      assertEquals(CREDITS, issuer.issue((_, _) -> {}));
      assertEquals(1, ledger.turnover(0, 1).getFirst().redemptions(), "the one in the wallet");
      assertThrows(NotPaidException.class, issuer::recordRedemptions);
      issuance.isHistoryPruned = false;
      assertEquals(0, issuer.issue((_, _) -> {}));
      assertEquals(2, ledger.turnover(0, 1).getFirst().redemptions());
    }
  }

  @Test
  void redemptionDuringDatabaseOutageIsBookedLater() throws Exception {
    FakeIssuerAccount issuance = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    Path file = folder.resolve("desk.books");
    try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 0);
        Connection other = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = other.createStatement()) {
      CreditIssuer issuer = new CreditIssuer(ledger, issuance, committee::committee);
      statement.execute("ALTER TABLE refund RENAME TO away");
      assertThrows(LedgerException.class, issuer::recordRedemptions);
      statement.execute("ALTER TABLE away RENAME TO refund");
      issuer.recordRedemptions();
      assertEquals(1, ledger.turnover(0, 1).getFirst().redemptions());
    }
  }
}
