package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.DepositReturnId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives one thread at a time the use of a custodial account. Each account has an ordinary wallet,
 * which is open only while it is used: a file for a stall, and a row of the ledger for a card. All
 * share one client. Thread-safe.
 */
public final class CustodialAccounts {
  /** How long a request waits for an account that another one is using. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** What is done with an account. No other order of that account is signed meanwhile. */
  @FunctionalInterface
  public interface Work<T> {
    T run(CustodialAccount account) throws SiteRefusal, LedgerException, IOException;
  }

  /** What is done about a sale, given the serials of the cards that have signed an order for it. */
  @FunctionalInterface
  public interface SaleWork<T> {
    T run(List<String> signers) throws SiteRefusal, LedgerException, IOException;
  }

  /** Decides whether the gateway's ledger is complete enough to sign a new order. */
  @FunctionalInterface
  public interface SigningGuard {
    void check() throws IOException;
  }

  /** The order that an account was about to sign, and who asked for it. */
  private record Intent(String orderId, String caller) {}

  private final Path directory;
  private final CustodialKeys keys;
  private final ClientCalls calls;
  private final int token;
  private final TransactionRunner ledger;
  private final ActionLog actions;
  private final SigningGuard guard;
  private final CardWalletStorage.Table cardWallets;

  /** The names of the accounts and sales in use. Guarded by itself. */
  private final Set<String> busy = new HashSet<>();

  CustodialAccounts(
      Path directory,
      CustodialKeys keys,
      ClientCalls calls,
      int token,
      TransactionRunner ledger,
      ActionLog actions,
      SigningGuard guard) {
    this.directory = directory;
    this.keys = keys;
    this.calls = calls;
    this.token = token;
    this.ledger = ledger;
    this.actions = actions;
    this.guard = guard;
    cardWallets = new CardWalletStorage.Table(ledger, new GroupCommit(ledger), actions, guard);
  }

  /**
   * Finishes whatever a stall's account has begun, and then runs the work. This needs a quorum.
   * Calls for one account must not be nested.
   */
  public <T> T withStall(String stallId, Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    return with(CustodialKeys.STALL_PREFIX + actions.state().stall(stallId).id(), work);
  }

  /** Like {@link #withStall}, for the account that collects the fees. */
  public <T> T withFees(Work<T> work) throws SiteRefusal, LedgerException, IOException {
    return with(CustodialKeys.FEES, work);
  }

  /** Like {@link #withStall}, for the card with this {@linkplain CardCode#serial serial}. */
  public <T> T withCard(String serial, Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    return with(CustodialKeys.CARD_PREFIX + serial, work);
  }

  /**
   * Returns whether the ledger alone proves that a card has not signed the order for a request. A
   * restore leaves that unprovable until the card has been compared with the mesh.
   *
   * @param number the sequence number that the order would have; null for any
   */
  public boolean isProvablyUnsigned(String serial, String requestId, @Nullable Long number)
      throws LedgerException, IOException {
    String name = CustodialKeys.CARD_PREFIX + serial;
    acquire(name);
    try {
      CardWalletStorage card = cardWallets.load(serial, keys.key(name).publicKey());
      if (card.mayHaveLostOrder()) {
        return false;
      }
      try (Wallet wallet = Wallet.open(card)) {
        if (number != null) {
          return wallet.nextSequenceNumber() <= number;
        }
        UUID orderId = keys.orderId(name, requestId);
        Set<Order> sent = ThawedPayments.sent(wallet.view().history(), _ -> true).keySet();
        return wallet.view().thaw() == null
            && sent.stream().map(Order::sequenceNumber).distinct().count()
                == wallet.nextSequenceNumber()
            && sent.stream().noneMatch(each -> each.orderId().equals(orderId));
      }
    } catch (WalletException e) {
      throw unusable(e);
    } finally {
      release(name);
    }
  }

  /** Runs the work while no other runs for this sale. It may use one account after another. */
  public <T> T withSale(UUID sale, SaleWork<T> work)
      throws SiteRefusal, LedgerException, IOException {
    String name = "sale-" + sale;
    acquire(name);
    try {
      return work.run(cardWallets.signersOf(sale));
    } finally {
      release(name);
    }
  }

  /** Reads any account from a quorum, without opening a wallet. */
  public QueryOutcome.Answered query(PublicKey account) throws IOException {
    if (calls.query(account) instanceof QueryOutcome.Answered state) {
      return state;
    }
    throw WalletSynchronizer.noQuorum();
  }

  /** Returns the names of the accounts that may have an unfinished order. */
  List<String> unfinished() throws LedgerException {
    return Stream.concat(
            ledger.query("SELECT account FROM held_intent", row -> row.getString(1)).stream(),
            cardWallets.unfinished().stream().map(serial -> CustodialKeys.CARD_PREFIX + serial))
        .toList();
  }

  /** Has an account checked for orders that its wallet and the ledger have lost. */
  void suspect(String name) throws LedgerException {
    ledger.update(
        "INSERT INTO held_intent (account, order_id, caller) VALUES (?, '', ?) ON CONFLICT (account) DO NOTHING",
        name,
        SiteAction.GATEWAY);
  }

