package io.meshpay.gateway.withdrawal;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptQuery;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the withdrawal receipts in the gateway's ledger consistent with those of the authorities.
 *
 * <p>A withdrawal is paid at most once. It becomes payable only in the ledger of the gateway that
 * signed its receipt, and only after a quorum has acknowledged that receipt. Any two quorums share
 * an honest authority, and an honest authority acknowledges and stores only one receipt per
 * withdrawal. If the receipt was obtained from the mesh instead, the withdrawal is booked on hold.
 *
 * @param committee supplies the newest committee that {@code mesh} knows
 */
public record WithdrawalReconciler(
    Supplier<Committee> committee, WithdrawalRepository withdrawals, MeshReceipts mesh) {
  private static final Logger LOG = LoggerFactory.getLogger(WithdrawalReconciler.class);
  private static final int PAGE = 100;

  /**
   * The result of {@link #compare}.
   *
   * @param unanswered how many were not compared because no quorum answered
   */
  public record Report(long compared, List<BookedWithdrawal> contradicted, long unanswered) {}

  /**
   * Delivers a booked receipt, and records it as acknowledged or contradicted.
   *
   * @throws IOException if neither is known yet
   */
  public void confirm(BookedWithdrawal booked) throws LedgerException, IOException {
    Settlement own = WithdrawalEntryMapper.receipt(booked);
    if (isOfRevokedGateway(booked)) {
      // Authorities refuse such a receipt unless they had it before the gateway was revoked.
      Settlement found = mesh.find(WithdrawalEntryMapper.certificate(booked));
      if (found == null) {
        throw new IOException(
            "withdrawal "
                + booked.id()
                + " has the receipt of a revoked gateway; run another gateway on this ledger to end it");
      }
      if (found.contradicts(own)) {
        if (withdrawals
            .after(booked.id() - 1, 1)
            .contains(booked)) { // Otherwise it was just taken over.
          markContradicted(booked, own, found);
        }
        return;
      }
    }
    switch (mesh.deliver(WithdrawalEntryMapper.certificate(booked), own)) {
      case ReceiptConfirmation.Acknowledged _ -> withdrawals.markAcknowledged(booked.id());
      case ReceiptConfirmation.Contradicted other ->
          markContradicted(booked, own, other.prevailing());
      case ReceiptConfirmation.Unknown _ ->
          throw new IOException(
              "no quorum has acknowledged the receipt of withdrawal " + booked.id());
    }
  }

  /**
   * Returns whether a revoked gateway signed the booked receipt, and no quorum has acknowledged it.
   */
  boolean isOfRevokedGateway(BookedWithdrawal booked) {
    return !booked.isAcknowledged()
        && booked.hold() != BookedWithdrawal.Hold.CONTRADICTED
        && committee.get().isRetired(WithdrawalEntryMapper.receipt(booked).gateway());
  }

  private void markContradicted(BookedWithdrawal booked, Settlement own, Settlement prevailing)
      throws LedgerException {
    if (withdrawals.contradicted(booked.id())) {
      LOG.error(
          "withdrawal {} is contradicted: the ledger has {} by {}, but authorities have seen a different"
              + " receipt, and {} by {} prevails. Do not pay it; run \"gateway withdrawals --resolve {}\"",
          booked.id(),
          own.outcome(),
          committee.get().gateways().get(own.gateway()).name(),
          prevailing.outcome(),
          committee.get().gateways().get(prevailing.gateway()).name(),
          booked.id());
    }
  }

  /** Compares one booked receipt with the one that prevails on the mesh. */
  void check(BookedWithdrawal booked) throws LedgerException, IOException {
    Settlement own = WithdrawalEntryMapper.receipt(booked);
    Settlement found;
    try {
      found = mesh.find(WithdrawalEntryMapper.certificate(booked));
    } catch (MeshReceipts.PrunedException e) {
      return; // These authorities apply no further receipt for this withdrawal, so nothing can
      // contradict it.
    }
    if (found == null) {
      return;
    }
    if (found.supersedes(own)) {
      markContradicted(booked, own, found);
    } else if (found.contradicts(own) || !booked.isAcknowledged()) {
      confirm(booked); // One authority may be behind, so a quorum decides.
    }
  }

  /** Compares every booked receipt with the mesh, and marks those that are contradicted. */
  public Report compare() throws LedgerException {
    long compared = 0;
    long unanswered = 0;
    List<BookedWithdrawal> contradicted = new ArrayList<>();
    for (List<BookedWithdrawal> page = withdrawals.after(0, PAGE);
        !page.isEmpty();
        page = withdrawals.after(page.getLast().id(), PAGE)) {
      for (BookedWithdrawal each : page) {
        // After one time-out the rest is only counted: each would wait just as long.
        if (unanswered == 0 && isChecked(each)) {
          compared++;
        } else {
          unanswered++;
        }
      }
      withdrawals.after(page.getFirst().id() - 1, page.size()).stream()
          .filter(each -> each.state() == State.CONTRADICTED)
          .forEach(contradicted::add);
    }
    return new Report(compared, contradicted, unanswered);
  }

  private boolean isChecked(BookedWithdrawal booked) throws LedgerException {
    try {
      check(booked);
      return true;
    } catch (IOException noQuorum) {
      return false;
    }
  }

  /**
   * Returns a withdrawal's receipt once a quorum holds it, or null if a quorum has none. A receipt
   * that one authority has reported can be lost in a committee change. If that change also revoked
   * its gateway, a ledger that had adopted it could never end the withdrawal.
   *
   * @throws IOException if no quorum responded
   */
  @Nullable Settlement findAndDeliver(WithdrawalCertificate certificate) throws IOException {
    Settlement found = mesh.find(certificate);
    return found == null ? null : deliverPrevailing(certificate, found);
  }

  private Settlement deliverPrevailing(WithdrawalCertificate certificate, Settlement receipt)
      throws IOException {
    Committee asked = committee.get();
    return switch (mesh.deliver(certificate, receipt)) {
      case ReceiptConfirmation.Acknowledged _ -> receipt;
      // One authority suffices to report a superseding receipt. Any other contradiction comes from
      // more than a third of the voting power, which then holds this receipt or an equivalent one.
      case ReceiptConfirmation.Contradicted(Settlement other) ->
          other.supersedes(receipt) ? deliverPrevailing(certificate, other) : receipt;
      case ReceiptConfirmation.Unknown unknown when isEndedAtQuorum(asked, unknown.answers()) ->
          receipt;
      case ReceiptConfirmation.Unknown _ ->
          throw new IOException(
              "no quorum has acknowledged the receipt that an authority holds; check the network");
    };
  }

  /**
   * Returns whether a quorum has ended a withdrawal, although it cannot acknowledge the receipt.
   * Some of its members have acknowledged another receipt first, or have pruned theirs.
   */
  private boolean isEndedAtQuorum(Committee asked, List<AuthorityAnswer> answers) {
    if (committee.get().epoch() != asked.epoch()) {
      return false; // The answers may be those of either committee.
    }
    long holdingPower =
        answers.stream()
            .filter(each -> each.state() == AuthorityAnswer.State.AGREED)
            .mapToLong(each -> asked.members().get(each.authority()).votingPower())
            .sum();
    return holdingPower + ReceiptQuery.prunedPower(asked, answers) >= asked.quorum();
  }

  /**
   * Books a withdrawal that may be missing from the ledger, with its receipt from the mesh.
   *
   * @param certificate a verified certificate
   * @return the stored withdrawal; null if it has no receipt on the mesh
   * @throws IOException if no quorum responded
   */
  public @Nullable BookedWithdrawal adopt(WithdrawalCertificate certificate)
      throws LedgerException, IOException {
    Settlement found = findAndDeliver(certificate);
    return found == null
        ? null
        : withdrawals.adopt(WithdrawalEntryMapper.of(committee.get(), certificate, found));
  }

  /**
   * Accepts the receipt that prevails on the mesh for a contradicted withdrawal.
   *
   * @return false if the withdrawal is not contradicted
   * @throws IOException if no quorum answered
   */
  public boolean resolve(BookedWithdrawal booked) throws LedgerException, IOException {
    if (booked.state() != State.CONTRADICTED) {
      return false;
    }
    WithdrawalCertificate certificate = WithdrawalEntryMapper.certificate(booked);
    // The booked receipt may be the one that takes precedence, so the authorities must have seen
    // it.
    var _ = mesh.deliver(certificate, WithdrawalEntryMapper.receipt(booked));
    Settlement found = findAndDeliver(certificate);
    if (found == null) {
      throw new IOException("the authorities that responded have no receipt yet; try again later");
    }
    return withdrawals.resolve(
        booked.id(), WithdrawalEntryMapper.of(committee.get(), certificate, found));
  }
}
