package io.meshpay.authority.audit;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.Verdict.Refused;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementCheck;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signatures in journal records for an audit: the payer's on an order, the payer's and
 * the quorum's on a certificate, and the gateway's on a receipt. Not thread-safe.
 */
final class SignatureCheck {
  /**
   * A change copied from the journal.
   *
   * @param orderKind the kind of the order that was voted for or executed
   * @param document the order, the executed certificate or the settlement receipt
   */
  record Task(
      long position,
      String file,
      long offset,
      ChangeKind kind,
      OrderKind orderKind,
      UnsafeBuffer document) {
    static Task of(JournalRecord record) throws IOException {
      DirectBuffer from =
          switch (record.kind()) {
            case VOTE -> record.order();
            case EXECUTION -> record.certificate();
            case SETTLEMENT -> record.settlement();
            case CREDIT -> record.hasCertificate() ? record.certificate() : record.order();
          };
      byte[] copy = new byte[from.capacity()];
      from.getBytes(0, copy);
      return new Task(
          record.position(),
          record.file(),
          record.offset(),
          record.kind(),
          record.orderKind(),
          new UnsafeBuffer(copy));
    }

    /** Returns the order that was voted for. */
    Order order() {
      return Order.read(orderKind, document, 0);
    }
  }

  /**
   * The result of verifying a batch.
   *
   * @param violation the first violation, or null
   */
  record Result(long lastPosition, long signatures, @Nullable Violation violation) {}

  /** Enough to fill a vector verifier's lanes many times. */
  private static final int SIGNATURES_AHEAD = 128;

  private final Committee committee;
  private final CertificateCheck check;
  private final SettlementCheck settlements;
  private long signatures;

  /**
   * @param cache a cache shared by all audit threads. A root signature recurs in every certificate
   *     of its batch, and a payer's signature in both the vote and the certificate.
   */
  SignatureCheck(Committee committee, SignatureVerifier verifier, VerifiedSignatures cache) {
    this.committee = committee;
    check = new CertificateCheck(committee, verifier, cache, SIGNATURES_AHEAD);
    settlements = new SettlementCheck(committee, verifier);
  }

  /** Verifies the changes in order, stopping at the first invalid one. */
  Result verify(List<Task> tasks) {
    signatures = 0;
    List<@Nullable Certificate> certificates = new ArrayList<>(tasks.size());
    for (Task task : tasks) {
      certificates.add(readAhead(task));
    }
    check.verifyAhead();
    for (int i = 0; i < tasks.size(); i++) {
      Task task = tasks.get(i);
      String problem =
          switch (task.kind()) {
            case VOTE -> vote(task);
            case EXECUTION -> execution(task, certificates.get(i));
            case SETTLEMENT -> settlement(task);
            case CREDIT ->
                task.orderKind() == OrderKind.NONE ? null : execution(task, certificates.get(i));
          };
      if (problem != null) {
        Violation violation = new Violation(task.position(), task.file(), task.offset(), problem);
        return new Result(task.position(), signatures, violation);
      }
    }
    return new Result(tasks.getLast().position(), signatures, null);
  }

  /**
   * Queues the signatures for batch verification. Returns the certificate of a well-formed
   * execution, otherwise null.
   */
  private @Nullable Certificate readAhead(Task task) {
    return switch (task.kind()) {
      case VOTE -> {
        check.readAhead(task.order());
        yield null;
      }
      case EXECUTION -> readCertificateAhead(task);
      case SETTLEMENT -> null;
      case CREDIT -> task.orderKind() == OrderKind.NONE ? null : readCertificateAhead(task);
    };
  }

  private @Nullable Certificate readCertificateAhead(Task task) {
    try {
      Certificate certificate = decode(task);
      check.readAhead(certificate);
      return certificate;
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  private static Certificate decode(Task task) throws MalformedMessageException {
    return Certificate.decode(task.document(), 0, task.document().capacity());
  }

  private @Nullable String vote(Task task) {
    List<Order> orders = new ArrayList<>(List.of(task.order()));
    if (orders.getFirst() instanceof ThawOrder thaw) {
      orders.addAll(thaw.orders());
    }
    signatures += orders.size();
    return orders.stream().allMatch(order -> check.checkOrder(order).isValid())
        ? null
        : "the payer's signature on the order is invalid";
  }

  private @Nullable String settlement(Task task) {
    signatures++;
    return settlements.isReceipt(Settlement.readBlock(task.document(), 0))
        ? null
        : "no gateway of the committee has signed the receipt";
  }

  private @Nullable String execution(Task task, @Nullable Certificate read) {
    Certificate certificate;
    try {
      certificate = read == null ? decode(task) : read;
    } catch (MalformedMessageException e) {
      return "malformed certificate: " + e.getMessage();
    }
    signatures += 1 + certificate.votes().size();
    return check.check(certificate) instanceof Refused refused
        ? "invalid certificate: " + reason(refused)
        : null;
  }

  private String reason(Refused refused) {
    long detail = refused.detail();
    return switch (refused.code()) {
      case WRONG_EPOCH -> "its epoch is not " + detail;
      case UNKNOWN_AUTHORITY ->
          "it has a vote from authority %d, which is not a member".formatted(detail);
      case VOTES_OUT_OF_ORDER ->
          "the vote of %s is duplicated or out of order".formatted(name(detail));
      case TOO_FEW_VOTES ->
          "its voting power is %d short of the quorum of %d".formatted(detail, committee.quorum());
      case BAD_VOTE -> "the vote of %s has an invalid signature".formatted(name(detail));
      case BAD_SIGNATURE -> "the payer's signature is invalid";
      case UNKNOWN_TOKEN -> "the committee has no token " + detail;
      case INVALID_AMOUNT -> "its amount is not positive";
      case SEQUENCE_ALREADY_USED -> "its sequence number is negative";
      default -> refused.code().toString();
    };
  }

  private String name(long authority) {
    AuthorityMember member = committee.member((int) authority);
    return member == null ? "authority " + authority : member.name();
  }
}
