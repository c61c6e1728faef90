package io.meshpay.gateway.withdrawal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.InMemoryLedger.KilledError;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementCheck;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WithdrawalDeciderTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final SigningKey GATEWAY = TestCommittee.key(50);
  private static final SigningKey SECOND_GATEWAY = TestCommittee.key(51);
  private static final long REQUEST = 42;

  private TestCommittee committee =
      TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY.publicKey(), SECOND_GATEWAY.publicKey());
  private final WithdrawalCertificate withdrawal = certificate(0);
  @AutoClose private final InMemoryLedger database = new InMemoryLedger(() -> 0);
  private int stepsUntilKill = Integer.MAX_VALUE;
  private final WithdrawalRepository withdrawals =
      database
          .open(
              () -> {},
              () -> {
                if (--stepsUntilKill <= 0) {
                  throw new KilledError();
                }
              })
          .withdrawals();
  private long nowMicros = TestCommittee.NOW_MICROS;
  private final List<WithdrawalRecord> announced = new ArrayList<>();
  private WithdrawalDecider decider = decider(GATEWAY);

  private WithdrawalDecider decider(SigningKey key) {
    return decider(key, () -> nowMicros, null);
  }

  private WithdrawalDecider decider(
      Signer key, LongSupplier clock, @Nullable PayoutDetailsLog log) {
    return new WithdrawalDecider(
        () -> committee.committee(),
        key,
        SignatureVerifiers.best(),
        withdrawals,
        clock,
        announced::add,
        log);
  }

  private WithdrawalCertificate certificate(long number) {
    return committee.certificate(committee.withdrawal(ALICE, 2_000, number), 0, 1, 2);
  }

  private static ConfirmationRequest payOut(Certificate certificate) {
    return new ConfirmationRequest(REQUEST, certificate);
  }

  private VoidRequest cancel(SigningKey key) {
    return VoidRequest.sign(REQUEST, withdrawal, key, committee.context());
  }

  private Settlement ended(Message.Request request) {
    Settlement receipt =
        assertInstanceOf(SettlementResponse.class, decider.answer(request)).receipt();
    assertEquals(REQUEST, receipt.requestId());
    assertTrue(
        new SettlementCheck(committee.committee(), SignatureVerifiers.best())
            .isReceiptOf(withdrawal.order(), receipt));
    return receipt;
  }

  /** Asserts that a request is refused and that the ledger is unchanged. */
  private void assertRefused(ErrorCode code, long detail, Message.Request request)
      throws Exception {
    List<BookedWithdrawal> before = withdrawals.after(0, 10);
    assertEquals(
        new ErrorMessage(request.requestId(), code, request.templateId(), detail),
        decider.answer(request));
    assertEquals(before, withdrawals.after(0, 10));
  }

  @Test
  void withdrawalIsSettledOnce() throws Exception {
    Settlement receipt = ended(payOut(withdrawal));
    assertEquals(Outcome.SETTLED, receipt.outcome());
    nowMicros += TimeUnit.DAYS.toMicros(1);
    assertEquals(receipt, ended(payOut(withdrawal)), "it has expired since");
    assertEquals(receipt, ended(cancel(ALICE)), "it is too late");
    assertEquals(receipt, ended(new SettlementRequest(REQUEST, ALICE.publicKey(), 0)));
    assertEquals(1, withdrawals.unpaid(10).size());
    assertEquals(List.of(), withdrawals.payable(10), "no quorum has acknowledged it");
  }

  @Test
  void payerMayVoidBeforeSettlement() throws Exception {
    assertRefused(ErrorCode.BAD_SIGNATURE, 0, cancel(TestCommittee.key(2)));
    assertRefused(
        ErrorCode.BAD_SIGNATURE, 0, new VoidRequest(REQUEST, VoidRequest.UNSIGNED, withdrawal));
    Settlement receipt = ended(cancel(ALICE));
    assertEquals(Outcome.VOIDED, receipt.outcome());
    assertEquals(receipt, ended(payOut(withdrawal)));
    assertEquals(List.of(), withdrawals.payable(10));
  }

  @Test
  void anyoneMayVoidAfterExpiry() throws Exception {
    nowMicros = withdrawal.order().expiryMicros() + 1;
    assertRefused(
        ErrorCode.WITHDRAWAL_EXPIRED, withdrawal.order().expiryMicros(), payOut(withdrawal));
    assertEquals(
        Outcome.VOIDED,
        ended(new VoidRequest(REQUEST, VoidRequest.UNSIGNED, withdrawal)).outcome());
  }

  @Test
  void invalidRequestChangesNothing() throws Exception {
    assertRefused(
        ErrorCode.TOO_FEW_VOTES,
        1,
        payOut(committee.certificate(committee.withdrawal(ALICE, 2_000, 0), 0, 1)));
    TestCommittee others = committee.inEpoch(2);
    assertRefused(
        ErrorCode.WRONG_EPOCH,
        1,
        payOut(others.certificate(others.withdrawal(ALICE, 2_000, 0), 0, 1, 2)));
    assertRefused(
        ErrorCode.UNSUPPORTED,
        0,
        payOut(committee.certificate(committee.order(ALICE, ALICE.publicKey(), 1, 0), 0, 1, 2)));
    assertRefused(ErrorCode.UNSUPPORTED, 0, new AccountInfoRequest(REQUEST, ALICE.publicKey()));
    assertRefused(ErrorCode.NOT_ENDED, 0, new SettlementRequest(REQUEST, ALICE.publicKey(), 0));
    assertThrows(IllegalArgumentException.class, () -> decider(ALICE));
  }

  /** There is only one receipt, regardless of the requests and of where the gateway is killed. */
  @Test
  void issuesOneReceiptDespiteCrashes() {
    SplittableRandom random = Seed.splittable();
    int kills = 0;
    for (int round = 0; round < 200; round++) {
      WithdrawalCertificate each = certificate(round);
      Set<Settlement> receipts = new HashSet<>();
      List<Message.Request> requests = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        requests.add(
            random.nextBoolean()
                ? payOut(each)
                : VoidRequest.sign(REQUEST, each, ALICE, committee.context()));
      }
      for (Message.Request wish : requests) {
        if (random.nextBoolean()) {
          stepsUntilKill = 1 + random.nextInt(2);
        }
        nowMicros++;
        try {
          receipts.add(assertInstanceOf(SettlementResponse.class, decider.answer(wish)).receipt());
        } catch (KilledError killed) {
          kills++;
        }
        stepsUntilKill = Integer.MAX_VALUE;
      }
      assertTrue(receipts.size() <= 1, receipts.toString());
    }
    assertTrue(kills > 10, kills + " kills");
  }

  private static final PayoutDetails DETAILS =
      new PayoutDetails("00".repeat(16), "DE02 1203 0000 0000 2020 51, Erika Beispiel");

  private WithdrawalCertificate toBank() {
    long now = TestCommittee.NOW_MICROS;
    return committee.certificate(
        WithdrawalOrder.sign(
            ALICE,
            committee.context(),
            new UUID(1, 2),
            TestCommittee.USD,
            2_000,
            0,
            now,
            2 * now,
            DETAILS.commitment()),
        0,
        1,
        2);
  }

  private PayoutRequest withDetails(@Nullable PayoutDetails details) {
    return PayoutRequest.of(REQUEST, toBank(), details, GATEWAY.publicKey());
  }

  private Outcome outcome(Message.Request request) {
    return assertInstanceOf(SettlementResponse.class, decider.answer(request)).receipt().outcome();
  }

  private BookedWithdrawal booked() throws Exception {
    return withdrawals.after(0, 1).getFirst();
  }

  @Test
  void strangerWithTheCertificateDoesNotWinARaceAgainstThePayer() throws Exception {
    assertRefused(ErrorCode.OVERLOADED, 0, payOut(toBank()));
    nowMicros += DetailsGracePeriod.MICROS - 1;
    assertRefused(
        ErrorCode.OVERLOADED, 0, withDetails(new PayoutDetails(DETAILS.code(), "the stranger")));
    assertEquals(Outcome.SETTLED, outcome(withDetails(DETAILS)));
    nowMicros++;
    assertEquals(Outcome.SETTLED, outcome(payOut(toBank())));
    assertEquals(DETAILS.text(), booked().withdrawal().recipient());
  }

  @Test
  void withdrawalWithoutItsDetailsIsVoided() throws Exception {
    assertRefused(ErrorCode.OVERLOADED, 0, withDetails(null));
    nowMicros += DetailsGracePeriod.MICROS;
    assertEquals(Outcome.VOIDED, outcome(withDetails(null)));
    assertEquals(Outcome.VOIDED, outcome(withDetails(DETAILS)));
    assertEquals(DETAILS.commitment(), booked().withdrawal().recipient());
  }

  @Test
  void withdrawalRecoveredFromTheMeshKeepsItsBankReferenceAndRegainsItsDetails() throws Exception {
    Settlement receipt =
        Settlement.sign(GATEWAY, committee.context(), 0, Outcome.SETTLED, toBank(), nowMicros);
    assertInstanceOf(SettlementResponse.class, decider.answer(payOut(toBank()), receipt));
    assertTrue(booked().withdrawal().lacksDetails());
    String endToEndId = PayoutEndToEndId.of(booked());
    assertEquals(Outcome.SETTLED, outcome(withDetails(DETAILS)));
    assertEquals(DETAILS.text(), booked().withdrawal().recipient());
    assertEquals(endToEndId, PayoutEndToEndId.of(booked()));
  }

  @Test
  void withdrawalIsValidUntilItsLastMicrosecond() {
    nowMicros = withdrawal.order().expiryMicros();

    assertEquals(Outcome.SETTLED, outcome(payOut(withdrawal)));
  }

  @Test
  void firstGatewayToCommitDecides() throws Exception {
    WithdrawalDecider other = decider(SECOND_GATEWAY);
    decider =
        decider(
            GATEWAY,
            () -> {
              other.answer(cancel(ALICE));
              return nowMicros;
            },
            null);

    assertEquals(Outcome.VOIDED, outcome(payOut(withdrawal)));
    assertEquals(List.of(booked().withdrawal()), announced);
  }

  @Test
  void receiptOfAnotherOrderOrCommitteeIsNotSent() throws Exception {
    ended(payOut(withdrawal));
    assertRefused(ErrorCode.UNKNOWN_WITHDRAWAL, 0, payOut(toBank()));
    committee = committee.inEpoch(2);

    assertRefused(
        ErrorCode.UNKNOWN_WITHDRAWAL, 0, new SettlementRequest(REQUEST, ALICE.publicKey(), 0));
  }

  @Test
  void contradictedReceiptIsNotSent() throws Exception {
    ended(payOut(withdrawal));
    withdrawals.contradicted(booked().id());

    assertRefused(ErrorCode.UNKNOWN_WITHDRAWAL, 0, payOut(withdrawal));
    assertRefused(
        ErrorCode.UNKNOWN_WITHDRAWAL, 0, new SettlementRequest(REQUEST, ALICE.publicKey(), 0));
  }

  @Test
  void revokedGatewayDecidesNothing() throws Exception {
    decider(SECOND_GATEWAY).answer(cancel(ALICE));
    committee =
        committee.next(committee.committee().gateways(), Set.of(0), committee.committee().tokens());
    BookedWithdrawal before = booked();
    assertRefused(ErrorCode.UNKNOWN_GATEWAY, 0, payOut(certificate(1)));
    decider.takeOver(before);

    assertEquals(before, booked());
  }

  @Test
  void takeOverKeepsTheOutcomeAndItsTime() throws Exception {
    decider(SECOND_GATEWAY).answer(cancel(ALICE));
    committee =
        committee.next(committee.committee().gateways(), Set.of(1), committee.committee().tokens());
    nowMicros++;
    decider.takeOver(booked());

    assertEquals(
        Settlement.sign(
            GATEWAY, committee.context(), 0, Outcome.VOIDED, withdrawal, TestCommittee.NOW_MICROS),
        WithdrawalEntryMapper.receipt(booked()));
  }

  @Test
  void nothingIsSettledBeforeItsDetailsAreLogged(@TempDir Path folder) throws Exception {
    decider =
        decider(
            GATEWAY, () -> nowMicros, PayoutDetailsLog.beside(folder.resolve("gateway.wallet")));
    Files.createDirectory(folder.resolve("gateway.payout-details"));

    assertRefused(ErrorCode.NOT_VOTING, 0, withDetails(DETAILS));
  }

  @Test
  void unreadableLedgerIsNotTakenForAnEmptyOne() throws Exception {
    database.restore(database.backup()); // Other tests must not get this database.
    database.open().transactions().update("DROP TABLE withdrawal");

    assertEquals(
        ErrorCode.NOT_VOTING,
        assertInstanceOf(ErrorMessage.class, decider.answerFromLedger(payOut(withdrawal))).code());
  }

  @Test
  void systemClockCountsMicroseconds() {
    assertEquals(System.currentTimeMillis() / 1e3, WithdrawalDecider.nowMicros() / 1e6, 3_600);
  }

  @Test
  void signerThatCannotOpenTheDetailsSettlesNothing() throws Exception {
    Signer external =
        new Signer() {
          @Override
          public PublicKey publicKey() {
            return GATEWAY.publicKey();
          }

          @Override
          public Signature sign(byte[] message) {
            return GATEWAY.sign(message);
          }
        };
    decider = decider(external, () -> nowMicros, null);

    assertRefused(ErrorCode.OVERLOADED, 0, withDetails(DETAILS));
  }
}
