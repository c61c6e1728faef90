package io.meshpay.site.accounts.custody;

import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.HistoryEntry;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.WalletView;
import io.meshpay.client.wallet.Withdrawal;
import io.meshpay.gateway.ledger.DepositReturnId;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.Outbox.Entry;
import io.meshpay.site.accounts.custody.Outbox.Kind;
import io.meshpay.site.accounts.custody.Outbox.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The wallet of a custodial account while it is in use. It exists only in memory, and is built from
 * the account's last rows in the {@link Outbox}, so its cost does not grow with the history.
 *
 * <p>An order is committed as soon as the wallet has signed or adopted it. Certificates wait for
 * {@link #save}. A crash in between leaves an order that a copy of the wallet seems to have
 * finished, and the {@link WalletSynchronizer} fetches the outcome from the authorities.
 */
final class OutboxWallet implements AutoCloseable {
  /** What the wallets of a site share. */
  record Site(
      SiteLedger ledger,
      Outbox outbox,
      GroupCommit commits,
      ActionLog actions,
      ClientCalls calls,
      PublicKey feeAccount,
      String tokenSymbol) {}

  /** The order that is about to be signed, and who has asked for it. */
  record Intent(UUID orderId, String caller) {}

  private final Site site;
  private final String name;
  private final MemoryWalletStorage storage;
  private final Wallet wallet;
  private final SiteState state;
  private final boolean mayHaveLostOrder;

  /** The rows below this sequence number are not loaded, and never change. */
  private final long firstNumber;

  private Map<Order, Entry> stored = new LinkedHashMap<>();
  private @Nullable Intent intent;
  private @Nullable Order lastSeen;
  private boolean hasChanged;
  private boolean hasFailed;
  private boolean isImport;
  private boolean isCheckRecorded;

  /** The caller holds the account's lock. */
  OutboxWallet(Site site, String name, PublicKey account)
      throws LedgerException, IOException, WalletException {
    this.site = site;
    this.name = name;
    state = site.actions().state();
    mayHaveLostOrder =
        state.restores() > 0 && site.outbox().checkedRestores(name) < state.restores();
    List<Entry> rows = site.outbox().recent(name);
    if (!rows.stream().allMatch(Entry::isFinished)) {
      site.ledger().transactions().awaitBarrier(); // The order will be sent again.
    }
    rows.forEach(each -> stored.put(each.order(), each));
    boolean hasFinished = rows.stream().anyMatch(Entry::isFinished);
    firstNumber = hasFinished ? rows.getFirst().number() : 0;
    long finishedEnd = end(Entry::isFinished);
    storage = MemoryWalletStorage.startingAt(name, account, finishedEnd);
    wallet = Wallet.open(storage);
    takeIn(rows, finishedEnd);
    resume(rows);
    storage.listen(this::onChange);
  }

  /** Returns the sequence number after the stored orders that match. */
  private long end(Predicate<Entry> filter) {
    return stored.values().stream().filter(filter).mapToLong(Entry::number).max().orElse(-1) + 1;
  }

  private void takeIn(List<Entry> rows, long executedBelow) throws IOException, WalletException {
    List<Certificate> certificates =
        rows.stream()
            .map(Entry::certificate)
            .filter(Objects::nonNull)
            .distinct()
            .sorted(Comparator.comparingLong(each -> each.order().sequenceNumber()))
            .toList();
    if (!certificates.isEmpty()) {
      wallet.takeIn(site.calls().committee(), certificates, executedBelow);
    }
  }

  private void resume(List<Entry> rows) throws IOException, WalletException {
    for (Entry each : rows) {
      if (!each.isFinished() && each.details() != null) {
        wallet.notePayoutDetails(each.details());
      }
      if (each.certificate() == null && each.order() instanceof ThawOrder thaw) {
        wallet.thaws().begin(site.calls().committee(), thaw);
      } else if (each.certificate() == null) {
        wallet.adopt(site.calls().committee(), each.order());
      }
    }
  }

  String name() {
    return name;
  }

  Wallet wallet() {
    return wallet;
  }

  /** Returns whether the ledger has been restored since the account was searched for orders. */
  boolean mayHaveLostOrder() {
    return mayHaveLostOrder;
  }

  /** Returns an order that this wallet has loaded or saved, or null. */
  @Nullable Entry recent(UUID orderId) {
    return stored.values().stream()
        .filter(each -> each.order().orderId().equals(orderId))
        .findFirst()
        .orElse(null);
  }

  void intend(Intent next) {
    intent = next;
  }

  /**
   * Fetches the certificates between the outbox's and the wallet's next sequence number that the
   * wallet has not imported by itself, as after a restore that has lost very many.
   *
   * @return false if no authority has supplied one of them
   */
  boolean fillGap(WalletSession session) throws IOException, WalletException, LedgerException {
    long next = wallet.nextSequenceNumber();
    if (end(OutboxWallet::isCertified) == next || firstMissing(certificates(wallet)) >= next) {
      return true;
    }
    takeIn(site.outbox().all(name), next);
    return session.recoverSentHistory() == null;
  }

  private static boolean isCertified(Entry entry) {
    return entry.certificate() != null;
  }

  private static List<Certificate> certificates(Wallet wallet) throws IOException, WalletException {
    List<Certificate> sent = new ArrayList<>();
    History.Reader reader = wallet.view().history().read();
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      if (entry instanceof HistoryEntry.Sent(Certificate each)) {
        sent.add(each);
      }
    }
    return sent;
  }

  /** Returns the first sequence number that neither the outbox nor these certificates cover. */
  private long firstMissing(List<Certificate> certificates) {
    Set<Long> numbers = new HashSet<>();
    for (Certificate each : certificates) {
      numbers.add(each.order().sequenceNumber());
      if (each.order() instanceof ThawOrder thaw) {
        numbers.add(thaw.thawedSequenceNumber());
      }
    }
    long number = end(OutboxWallet::isCertified);
    while (numbers.contains(number)) {
      number++;
    }
    return number;
  }

  /** The wallet makes an order pending on the caller's thread, and sends it after this returns. */
  private void onChange() throws IOException {
    hasChanged = true;
    try {
      WalletView next = Wallet.view(storage);
      Order order = next.thaw() != null ? next.thaw().order() : pendingOf(next);
      if (order != null && !order.equals(lastSeen) && !stored.containsKey(order)) {
        lastSeen = order;
        write(wallet, next, /* isChecked= */ false);
      }
    } catch (LedgerException | WalletException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static @Nullable Order pendingOf(WalletView view) {
    return view.pendingOrder() == null ? null : view.pendingOrder().order();
  }

  /**
   * Commits what has changed.
   *
   * @param isInSync whether the account has just been compared with the mesh
   */
  void save(boolean isInSync) throws LedgerException, IOException, WalletException {
    // The organiser starts all authorities before confirming, so an earlier check can miss a vote.
    // A card that has never paid gets no row, so that looking at cards does not fill the ledger.
    boolean isChecked =
        isInSync
            && mayHaveLostOrder
            && !isCheckRecorded
            && !state.isRestoreUnconfirmed()
            && (wallet.nextSequenceNumber() > 0 || !name.startsWith(CustodialKeys.CARD_PREFIX));
    if (hasChanged || isChecked) {
      write(wallet, wallet.view(), isChecked);
      isCheckRecorded |= isChecked;
    }
  }

  /** Commits what a wallet of version 1.0.0 has beyond the outbox. Close this one afterwards. */
  void merge(Wallet old) throws LedgerException, IOException, WalletException {
    isImport = true;
    if (old.nextSequenceNumber() > end(OutboxWallet::isCertified) || old.view().thaw() != null) {
      write(old, old.view(), /* isChecked= */ false);
    }
  }

  /**
   * Commits the difference between a wallet and the outbox.
   *
   * @param view has the wallet's pending order and thaw, even while it is storing them
   */
  private void write(Wallet source, WalletView view, boolean isChecked)
      throws LedgerException, IOException, WalletException {
    Order pending = pendingOf(view);
    List<Certificate> certificates = certificates(source);
    long missing = firstMissing(certificates);
    long endNumber = pending == null ? source.nextSequenceNumber() : pending.sequenceNumber();
    Map<Order, Entry> wanted = certified(source, certificates, missing);
    // In a gap, the outbox may have the only copy of an order.
    Order kept =
        stored.values().stream()
            .filter(
                each -> !isCertified(each) && each.number() >= missing && each.number() < endNumber)
            .map(Entry::order)
            .filter(each -> !(each instanceof ThawOrder))
            .findFirst()
            .orElse(pending);
    if (kept != null) {
      wanted.putIfAbsent(kept, entry(source, kept, null, false));
    }
    if (view.thaw() != null) {
      wanted.putIfAbsent(view.thaw().order(), entry(source, view.thaw().order(), null, false));
    }
    List<Withdrawal> withdrawals =
        isImport || wanted.keySet().stream().anyMatch(WithdrawalOrder.class::isInstance)
            ? source.view().withdrawals()
            : List.of();
    boolean isAhead = missing < endNumber && endNumber > end(_ -> true) && !isImport;
    if (!wanted.equals(stored) || isAhead || isChecked) {
      hasFailed = true;
      site.commits()
          .commit(
              () -> {
                // The mesh had orders that the ledger lacked, so it may lack blocks and PINs too.
                if ((apply(wanted) || isAhead) && !mayHaveLostOrder) {
                  site.actions().suspectRollback();
                }
                recordOutcomes(withdrawals, source.openWithdrawal());
                if (isChecked) {
                  site.outbox().markChecked(name, state.restores());
                }
              });
      hasFailed = false;
      stored = wanted;
    }
    hasChanged = false;
  }

  /** Returns the certified orders from {@link #firstNumber} up to a gap. */
  private Map<Order, Entry> certified(Wallet source, List<Certificate> certificates, long endNumber)
      throws IOException, WalletException {
    Map<Order, Entry> entries = new LinkedHashMap<>(stored);
    entries.values().removeIf(each -> !isCertified(each));
    Map<Order, Certificate> paid = ThawedPayments.sent(source.view().history(), _ -> true);
    for (Certificate each : certificates) {
      if (each.order() instanceof ThawOrder thaw) {
        paid.put(thaw, each);
        // A thaw pays only the largest of the duplicates that it merges.
        thaw.orders().stream().filter(order -> !paid.containsKey(order)).forEach(entries::remove);
      }
    }
    OpenWithdrawal open = source.openWithdrawal();
    long unfinishedFrom =
        Math.min(
            Objects.requireNonNullElse(source.unconfirmedFrom(), endNumber),
            open == null ? endNumber : open.certificate().order().sequenceNumber());
    for (Order order :
        paid.keySet().stream().sorted(Comparator.comparingLong(Order::sequenceNumber)).toList()) {
      long number = order.sequenceNumber();
      Entry known = entries.get(order);
      if (number >= firstNumber && number < endNumber && (known == null || !known.isFinished())) {
        entries.put(order, entry(source, order, paid.get(order), number < unfinishedFrom));
      }
    }
    return entries;
  }

  private Entry entry(
      Wallet source, Order order, @Nullable Certificate certificate, boolean isFinished)
      throws IOException, WalletException {
    PayoutDetails details =
        order instanceof WithdrawalOrder ? source.view().references().payoutDetails(order) : null;
    return new Entry(order, certificate, isFinished, details);
  }

  /** Changes the rows, and returns whether the ledger should have known one of the new orders. */
  private boolean apply(Map<Order, Entry> wanted) throws LedgerException {
    Outbox outbox = site.outbox();
    for (Order each : stored.keySet()) {
      if (!wanted.containsKey(each)) {
        outbox.delete(name, each);
      }
    }
    boolean isUnexpected = false;
    for (Entry entry : wanted.values()) {
      Order order = entry.order();
      Entry known = stored.get(order);
      if (known == null) {
        Intent own = intent != null && intent.orderId().equals(order.orderId()) ? intent : null;
        SiteAction logged =
            isRefund(order) ? site.actions().find(order.orderId().toString()) : null;
        Origin origin = own != null && logged == null ? origin(order, own) : adopted(order, logged);
        outbox.insert(name, entry, origin, own != null && !isImport && !isCertified(entry));
        isUnexpected |=
            own == null
                && (isImport
                    ? isRefund(order) && logged == null
                    : origin.kind() != Kind.UNBLOCKING);
      } else if (!known.equals(entry)) {
        outbox.update(name, entry);
      }
      if (isCertified(entry) && (known == null || !isCertified(known))) {
        book(order);
      }
    }
    return isUnexpected;
  }

  private void recordOutcomes(List<Withdrawal> withdrawals, @Nullable OpenWithdrawal open)
      throws LedgerException {
    for (Withdrawal each : withdrawals) {
      if (each.receipt() != null
          && (open == null || !open.certificate().order().equals(each.order()))) {
        site.outbox().end(name, each.receipt());
      }
    }
  }

  private Origin origin(Order order, Intent own) throws LedgerException {
    return new Origin(own.caller(), kind(order, true), site.ledger().clock().stamp());
  }

  /**
   * The gateway has dated a card's order itself. A refund has the payer's time, so one that the
   * action log has lost too counts against today's limit.
   */
  private Origin adopted(Order order, @Nullable SiteAction logged) throws LedgerException {
    long nowMillis = site.ledger().clock().stamp();
    if (logged != null) {
      Kind kind = kind(order, logged.action().equals(SiteAction.REFUND));
      return new Origin(logged.caller(), kind, Math.min(logged.atMillis(), nowMillis));
    }
    long atMillis =
        isRefund(order) ? nowMillis : TimeUnit.MICROSECONDS.toMillis(order.timestampMicros());
    return new Origin(SiteAction.GATEWAY, kind(order, true), Math.min(atMillis, nowMillis));
  }

  /** An automatic refund is not limited. It has its own action in the log, before it is signed. */
  private Kind kind(Order order, boolean isLimited) {
    if (order instanceof WithdrawalOrder) {
      return Kind.WITHDRAWAL;
    }
    if (!(order instanceof TransferOrder transfer) || transfer.recipient().equals(order.payer())) {
      return Kind.UNBLOCKING;
    }
    if (name.startsWith(CustodialKeys.CARD_PREFIX)) {
      String payee = Address.format(transfer.recipient());
      return state.stalls().stream().anyMatch(each -> each.address().equals(payee))
          ? Kind.SALE
          : Kind.TRANSFER;
    }
    if (transfer.recipient().equals(site.feeAccount())) {
      return DepositReturnId.marks(order) ? Kind.DEPOSIT_HANDOVER : Kind.FEE;
    }
    if (isRefund(order) && DepositReturnId.marks(order)) {
      return Kind.DEPOSIT_RETURN;
    }
    return isLimited && isRefund(order) ? Kind.REFUND : Kind.TRANSFER;
  }

  private boolean isRefund(Order order) {
    return name.startsWith(CustodialKeys.STALL_PREFIX)
        && order instanceof TransferOrder transfer
        && !transfer.recipient().equals(site.feeAccount())
        && (RefundId.isLikely(order) || DepositReturnId.marks(order));
  }

  /** Records what follows from an order, in the transaction that stores its certificate. */
  private void book(Order order) throws LedgerException {
    Journal journal = new Journal(site.ledger().transactions());
    long atMillis = TimeUnit.MICROSECONDS.toMillis(order.timestampMicros());
    if (kind(order, true) == Kind.FEE) {
      journal.postFee(order.digest(), site.tokenSymbol(), order.amount(), atMillis);
    } else if (kind(order, true) == Kind.DEPOSIT_HANDOVER) {
      journal.postOnce(
          new Posting(
              Posting.Kind.CUP_DEPOSITS,
              null,
              Posting.CIRCULATION,
              Posting.CUP_DEPOSITS,
              site.tokenSymbol(),
              order.amount(),
              atMillis),
          order.digest());
    }
    if (isRefund(order)) {
      String caller = site.outbox().caller(name, order);
      String details = DepositReturnId.marks(order) ? "deposits" : "";
      String stallId = name.substring(CustodialKeys.STALL_PREFIX.length());
      site.actions()
          .record(
              order.orderId().toString(),
              caller,
              SiteAction.REFUND,
              stallId,
              order.amount(),
              details);
    }
  }

  @Override
  public void close() throws LedgerException, IOException, WalletException {
    try (wallet) {
      if (!hasFailed) {
        save(/* isInSync= */ false);
      }
    }
  }
}
