package io.meshpay.pipeline.apply;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConflictResponse;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies individual requests to the ledger and stores each outcome in the request's slot: either a
 * rejection, or the Merkle leaf of the response to sign. It sends nothing, because the changes are
 * not durable yet.
 */
public final class RequestApplier {
  private static final Logger LOG = LoggerFactory.getLogger(RequestApplier.class);

  private final Ledger ledger;
  private final Journal journal;
  private final PipelineCounters counters;

  private final TransferOrderDecoder order = new TransferOrderDecoder();
  private final WithdrawalOrderDecoder withdrawal = new WithdrawalOrderDecoder();
  private final SettlementDecoder receipt = new SettlementDecoder();
  private final LedgerVerdict verdict = new LedgerVerdict();
  private final LeafWriter leaves = new LeafWriter();
  private final AccountView view;
  private final AccountInfoWriter infoWriter = new AccountInfoWriter();
  private final UnsafeBuffer account = new UnsafeBuffer(new byte[PublicKey.BYTES]);

  public RequestApplier(
      Ledger ledger, Journal journal, AccountView view, PipelineCounters counters) {
    this.ledger = ledger;
    this.journal = journal;
    this.view = view;
    this.counters = counters;
  }

  /**
   * Prefetches the accounts of a request that passed the earlier stages and is about to be applied.
   */
  void prefetch(Slot slot) {
    switch (slot.kind()) {
      case TRANSFER, CONFIRMATION -> ledger.prefetch(order.wrap(slot.message, slot.orderOffset));
      case WITHDRAWAL,
          WITHDRAWAL_CONFIRMATION,
          SETTLEMENT,
          ACCOUNT_INFO,
          RECERTIFY,
          WITHDRAWAL_RECERTIFY,
          THAW,
          THAW_CONFIRMATION,
          THAW_RECEIPT,
          CONFLICT -> {
        // Too rare to be worth prefetching.
      }
    }
  }

  /**
   * Applies a request that passed the earlier stages.
   *
   * @param isWithdrawing whether withdrawals may receive votes
   */
  void apply(Slot slot, boolean isVoting, boolean isWithdrawing) {
    switch (slot.kind()) {
      case TRANSFER, RECERTIFY, THAW -> {
        if (mayVote(slot, isVoting)) {
          vote(slot);
        }
      }
      case WITHDRAWAL, WITHDRAWAL_RECERTIFY -> {
        if (!isWithdrawing) {
          slot.refuse(ErrorCode.PARTITIONED, 0);
        } else if (mayVote(slot, isVoting)) {
          vote(slot);
        }
      }
      case CONFIRMATION, WITHDRAWAL_CONFIRMATION, THAW_CONFIRMATION -> {
        if (mayVote(slot, isVoting)) {
          execute(slot);
        }
      }
      case SETTLEMENT -> {
        if (mayVote(slot, isVoting)) {
          settle(slot);
        }
      }
      case THAW_RECEIPT -> {
        if (mayVote(slot, isVoting)) {
          voteForReceipt(slot);
        }
      }
      case ACCOUNT_INFO -> readAccount(slot);
      case CONFLICT -> readConflict(slot);
    }
  }

  private static boolean mayVote(Slot slot, boolean isVoting) {
    if (!isVoting) {
      slot.refuse(ErrorCode.NOT_VOTING, 0);
    }
    return isVoting;
  }

  private void vote(Slot slot) {
    if (!journal.hasSpaceForVotesAfter(ledger.journalPosition())) {
      refuseForJournalSpace(slot);
      return;
    }
    switch (slot.kind()) {
      case TRANSFER -> ledger.vote(transferOf(slot), verdict);
      case RECERTIFY -> ledger.recertify(transferOf(slot), verdict);
      case WITHDRAWAL -> ledger.withdrawals().vote(withdrawalOf(slot), verdict);
      case WITHDRAWAL_RECERTIFY -> ledger.withdrawals().recertify(withdrawalOf(slot), verdict);
      case THAW -> ledger.thaws().vote(thawOf(slot), verdict);
      default -> throw new IllegalStateException(slot.kind() + " requests no journaled vote");
    }
    finishVote(slot);
  }

  private void voteForReceipt(Slot slot) {
    ledger.thaws().voteForReceipt(thawOf(slot), Digest.read(slot.digest, 0), verdict);
    finishVote(slot);
  }

  private void finishVote(Slot slot) {
    if (accepted(slot)) {
      counters.countVote(verdict.hasChanged());
      leaves.write(slot);
    } else if (verdict.detail() > 0
        && (verdict.error() == ErrorCode.OVERLOADED
            || verdict.error() == ErrorCode.ACCOUNTS_FULL)) {
      counters.countVoteDeferred();
    }
  }

  private TransferOrderDecoder transferOf(Slot slot) {
    return order.wrap(slot.message, slot.orderOffset);
  }

  private WithdrawalOrderDecoder withdrawalOf(Slot slot) {
    return withdrawal.wrap(slot.message, slot.orderOffset);
  }

  private static ThawOrder thawOf(Slot slot) {
    return ThawOrder.read(slot.message, slot.orderOffset);
  }

  /**
   * Rejects a request before it changes the ledger, because the journal has no space to record the
   * change.
   */
  private void refuseForJournalSpace(Slot slot) {
    // A disk that is merely slow will soon have created the next segment.
    slot.refuse(
        journal.allocationFailure() == null ? ErrorCode.OVERLOADED : ErrorCode.NOT_VOTING, 0);
  }

