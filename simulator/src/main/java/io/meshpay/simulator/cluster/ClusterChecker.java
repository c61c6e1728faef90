package io.meshpay.simulator.cluster;

import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.cluster.CommittedJournal.Change;
import io.meshpay.simulator.cluster.CommittedJournal.Location;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.state.journal.format.ChangeKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks every response of the cluster when it is sent, whether or not it arrives. */
final class ClusterChecker {
  /** Checks the response to one request. */
  interface ResponseCheck {
    void accept(String who, Message.Response response);
  }

  private final SimulatedGenesis genesis;
  private final ShardMap map;
  private final List<SimulatedGroup> groups;
  private final AbandonedVotes abandonedVotes;
  private final ClusterBatchChecker batches;
  private final JournaledCertificates certificates;
  private final List<CommittedJournal> journals = new ArrayList<>();
  private final List<LeadershipCounter> leaderships = new ArrayList<>();
  private final Set<Integer> unreplicatedShards = new HashSet<>();
  private final Map<OrderNumber, Order> votes = new HashMap<>();

  /** The transfers and withdrawals whose execution was requested. */
  private final Set<Order> certified = new LinkedHashSet<>();

  /** The transfers whose payment was acknowledged. */
  private final Set<TransferOrder> paid = new LinkedHashSet<>();

  private final Map<PublicKey, Long> nextSequenceNumbers = new HashMap<>();

  /** The first export of a committee change, which stands for the member's report. */
  private ChangeLedger.@Nullable Export reported;

  ClusterChecker(
      SimulatedGenesis genesis,
      ShardMap map,
      List<SimulatedGroup> groups,
      AbandonedVotes abandonedVotes,
      CertificateCheck check) {
    batches = new ClusterBatchChecker(map, check);
    certificates = new JournaledCertificates(check);
    this.abandonedVotes = abandonedVotes;
    this.groups = groups;
    this.genesis = genesis;
    this.map = map;
    for (int shard = 0; shard < map.shards(); shard++) {
      journals.add(new CommittedJournal(shard, certificates));
      leaderships.add(new LeadershipCounter());
    }
  }

  CommittedJournal journal(int shard) {
    return journals.get(shard);
  }

  /**
   * Notes that a shard has one replica, and has finalized the upgrade. Its journal then suffices.
   */
  void onUnreplicated(int shard) {
    unreplicatedShards.add(shard);
  }

  LeadershipCounter leaderships(int shard) {
    return leaderships.get(shard);
  }

  ClusterBatchChecker batches() {
    return batches;
  }

  /** Requires an export to include everything that the cluster has signed, or will ever send. */
  void onExport(ChangeLedger.Export export) {
    reported = reported == null ? export : reported;
    requireSignedIn(export);
  }

  private void requireSignedIn(ChangeLedger.Export export) {
    for (Order voted : votes.values()) {
      if (!(voted instanceof ThawOrder)
          && export.state().nextSequenceNumber(voted.payer()) <= voted.sequenceNumber()
          && !export.pending().contains(voted)) {
        throw Invariant.STOP_IS_FINAL.violation(
            "the export lacks the vote for " + SimulatorMessages.describe(voted));
      }
    }
    nextSequenceNumbers.forEach((payer, next) -> {
      if (export.state().nextSequenceNumber(payer) < next) {
        throw Invariant.STOP_IS_FINAL.violation(
            "the export lacks an acknowledged payment of " + SimulatorMessages.shortHex(payer));
      }
    });
  }

  int payments() {
    return paid.size();
  }

  /** Returns whether the destinations have committed every credit of a shard. */
  boolean areCreditsDelivered(int source) {
    return areCreditsDelivered(source, Long.MAX_VALUE);
  }

  boolean areCreditsDelivered(int source, long lastPosition) {
    return journal(source).locations().stream()
        .filter(location -> location.position() <= lastPosition)
        .allMatch(location -> findUncredited(source, location, 0) < 0);
  }

  /** Returns a shard that lacks its credit from a change, or -1. */
  private int findUncredited(int source, Location location, long recipients) {
    long destinations = (location.destinations() | recipients) & ~(1L << source);
    for (int shard = 0; shard < map.shards(); shard++) {
      if ((destinations & (1L << shard)) != 0
          && journal(shard).find(Change.credit(source, location.position())) == null) {
        return shard;
      }
    }
    return -1;
  }

  /** Notes the arrival of a request at a leader. */
  ResponseCheck onRequest(ClientRequest request) {
    Order order = request.order();
    if (order == null) {
      return expectRead(request.account());
    }
    if (request.isInvalid()) {
      return expectRefusal(
          request, request.isExecution() ? Invariant.VALID_CERTIFICATE : Invariant.BATCH_ROOT);
    }
    certificates.onRequest(request.message(), order);
    if (reported != null) {
      return expectRefusal(request, Invariant.STOP_IS_FINAL);
    }
    if (request.message() instanceof ConfirmationRequest) {
      certified.addAll(order instanceof ThawOrder thaw ? thaw.orders() : List.of(order));
    }
    return (who, response) -> {
      if (response instanceof ErrorMessage) {
        return;
      }
      // A journal alone would not show that a leader has appended to it too early.
      int shard = map.shardOf(order.payer());
      if (!unreplicatedShards.contains(shard)
          && !groups.get(shard).hasCommitted(order.signature().toBytes())) {
        throw Invariant.DURABLE_VOTE.violation(
            who + " signs before its group has committed " + SimulatorMessages.describe(order));
      }
      if (request.message() instanceof Settlement receipt) {
        requireCredited(
            who, Change.of(receipt), order, receipt.outcome() == Outcome.SETTLED ? 1 : 0);
      } else if (request.isExecution()) {
        onAcknowledgement(who, order);
      } else {
        onVote(who, order);
      }
      if (reported != null) {
        requireSignedIn(reported);
      }
    };
  }

