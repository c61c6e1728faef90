package io.meshpay.simulator.invariant;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.WithdrawalRequestDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Observes what the members of one epoch sign. It assumes that the faulty members sign everything,
 * so an order counts as certified once its honest votes could complete a quorum, whether or not
 * anybody has assembled the certificate.
 */
public final class EpochChecker {
  /** The votes and executions that an honest authority has acknowledged for one account. */
  private static final class Acknowledged {
    /** The first vote for each sequence number. */
    final Map<Long, Digest> votes = new TreeMap<>();

    long executedBelow;
  }

  private final InvariantChecker all;
  private final Committee committee;
  private final List<Order> carried;
  private final SignatureVerifier verifier;
  private final CertificateCheck check;

  /** Indexed by authority, then account; null for a faulty authority. */
  private final List<@Nullable Map<PublicKey, Acknowledged>> acknowledgedByAuthority =
      new ArrayList<>();

  private final Map<Digest, BitSet> voters = new LinkedHashMap<>();
  private final Map<Digest, BitSet> executors = new LinkedHashMap<>();

  /** By ballot and successor. */
  private final Map<List<Digest>, BitSet> sealersByBallot = new HashMap<>();

  private final BitSet stopped = new BitSet();

  /** The id of the committee that a quorum of seals has made the successor. */
  private @Nullable Digest successorId;

  private @Nullable OpeningChecker opening;

  EpochChecker(
      InvariantChecker all, Committee committee, List<Order> carried, SignatureVerifier verifier) {
    this.carried = List.copyOf(carried);
    this.all = all;
    this.verifier = verifier;
    this.committee = committee;
    check = new CertificateCheck(committee, verifier);
    for (int i = 0; i < committee.members().size(); i++) {
      acknowledgedByAuthority.add(new HashMap<>());
    }
  }

  public SignatureVerifier verifier() {
    return verifier;
  }

  Committee committee() {
    return committee;
  }

  /** Marks an authority as faulty, which exempts it from all further checks in this epoch. */
  public void markFaulty(int authority) {
    acknowledgedByAuthority.set(authority, null);
  }

  public boolean isHonest(int authority) {
    return acknowledgedByAuthority.get(authority) != null;
  }

  public long faultyPower() {
    return powerWithFaulty(_ -> false);
  }

  /** Returns whether these members and the faulty ones form a quorum. */
  boolean isQuorumWithFaulty(IntPredicate hasSigned) {
    return powerWithFaulty(hasSigned) >= committee.quorum();
  }

  private long powerWithFaulty(IntPredicate hasSigned) {
    long power = 0;
    for (int authority = 0; authority < committee.members().size(); authority++) {
      if (!isHonest(authority) || hasSigned.test(authority)) {
        power += committee.members().get(authority).votingPower();
      }
    }
    return power;
  }

  boolean isCertificate(Certificate certificate) {
    return certificate.epoch() == committee.epoch() && check.check(certificate).isValid();
  }

  String name(int authority) {
    return committee.members().get(authority).name();
  }

  /** Records that an authority has reported its final state. */
  public void reported(int authority) {
    stopped.set(authority);
  }

  /** Records an authority's seal of a successor. */
  public void sealed(int authority, Digest ballot, Digest nextId) {
    BitSet sealers = sealersByBallot.computeIfAbsent(List.of(ballot, nextId), _ -> new BitSet());
    sealers.set(authority);
    if (isQuorumWithFaulty(sealers::get)) {
      succeededBy(nextId);
    }
  }

  /** Returns whether a link to a successor exists or can be assembled. */
  public boolean hasSuccessor() {
    return successorId != null;
  }

  /** Checks a committee that a node has accepted as the successor. */
  public void requireSuccessor(Digest nextId) {
    if (successorId == null) {
      throw Invariant.ONE_SUCCESSOR.violation(
          "a successor of epoch " + committee.epoch() + " was accepted without a quorum of seals");
    }
    succeededBy(nextId);
  }

  private void succeededBy(Digest nextId) {
    if (successorId != null && !successorId.equals(nextId)) {
      throw Invariant.ONE_SUCCESSOR.violation(
          "epoch %d is succeeded by both %s and %s"
              .formatted(
                  committee.epoch(),
                  SimulatorMessages.shortHex(successorId),
                  SimulatorMessages.shortHex(nextId)));
    }
    successorId = nextId;
  }

