package io.meshpay.gateway.withdrawal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A withdrawal has one outcome and one payout, whatever happens to the ledgers. */
final class WithdrawalServiceTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final SigningKey FIRST = TestCommittee.key(50);
  private static final SigningKey SECOND = TestCommittee.key(51);

  private final TestCommittee committee =
      TestCommittee.of(1, 1, 1, 1).withGateways(FIRST.publicKey(), SECOND.publicKey());
  private final WithdrawalCertificate withdrawal = certificate(2_000, 0);
  private final List<InMemoryLedger> databases = new ArrayList<>();
  private final WithdrawalRepository withdrawals = newLedger();
  private final Mesh mesh = new Mesh();
  private Committee current = committee.committee();
  private long nowMicros = TestCommittee.NOW_MICROS;

  /** A committee that acknowledges the first receipt and converges by precedence. */
  private static final class Mesh implements MeshReceipts {
    final Map<Digest, Settlement> receipts = new HashMap<>();
    final Set<Digest> undeliverable = new HashSet<>();
    final Set<Digest> pruned = new HashSet<>();
    final Set<Digest> forged = new HashSet<>();
    final Set<Integer> revoked = new HashSet<>();
    final List<Settlement> delivered = new ArrayList<>();
    boolean isDown;

    /** The authorities' last responses to a delivery that no quorum acknowledges. */
    List<AuthorityAnswer> answers = List.of();

    /** What a lookup reports when it misses the authority that has the prevailing receipt. */
    @Nullable Settlement superseded;

    @Override
    public boolean isOpen(WithdrawalCertificate certificate) {
      return !forged.contains(certificate.order().digest());
    }

    @Override
    public @Nullable Settlement find(WithdrawalCertificate certificate) throws IOException {
      if (isDown) {
        throw new IOException("no quorum");
      }
      if (pruned.contains(certificate.order().digest())) {
        throw new PrunedException();
      }
      return superseded != null ? superseded : receipts.get(certificate.order().digest());
    }

    @Override
    public ReceiptConfirmation deliver(WithdrawalCertificate certificate, Settlement receipt) {
      delivered.add(receipt);
      Digest order = receipt.orderDigest();
      boolean isRefused =
          revoked.contains(receipt.gateway()) && !receipt.equals(receipts.get(order));
      if (isDown || undeliverable.contains(order) || isRefused) {
        return new ReceiptConfirmation.Unknown(answers);
      }
      Settlement before = receipts.putIfAbsent(order, receipt);
      if (before == null || before.equals(receipt)) {
        return new ReceiptConfirmation.Acknowledged();
      }
      Settlement prevailing = receipt.supersedes(before) ? receipt : before;
      receipts.put(order, prevailing);
      return new ReceiptConfirmation.Contradicted(prevailing);
    }
  }

  private WithdrawalRepository newLedger() {
    databases.add(new InMemoryLedger(() -> 0));
    return databases.getLast().open().withdrawals();
  }

  /** Returns a copy of the first ledger. */
  private WithdrawalRepository copy() {
    WithdrawalRepository copy = newLedger();
    databases.getLast().restore(databases.getFirst().backup());
    return copy;
  }

  @AfterEach
  void closeLedgers() {
    databases.forEach(InMemoryLedger::close);
  }

  private WithdrawalCertificate certificate(long amount, long number) {
    return committee.certificate(committee.withdrawal(ALICE, amount, number), 0, 1, 2);
  }

  private WithdrawalReconciler reconciler(WithdrawalRepository ledger) {
    return new WithdrawalReconciler(() -> current, ledger, mesh);
  }

  private WithdrawalService gateway(SigningKey key, WithdrawalRepository ledger) throws Exception {
    WithdrawalDecider desk =
        new WithdrawalDecider(
            () -> current,
            key,
            SignatureVerifiers.best(),
            ledger,
            () -> ++nowMicros,
            _ -> {},
            null);
    WithdrawalService service =
        new WithdrawalService(
            desk,
            ledger,
            mesh,
            reconciler(ledger),
            () -> WithdrawalSubsystem.isFirst(current, key.publicKey()));
    service.start();
    return service;
  }

  private static Message.Response settle(WithdrawalService gateway, WithdrawalCertificate which) {
    return gateway.answer(new ConfirmationRequest(1, which));
  }

  private static Settlement receipt(Message.Response response) {
    return assertInstanceOf(SettlementResponse.class, response).receipt();
  }

  private static ErrorCode refusal(Message.Response response) {
    return assertInstanceOf(ErrorMessage.class, response).code();
  }

  private static BookedWithdrawal only(WithdrawalRepository ledger) throws Exception {
    assertEquals(1, ledger.after(0, 10).size());
    return ledger.after(0, 1).getFirst();
  }

  private void putOnMesh(Outcome outcome) {
    mesh.receipts.put(
        withdrawal.order().digest(),
        Settlement.sign(SECOND, committee.context(), 1, outcome, withdrawal, nowMicros));
  }

  @Test
  void aWithdrawalIsPayableWhenItsPayerGetsTheReceipt() throws Exception {
    assertEquals(
        Outcome.SETTLED, receipt(settle(gateway(FIRST, withdrawals), withdrawal)).outcome());
    assertEquals(State.PAYABLE, only(withdrawals).state());
  }

  @Test
  void aRestoredLedgerAdoptsACancellation() throws Exception {
    WithdrawalRepository restored = copy();
    Settlement voided =
        receipt(
            gateway(FIRST, withdrawals)
                .answer(VoidRequest.sign(1, withdrawal, ALICE, committee.context())));
    assertEquals(voided, receipt(settle(gateway(FIRST, restored), withdrawal)));
    assertEquals(State.VOIDED, only(restored).state());
  }

  @Test
  void restoredLedgerPutsPossiblyPaidWithdrawalOnHold() throws Exception {
    WithdrawalRepository asked = copy();
    WithdrawalRepository rebuilt = copy();
    assertNull(reconciler(rebuilt).adopt(withdrawal), "it has not ended");
    Settlement settled = receipt(settle(gateway(FIRST, withdrawals), withdrawal));
    assertEquals(settled, receipt(settle(gateway(FIRST, asked), withdrawal)));
    var _ = reconciler(rebuilt).adopt(withdrawal);
    assertEquals(State.HELD, only(asked).state());
    assertEquals(only(asked), only(rebuilt));
  }

  @Test
  void noOutcomeWithoutQuorum() throws Exception {
    mesh.isDown = true;
    assertEquals(ErrorCode.NOT_VOTING, refusal(settle(gateway(FIRST, withdrawals), withdrawal)));
    assertEquals(List.of(), withdrawals.after(0, 10));
  }

  @Test
  void otherGatewaySettlesOnlyInClaimedLedger() throws Exception {
    WithdrawalService second = gateway(SECOND, withdrawals);
    assertEquals(ErrorCode.NOT_VOTING, refusal(settle(second, withdrawal)));
    var _ = gateway(FIRST, withdrawals);
    WithdrawalRepository copy = copy();
    assertEquals(ErrorCode.NOT_VOTING, refusal(settle(gateway(SECOND, copy), withdrawal)));
    assertEquals(List.of(), copy.after(0, 10));
    assertEquals(1, receipt(settle(second, withdrawal)).gateway());
  }

  @Test
  void onlyOneOfTwoProcessesOfAGatewayPays() throws Exception {
    WithdrawalRepository other = copy();
    mesh.undeliverable.add(withdrawal.order().digest());
    var _ = settle(gateway(FIRST, withdrawals), withdrawal);
    var _ = settle(gateway(FIRST, other), withdrawal);
    assertEquals(State.PENDING, only(withdrawals).state());
    mesh.undeliverable.clear();
    reconciler(withdrawals).confirm(only(withdrawals));
    reconciler(other).confirm(only(other));
    assertEquals(State.PAYABLE, only(withdrawals).state());
    assertEquals(State.CONTRADICTED, only(other).state());
  }

  @Test
  void aReceiptThatOverridesAnAcknowledgedOneIsNotPayable() throws Exception {
    mesh.undeliverable.add(withdrawal.order().digest());
    var _ = settle(gateway(FIRST, withdrawals), withdrawal);
    mesh.undeliverable.clear();
    putOnMesh(Outcome.SETTLED);
    reconciler(withdrawals).confirm(only(withdrawals));
    assertEquals(State.CONTRADICTED, only(withdrawals).state());
    assertTrue(reconciler(withdrawals).resolve(only(withdrawals)));
    assertEquals(State.HELD, only(withdrawals).state());
  }

  @Test
  void theComparisonFindsALateCancellation() throws Exception {
    WithdrawalService gateway = gateway(FIRST, withdrawals);
    var _ = settle(gateway, withdrawal);
    assertEquals(
        new WithdrawalReconciler.Report(1, List.of(), 0), reconciler(withdrawals).compare());
    assertFalse(reconciler(withdrawals).resolve(only(withdrawals)));
    putOnMesh(Outcome.VOIDED);
    mesh.isDown = true;
    assertEquals(
        new WithdrawalReconciler.Report(0, List.of(), 1), reconciler(withdrawals).compare());
    mesh.isDown = false;
    assertEquals(1, reconciler(withdrawals).compare().contradicted().size());
    assertEquals(List.of(), withdrawals.payable(10));
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, refusal(settle(gateway, withdrawal)));
    assertTrue(reconciler(withdrawals).resolve(only(withdrawals)));
    assertEquals(Outcome.VOIDED, receipt(settle(gateway, withdrawal)).outcome());
  }

  @Test
  void aPrunedReceiptDoesNotStopTheComparison() throws Exception {
    WithdrawalService gateway = gateway(FIRST, withdrawals);
    WithdrawalCertificate old = certificate(1_000, 1);
    var _ = settle(gateway, old);
    var _ = settle(gateway, withdrawal);
    mesh.pruned.add(old.order().digest());
    putOnMesh(Outcome.VOIDED);
    WithdrawalReconciler.Report report = reconciler(withdrawals).compare();
    assertEquals(0, report.unanswered());
    assertEquals(1, report.contradicted().size());
  }

  @Test
  void aStuckReceiptBlocksNoOther() throws Exception {
    WithdrawalCertificate later = certificate(2_000, 1);
    mesh.undeliverable.addAll(List.of(withdrawal.order().digest(), later.order().digest()));
    var _ = settle(gateway(FIRST, withdrawals), withdrawal);
    var _ = settle(gateway(FIRST, withdrawals), later);
    mesh.undeliverable.remove(later.order().digest());
    SettlementNotifier notifier =
        new SettlementNotifier(withdrawals, reconciler(withdrawals), () -> 60_000);
    assertThrows(IOException.class, notifier::runRound);
    notifier.runRound();
    assertEquals(List.of(2L), withdrawals.payable(10).stream().map(BookedWithdrawal::id).toList());
  }

  @Test
  void aStuckReceiptDoesNotHideThatAPayableWithdrawalIsContradicted() throws Exception {
    WithdrawalCertificate stuck = certificate(2_000, 1);
    mesh.undeliverable.add(stuck.order().digest());
    var _ = settle(gateway(FIRST, withdrawals), withdrawal);
    var _ = settle(gateway(FIRST, withdrawals), stuck);
    putOnMesh(Outcome.VOIDED);
    assertEquals(1, withdrawals.payable(10).size());
    SettlementNotifier notifier =
        new SettlementNotifier(withdrawals, reconciler(withdrawals), () -> 60_000);
    assertThrows(IOException.class, notifier::runRound);
    assertThrows(IOException.class, notifier::runRound);
    assertEquals(
        List.of(State.CONTRADICTED, State.PENDING),
        withdrawals.after(0, 10).stream().map(BookedWithdrawal::state).toList());
  }

  @Test
  void anotherOrderWithTheSameNumberDoesNotGetTheBookedReceipt() throws Exception {
    WithdrawalService gateway = gateway(FIRST, withdrawals);
    var _ = settle(gateway, withdrawal);
    BookedWithdrawal before = only(withdrawals);
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, refusal(settle(gateway, certificate(3_000, 0))));
    assertEquals(before, only(withdrawals));
  }

  private void revokeFirst() {
    current = committee.next(current.gateways(), Set.of(0), current.tokens()).committee();
    mesh.revoked.add(0);
  }

  /** Books a receipt of the first gateway that does not reach the authorities. */
  private void leavePending(WithdrawalService first) throws Exception {
    mesh.undeliverable.add(withdrawal.order().digest());
    var _ = receipt(settle(first, withdrawal));
    mesh.undeliverable.clear();
    assertEquals(State.PENDING, only(withdrawals).state());
  }

  @Test
  void certificatesOfTwoEpochsAreOneWithdrawal() throws Exception {
    WithdrawalService gateway = gateway(FIRST, withdrawals);
    TestCommittee next = committee.next();
    WithdrawalCertificate later = next.certificate(withdrawal.order(), 0, 1, 2);
    assertEquals(ErrorCode.WRONG_EPOCH, refusal(settle(gateway, later)));
    current = next.committee();
    assertEquals(receipt(settle(gateway, withdrawal)), receipt(settle(gateway, later)));
    assertEquals(State.PAYABLE, only(withdrawals).state());
  }

  @Test
  void oldCertificateAloneIsNotBooked() throws Exception {
    current = committee.next().committee();
    mesh.forged.add(withdrawal.order().digest());
    assertEquals(
        ErrorCode.UNKNOWN_WITHDRAWAL, refusal(settle(gateway(FIRST, withdrawals), withdrawal)));
    assertEquals(List.of(), withdrawals.after(0, 10));
  }

  @Test
  void revokedGatewayEndsNothing() throws Exception {
    WithdrawalService first = gateway(FIRST, withdrawals);
    revokeFirst();
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, refusal(settle(first, withdrawal)));
    assertEquals(List.of(), withdrawals.after(0, 10));
  }

  @Test
  void sharedLedgerIsTakenOverWhenThePayerAsks() throws Exception {
    leavePending(gateway(FIRST, withdrawals));
    revokeFirst();
    assertEquals(1, receipt(settle(gateway(SECOND, withdrawals), withdrawal)).gateway());
    assertEquals(State.PAYABLE, only(withdrawals).state());
  }

  @Test
  void sharedLedgerIsTakenOverInTheBackground() throws Exception {
    leavePending(gateway(FIRST, withdrawals));
    revokeFirst();
    gateway(SECOND, withdrawals).takeOverFromRevoked();
    assertEquals(State.PAYABLE, only(withdrawals).state());
    assertEquals(1, WithdrawalEntryMapper.receipt(only(withdrawals)).gateway());
  }

  @Test
  void receiptThatReachedTheAuthoritiesIsNotSignedAgain() throws Exception {
    leavePending(gateway(FIRST, withdrawals));
    Settlement booked = WithdrawalEntryMapper.receipt(only(withdrawals));
    mesh.receipts.put(booked.orderDigest(), booked);
    revokeFirst();
    gateway(SECOND, withdrawals).takeOverFromRevoked();
    assertEquals(State.PAYABLE, only(withdrawals).state());
    assertEquals(booked, WithdrawalEntryMapper.receipt(only(withdrawals)));
  }

  @Test
  void receiptOfAMinorityIsNotAdoptedBecauseAChangeCanLoseIt() throws Exception {
    WithdrawalRepository own = newLedger();
    own.claim();
    WithdrawalService second = gateway(SECOND, own);
    leavePending(gateway(FIRST, withdrawals));
    mesh.receipts.put(
        withdrawal.order().digest(), WithdrawalEntryMapper.receipt(only(withdrawals)));
    mesh.undeliverable.add(withdrawal.order().digest());
    assertEquals(ErrorCode.NOT_VOTING, refusal(settle(second, withdrawal)));
    assertEquals(List.of(), own.after(0, 10));

    mesh.undeliverable.clear();
    mesh.receipts.clear();
    revokeFirst();
    assertEquals(1, receipt(settle(second, withdrawal)).gateway());
    assertEquals(State.PAYABLE, only(own).state());
  }

  @Test
  void aRestoreAdoptsAReceiptOnlyIfAQuorumHoldsItOrHasPrunedIt() throws Exception {
    putOnMesh(Outcome.SETTLED);
    mesh.undeliverable.add(withdrawal.order().digest());
    mesh.answers = answers(ErrorCode.OVERLOADED);
    assertThrows(IOException.class, () -> reconciler(withdrawals).adopt(withdrawal));
    assertEquals(List.of(), withdrawals.after(0, 10));

    mesh.answers = answers(ErrorCode.HISTORY_UNAVAILABLE);
    var _ = reconciler(withdrawals).adopt(withdrawal);
    assertEquals(State.HELD, only(withdrawals).state());
  }

  /** Two authorities hold the receipt, one refuses and one is silent. */
  private static List<AuthorityAnswer> answers(ErrorCode refusal) {
    return List.of(
        new AuthorityAnswer(0, AuthorityAnswer.State.AGREED, null),
        new AuthorityAnswer(1, AuthorityAnswer.State.AGREED, null),
        new AuthorityAnswer(2, AuthorityAnswer.State.REFUSED, refusal),
        new AuthorityAnswer(3, AuthorityAnswer.State.SILENT, null));
  }

  @Test
  void aContradictionIsNotResolvedByTheReceiptOfAMinority() throws Exception {
    var _ = settle(gateway(FIRST, withdrawals), withdrawal);
    putOnMesh(Outcome.VOIDED);
    BookedWithdrawal contradicted = reconciler(withdrawals).compare().contradicted().getFirst();
    mesh.undeliverable.add(withdrawal.order().digest());

    assertThrows(IOException.class, () -> reconciler(withdrawals).resolve(contradicted));
    assertEquals(contradicted, only(withdrawals));
  }

  @Test
  void supersedingReceiptIsDeliveredBeforeItIsAdopted() throws Exception {
    mesh.superseded =
        Settlement.sign(FIRST, committee.context(), 0, Outcome.SETTLED, withdrawal, nowMicros);
    putOnMesh(Outcome.VOIDED);
    Settlement adopted = receipt(settle(gateway(FIRST, withdrawals), withdrawal));
    assertEquals(State.VOIDED, only(withdrawals).state());
    assertEquals(adopted.withRequestId(0), mesh.delivered.getLast());
  }

  @Test
  void separateLedgersPayARevokedGatewaysWithdrawalOnce() throws Exception {
    leavePending(gateway(FIRST, withdrawals));
    revokeFirst();
    assertThrows(IOException.class, () -> reconciler(withdrawals).confirm(only(withdrawals)));
    WithdrawalRepository own = newLedger();
    var _ = receipt(settle(gateway(SECOND, own), withdrawal));
    reconciler(withdrawals).confirm(only(withdrawals));
    assertEquals(State.PAYABLE, only(own).state());
    assertEquals(State.CONTRADICTED, only(withdrawals).state());
  }
}
