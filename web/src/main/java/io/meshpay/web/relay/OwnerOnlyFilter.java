package io.meshpay.web.relay;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a phone may learn about an account that it has not proven.
 *
 * <p>It may not read the account. It may submit the account's signed orders and certificates, but
 * their refusals lose the detail and the pending order. Otherwise, every payee could resend an old
 * order to follow the payer's sequence number.
 *
 * <p>There is one exception. A payee whose certificate of an earlier epoch is refused with
 * SEQUENCE_ALREADY_USED must find out whether that payment was executed ("Carried orders" in
 * docs/spec/epochs.md), and may read what spent this one sequence number.
 */
final class OwnerOnlyFilter {
  /** A wallet recertifies at most eight credits at a time. */
  static final int SPENT_NUMBERS_MAX = 16;

  /** A payer's sequence number that the phone may look up. */
  record SpentNumber(PublicKey payer, long sequenceNumber) {}

  /** The errors that depend only on the request and the node. A new code is withheld. */
  private static final Set<ErrorCode> IMPERSONAL =
      EnumSet.of(
          ErrorCode.MALFORMED,
          ErrorCode.UNSUPPORTED,
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.WRONG_EPOCH,
          ErrorCode.BAD_SIGNATURE,
          ErrorCode.UNKNOWN_TOKEN,
          ErrorCode.INVALID_AMOUNT,
          ErrorCode.TOO_FEW_VOTES,
          ErrorCode.VOTES_OUT_OF_ORDER,
          ErrorCode.UNKNOWN_AUTHORITY,
          ErrorCode.BAD_VOTE,
          ErrorCode.NOT_VOTING,
          ErrorCode.PARTITIONED,
          ErrorCode.UNKNOWN_GATEWAY);

  private OwnerOnlyFilter() {}

  /** Returns the filter for the response to a request, or null if the request must be refused. */
  static @Nullable UnaryOperator<Message> of(Phone phone, Route route, Message request) {
    if (!route.isRead()) {
      return response -> {
        noteSpentNumber(phone, request, response);
        return withoutDetail(response);
      };
    }
    if (request instanceof SyncRequest sync && sync.certificatesMax() == 1) {
      long first = sync.firstSequenceNumber();
      if (phone.spentNumbers.contains(new SpentNumber(sync.account(), first))) {
        return response -> about(first, sync, response);
      }
      if (phone.spentNumbers.contains(new SpentNumber(sync.account(), first - 1))) {
        return response -> about(first - 1, sync, response);
      }
    }
    return null;
  }

  /** An authority reports a spent number only after it has verified the certificate. */
  private static void noteSpentNumber(Phone phone, Message request, Message response) {
    if (request instanceof RecertifyRequest recertify
        && recertify.certificate().order() instanceof TransferOrder order
        && phone.provenAccounts.contains(order.recipient())
        && response instanceof ErrorMessage error
        && error.code() == ErrorCode.SEQUENCE_ALREADY_USED) {
      phone.spentNumbers.addLast(new SpentNumber(order.payer(), order.sequenceNumber()));
      if (phone.spentNumbers.size() > SPENT_NUMBERS_MAX) {
        phone.spentNumbers.removeFirst();
      }
    }
  }

  /** Keeps what spent the number: its certificate, or the thaw that follows it. */
  private static Message about(long spent, SyncRequest request, Message response) {
    if (!(response instanceof SyncResponse page)) {
      return withoutDetail(response);
    }
    List<Certificate> kept =
        page.certificates().stream()
            .filter(each ->
                each.order().sequenceNumber() == spent
                    || (each instanceof ThawCertificate
                        && each.order().sequenceNumber() == spent + 1))
            .toList();
    // The payer's next payment is reported as if it had not been made.
    long first = request.firstSequenceNumber();
    boolean isHidden = kept.size() < page.certificates().size();
    long next = isHidden ? first : Math.min(page.nextSequenceNumber(), first + 1);
    return new SyncResponse(page.requestId(), page.account(), next, kept);
  }

  private static Message withoutDetail(Message response) {
    return response instanceof ErrorMessage error && isPersonal(error)
        ? new ErrorMessage(
            error.requestId(), error.code(), error.requestTemplateId(), ReadMessage.WITHHELD)
        : response;
  }

  /** OVERLOADED has a detail only if it is about the account. */
  private static boolean isPersonal(ErrorMessage error) {
    return error.code() == ErrorCode.OVERLOADED
        ? error.detail() != 0
        : !IMPERSONAL.contains(error.code());
  }
}
