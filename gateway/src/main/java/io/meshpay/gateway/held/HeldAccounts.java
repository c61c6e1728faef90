package io.meshpay.gateway.held;

import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.DepositReturnId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.order.Order;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives one thread at a time the use of a held account. Each account has an ordinary wallet file,
 * which is open only while it is used, and all share one client. Thread-safe.
 */
public final class HeldAccounts {
  /** How long a request waits for an account that another one is using. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** What is done with an account. No other order of that account is signed meanwhile. */
  @FunctionalInterface
  public interface Work<T> {
    T run(HeldAccount account) throws SiteRefusal, LedgerException, IOException;
  }

  /** Decides whether the gateway's ledger is complete enough to sign a new order. */
  @FunctionalInterface
  public interface SigningGuard {
    void check() throws IOException;
  }

  /** The order that an account was about to sign, and who asked for it. */
  private record Intent(String orderId, String caller) {}

  private final Path directory;
  private final HeldKeys keys;
  private final ClientCalls calls;
  private final int token;
  private final TransactionRunner ledger;
  private final ActionLog actions;
  private final SigningGuard guard;

  /** The names of the accounts in use. Guarded by itself. */
  private final Set<String> busy = new HashSet<>();

  HeldAccounts(
      Path directory,
      HeldKeys keys,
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
  }

  /**
   * Finishes whatever a stall's account has begun, and then runs the work. This needs a quorum.
   * Calls for one account must not be nested.
   */
  public <T> T withStall(String stallId, Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    return with(HeldKeys.STALL_PREFIX + actions.state().stall(stallId).id(), work);
  }

  /** Like {@link #withStall}, for the account that collects the fees. */
  public <T> T withFees(Work<T> work) throws SiteRefusal, LedgerException, IOException {
    return with(HeldKeys.FEES, work);
  }

  /** Returns the names of the accounts that may have an unfinished order. */
  List<String> unfinished() throws LedgerException {
    return ledger.query("SELECT account FROM held_intent", row -> row.getString(1));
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
      AccountBookkeeper bookkeeper = new AccountBookkeeper(name, intent(name));
      try (Wallet wallet = open(name, key)) {
        WalletSynchronizer synchronizer =
            new WalletSynchronizer(
                wallet, key, calls, actions::nowMillis, bookkeeper.intent != null);
        HeldAccount account =
            new HeldAccount(name, key, wallet, calls, token, synchronizer, bookkeeper);
        account.synchronize();
        return work.run(account);
      }
    } catch (WalletException e) {
      throw unusable(e);
    } finally {
      release(name);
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
                    + " elsewhere; the gateway rebuilds both from the authorities"));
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

  private final class AccountBookkeeper implements HeldAccount.Bookkeeper {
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
      String stallId = name.substring(HeldKeys.STALL_PREFIX.length());
      Set<String> recorded = new HashSet<>();
      actions
          .of(stallId, SiteAction.REFUND, Long.MIN_VALUE, Long.MAX_VALUE)
          .forEach(each -> recorded.add(each.key()));
      for (Order refund : refunds) {
        String orderId = refund.orderId().toString();
        if (recorded.contains(orderId)) {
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
