package io.meshpay.pipeline;

import io.meshpay.pipeline.apply.ApplyStage;
import io.meshpay.pipeline.apply.JournalStage;
import io.meshpay.pipeline.apply.RequestApplier;
import io.meshpay.pipeline.commit.FsyncStage;
import io.meshpay.pipeline.driver.StagePlan;
import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.ErrorResponseWriter;
import io.meshpay.pipeline.request.SlotFactory;
import io.meshpay.pipeline.response.BatchSigner;
import io.meshpay.pipeline.response.CommitStage;
import io.meshpay.pipeline.response.RecentRecipients;
import io.meshpay.pipeline.response.ResponseBatch;
import io.meshpay.pipeline.response.ResponseWriter;
import io.meshpay.pipeline.signature.CertificatePrechecker;
import io.meshpay.pipeline.signature.ExpectedSigners;
import io.meshpay.pipeline.signature.OrderBatchPrechecker;
import io.meshpay.pipeline.signature.OwnVoteRoots;
import io.meshpay.pipeline.signature.QuorumProofVerifier;
import io.meshpay.pipeline.signature.SignatureBatcher;
import io.meshpay.pipeline.signature.VerifyStage;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.state.rules.Ledger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Creates and wires the stages of a pipeline. No stage depends on a particular thread or on the
 * wall clock.
 */
final class PipelineStages {

  private final PipelineLimits limits;
  private final PipelineTimings timings;
  private final PipelineCounters counters;
  private final FailureListeners listeners;
  private final ExpectedSigners expectedSigners;
  private final OwnVoteRoots ownRoots;
  private final VerifyStage verify;
  private final ApplyStage apply;
  private final JournalStage append;
  private final RecentRecipients paid = new RecentRecipients();
  private final FsyncStage fsync;
  private final CommitStage commit;
  private final boolean defersMark;

  PipelineStages(
      AuthorityIdentity member,
      SignatureVerifier verifier,
      PipelineState state,
      PipelineLimits limits,
      PipelineRuntime machine,
      FailureListeners listeners,
      PipelineCounters counters) {
    this.limits = limits;
    this.counters = counters;
    this.listeners = listeners;
    timings = machine.timings();
    expectedSigners = new ExpectedSigners(verifier);
    ownRoots = new OwnVoteRoots(member.authority());
    verify = verify(member.committee(), verifier);
    apply = apply(state);
    append = new JournalStage(state.port(), timings);
    fsync = new FsyncStage(state.journal(), state.port(), timings);
    commit = commit(member, state);
    defersMark = state.port().defersMark();
  }

  private VerifyStage verify(Committee committee, SignatureVerifier verifier) {
    SignatureBatcher checks =
        new SignatureBatcher(committee, verifier, counters, limits.slots(), ownRoots);
    return new VerifyStage(
        committee,
        checks,
        new CertificatePrechecker(committee),
        new OrderBatchPrechecker(committee, checks, limits.slots()),
        new QuorumProofVerifier(committee, verifier, counters),
        timings);
  }

  private ApplyStage apply(PipelineState state) {
    Ledger ledger = state.ledger();
    return new ApplyStage(
        ledger,
        state.journal(),
        state.port(),
        new RequestApplier(ledger, state.journal(), state.view(), counters),
        timings);
  }

  private CommitStage commit(AuthorityIdentity member, PipelineState state) {
    ErrorResponseWriter refusals = new ErrorResponseWriter();
    ResponseWriter responses =
        new ResponseWriter(member.authority(), limits.messageBytesMax(), refusals);
    Function<Domain, BatchSigner> signers =
        domain ->
            new BatchSigner(
                member.signer(),
                member.committee().signingContext(),
                domain,
                limits.leavesMax(),
                responses,
                domain == Domain.VOTE_ROOT ? ownRoots::add : (_, _) -> {},
                counters);
    return new CommitStage(
        state.journal(),
        new ResponseBatch(refusals, signers, limits.batchSlotsMax(), counters),
        listeners.onJournalBroken(),
        paid,
        counters,
        timings);
  }

  /** Returns the stages, grouped by thread, for a driver. */
  StagePlan line() {
    List<List<BatchHandler>> groups = new ArrayList<>();
    groups.add(List.of(verify));
    addGroups(groups, apply, append, limits.journalHasThread());
    int fsyncGroup = groups.size();
    addGroups(groups, fsync, commit, defersMark);
    return new StagePlan(
        groups,
        fsyncGroup,
        new SlotFactory(limits.messageBytesMax(), limits.slots()),
        limits.slots(),
        limits.batchSlotsMax(),
        expectedSigners::prepareSome,
        listeners.onFailure());
  }

  private static void addGroups(
      List<List<BatchHandler>> groups, BatchHandler first, BatchHandler second, boolean overlap) {
    groups.addAll(
        overlap ? List.of(List.of(first), List.of(second)) : List.of(List.of(first, second)));
  }

  CommitStage commit() {
    return commit;
  }

  ApplyStage apply() {
    return apply;
  }

  /** Returns the record of the recipients of committed payments. */
  RecentRecipients paid() {
    return paid;
  }

  ExpectedSigners expectedSigners() {
    return expectedSigners;
  }
}