  private void execute(Slot slot) {
    if (!journal.hasSpaceAfter(ledger.journalPosition())) {
      refuseForJournalSpace(slot);
      return;
    }
    switch (slot.kind()) {
      case CONFIRMATION -> ledger.execute(transferOf(slot), verdict);
      case WITHDRAWAL_CONFIRMATION ->
          ledger.withdrawals().execute(withdrawalOf(slot), slot.digest, verdict);
      case THAW_CONFIRMATION -> ledger.thaws().execute(thawOf(slot), verdict);
      default -> throw new IllegalStateException(slot.kind() + " holds no certificate");
    }
    if (accepted(slot)) {
      counters.countExecution(verdict.hasChanged());
      leaves.write(slot);
    }
  }

  private void settle(Slot slot) {
    if (!journal.hasSpaceAfter(ledger.journalPosition())) {
      refuseForJournalSpace(slot);
      return;
    }
    receipt.wrap(
        slot.message,
        slot.orderOffset,
        SettlementDecoder.BLOCK_LENGTH,
        SettlementDecoder.SCHEMA_VERSION);
    ledger.withdrawals().settle(receipt, verdict);
    if (accepted(slot)) {
      leaves.write(slot);
    } else if (slot.hasChange) {
      logConflict(Settlement.readBlock(slot.message, slot.orderOffset), slot.journalPosition);
    }
  }

  private void logConflict(Settlement refused, long journalPosition) {
    Settlement prevailing =
        Objects.requireNonNull(
            ledger.withdrawals().receipt(refused.account(), refused.sequenceNumber()));
    LOG.error(
        "Contradicting receipts for withdrawal {} of {}: the {} receipt of the gateway with index {}"
            + " (journal position {}) contradicts an earlier one. {} by the gateway with index {}"
            + " prevails. Check whether the withdrawal was paid out, and reconcile the gateways.",
        refused.sequenceNumber(),
        Address.format(refused.account()),
        refused.outcome(),
        refused.gateway(),
        journalPosition,
        prevailing.outcome(),
        prevailing.gateway());
  }

  /**
   * Refuses a read that reached the wrong shard, which must not sign that the account is unknown.
   */
  private boolean refusesForeign(Slot slot, int accountOffset) {
    boolean isForeign = !ledger.shard().owns(slot.message, accountOffset);
    if (isForeign) {
      slot.refuse(ErrorCode.NOT_VOTING, 0);
    }
    return isForeign;
  }

  private void readAccount(Slot slot) {
    int key =
        MessageHeaderDecoder.ENCODED_LENGTH + AccountInfoRequestDecoder.accountEncodingOffset();
    if (refusesForeign(slot, key)) {
      return;
    }
    account.putBytes(0, slot.message, key, PublicKey.BYTES);
    ledger.readAccount(account, 0, view);
    slot.journalPosition = view.journalPosition();
    // The request is no longer needed; its slot holds the response until it is signed.
    slot.messageBytes =
        infoWriter.write(slot.requestId, account, view, blockingOrder(), slot.message);
    leaves.write(slot);
    counters.countRead();
  }

  /**
   * Returns a carried order of the account in the view, if it has no pending order. It is reported
   * as pending, so that the payer's wallet does not sign yet another order with that number.
   */
  private @Nullable Order blockingOrder() {
    return view.carriesOrders() && view.pendingKind() == OrderKind.NONE
        ? ledger.carriedOrders(PublicKey.read(account, 0)).getFirst()
        : null;
  }

  private void readConflict(Slot slot) {
    int key = MessageHeaderDecoder.ENCODED_LENGTH + ConflictRequestDecoder.accountEncodingOffset();
    if (refusesForeign(slot, key)) {
      return;
    }
    PublicKey payer = PublicKey.read(slot.message, key);
    ledger.readAccount(slot.message, key, view);
    Stream<Order> pending =
        view.pendingKind() == OrderKind.NONE
            ? Stream.empty()
            : Stream.of(Order.read(view.pendingKind(), view.pendingOrder(), 0));
    List<Order> orders =
        Stream.concat(pending, ledger.carriedOrders(payer).stream())
            .distinct()
            .limit(ConflictResponse.ORDERS_MAX)
            .toList();
    slot.journalPosition = view.journalPosition();
    slot.unsignedResponse =
        MessageCodec.encode(
            new ConflictResponse(
                slot.requestId,
                payer,
                view.nextSequenceNumber(),
                orders,
                ledger.thaws().voted(payer)));
    counters.countRead();
  }

  /**
   * Returns whether the ledger accepted the request; otherwise stores the rejection in the slot.
   */
  private boolean accepted(Slot slot) {
    ErrorCode error = verdict.error();
    slot.journalPosition = ledger.journalPosition();
    slot.hasChange = verdict.hasChanged();
    slot.executesPendingOrder = verdict.wasPending();
    if (slot.hasChange && !ledger.shard().isWhole()) {
      slot.copyPostings(ledger.credits().outgoing());
    }
    if (error == null) {
      return true;
    }
    slot.refuse(error, verdict.detail());
    if (error == ErrorCode.CONFLICTING_ORDER) {
      // The pending order overwrites the request, which is no longer needed.
      slot.pendingKind = verdict.pendingKind();
      slot.messageBytes = verdict.pendingOrderBytes();
      slot.message.putBytes(0, verdict.pendingOrder(), 0, slot.messageBytes);
    }
    return false;
  }
}