  /** Checks that the next epoch's opening keeps everything that this committee has promised. */
  public void close(OpeningChecker next) {
    opening = next;
    voters.keySet().forEach(this::requireKept);
  }

  /** A member that has not stopped can still vote after the opening exists. */
  private void requireKept(Digest digest) {
    if (opening == null) {
      return;
    }
    if (hasQuorum(executors, digest)) {
      opening.requireExecuted(all.order(digest));
    } else if (hasQuorum(voters, digest)) {
      opening.requireExecutedOrCarried(all.order(digest));
    }
  }

  private boolean hasQuorum(Map<Digest, BitSet> signers, Digest digest) {
    BitSet signed = signers.get(digest);
    return signed != null && isQuorumWithFaulty(signed::get);
  }

  /** Checks a response from an authority. */
  public void onResponse(int authority, byte[] response) {
    Map<PublicKey, Acknowledged> accounts = acknowledgedByAuthority.get(authority);
    if (accounts == null) {
      return;
    }
    if (BatchMessage.decodeOrNull(response) instanceof BatchMessage.Response batch) {
      all.batches()
          .expand(batch, authority, check)
          .forEach(each -> observe(authority, accounts, each));
    } else {
      observe(authority, accounts, InvariantChecker.decode(response));
    }
  }

  private void observe(int authority, Map<PublicKey, Acknowledged> accounts, Message response) {
    switch (response) {
      case TransferResponse answer -> voted(authority, accounts, answer.orderDigest());
      case WithdrawalResponse answer -> voted(authority, accounts, answer.orderDigest());
      case ConfirmationResponse answer when all.withdrawals().isReceipt(answer.orderDigest()) -> {
        requireNotStopped(authority, "acknowledges a receipt");
        all.withdrawals().acknowledged(this, authority, answer.orderDigest());
      }
      case ConfirmationResponse answer -> executed(authority, accounts, answer.orderDigest());
      case AccountInfoResponse _ -> requireNotStopped(authority, "signs account information");
      case SyncResponse page ->
          page.certificates().forEach(each -> all.requireValid(name(authority), each));
      case HistoryResponse page ->
          page.payments().forEach(each -> all.requireValid(name(authority), each.certificate()));
      case ErrorMessage refusal
          when refusal.code() == ErrorCode.ACCOUNTS_FULL
              && refusal.requestTemplateId() == WithdrawalRequestDecoder.TEMPLATE_ID ->
          throw Invariant.RESERVED_CAPACITY.violation(
              name(authority) + " has no capacity for a withdrawal");
      default -> {}
    }
  }

  private void requireNotStopped(int authority, String what) {
    if (stopped.get(authority)) {
      throw Invariant.STOP_IS_FINAL.violation(
          name(authority) + " " + what + " after its report for epoch " + committee.epoch());
    }
  }

  private void voted(int authority, Map<PublicKey, Acknowledged> accounts, Digest digest) {
    requireNotStopped(authority, "votes");
    Order order = all.order(digest);
    int gateway = committee.issuers().indexOf(order.payer());
    if (gateway >= 0 && committee.isRetired(gateway) && !carried.contains(order)) {
      throw Invariant.REVOKED.violation(
          name(authority) + " votes for " + SimulatorMessages.describe(order));
    }
    Digest first =
        accounts
            .computeIfAbsent(order.payer(), _ -> new Acknowledged())
            .votes
            .putIfAbsent(order.sequenceNumber(), digest);
    if (first != null
        && !first.equals(digest)
        && !isPaidByFinalThaw(order)
        && !isFinalWithdrawal(order)) {
      throw Invariant.ONE_VOTE.violation(
          name(authority)
              + " has voted for "
              + SimulatorMessages.describe(all.order(first))
              + " and votes for "
              + SimulatorMessages.describe(order));
    }
    if (!carried.contains(order) && !isPaidByFinalThaw(order)) {
      requireNoneCarried(authority, order);
    }
    voters.computeIfAbsent(digest, _ -> new BitSet()).set(authority);
    requireKept(digest);
  }