  <T> T with(String name, Work<T> work) throws SiteRefusal, LedgerException, IOException {
    acquire(name);
    try {
      SigningKey key = keys.key(name);
      if (name.startsWith(CustodialKeys.CARD_PREFIX)) {
        CardWalletStorage card =
            cardWallets.load(name.substring(CustodialKeys.CARD_PREFIX.length()), key.publicKey());
        return run(name, key, Wallet.open(card), card, card.mayHaveLostOrder(), work);
      }
      AccountBookkeeper bookkeeper = new AccountBookkeeper(name, intent(name));
      return run(name, key, open(name, key), bookkeeper, bookkeeper.intent != null, work);
    } catch (WalletException e) {
      throw unusable(e);
    } finally {
      release(name);
    }
  }

  /** Closes the wallet afterwards. */
  private <T> T run(
      String name,
      SigningKey key,
      Wallet wallet,
      CustodialAccount.Bookkeeper bookkeeper,
      boolean mayHaveLostOrder,
      Work<T> work)
      throws SiteRefusal, LedgerException, IOException, WalletException {
    try (wallet) {
      WalletSynchronizer synchronizer =
          new WalletSynchronizer(wallet, key, calls, actions::nowMillis, mayHaveLostOrder);
      CustodialAccount account =
          new CustodialAccount(name, keys, key, wallet, calls, token, synchronizer, bookkeeper);
      account.synchronize();
      return work.run(account);
    }
  }

  private Wallet open(String name, SigningKey key) throws IOException, WalletException {
    Path file = directory.resolve(name + ".wallet");
    try (DiskWalletStorage storage = new DiskWalletStorage(file)) {
      if (!storage.exists()) {
        DurableFiles.createFolders(directory);
        Wallet.create(storage, key, null);
      } else if (!Wallet.view(storage).account().equals(key.publicKey())) {
        throw new WalletException(
            WalletException.Reason.UNSUITABLE, file + " belongs to another account");
      }
    }
    return Wallet.open(new DiskWalletStorage(file));
  }

  static IOException unusable(WalletException cause) {
    return new IOException(
        cause.getMessage()
            + (cause.reason() == WalletException.Reason.BUSY
                ? ""
                : ". If the wallet of a held account is damaged, move it and its .history file"
                    + " elsewhere, or delete a card's row; the gateway rebuilds it from the authorities"));
  }

  private @Nullable Intent intent(String name) throws LedgerException {
    List<Intent> found =
        ledger.query(
            "SELECT order_id, caller FROM held_intent WHERE account = ?",
            row -> new Intent(row.getString(1), row.getString(2)),
            name);
    return found.isEmpty() ? null : found.getFirst();
  }

  private void acquire(String name) throws IOException {
    long endNanos = System.nanoTime() + WAIT_NANOS_MAX;
    synchronized (busy) {
      while (!busy.add(name)) {
        long leftNanos = endNanos - System.nanoTime();
        if (leftNanos <= 0) {
          throw new IOException("the account is busy with another payment; try again");
        }
        try {
          TimeUnit.NANOSECONDS.timedWait(busy, leftNanos);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("the gateway is stopping");
        }
      }
    }
  }

  private void release(String name) {
    synchronized (busy) {
      busy.remove(name);
      busy.notifyAll();
    }
  }

  private final class AccountBookkeeper implements CustodialAccount.Bookkeeper {
    private final String name;
    private @Nullable Intent intent;

    AccountBookkeeper(String name, @Nullable Intent intent) {
      this.name = name;
      this.intent = intent;
    }

    @Override
    public void intend(UUID orderId, String caller)
        throws SiteRefusal, LedgerException, IOException {
      actions.refresh().requireRestoreConfirmed();
      guard.check();
      ledger.update(
          "INSERT INTO held_intent (account, order_id, caller) VALUES (?, ?, ?)",
          name,
          orderId.toString(),
          caller);
      intent = new Intent(orderId.toString(), caller);
    }

    @Override
    public void conclude(List<Order> sent) throws LedgerException {
      List<Order> refunds =
          sent.stream()
              .filter(each -> RefundId.isLikely(each) || DepositReturnId.marks(each))
              .toList();
      if (!refunds.isEmpty()) {
        recordNew(refunds);
      }
      if (intent != null) {
        ledger.update("DELETE FROM held_intent WHERE account = ?", name);
        intent = null;
      }
    }

    /**
     * Refunds enter the action log from the wallet's history, so a restore cannot lose one. One
     * that was lost counts against today's limit, because its order has only the payer's time.
     */
    private void recordNew(List<Order> refunds) throws LedgerException {
      String stallId = name.substring(CustodialKeys.STALL_PREFIX.length());
      Set<String> recorded = new HashSet<>();
      actions
          .of(stallId, SiteAction.REFUND, Long.MIN_VALUE, Long.MAX_VALUE)
          .forEach(each -> recorded.add(each.key()));
      for (Order refund : refunds) {
        String orderId = refund.orderId().toString();
        if (recorded.contains(orderId) || actions.find(orderId) != null) {
          continue;
        }
        if (intent == null && !actions.state().isRestoreUnconfirmed()) {
          // The ledger is older than this refund, and nobody has run "gateway restore".
          actions.record(SiteAction.GATEWAY, SiteAction.RESTORE, "", "");
        }
        String caller =
            intent != null && intent.orderId().equals(orderId)
                ? intent.caller()
                : SiteAction.GATEWAY;
        String details = DepositReturnId.marks(refund) ? "deposits" : "";
        actions.record(orderId, caller, SiteAction.REFUND, stallId, refund.amount(), details);
      }
    }
  }
}
