package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a withdrawal request from start to finish, with blocking calls to the authorities. It
 * queries a quorum for an existing receipt, lets the {@link WithdrawalDecider} decide, and delivers
 * the new receipt to the authorities before responding to the payer. A withdrawal is therefore
 * normally payable by the time the payer sees it settled. Thread-safe.
 */
public final class WithdrawalService {
  private static final Logger LOG = LoggerFactory.getLogger(WithdrawalService.class);

  private static final int TAKEOVERS_LISTED_MAX = 10_000;

  private final WithdrawalDecider decider;
  private final WithdrawalRepository withdrawals;
  private final MeshReceipts mesh;
  private final WithdrawalReconciler reconciler;
  private final BooleanSupplier isFirstGateway;
  private final AtomicBoolean isRefusing = new AtomicBoolean();

  /**
   * @param isFirstGateway false if this gateway may settle withdrawals only in a ledger that the
   *     first gateway has claimed. A gateway becomes the first if those before it are revoked
   */
  public WithdrawalService(
      WithdrawalDecider decider,
      WithdrawalRepository withdrawals,
      MeshReceipts mesh,
      WithdrawalReconciler reconciler,
      BooleanSupplier isFirstGateway) {
    this.decider = decider;
    this.withdrawals = withdrawals;
    this.mesh = mesh;
    this.reconciler = reconciler;
    this.isFirstGateway = isFirstGateway;
  }

  /**
   * Called at start and after a committee change: the first gateway claims its ledger, and any
   * other logs if that claim is missing.
   */
  public void start() throws LedgerException {
    if (isFirstGateway.getAsBoolean()) {
      withdrawals.claim();
    }
    var _ = mayDecide();
  }

  /** Handles any request; may block until the authorities respond. */
  public Message.Response answer(Message.Request request) {
    Message.Response known = decider.answerFromLedger(request);
    try {
      if (known instanceof SettlementResponse(Settlement receipt)
          && decider.committee().isRetired(receipt.gateway())) {
        return answerForRevoked(request, receipt);
      }
      if (known != null) {
        return known;
      }
      return mayDecide()
          ? decide(request)
          : WithdrawalDecider.refused(request, ErrorCode.NOT_VOTING, 0);
    } catch (LedgerException | IOException e) {
      LOG.warn("cannot process a withdrawal now: {}", FailureText.describe(e));
      return WithdrawalDecider.refused(request, ErrorCode.NOT_VOTING, 0);
    }
  }

  /** A revoked gateway's receipt is useless to the payer unless the authorities have it. */
  private Message.Response answerForRevoked(Message.Request request, Settlement receipt)
      throws LedgerException, IOException {
    BookedWithdrawal booked =
        withdrawals.find(Address.format(receipt.account()), receipt.sequenceNumber());
    if (booked != null && reconciler.isOfRevokedGateway(booked)) {
      if (!mayDecide()) {
        return WithdrawalDecider.refused(request, ErrorCode.NOT_VOTING, 0);
      }
      takeOver(booked);
    }
    return decider.answer(request);
  }

  /**
   * Ends the withdrawals that a revoked gateway booked in this ledger, and whose receipts never
   * reached the authorities. Call it periodically, because their payers may not ask again.
   *
   * @throws IOException if too few authorities responded
   */
  public void takeOverFromRevoked() throws LedgerException, IOException {
    if (decider.committee().retiredGateways().isEmpty()) {
      return;
    }
    for (BookedWithdrawal each : withdrawals.unacknowledged(TAKEOVERS_LISTED_MAX)) {
      if (reconciler.isOfRevokedGateway(each) && mayDecide()) {
        takeOver(each);
      }
    }
  }

  private void takeOver(BookedWithdrawal booked) throws LedgerException, IOException {
    WithdrawalCertificate certificate = WithdrawalEntryMapper.certificate(booked);
    if (mesh.find(certificate) == null) {
      decider.takeOver(booked);
    }
    confirm(certificate.order());
  }

  private boolean mayDecide() throws LedgerException {
    boolean mayDecide = isFirstGateway.getAsBoolean() || withdrawals.isClaimed();
    if (!isRefusing.getAndSet(!mayDecide) && !mayDecide) {
      LOG.warn(
          "refusing withdrawals: the committee's first gateway has not used this"
              + " ledger, so both gateways could settle the same withdrawal. Start the first"
              + " gateway with this same ledger file or database, or run \"gateway"
              + " withdrawals --claim\" on this ledger with the first gateway's wallet");
    }
    return mayDecide;
  }

  private Message.Response decide(Message.Request request) throws LedgerException, IOException {
    WithdrawalCertificate certificate = WithdrawalDecider.certificate(request);
    Settlement found = reconciler.findAndDeliver(certificate);
    if (found == null
        && certificate.epoch() < decider.committee().epoch()
        && !mesh.isOpen(certificate)) {
      // Retired keys may have leaked, so the certificate alone proves nothing.
      return WithdrawalDecider.refused(request, ErrorCode.UNKNOWN_WITHDRAWAL, 0);
    }
    Message.Response response = decider.answer(request, found);
    if (!(response instanceof SettlementResponse)) {
      return response;
    }
    confirm(certificate.order());
    // The receipt may have turned out to be contradicted, and then it is withheld.
    return decider.answer(request, found);
  }

  /**
   * The receipt is booked, so the payer gets it even if this fails; {@link SettlementNotifier}
   * retries the delivery.
   */
  private void confirm(WithdrawalOrder order) {
    try {
      BookedWithdrawal booked =
          withdrawals.find(Address.format(order.sender()), order.sequenceNumber());
      if (booked != null && !booked.isAcknowledged()) {
        reconciler.confirm(booked);
      }
    } catch (LedgerException | IOException e) {
      LOG.warn("a withdrawal is not payable yet: {}", FailureText.describe(e));
    }
  }
}