  private void requireNoneCarried(int authority, Order order) {
    for (Order other : carried) {
      boolean isOmitted =
          order instanceof ThawOrder thaw
              && thaw.payer().equals(other.payer())
              && thaw.thawedSequenceNumber() == other.sequenceNumber()
              && other instanceof TransferOrder
              && !thaw.orders().contains(other)
              && !all.certificates(OrderNumber.of(other)).stream()
                  .anyMatch(each -> each.epoch() == committee.epoch());
      if (isOmitted || OrderNumber.of(other).equals(OrderNumber.of(order))) {
        throw Invariant.CERTIFICATE_PAID.violation(
            "%s votes for %s, although %s is carried"
                .formatted(
                    name(authority),
                    SimulatorMessages.describe(order),
                    SimulatorMessages.describe(other)));
      }
    }
  }

  /**
   * An executed withdrawal gets votes while it is open, whatever the authority voted for before.
   */
  private boolean isFinalWithdrawal(Order order) {
    return order instanceof WithdrawalOrder
        && all.certificates(OrderNumber.of(order)).stream()
            .anyMatch(each -> each.order().equals(order));
  }

  private boolean isPaidByFinalThaw(Order order) {
    ThawOrder thaw = all.thawOf(OrderNumber.of(order));
    return thaw != null && all.isThawed(order) && hasQuorum(executors, thaw.digest());
  }

  private void executed(int authority, Map<PublicKey, Acknowledged> accounts, Digest digest) {
    requireNotStopped(authority, "acknowledges a certificate");
    Order order = all.order(digest);
    boolean isDroppedThaw = order instanceof ThawOrder && opening != null;
    if (!isDroppedThaw
        && all.certificates(OrderNumber.of(order)).stream()
            .noneMatch(each -> each.order().equals(order) && each.epoch() >= committee.epoch())) {
      throw Invariant.ACCOUNTED.violation(
          SimulatorMessages.describe(order)
              + " is executed without a certificate of epoch "
              + committee.epoch());
    }
    Acknowledged account = accounts.computeIfAbsent(order.payer(), _ -> new Acknowledged());
    account.executedBelow = Math.max(account.executedBelow, order.sequenceNumber() + 1);
    executors.computeIfAbsent(digest, _ -> new BitSet()).set(authority);
    requireKept(digest);
  }

  /** Checks the recovered state of a restarted authority. */
  public void checkAfterRestart(int authority, Ledger ledger, AccountView view) {
    requireNothingLost(authority, ledger, view, Invariant.NOTHING_FORGOTTEN);
  }

  /** Checks the state that an authority would recover after a power loss now. */
  public void checkDurable(int authority, Ledger ledger, AccountView view) {
    requireNothingLost(authority, ledger, view, Invariant.DURABLE_VOTE);
  }

  private void requireNothingLost(int authority, Ledger ledger, AccountView view, Invariant rule) {
    Map<PublicKey, Acknowledged> accounts = acknowledgedByAuthority.get(authority);
    if (accounts == null) {
      return;
    }
    accounts.forEach((account, acknowledged) -> {
      ledger.readAccount(Buffers.of(account.toBytes()), 0, view);
      long next = view.nextSequenceNumber();
      if (next < acknowledged.executedBelow) {
        throw rule.violation(
            "%s is at #%d of %s, but acknowledged the execution of #%d"
                .formatted(
                    name(authority),
                    next,
                    SimulatorMessages.shortHex(account),
                    acknowledged.executedBelow - 1));
      }
      acknowledged.votes.forEach((number, vote) -> {
        // A thaw's vote is not the pending order; ONE_VOTE detects its loss.
        if (!(all.order(vote) instanceof ThawOrder)
            && (number > next || (number == next && !vote.equals(pending(view))))) {
          throw rule.violation(
              "%s has lost its vote for %s"
                  .formatted(name(authority), SimulatorMessages.describe(all.order(vote))));
        }
      });
    });
  }

  private static @Nullable Digest pending(AccountView view) {
    return view.pendingKind() == OrderKind.NONE
        ? null
        : Order.read(view.pendingKind(), view.pendingOrder(), 0).digest();
  }
}
