package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.SealingState;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An authority's side of the change protocol for one epoch. Anybody may ask it for its status and
 * for blobs. Only the coordinator of an approved plan can make it stop, store data or do work.
 *
 * <p>All methods except {@link #chain} and {@link #phase} must be called on one thread, which may
 * block on the disk.
 */
public final class ChangeParticipant {
  /** The components that exist only for a member of the epoch's committee. */
  private record Duties(SealingRecord record, CommandExecutor executor, CommandInbox inbox) {}

  private final Committee committee;
  private final ChangePorts ports;
  private final MemberPhase initialPhase;
  private final @Nullable PublicKey key;
  private final Requests requests;
  private final ContentAddressedStore blobs;
  private final ApprovalFiles approvals;
  private final EpochFollower follower;
  private @Nullable Duties duties;
  private volatile MemberPhase phase;

  private ChangeParticipant(
      Committee committee,
      ChangePorts ports,
      MemberPhase initialPhase,
      @Nullable PublicKey key,
      @Nullable ClosingLedger ledger,
      List<AuthorityMember> plannedPeers)
      throws IOException {
    this.committee = committee;
    this.ports = ports;
    this.initialPhase = initialPhase;
    this.key = key;
    phase = initialPhase;
    requests = new Requests(ports.sender(), ports.microClock());
    blobs = new ContentAddressedStore(ports.disk());
    blobs.deleteObsolete(committee);
    ApprovalFiles approved = new ApprovalFiles(ports.disk(), committee.epoch(), ports.microClock());
    approvals = approved;
    follower =
        new EpochFollower(
            committee,
            ports,
            requests,
            blobs,
            ledger,
            () ->
                Stream.concat(
                        plannedPeers.stream(),
                        approved.list().stream().flatMap(each -> each.plan().newMembers().stream()))
                    .toList());
  }

  /**
   * Returns whether a change has stopped this epoch. If so, stop the pipeline before it starts, so
   * that it never votes again.
   */
  public static boolean isStopped(ReadableDisk disk, Committee committee) throws IOException {
    return disk.exists(ChangeFiles.name(committee.epoch(), ChangeFiles.BALLOT))
        || disk.exists(ChangeFiles.name(committee.epoch(), ChangeFiles.LINK));
  }

  /** Creates the participant of a member of {@code committee}. */
  public static ChangeParticipant member(
      Committee committee, Signer key, ChangeLedger ledger, ChangePorts ports) throws IOException {
    int self = committee.indexOf(key.publicKey());
    if (self < 0) {
      throw new IllegalArgumentException(key.publicKey() + " is not a member of " + committee);
    }
    ClosingLedger closing = new ClosingLedger(ledger);
    if (isStopped(ports.disk(), committee)) {
      closing.stop();
    }
    ChangeParticipant member =
        new ChangeParticipant(
            committee, ports, MemberPhase.VOTING, key.publicKey(), closing, List.of());
    ChangeSignatures signatures = new ChangeSignatures(committee, ports.verifier());
    SealingRecord record = new SealingRecord(ports.disk(), committee.epoch(), member.blobs);
    BlobLoader loader = new BlobLoader(member.requests, member.blobs, closing);
    CommandExecutor executor =
        new CommandExecutor(
            signatures, key, ports.host(), closing, record, member.blobs, loader, member.follower);
    member.duties =
        new Duties(record, executor, new CommandInbox(signatures, self, record, executor));
    return member.following();
  }

  /**
   * Creates the participant of a planned member, which waits for the epoch of {@code old} to end.
   *
   * @param plan names further authorities to ask for the link
   */
  public static ChangeParticipant standby(
      Committee old, @Nullable ChangePlan plan, PublicKey key, ChangePorts ports)
      throws IOException {
    List<AuthorityMember> planned =
        plan == null
            ? List.of()
            : plan.newMembers().stream().filter(member -> !member.key().equals(key)).toList();
    return new ChangeParticipant(old, ports, MemberPhase.STANDBY, key, null, planned).following();
  }

  /** Creates the participant of a former member, which only serves its status and blobs. */
  public static ChangeParticipant retired(Committee newest, ChangePorts ports) throws IOException {
    return new ChangeParticipant(newest, ports, MemberPhase.RETIRED, null, null, List.of());
  }

  private ChangeParticipant following() {
    updatePhase();
    follower.start(() -> phase != MemberPhase.VOTING || !ports.host().health().hearsQuorum());
    return this;
  }

  /** Returns the newest verified chain, from which LINK_REQUEST is answered. Thread-safe. */
  public CommitteeChain chain() {
    return follower.chain();
  }

  /** Returns the authority's phase in the change. Thread-safe. */
  public MemberPhase phase() {
    return phase;
  }

  /** Answers a CHANGE_REQUEST. {@code reply} is called exactly once, before this method returns. */
  public void onRequest(ChangeRequest request, Consumer<ChangeResponse> reply) {
    Answer answer;
    try {
      answer = answer(Query.parse(request.payload()));
    } catch (InvalidChangeException e) {
      answer = new Answer.Refused(Refusal.INVALID, e.getMessage());
    } catch (IOException e) {
      answer = new Answer.Refused(Refusal.FAILED, "it cannot read its disk");
    }
    updatePhase();
    reply.accept(new ChangeResponse(request.requestId(), answer.toBytes()));
  }

  /** Handles the response to a request that was sent through {@link ChangePorts#sender}. */
  public void onResponse(AuthorityMember from, Message.Response response) {
    requests.onResponse(from, response);
    updatePhase();
  }

  /**
   * Adopts a verified chain from another source, such as the committee file. A chain that is not
   * longer has no effect.
   *
   * @throws InvalidLinkException if it has forked, or belongs to another ledger
   */
  public void adopt(CommitteeChain newer) throws InvalidLinkException {
    if (initialPhase != MemberPhase.RETIRED) {
      follower.adopt(newer);
      updatePhase();
    }
  }

  /**
   * Does the work that is due. Call it after every other call and ledger callback, or periodically.
   *
   * @return the clock time at which more work is due, or {@link Long#MAX_VALUE}
   */
  public long tick() {
    return requests.tick();
  }

  private Answer answer(Query query) throws InvalidChangeException, IOException {
    CommandInbox inbox = duties == null || follower.hasLink() ? null : duties.inbox;
    return switch (query) {
      case Query.Status status -> status(status.plan());
      case Query.Blob blob -> blobs.chunk(blob);
      case Query.Wake wake -> wake(wake.epoch());
      case Query.Authorize authorize -> inbox == null ? ended() : inbox.authorize(authorize);
      case CommandChunk chunk -> inbox == null ? ended() : inbox.receive(chunk);
    };
  }

  private static Answer ended() {
    return new Answer.Refused(Refusal.ENDED, "it is not a member of a running epoch");
  }

  private Answer wake(long epoch) {
    if (initialPhase != MemberPhase.RETIRED) {
      follower.wake(epoch);
    }
    return status(null);
  }

  private MemberStatus status(@Nullable Digest plan) {
    List<Approval> approved =
        approvals.list().stream().map(ApprovalFiles.Approved::approval).toList();
    SealingState state = duties == null ? null : duties.record.state();
    Approval approval =
        approved.stream().filter(each -> each.plan().digest().equals(plan)).findAny().orElse(null);
    return new MemberStatus(
        phase,
        committee.epoch(),
        chain().current().epoch(),
        key,
        health(approval),
        approved.isEmpty() ? 0 : approved.getFirst().plan().serial(),
        approval,
        state == null ? null : state.promise(),
        duties == null ? null : duties.record.mandateId());
  }

  /** After the seal, a member without its next key could only leave the committee. */
  private MemberHealth health(@Nullable Approval approval) {
    PublicKey next = approval == null ? null : approval.nextKey();
    MemberHealth health = ports.host().health();
    return next == null || ports.host().canLoadNextKey(next)
        ? health
        : health.withObstacle(
            "it cannot read the next key that it approved; restore that file beside its key, or make a new plan");
  }

  private void updatePhase() {
    SealingState state = duties == null ? null : duties.record.state();
    if (follower.hasLink() && initialPhase != MemberPhase.RETIRED) {
      phase = MemberPhase.FOLLOWING;
      if (duties != null) {
        duties.executor.cancelDownload();
      }
    } else if (state != null) {
      phase = state.lock() == null ? MemberPhase.STOPPED : MemberPhase.LOCKED;
    }
  }
}
