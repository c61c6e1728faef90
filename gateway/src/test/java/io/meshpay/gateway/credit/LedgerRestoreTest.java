package io.meshpay.gateway.credit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LedgerRestoreTest {
  private static final PublicKey GATEWAY = TestCommittee.key(50).publicKey();

  /** The ledger has one credit of 500 units, with the sequence number 0, and no withdrawal. */
  @ParameterizedTest
  @CsvSource({
    "true, 1, -500, false",
    "true, 0, 0, false", // The certificate has not been delivered.
    "false, 0, 0, false",
    "true, 1, -499, true",
    "true, 0, 1, true",
    "false, 0, 1, true",
    "true, 2, -500, true"
  })
  void isNeededOnlyIfTheMeshHasMoreThanTheLedger(
      boolean isPaid, long nextNumber, BigInteger balanceUnits, boolean isNeeded) throws Exception {
    Balance balance = new Balance(TestCommittee.USD, balanceUnits, BigInteger.ZERO);
    MeshAccountReader mesh =
        FixedMesh.reporting(
            TestCommittee.of(1).withGateways(GATEWAY).committee(),
            new QueryOutcome.Answered(GATEWAY, true, nextNumber, List.of(balance), List.of(), 1),
            List.of());
    try (InMemoryLedger database = new InMemoryLedger(() -> 1)) {
      PrimaryLedger ledger = database.open();
      var _ = ledger.book(List.of(new Credit("a", "mp1guest", "USD", 500, "")));
      assertTrue(ledger.assign(1, Address.format(GATEWAY), 0));
      if (isPaid) {
        ledger.paid(1, "receipt");
      }

      assertEquals(isNeeded, LedgerRestore.isNeeded(ledger, mesh, GATEWAY));
    }
  }

  @Test
  void deletedRefundsStopARestoreOnlyIfTheBalanceShowsThatSomeAreMissing() throws Exception {
    assertTrue(withoutHistory(0, false).missing().isEmpty());
    assertEquals(
        NotPaidException.NO_ANSWER,
        assertThrows(NotPaidException.class, () -> withoutHistory(7, false)).code());
    assertEquals(
        List.of(BigInteger.valueOf(7)), List.copyOf(withoutHistory(7, true).missing().values()));
  }

  private static WithdrawalRebuild.Result withoutHistory(long balanceUnits, boolean isGapAccepted)
      throws Exception {
    Balance balance =
        new Balance(TestCommittee.USD, BigInteger.valueOf(balanceUnits), BigInteger.ZERO);
    MeshAccountReader mesh =
        FixedMesh.reporting(
            TestCommittee.of(1).withGateways(GATEWAY).committee(),
            new QueryOutcome.Answered(GATEWAY, true, 0, List.of(balance), List.of(), 1),
            List.of());
    FakeIssuerAccount account = new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
    account.isHistoryPruned = true;
    try (InMemoryLedger database = new InMemoryLedger(() -> 1)) {
      PrimaryLedger ledger = database.open();
      CreditIssuer issuer = new CreditIssuer(ledger, account, mesh::committee);
      return LedgerRestore.rebuildReturns(issuer, ledger, mesh, GATEWAY, List.of(), isGapAccepted);
    }
  }
}
