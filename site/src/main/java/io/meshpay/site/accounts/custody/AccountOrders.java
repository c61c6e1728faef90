package io.meshpay.site.accounts.custody;

import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.custody.Outbox.Entry;
import io.meshpay.site.accounts.custody.Outbox.Kind;
import io.meshpay.site.accounts.custody.Outbox.Origin;
import io.meshpay.site.accounts.key.CustodialKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The states of one custodial account's orders in the {@link Outbox}. Each transition is one
 * commit. {@link OrderDriver} decides which comes next.
 *
 * <pre>
 * (none) -sign: a request; adopt: an authority holds it-> signed
 * signed or (none) -certify: a quorum has voted for it, or a thaw has paid it-> certified
 * certified -certify: it is executed; finish: so is its withdrawal's receipt-> finished
 * signed -certify: another order has its number; drop, replace: a thaw is refused-> deleted
 * any -certify: a thaw merges this duplicate, or cancels this withdrawal-> deleted
 * </pre>
 *
 * <ul>
 *   <li>A request's order is committed before it is sent, and is sent again with the same bytes.
 *       The table's keys refuse a second one with its sequence number or its id.
 *   <li>At most one transfer or withdrawal is signed, and at most one thaw.
 *   <li>The certified orders have no gap, so an id that is not among them was not paid under any of
 *       their numbers.
 *   <li>Orders finish by sequence number, so only the last rows are loaded, however long the
 *       history is.
 *   <li>What follows from an order is booked in the commit that certifies it.
 *   <li>An order that the ledger should have known reveals a rollback, which may have lost blocks
 *       and PINs too. The commit that adds it suspends all signing until an organiser confirms.
 * </ul>
 *
 * <p>The caller holds the account's lock.
 */
final class AccountOrders {
  /** What a wallet of version 1.0.0 knows about its orders. */
  record Imported(Map<UUID, String> callers, PaymentReferences references) {}

  private final CustodyContext site;
  private final String name;
  private final @Nullable Imported imported;
  private final OrderBookkeeper bookkeeper;
  private final SiteState stateAtStart;
  private final boolean mayHaveLostOrder;
  private final Map<Order, Entry> rows = new LinkedHashMap<>();

  /** After a failed commit, the loaded rows may differ from the table's. */
  private boolean hasFailed;

  /**
   * @param imported null if unknown orders come from the mesh
   */
  AccountOrders(CustodyContext site, String name, @Nullable Imported imported)
      throws LedgerException {
    this.site = site;
    this.name = name;
    this.imported = imported;
    bookkeeper = new OrderBookkeeper(site, name);
    stateAtStart = site.actions().state();
    mayHaveLostOrder = site.mayHaveLostOrder(name);
    site.outbox().recent(name).forEach(each -> rows.put(each.order(), each));
    if (last(each -> !each.isFinished()) != null) {
      site.ledger().transactions().awaitBarrier(); // The order will be sent again.
    }
  }

  String name() {
    return name;
  }

  boolean mayHaveLostOrder() {
    return mayHaveLostOrder;
  }

  /** Returns the last finished orders and all later ones. */
  List<Entry> recent() {
    if (hasFailed) {
      throw new IllegalStateException("a commit has failed, so " + name + " must be opened again");
    }
    return List.copyOf(rows.values());
  }

  /** Returns the matching {@link #recent} order with the highest sequence number, or null. */
  @Nullable Entry last(Predicate<Entry> filter) {
    return recent().stream()
        .filter(filter)
        .max(Comparator.comparingLong(Entry::number))
        .orElse(null);
  }

  /** Returns the transfer or withdrawal that has no certificate, or null. */
  @Nullable Order signed() {
    Entry found = last(each -> !each.isCertified() && !(each.order() instanceof ThawOrder));
    return found == null ? null : found.order();
  }

  @Nullable ThawOrder signedThaw() {
    Entry found = last(each -> !each.isCertified() && each.order() instanceof ThawOrder);
    return found == null ? null : (ThawOrder) found.order();
  }

  /** Returns the first sequence number that has no certificate. */
  long nextNumber() {
    Entry last = last(Entry::isCertified);
    return last == null ? 0 : last.number() + 1;
  }

  /** Returns what {@link #nextNumber} would be after {@link #certify}. */
  long nextNumberWith(List<Certificate> certificates) {
    Set<Long> used = new HashSet<>();
    for (Certificate each : certificates) {
      used.add(each.order().sequenceNumber());
      if (each.order() instanceof ThawOrder thaw) {
        used.add(thaw.thawedSequenceNumber());
      }
    }
    long number = nextNumber();
    while (used.contains(number)) {
      number++;
    }
    return number;
  }

  /** Commits the order of a request. It may be sent once this returns. */
  void sign(Order order, @Nullable PayoutDetails details, String caller) throws LedgerException {
    Entry entry = new Entry(order, null, false, details);
    commit(() -> site.outbox().insert(name, entry, bookkeeper.origin(order, caller), true));
    rows.put(order, entry);
  }

  /** Commits a thaw, or a signed order that the ledger has lost. */
  void adopt(Order order) throws LedgerException {
    commit(() -> insertFound(order, null, false));
  }

