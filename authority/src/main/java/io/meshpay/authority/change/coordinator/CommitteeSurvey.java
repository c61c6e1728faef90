package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.net.BlobDownload;
import io.meshpay.core.change.net.ChainDownload;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Asks every authority for its status and its approval, and follows the links that they have. */
final class CommitteeSurvey {
  /** How long a silent authority is waited for. A new JVM's first handshakes can take seconds. */
  private static final long TIMEOUT_MICROS = 10_000_000;

  /** How long to wait for the remaining authorities once enough have answered. */
  private static final long GRACE_MICROS = 700_000;

  private static final long LINK_POLL_MICROS = 200_000;

  private final EventLoop loop;
  private final Committee committee;
  private final ChangeSignatures signatures;
  private final @Nullable ChangePlan plan;
  private final ChainDownload links;
  private final Scope scope = new Scope();
  private final List<AuthorityMember> peers = new ArrayList<>();
  private final Map<Integer, MemberStatus> statuses = new TreeMap<>();
  private final Set<Integer> unreachable = new HashSet<>();
  private final Map<Integer, Approval> approvals = new TreeMap<>();

  /** The members that claim to have a link or a mandate that has not arrived yet. */
  private final Set<Integer> downloading = new HashSet<>();

  /**
   * @param plan a valid plan for {@code committee}, or null
   */
  CommitteeSurvey(
      EventLoop loop, ChangeSignatures signatures, @Nullable ChangePlan plan, ChainDownload links) {
    this.loop = loop;
    this.signatures = signatures;
    this.plan = plan;
    this.links = links;
    committee = signatures.committee();
    peers.addAll(committee.members());
    if (plan != null) {
      peers.addAll(plan.newMembers());
    }
  }

  /**
   * Runs the survey.
   *
   * @param isEnough whether the answers so far make a long wait for the others unnecessary
   */
  CommitteeStatus run(BooleanSupplier isEnough) throws InterruptedException {
    Query query = new Query.Status(plan == null ? null : plan.digest());
    for (int each = 0; each < peers.size(); each++) {
      int index = each;
      loop.requests()
          .query(
              scope,
              peers.get(index),
              query,
              answer -> onAnswer(index, answer),
              () -> unreachable.add(index));
    }
    long epoch = committee.epoch();
    BooleanSupplier hasLink = () -> links.chain().current().epoch() > epoch;
    // An error may be transient, so it shortens the wait only if the other answers are enough.
    var _ =
        loop.await(
            () -> hasLink.getAsBoolean() || isComplete(false) || isEnough.getAsBoolean(),
            TIMEOUT_MICROS);
    var _ = loop.await(() -> isComplete(true), GRACE_MICROS);
    scope.cancel();
    return status();
  }

  private boolean isComplete(boolean countsErrors) {
    return downloading.isEmpty()
        && IntStream.range(0, peers.size())
            .allMatch(index ->
                statuses.containsKey(index) || (countsErrors && unreachable.contains(index)));
  }

  CommitteeStatus status() {
    List<CommitteeStatus.Entry> entries = new ArrayList<>();
    for (int index = 0; index < peers.size(); index++) {
      boolean isNew = index >= committee.members().size();
      entries.add(
          new CommitteeStatus.Entry(
              peers.get(index), isNew, statuses.get(index), approvals.containsKey(index)));
    }
    return new CommitteeStatus(committee, entries);
  }

  /** Returns the genuine approvals of the plan that have been obtained. */
  List<Approval> approvals() {
    return List.copyOf(approvals.values());
  }

  private void onAnswer(int index, Answer answer) {
    if (!(answer instanceof MemberStatus status)) {
      unreachable.add(index);
      return;
    }
    statuses.put(index, status);
    Approval approval = status.approval();
    if (approval != null) {
      addApproval(approval);
    }
    SignedBallot promise = status.promise();
    BlobId mandate = status.mandate();
    if (status.newestEpoch() > committee.epoch()) {
      downloading.add(index);
      pollLink(index);
    } else if (plan != null
        && promise != null
        && promise.ballot().plan().equals(plan.id())
        && mandate != null
        && mandate.bytes() <= Mandate.BYTES_MAX) {
      // A member that has approved may have failed since, so stopped members serve the mandate.
      downloading.add(index);
      new BlobDownload(loop.requests(), scope, mandate, bytes -> onMandate(index, bytes))
          .addPeers(List.of(peers.get(index)));
    }
  }

  private void pollLink(int index) {
    if (links.chain().current().epoch() > committee.epoch()) {
      downloading.remove(index);
    } else {
      links.poll(List.of(peers.get(index)));
      loop.requests().after(scope, LINK_POLL_MICROS, () -> pollLink(index));
    }
  }

  private void onMandate(int index, byte[] bytes) {
    downloading.remove(index);
    try {
      FieldReader.parse(bytes, "mandate", Mandate::read).approvals().forEach(this::addApproval);
    } catch (InvalidChangeException malformed) {
      unreachable.add(index); // Only a Byzantine member serves this; honest ones have the mandate.
    }
  }

  private void addApproval(Approval approval) {
    if (plan != null
        && !approvals.containsKey(approval.authority())
        && approval.plan().equals(plan.id())
        && approval.isGenuine(signatures)
        && hasUsableKey(plan, approval)) {
      approvals.put(approval.authority(), approval);
    }
  }

  /** A Byzantine member may sign several approvals. A useless one must not displace a good one. */
  private boolean hasUsableKey(ChangePlan approved, Approval approval) {
    PublicKey key = approval.nextKey();
    if (!approved.continues(committee.members().get(approval.authority()).name())) {
      return true;
    }
    return key != null
        && committee.chain().committees().stream().allMatch(each -> each.indexOf(key) < 0);
  }
}
