package io.meshpay.simulator.world;

import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.simulator.invariant.ReferenceLedger;
import io.meshpay.simulator.replica.JournalHistory;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Checks the final state of a simulation run. Delivers all certificates to every honest authority
 * of the last epoch, shuffled differently for each authority, and compares the resulting accounts
 * with a {@link ReferenceLedger}.
 */
public final class FinalStateChecker {
  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final Committee committee;
  private final List<AuthorityNode> honest;

  public FinalStateChecker(SimulatedWorld world) {
    this.world = world;
    random = world.seededRandom().streamFor("reckoning");
    committee = world.epoch().committee();
    honest = world.honestAuthorities();
  }

  /** Runs the checks and returns the state digest shared by all honest authorities. */
  public Digest check() throws IOException, WalletException {
    for (AuthorityNode authority : honest) {
      // A queued request may be the last vote of a chain, which yields one more certificate.
      var _ = authority.drainAndGetLedger();
    }
    world.checker().certificates().forEach(this::certifyAgainIfCarried);
    List<Certificate> certificates = new ArrayList<>(world.checker().certificates());
    ReferenceLedger model =
        new ReferenceLedger(
            world.checker(),
            committee,
            world.genesis().genesis(),
            _ -> true,
            world.checker().withdrawals()::decisive);
    for (Order order : world.checker().owed()) {
      if (!model.isPaid(order)) {
        throw Invariant.CERTIFICATE_PAID.violation(
            SimulatorMessages.describe(order)
                + " is final, but has no certified predecessor, or a thaw omits or drops it");
      }
    }
    model.requireCovered();
    List<Digest> digests = new ArrayList<>();
    for (AuthorityNode authority : honest) {
      deliverAll(authority, certificates);
      Ledger ledger = authority.drainAndGetLedger();
      AccountView view = new AccountView(authority.storage().tokens());
      model.requireEqual(authority.name(), ledger, view, Invariant.SAME_STATE);
      for (Certificate stored : JournalHistory.certificates(authority.storage())) {
        world.checker().requireValid(authority.name(), stored);
      }
      checkEquivocators(authority);
      checkIdempotency(authority, ledger, certificates);
      digests.add(StateRebuilder.digestOf(ledger));
    }
    if (digests.stream().distinct().count() != 1) {
      throw Invariant.SAME_STATE.violation("the state digests differ: " + digests);
    }
    world.gateways().forEach(gateway -> new GatewayLedgerChecker(world, gateway).check());
    world.stop();
    for (WalletNode wallet : world.wallets()) {
      if (!wallet.owner().isShared() && !wallet.owner().isPassive()) {
        checkWallet(wallet, model);
      }
    }
    return digests.getFirst();
  }

  /**
   * Shows an unpaid certificate of an earlier epoch, which the honest members alone must honour.
   */
  private void certifyAgainIfCarried(Certificate old) {
    Order order = old.order();
    if (old.epoch() == committee.epoch()
        || !world.epoch().start().carried().contains(order)
        || world.checker().thawOf(OrderNumber.of(order)) != null) {
      return;
    }
    List<SignedLeaf> votes = new ArrayList<>();
    for (AuthorityNode authority : honest) {
      switch (authority.call(new RecertifyRequest(0, old))) {
        case TransferResponse given -> votes.add(given.vote());
        case WithdrawalResponse given -> votes.add(given.vote());
        case ErrorMessage refusal
            when order instanceof WithdrawalOrder && refusal.code() == ErrorCode.THAW_PENDING -> {
          world.checker().dropWithdrawal(order);
          return;
        }
        case Message.Response refusal ->
            throw Invariant.CERTIFICATE_PAID.violation(
                "%s refuses the carried %s: %s"
                    .formatted(authority.name(), SimulatorMessages.describe(order), refusal));
      }
    }
    world.checker().certified(Certificate.of(committee, order, votes, 0));
  }

  /**
   * Delivers in rounds, because each account's certificates must arrive in sequence number order.
   * Those of earlier epochs must change nothing.
   */
  private void deliverAll(AuthorityNode authority, List<Certificate> certificates) {
    Collections.shuffle(certificates, random);
    certificates.sort(Comparator.comparingLong(paid -> paid.order().sequenceNumber()));
    certificates.forEach(certificate -> deliverWithReceipts(authority, certificate));
    // Only the first certificate of a thawed number can be recorded before the thaw.
    certificates.stream()
        .filter(each -> world.checker().thawOf(OrderNumber.of(each.order())) != null)
        .forEach(certificate -> deliverWithReceipts(authority, certificate));
  }

  private void deliverWithReceipts(AuthorityNode authority, Certificate certificate) {
    var _ = authority.call(new ConfirmationRequest(0, certificate));
    List<Settlement> receipts =
        new ArrayList<>(world.checker().withdrawals().receipts(certificate.order()));
    Collections.shuffle(receipts, random);
    for (Settlement receipt : receipts) {
      var _ = authority.call(receipt);
    }
  }

  private void checkEquivocators(AuthorityNode authority) {
    for (PublicKey account : authority.equivocators()) {
      // A double spender may sign with the key of a revoked gateway.
      int gateway = committee.issuers().indexOf(account);
      if (!world.genesis().mayEquivocate(account)
          && !(gateway >= 0 && committee.isRetired(gateway))) {
        throw Invariant.FOUND_OUT.violation(
            authority.name()
                + " wrongly accuses "
                + SimulatorMessages.shortHex(account)
                + " of equivocation");
      }
    }
  }

  private void checkIdempotency(
      AuthorityNode authority, Ledger ledger, List<Certificate> certificates) {
    long position = ledger.journalPosition();
    for (Certificate certificate : certificates) {
      deliverWithReceipts(authority, certificate);
      var _ = authority.call(SimulatorMessages.voteRequest(committee.epoch(), certificate.order()));
    }
    if (ledger.journalPosition() != position) {
      throw Invariant.IDEMPOTENT.violation(
          authority.name() + " changed its state on a duplicate message");
    }
  }

  private static void checkWallet(WalletNode node, ReferenceLedger model)
      throws IOException, WalletException {
    try (Wallet wallet = node.open()) {
      // Only a revoked gateway ends with a pending order.
      long number =
          model.nextSequenceNumber(wallet.account()) + (wallet.pendingOrder() == null ? 0 : 1);
      if (wallet.nextSequenceNumber() != number) {
        throw Invariant.ACCOUNTED.violation(
            "%s has next sequence number %d, but has made %d payments"
                .formatted(node.name(), wallet.nextSequenceNumber(), number));
      }
    }
  }
}