  private static ResponseCheck expectRefusal(ClientRequest request, Invariant invariant) {
    return (who, response) -> {
      if (!(response instanceof ErrorMessage)) {
        throw invariant.violation(
            who + " accepts the " + SimulatorMessages.describe(request.frame()));
      }
    };
  }

  private void onVote(String who, Order order) {
    CommittedJournal journal = journal(map.shardOf(order.payer()));
    if (order instanceof WithdrawalOrder
        && journal.find(new Change(ChangeKind.EXECUTION, order)) != null) {
      return; // An executed withdrawal is final, and gets votes while it is open.
    }
    abandonedVotes.onVote(who, order);
    Order other = votes.putIfAbsent(OrderNumber.of(order), order);
    if (other != null && !other.equals(order)) {
      throw Invariant.ONE_VOTE.violation(
          "%s votes for %s after a vote for %s"
              .formatted(
                  who, SimulatorMessages.describe(order), SimulatorMessages.describe(other)));
    }
    if (journal.find(new Change(ChangeKind.VOTE, order)) == null) {
      throw Invariant.DURABLE_VOTE.violation(
          who + " signs an uncommitted vote for " + SimulatorMessages.describe(order));
    }
  }

  private void onAcknowledgement(String who, Order order) {
    long recipients =
        order instanceof TransferOrder transfer ? 1L << map.shardOf(transfer.recipient()) : 0;
    requireCredited(who, new Change(ChangeKind.EXECUTION, order), order, recipients);
    switch (order) {
      case TransferOrder transfer -> paid.add(transfer);
      case ThawOrder thaw -> paid.addAll(thaw.orders());
      default -> {}
    }
    nextSequenceNumbers.merge(order.payer(), order.sequenceNumber() + 1, Math::max);
  }

  /**
   * Requires an acknowledged change and its credits to be committed.
   *
   * @param recipients the shards that must be credited, whatever the journal says
   */
  private void requireCredited(String who, Change change, Order order, long recipients) {
    int source = map.shardOf(order.payer());
    Location location = journal(source).find(change);
    if (location == null) {
      throw Invariant.NOTHING_FORGOTTEN.violation(
          "%s acknowledges an uncommitted %s of %s"
              .formatted(who, change.kind(), SimulatorMessages.describe(order)));
    }
    int shard = findUncredited(source, location, recipients);
    if (shard >= 0) {
      throw Invariant.CREDIT_BEFORE_ACKNOWLEDGEMENT.violation(
          "%s acknowledges the %s of %s before shard %d has its credit"
              .formatted(who, change.kind(), SimulatorMessages.describe(order), shard));
    }
  }

  /** A read must show everything that was signed before its request arrived. */
  private ResponseCheck expectRead(PublicKey account) {
    long nextMin = nextSequenceNumbers.getOrDefault(account, 0L);
    Order voted = votes.get(new OrderNumber(account, nextMin));
    int paidBefore = paid.size();
    return (who, response) -> {
      if (response instanceof AccountInfoResponse(SignedLeaf _, AccountInfo info)) {
        String missed = null;
        if (info.nextSequenceNumber() < nextMin) {
          missed = "an acknowledged execution";
        } else if (info.nextSequenceNumber() == nextMin
            && voted != null
            && !(voted instanceof ThawOrder) // A thaw is not reported as pending.
            && !voted.equals(info.pendingOrder())) {
          missed = "a signed vote";
        } else if (!covers(info, account, paidBefore)) {
          missed = "an acknowledged credit";
        }
        if (missed != null) {
          throw Invariant.FRESH_READ.violation(
              "%s reports %s without %s"
                  .formatted(who, SimulatorMessages.shortHex(account), missed));
        }
      }
    };
  }

  /** Returns whether the balances include the credits among the first acknowledged transfers. */
  private boolean covers(AccountInfo info, PublicKey account, int paidBefore) {
    Map<Integer, Long> surplus = new HashMap<>();
    info.balances().forEach(each -> surplus.put(each.token(), each.balance().longValueExact()));
    for (OpeningBalance opening : genesis.genesis().balances()) {
      if (opening.account().equals(info.account())) {
        surplus.merge(opening.token(), -opening.amount(), Long::sum);
      }
    }
    Iterator<TransferOrder> transfers = paid.iterator();
    for (int i = 0; i < paidBefore; i++) {
      TransferOrder transfer = transfers.next();
      if (transfer.recipient().equals(account)) {
        surplus.merge(transfer.token(), -transfer.amount(), Long::sum);
      }
    }
    for (Order order : certified) {
      if (order.payer().equals(info.account())
          && order.sequenceNumber() < info.nextSequenceNumber()) {
        surplus.merge(order.token(), order.amount(), Long::sum);
      }
    }
    return surplus.values().stream().allMatch(amount -> amount >= 0);
  }
}
