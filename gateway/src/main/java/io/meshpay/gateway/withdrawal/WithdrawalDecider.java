package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.Hold;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.file.FailureText;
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
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether to settle or void a withdrawal, books the outcome, and signs the receipt.
 *
 * <p>It does no network I/O. The caller first tries {@link #answerFromLedger}. If that gives no
 * answer, the caller queries a quorum of authorities for a receipt and passes the result to {@link
 * #answer(Message.Request, Settlement)}. A receipt is sent only after the transaction that books it
 * has committed. It handles one request at a time.
 */
public final class WithdrawalDecider {
  private static final Logger LOG = LoggerFactory.getLogger(WithdrawalDecider.class);

  private final Supplier<Committee> committees;
  private final int gateway;
  private final Signer signer;
  private final SignatureVerifier verifier;
  private final WithdrawalRepository withdrawals;
  private final LongSupplier epochMicros;
  private final Consumer<WithdrawalRecord> onOutcome;
  private final @Nullable PayoutDetailsLog detailsLog;
  private final DetailsGracePeriod grace = new DetailsGracePeriod();

  /** The committee of the current request, and its checks. */
  private Committee committee;

  private CertificateCheck certificates;
  private SettlementCheck settlementCheck;

  /**
   * Creates a decider that follows committee changes.
   *
   * @param signer signs with the key of one of the committee's gateways
   * @param epochMicros the clock that determines whether a withdrawal has expired
   * @param onOutcome called once per withdrawal, unless the process dies right after booking it
   * @param detailsLog null to keep payout details only in the ledger
   */
  public WithdrawalDecider(
      Supplier<Committee> committees,
      Signer signer,
      SignatureVerifier verifier,
      WithdrawalRepository withdrawals,
      LongSupplier epochMicros,
      Consumer<WithdrawalRecord> onOutcome,
      @Nullable PayoutDetailsLog detailsLog) {
    this.onOutcome = onOutcome;
    this.detailsLog = detailsLog;
    this.committees = committees;
    this.verifier = verifier;
    committee = committees.get();
    this.signer = signer;
    this.withdrawals = withdrawals;
    this.epochMicros = epochMicros;
    gateway = committee.issuers().indexOf(signer.publicKey());
    if (gateway < 0) {
      throw new IllegalArgumentException(
          "the signing key does not belong to a gateway of this committee");
    }
    certificates = new CertificateCheck(committee, verifier);
    settlementCheck = new SettlementCheck(committee, verifier);
  }

  /** Returns the newest committee, and uses it from now on. */
  synchronized Committee committee() {
    Committee newest = committees.get();
    if (newest.epoch() != committee.epoch()) {
      committee = newest;
      certificates = new CertificateCheck(newest, verifier);
      settlementCheck = new SettlementCheck(newest, verifier);
    }
    return committee;
  }

  /**
   * Replaces a revoked gateway's receipt with one of this gateway, with the same outcome. The
   * caller must know that a quorum of a committee that has revoked that gateway has no receipt: the
   * old one can then never be acknowledged.
   */
  synchronized void takeOver(BookedWithdrawal booked) throws LedgerException {
    if (committee().isRetired(gateway)) {
      return;
    }
    WithdrawalCertificate certificate = WithdrawalEntryMapper.certificate(booked);
    Settlement old = WithdrawalEntryMapper.receipt(booked);
    // The time of the decision shows whether a voided withdrawal had expired or was cancelled.
    Settlement receipt =
        Settlement.sign(
            signer,
            committee.signingContext(),
            gateway,
            old.outcome(),
            certificate,
            old.timestampMicros());
    if (withdrawals.replaceUnacknowledged(
        booked, WithdrawalEntryMapper.of(committee, certificate, receipt))) {
      LOG.info(
          "took over withdrawal {} from the revoked gateway {}",
          booked.id(),
          committee.gateways().get(old.gateway()).name());
    }
  }

  /** Answers a request about a withdrawal for which the authorities have no receipt. */
  public Message.Response answer(Message.Request request) {
    return answer(request, null);
  }

  /**
   * Answers a request if that needs no new receipt.
   *
   * @return null if the request is valid and the ledger does not have the withdrawal
   */
  public synchronized Message.@Nullable Response answerFromLedger(Message.Request request) {
    if (committee().isRetired(gateway)) {
      return refused(request, ErrorCode.UNKNOWN_GATEWAY, gateway);
    }
    try {
      return switch (request) {
        case ConfirmationRequest received -> stored(received, received.certificate());
        case PayoutRequest received -> stored(received, received.certificate());
        case VoidRequest received -> stored(received, received.certificate());
        case SettlementRequest received -> find(received);
        default -> refused(request, ErrorCode.UNSUPPORTED, 0);
      };
    } catch (LedgerException e) {
      return unavailable(request, e);
    }
  }

  /**
   * Answers any request.
   *
   * @param onMesh the withdrawal's verified receipt, which is adopted; null if a quorum has none
   */
  public synchronized Message.Response answer(
      Message.Request request, @Nullable Settlement onMesh) {
    Message.Response stored = answerFromLedger(request);
    if (stored != null) {
      return stored;
    }
    WithdrawalCertificate certificate = certificate(request);
    try {
      return onMesh == null
          ? decide(request, certificate)
          : respondWithReceipt(
              request, withdrawals.adopt(WithdrawalEntryMapper.of(committee, certificate, onMesh)));
    } catch (LedgerException | IOException e) {
      return unavailable(request, e);
    }
  }

  /** The certificate of a request that {@link #answerFromLedger} has left unanswered. */
  public static WithdrawalCertificate certificate(Message.Request request) {
    return (WithdrawalCertificate)
        switch (request) {
          case VoidRequest voiding -> voiding.certificate();
          case PayoutRequest payout -> payout.certificate();
          default -> ((ConfirmationRequest) request).certificate();
        };
  }

  /** Returns the details in a request if they are those that its order commits to. */
  private @Nullable PayoutDetails details(Message.Request request) {
    return request instanceof PayoutRequest payout && signer instanceof SigningKey key
        ? PayoutDetails.open(payout.sealedDetails(), certificate(request).order(), key)
        : null;
  }

  private Message.Response find(SettlementRequest received) throws LedgerException {
    BookedWithdrawal found =
        withdrawals.find(Address.format(received.account()), received.sequenceNumber());
    if (found == null) {
      return refused(received, ErrorCode.NOT_ENDED, 0);
    }
    Settlement receipt = WithdrawalEntryMapper.receipt(found);
    return settlementCheck.isReceipt(receipt) && found.hold() != Hold.CONTRADICTED
        ? new SettlementResponse(receipt.withRequestId(received.requestId()))
        : refused(received, ErrorCode.UNKNOWN_WITHDRAWAL, 0);
  }

  private Message.@Nullable Response stored(Message.Request request, Certificate certificate)
      throws LedgerException {
    if (!(certificate instanceof WithdrawalCertificate withdrawal)) {
      return refused(request, ErrorCode.UNSUPPORTED, 0);
    }
    if (certificates.checkAnyEpoch(withdrawal) instanceof Verdict.Refused bad) {
      return refused(request, bad.code(), bad.detail());
    }
    WithdrawalOrder order = withdrawal.order();
    BookedWithdrawal stored =
        withdrawals.find(Address.format(order.sender()), order.sequenceNumber());
    if (stored == null) {
      return null;
    }
    // A withdrawal that was recovered from the mesh has only the hash.
    PayoutDetails details = stored.withdrawal().lacksDetails() ? details(request) : null;
    if (details != null) {
      var _ = withdrawals.addDetails(details.commitment(), SavedText.printable(details.text()));
    }
    return respondWithReceipt(request, stored);
  }

  private Message.Response decide(Message.Request request, WithdrawalCertificate certificate)
      throws LedgerException, IOException {
    long nowMicros = epochMicros.getAsLong();
    long expiryMicros = certificate.order().expiryMicros();
    boolean hasExpired = nowMicros > expiryMicros;
    Outcome outcome = Outcome.SETTLED;
    PayoutDetails details = details(request);
    if (request instanceof VoidRequest voiding) {
      if (!hasExpired && !settlementCheck.isPayersWish(voiding)) {
        return refused(request, ErrorCode.BAD_SIGNATURE, 0);
      }
      outcome = Outcome.VOIDED;
    } else if (hasExpired) {
      return refused(request, ErrorCode.WITHDRAWAL_EXPIRED, expiryMicros);
    } else if (details == null
        && PayoutDetails.isCommitment(certificate.order().externalRecipient())) {
      if (!grace.isOver(certificate.order().digest(), nowMicros)) {
        return refused(request, ErrorCode.OVERLOADED, 0);
      }
      outcome = Outcome.VOIDED;
    }
    Settlement receipt =
        Settlement.sign(
            signer, committee.signingContext(), gateway, outcome, certificate, nowMicros);
    WithdrawalRecord proposed = WithdrawalEntryMapper.of(committee, certificate, receipt);
    if (details != null) {
      if (detailsLog != null) {
        detailsLog.append(details);
      }
      proposed = proposed.withRecipient(SavedText.printable(details.text()));
    }
    BookedWithdrawal booked = withdrawals.recordOutcome(proposed);
    if (booked
        .withdrawal()
        .equals(proposed)) { // Otherwise another gateway booked its outcome first.
      onOutcome.accept(proposed);
    }
    return respondWithReceipt(request, booked);
  }

  /** The ledger's key is the account and sequence number; the receipt names committee and order. */
  private Message.Response respondWithReceipt(Message.Request request, BookedWithdrawal booked) {
    Settlement receipt = WithdrawalEntryMapper.receipt(booked);
    if (!settlementCheck.isReceiptOf(certificate(request).order(), receipt)) {
      LOG.error(
          "refusing a withdrawal: withdrawal {} in the ledger has the same account and"
              + " sequence number, but a different order or committee. Give each committee"
              + " its own ledger",
          booked.id());
      return refused(request, ErrorCode.UNKNOWN_WITHDRAWAL, 0);
    }
    // The payer gets the prevailing receipt of a contradicted withdrawal from the authorities.
    return booked.hold() == Hold.CONTRADICTED
        ? refused(request, ErrorCode.UNKNOWN_WITHDRAWAL, 0)
        : new SettlementResponse(receipt.withRequestId(request.requestId()));
  }

  private static Message.Response unavailable(Message.Request request, Exception cause) {
    LOG.warn("cannot process a withdrawal now: {}", FailureText.describe(cause));
    return refused(request, ErrorCode.NOT_VOTING, 0);
  }

  static Message.Response refused(Message.Request request, ErrorCode code, long detail) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), detail);
  }

  /** Returns the system time in epoch microseconds. */
  public static long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
  }
}