  /**
   * Commits valid certificates of this account up to their first gap, and deletes the orders that
   * they rule out.
   *
   * @param executedBelow the orders below this number are finished, unless they wait for a
   *     withdrawal
   */
  void certify(List<Certificate> certificates, long executedBelow) throws LedgerException {
    long first = nextNumber() - 1; // A thaw adds payments to the number before its own.
    long end = nextNumberWith(certificates);
    Map<Order, Certificate> paid = new LinkedHashMap<>();
    for (Entry each : recent()) {
      if (each.certificate() != null && !each.isFinished()) {
        paid.put(each.order(), each.certificate());
      }
    }
    List<ThawOrder> thaws = new ArrayList<>();
    for (Certificate each : certificates) {
      if (each.order().sequenceNumber() >= first && each.order().sequenceNumber() < end) {
        paid.put(each.order(), each);
        if (each.order() instanceof ThawOrder thaw) {
          thaws.add(thaw);
          thaw.payments().forEach(payment -> paid.putIfAbsent(payment, each));
        }
      }
    }
    Predicate<Order> isCancelled = order -> thaws.stream().anyMatch(thaw -> cancels(thaw, order));
    paid.keySet().removeIf(isCancelled);
    recent().stream().filter(Entry::isFinished).map(Entry::order).forEach(paid::remove);
    long finishedBelow = Math.min(executedBelow, openWithdrawalNumber(paid.keySet()));
    List<Order> ascending =
        paid.keySet().stream().sorted(Comparator.comparingLong(Order::sequenceNumber)).toList();
    commit(() -> {
      for (Entry each : List.copyOf(rows.values())) {
        boolean isOvertaken =
            !each.isCertified() && each.number() < end && !paid.containsKey(each.order());
        if (isOvertaken || isCancelled.test(each.order())) {
          delete(each.order());
        }
      }
      for (Order each : ascending) {
        advance(
            each, Objects.requireNonNull(paid.get(each)), each.sequenceNumber() < finishedBelow);
      }
    });
  }

  /** A thaw pays only the largest of the duplicates that it lists, and no withdrawal. */
  private static boolean cancels(ThawOrder thaw, Order order) {
    return order instanceof TransferOrder transfer
        ? thaw.lists(transfer) && !thaw.payments().contains(transfer)
        : order instanceof WithdrawalOrder && order.sequenceNumber() == thaw.thawedSequenceNumber();
  }

  /**
   * Authorities allow one open withdrawal, so only the last may be open. An imported wallet knows
   * whether it is.
   */
  private long openWithdrawalNumber(Set<Order> unfinished) {
    return unfinished.stream()
        .filter(each -> imported == null && each instanceof WithdrawalOrder)
        .mapToLong(Order::sequenceNumber)
        .max()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Commits that a quorum has executed all certified orders.
   *
   * @param receipt has ended the open withdrawal at a quorum; null if none is open
   */
  void finish(@Nullable Settlement receipt) throws LedgerException {
    commit(() -> {
      for (Entry each : List.copyOf(rows.values())) {
        if (each.certificate() != null && !each.isFinished()) {
          advance(each.order(), each.certificate(), true);
        }
      }
      if (receipt != null) {
        site.outbox().end(name, receipt);
      }
    });
  }

  /** Deletes a thaw for which no quorum will ever vote. */
  void drop(ThawOrder thaw) throws LedgerException {
    commit(() -> delete(thaw));
  }

  /** Commits a thaw in place of a refused one. */
  void replace(ThawOrder refused, ThawOrder thaw) throws LedgerException {
    commit(() -> {
      delete(refused);
      insertFound(thaw, null, false);
    });
  }

  /** Records that the mesh has used the numbers below this one, whose certificates are missing. */
  void noteGap(long end) throws LedgerException {
    if (last(each -> each.number() >= end - 1) == null) {
      commit(this::suspectRollback);
    }
  }

  /** Records that the mesh has no order that a restore has lost. */
  void markChecked() throws LedgerException {
    // The organiser starts all authorities before confirming, so an earlier check can miss a vote.
    // A card that has never paid gets no row, so that looking at cards does not fill the ledger.
    if (mayHaveLostOrder
        && !stateAtStart.isRestoreUnconfirmed()
        && (nextNumber() > 0 || !name.startsWith(CustodialKeys.CARD_PREFIX))
        && site.mayHaveLostOrder(name)) {
      commit(() -> site.outbox().markChecked(name, stateAtStart.restores()));
    }
  }

  private void advance(Order order, Certificate certificate, boolean isFinished)
      throws LedgerException {
    Entry known = rows.get(order);
    if (known == null) {
      insertFound(order, certificate, isFinished);
    } else {
      Entry entry = new Entry(order, certificate, isFinished, known.details());
      site.outbox().update(name, entry);
      rows.put(order, entry);
    }
    if (known == null || !known.isCertified()) {
      bookkeeper.book(order);
    }
  }

  private void insertFound(Order order, @Nullable Certificate certificate, boolean isFinished)
      throws LedgerException {
    String caller = imported == null ? null : imported.callers().get(order.orderId());
    PayoutDetails details = imported == null ? null : imported.references().payoutDetails(order);
    Entry entry = new Entry(order, certificate, isFinished, details);
    Origin origin = bookkeeper.origin(order, caller);
    site.outbox().insert(name, entry, origin, false);
    rows.put(order, entry);
    // The ledger of version 1.0.0 knew only the refunds.
    if (imported == null
        ? origin.kind() != Kind.UNBLOCKING
        : caller == null && bookkeeper.isUnloggedRefund(order)) {
      suspectRollback();
    }
  }

  /** While a gap is open, phones and tills deliver this account's lost orders at any time. */
  private void suspectRollback() throws LedgerException {
    if (!mayHaveLostOrder && new RecoveryRepository(site.ledger().ledger()).gapStart() == null) {
      site.actions().suspectRollback();
    }
  }

  private void delete(Order order) throws LedgerException {
    site.outbox().delete(name, order);
    rows.remove(order);
  }

  private void commit(TransactionRunner.Task transition) throws LedgerException {
    hasFailed = true;
    site.commits().commit(transition);
    hasFailed = false;
  }
}
