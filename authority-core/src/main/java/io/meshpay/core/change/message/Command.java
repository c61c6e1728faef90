package io.meshpay.core.change.message;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.state.epoch.Amendment;
import java.util.List;

/**
 * An instruction from the coordinator, sent in {@link CommandChunk}s. The first byte is the type.
 */
public sealed interface Command {
  /**
   * The maximum length of a command from the coordinator of the promised ballot. A proposal holds
   * each reporter's pending orders, and every account can have one. Exceeding this limit would halt
   * the stopped committee permanently, whereas operators can enlarge a heap that is too small.
   */
  int BYTES_MAX = 1 << 30;

  /** The maximum length of {@link Stop} and {@link Start}, which need no earlier promise. */
  int UNPROMISED_BYTES_MAX = Mandate.BYTES_MAX + 1024;

  /** Stops the member for good and asks for its promise. Answered by {@link Answer.Promised}. */
  record Stop(SignedBallot ballot, Mandate mandate) implements Command {}

  /**
   * Delivers the certificates and receipts that the member's ledger lacks, and asks for a report.
   * Answered by {@link Answer.Reported}.
   *
   * @param missing CONFIRMATION_REQUEST and SETTLEMENT messages, in the order of execution
   * @param amendments applied to the reported state, but not to the ledger
   */
  record Reconcile(List<Message.Request> missing, List<Amendment> amendments) implements Command {}

  /** Proposes the successor that follows from the reports. Answered by an accept's signature. */
  record Propose(ReportQuorum reports) implements Command {}

  /** Proposes a successor that a quorum has accepted before. Answered like {@link Propose}. */
  record Resume(AcceptQuorum earlier) implements Command {}

  /** Asks for a seal. Answered by the seal's signature. */
  record Seal(AcceptQuorum quorum) implements Command {}

  /** Delivers the link. Answered by {@link Answer.Done}. */
  record Start(CommitteeLink link) implements Command {}

  static Command parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(bytes, "command", Command::read);
  }

  private static Command read(FieldReader in) {
    return switch (in.u8()) {
      case 1 -> new Stop(SignedBallot.read(in), Mandate.read(in));
      case 2 ->
          new Reconcile(
              in.list(Integer.MAX_VALUE, Command::readMissing),
              in.list(Integer.MAX_VALUE, Command::readAmendment));
      case 3 -> new Propose(ReportQuorum.read(in));
      case 4 -> new Resume(AcceptQuorum.read(in));
      case 5 -> new Seal(AcceptQuorum.read(in));
      case 6 -> new Start(readLink(in));
      default -> throw new IllegalArgumentException("its type is unknown");
    };
  }

  private static Message.Request readMissing(FieldReader in) {
    return switch (in.message()) {
      case ConfirmationRequest certificate -> certificate;
      case Settlement receipt -> receipt;
      default -> throw new IllegalArgumentException("expected a certificate or a receipt");
    };
  }

  private static Amendment readAmendment(FieldReader in) {
    if (in.message() instanceof Settlement receipt) {
      return new Amendment(receipt, in.flag(), in.i32(), in.i64());
    }
    throw new IllegalArgumentException("expected a receipt");
  }

  private static CommitteeLink readLink(FieldReader in) {
    try {
      return CommitteeLink.parse(in.bytes());
    } catch (InvalidLinkException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  default byte[] toBytes() {
    FieldWriter out = new FieldWriter();
    switch (this) {
      case Stop stop -> {
        stop.ballot.write(out.u8(1));
        stop.mandate.write(out);
      }
      case Reconcile reconcile -> {
        out.u8(2).list(reconcile.missing, (message, to) -> to.bytes(MessageCodec.encode(message)));
        out.list(
            reconcile.amendments,
            (each, to) ->
                to.bytes(MessageCodec.encode(each.receipt()))
                    .flag(each.contested())
                    .i32(each.token())
                    .i64(each.amount()));
      }
      case Propose propose -> propose.reports.write(out.u8(3));
      case Resume resume -> resume.earlier.write(out.u8(4));
      case Seal seal -> seal.quorum.write(out.u8(5));
      case Start start -> out.u8(6).bytes(start.link.toBytes());
    }
    return out.toBytes();
  }
}
