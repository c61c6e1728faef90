package io.meshpay.authority.peer;

import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.authority.peer.equivocation.LocalVotes.Scan;
import io.meshpay.authority.peer.sync.LocalState.AccountProgress;
import io.meshpay.authority.peer.sync.LocalState.StateSummary;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.EquivocationLog;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The peer protocols' queries of one ledger. Confined to the thread that owns the ledger. */
public final class LedgerQueries {
  private final AccountView view;

  /** The partition of the accounts to scan next. */
  private int nextPartition;

  /** The number of the ledger's equivocation proofs already reported. */
  private long conflictsSeen;

  public LedgerQueries(TokenSet tokens) {
    view = new AccountView(tokens);
  }

  public static StateSummary summary(Ledger ledger) {
    UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);
    ledger.copyStateDigest(digest, 0);
    return new StateSummary(ledger.journalPosition(), Digest.read(digest, 0));
  }

  public AccountProgress progress(Ledger ledger, PublicKey account) {
    return new AccountProgress(nextNumber(ledger, account), view.openWithdrawal());
  }

  /** Returns whether the order is a withdrawal that has ended. */
  public static boolean isEnded(Ledger ledger, Execution order) {
    return ledger.withdrawals().receipt(order.account(), order.sequenceNumber()) != null;
  }

  /** Returns an account's next sequence number, or −1 if the account is unknown. */
  public long reachedNumber(Ledger ledger, PublicKey account) {
    long next = nextNumber(ledger, account);
    return view.isKnown() ? next : -1;
  }

  /** Scans the next partition of the accounts. */
  public Scan scan(Ledger ledger) {
    List<Order> pending = new ArrayList<>();
    nextPartition = ledger.forEachPending(nextPartition, pending::add);
    List<Equivocation.Pair> conflicts = new ArrayList<>();
    EquivocationLog equivocationLog = ledger.equivocations();
    equivocationLog.forEachAfter(
        conflictsSeen, (known, order) -> conflicts.add(Equivocation.Pair.of(known, order)));
    conflictsSeen = equivocationLog.recorded();
    return new Scan(pending, conflicts);
  }

  /** Returns whether the order is the account's next one, but the ledger has no vote for it. */
  public boolean isVoteMissing(Ledger ledger, Order order) {
    long next = nextNumber(ledger, order.payer());
    if (order instanceof ThawOrder thaw) {
      boolean isExecutable = next == thaw.thawedSequenceNumber() || next == thaw.sequenceNumber();
      return isExecutable && !thaw.equals(ledger.thaws().voted(thaw.payer()));
    }
    if (next != order.sequenceNumber()) {
      return false; // An executed order is no evidence either way.
    }
    DirectBuffer voted = new UnsafeBuffer(view.pendingOrder(), 0, view.pendingOrderBytes());
    return !voted.equals(new UnsafeBuffer(order.toBytes()));
  }

  /** Describes the data loss that {@link #isVoteMissing} has found in a valid certificate. */
  public static String describeLostVote(Order lost) {
    return ("its data is an older copy: peers hold its vote for payment %d of %s, which is"
            + " missing from its journal")
        .formatted(lost.sequenceNumber(), Address.format(lost.payer()));
  }

  private long nextNumber(Ledger ledger, PublicKey account) {
    boolean isKnown = ledger.readAccount(new UnsafeBuffer(account.toBytes()), 0, view);
    return isKnown ? view.nextSequenceNumber() : 0;
  }
}
