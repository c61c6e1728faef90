package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.Accept;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SealingState;
import io.meshpay.core.change.ballot.Successor;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.PendingList;
import io.meshpay.core.change.opening.Report;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.SettlementCheck;
import io.meshpay.state.epoch.Amendment;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out authenticated commands: it checks, computes, commits, and only then signs. */
final class CommandExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(CommandExecutor.class);

  /** The part of a command that may fail. */
  private interface Step {
    Answer run() throws InvalidChangeException, IOException;
  }

  private final ChangeSignatures signatures;
  private final Committee base;
  private final Signer key;
  private final ChangeHost host;
  private final ClosingLedger ledger;
  private final SealingRecord record;
  private final ContentAddressedStore blobs;
  private final BlobLoader loader;
  private final EpochFollower follower;

  /** The download of the latest proposal's state. */
  private Scope download = new Scope();

  private boolean isLedgerBusy;

  CommandExecutor(
      ChangeSignatures signatures,
      Signer key,
      ChangeHost host,
      ClosingLedger ledger,
      SealingRecord record,
      ContentAddressedStore blobs,
      BlobLoader loader,
      EpochFollower follower) {
    this.signatures = signatures;
    this.key = key;
    this.host = host;
    this.ledger = ledger;
    this.record = record;
    this.blobs = blobs;
    this.loader = loader;
    this.follower = follower;
    base = signatures.committee();
  }

  /** Returns whether an earlier command still occupies the ledger. */
  boolean isLedgerBusy() {
    return isLedgerBusy;
  }

  /** Abandons the current proposal, because the link has made it obsolete. */
  void cancelDownload() {
    download.cancel();
  }

  void execute(Ballot ballot, Command command, Consumer<Answer> done)
      throws InvalidChangeException {
    switch (command) {
      case Command.Stop stop -> finish(done, () -> stop(ballot, stop));
      case Command.Reconcile reconcile -> reconcile(reconcile, done);
      case Command.Propose propose -> propose(ballot, propose.reports(), done);
      case Command.Resume resume -> finish(done, () -> resume(ballot, resume.earlier()));
      case Command.Seal seal -> finish(done, () -> seal(seal.quorum()));
      case Command.Start start -> finish(done, () -> start(start.link()));
    }
  }

  private static void finish(Consumer<Answer> done, Step step) {
    Answer answer;
    try {
      answer = step.run();
    } catch (InvalidChangeException e) {
      answer = new Answer.Refused(Refusal.INVALID, e.getMessage());
    } catch (IOException e) {
      answer = failure(e);
    }
    done.accept(answer);
  }

  private static Answer failure(IOException e) {
    LOG.warn("A step of the committee change failed: {}", FailureText.describe(e));
    return new Answer.Refused(Refusal.FAILED, FailureText.describe(e));
  }

  private Answer stop(Ballot ballot, Command.Stop stop) throws InvalidChangeException, IOException {
    requireMandate(ballot, stop);
    SealingState state = record.state();
    if (state == null) {
      record.save(SealingState.first(stop.ballot()), stop.mandate());
      LOG.info("Stopped voting in epoch {} for committee change {}", base.epoch(), ballot.plan());
    } else if (ballot.isAbove(state.promise().ballot())) {
      record.save(state.promising(stop.ballot()), stop.mandate());
    }
    ledger.stop();
    return new Answer.Promised(record.lockId());
  }

  private void requireMandate(Ballot ballot, Command.Stop stop) throws InvalidChangeException {
    if (!stop.ballot().ballot().equals(ballot)
        || !stop.mandate().plan().id().equals(ballot.plan())
        || !stop.ballot().isGenuine(signatures)) {
      throw new InvalidChangeException("the ballot is forged or does not belong to the mandate");
    }
    stop.mandate().verify(signatures);
  }

  private void reconcile(Command.Reconcile reconcile, Consumer<Answer> done)
      throws InvalidChangeException {
    requireGenuineReceipts(reconcile.amendments());
    isLedgerBusy = true;
    download.cancel();
    if (!reconcile.missing().isEmpty()) {
      blobs.release(ContentAddressedStore.Role.STATE); // Makes room for the next export.
    }
    ledger.execute(
        reconcile.missing(),
        () ->
            ledger.export(export -> {
              isLedgerBusy = false;
              finish(done, () -> report(export, reconcile.amendments()));
            }));
  }

  private void requireGenuineReceipts(List<Amendment> amendments) throws InvalidChangeException {
    SettlementCheck receipts = new SettlementCheck(base, signatures.verifier());
    if (!amendments.stream().allMatch(amendment -> receipts.isReceipt(amendment.receipt()))) {
      throw new InvalidChangeException("an amendment has a receipt that no gateway signed");
    }
    if (amendments.stream()
        .anyMatch(each -> each.token() != 0 && base.token(each.token()) == null)) {
      throw new InvalidChangeException("an amendment has a token that the committee lacks");
    }
  }

  private Answer report(ChangeLedger.@Nullable Export export, List<Amendment> amendments)
      throws InvalidChangeException, IOException {
    requireIntactData();
    if (export == null) {
      throw new IOException("the ledger cannot be exported; see the authority's log");
    }
    EpochState state = amendments.isEmpty() ? export.state() : export.state().amended(amendments);
    BlobId stateId = new BlobId(state.hash(), state.bytes().length);
    ledger.setReported(state);
    blobs.hold(ContentAddressedStore.Role.STATE, stateId, state.bytes());
    BlobId pending =
        blobs.hold(ContentAddressedStore.Role.PENDING, pendingOrders(export).toBytes());
    return new Answer.Reported(Report.sign(key, base, stateId, pending, export.head()));
  }

  private PendingList pendingOrders(ChangeLedger.Export export) {
    return new PendingList(export.pending());
  }

  /** A member that has lost data may have forgotten votes, promises or its lock. */
  private void requireIntactData() throws InvalidChangeException {
    if (host.health().hasLostData()) {
      throw new InvalidChangeException("it has lost data, so it signs nothing for a change");
    }
  }

  private void propose(Ballot ballot, ReportQuorum reports, Consumer<Answer> done)
      throws InvalidChangeException {
    reports.verify(signatures);
    download.cancel();
    Scope scope = new Scope();
    download = scope;
    List<AuthorityMember> others =
        base.members().stream().filter(member -> !member.key().equals(key.publicKey())).toList();
    ledger.export(_ -> {
      if (scope.isActive()) {
        loader.loadState(
            scope,
            reports.state(),
            others,
            state -> finish(done, () -> acceptDerived(ballot, reports, state)),
            e -> done.accept(failure(e)));
      }
    });
  }

  private Answer acceptDerived(Ballot ballot, ReportQuorum reports, EpochState reported)
      throws InvalidChangeException, IOException {
    SealingState state = state();
    if (state.isSuperseded(ballot)) { // Another STOP may have arrived during the download.
      return new Answer.Refused(
          Refusal.SUPERSEDED, "it has promised a higher ballot", state.promise());
    }
    Opening opening = Opening.derive(signatures, reports, reported);
    Successor successor = Successor.of(record.mandate().successor(base, opening.digest()));
    Answer refusal = refusalToAccept(successor, null);
    if (refusal != null) {
      return refusal;
    }
    if (state.accepted() == null && state.proposals() >= SealingState.PROPOSALS_MAX) {
      throw new InvalidChangeException("this plan has used up its attempts; create a new plan");
    }
    blobs.save(base.epoch(), opening, reported);
    return accept(ballot, successor, true);
  }

  /** The earlier quorum proves that the successor is valid and that its opening is stored. */
  private Answer resume(Ballot ballot, AcceptQuorum earlier)
      throws InvalidChangeException, IOException {
    earlier.verify(signatures);
    if (earlier.ballot().isAbove(ballot)) {
      throw new InvalidChangeException("the accepts are of a later ballot");
    }
    Answer refusal = refusalToAccept(earlier.successor(), earlier);
    return refusal != null ? refusal : accept(ballot, earlier.successor(), false);
  }

  private @Nullable Answer refusalToAccept(Successor successor, @Nullable AcceptQuorum earlier)
      throws InvalidChangeException {
    requireIntactData();
    if (state().hasAcceptedOther(successor)) {
      throw new InvalidChangeException("it has accepted another successor in this ballot");
    }
    return state().lockPermits(successor, earlier)
        ? null
        : new Answer.Refused(Refusal.LOCKED, "it has sealed another successor");
  }

  private Answer accept(Ballot ballot, Successor successor, boolean isStored) throws IOException {
    record.save(state().accepting(successor, isStored), record.mandate());
    return new Answer.Signed(Accept.sign(key, base, ballot, successor).signature());
  }

  private Answer seal(AcceptQuorum quorum) throws InvalidChangeException, IOException {
    requireIntactData();
    if (!state().maySeal(quorum)) {
      throw new InvalidChangeException("the accepts are not of the promised ballot");
    }
    quorum.verify(signatures);
    Committee draft = quorum.successor().draft(base);
    record.save(state().locking(quorum), record.mandate());
    return new Answer.Signed(key.sign(CommitteeLink.sealMessage(draft, quorum.ballot().digest())));
  }

  private Answer start(CommitteeLink link) throws InvalidChangeException {
    try {
      follower.adopt(base.chain().extend(link, signatures.verifier()));
    } catch (InvalidLinkException e) {
      throw new InvalidChangeException(String.valueOf(e.getMessage()));
    }
    return new Answer.Done();
  }

  /** The inbox passes on commands other than STOP and START only after a promise. */
  private SealingState state() {
    return Objects.requireNonNull(record.state());
  }
}
