package io.meshpay.gateway.command;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Connection;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.IssuerAccount;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The open ledger and wallet of a command that books and pays credits. If another process holds the
 * wallet, normally {@code gateway run}, the command books the credits in the shared ledger and
 * waits for that process to pay them.
 */
final class CreditSession implements AutoCloseable {
  private static final long POLL_MILLIS = 200;

  /** Added to {@code --timeout}: a running gateway reads the ledger only every few seconds. */
  private static final long PICK_UP_MICROS = TimeUnit.SECONDS.toMicros(10);

  private final LedgerOptions ledgerOptions;
  private final GatewayMeshOptions mesh;
  private final Committee committee;
  private final Progress progress;
  private final String address;
  private final PrimaryLedger ledger;
  private final Connection connection;
  private final LedgerGuard guard;
  private @Nullable MeshPay wallet;

  private CreditSession(
      LedgerOptions ledgerOptions,
      GatewayMeshOptions mesh,
      Committee committee,
      PrintWriter err,
      @Nullable MeshPay wallet)
      throws CommandFailure, IOException, WalletException, LedgerException {
    this.ledgerOptions = ledgerOptions;
    this.mesh = mesh;
    this.committee = committee;
    this.wallet = wallet;
    progress = Progress.on(err);
    address =
        wallet == null
            ? Address.format(GatewayMeshOptions.gatewayAccount(committee, ledgerOptions.wallet))
            : wallet.address();
    connection = mesh.network.connect(committee);
    try {
      ledger = wallet == null ? ledgerOptions.openExisting() : ledgerOptions.open();
    } catch (CommandFailure | IOException | LedgerException | RuntimeException e) {
      connection.close();
      throw e;
    }
    guard = ledgerOptions.guard(ledger, connection, address);
  }

  /** Opens the session, and refuses a ledger that lacks payments which the mesh shows. */
  static CreditSession open(
      LedgerOptions ledgerOptions, GatewayMeshOptions mesh, Committee committee, PrintWriter err)
      throws CommandFailure, IOException, WalletException, LedgerException {
    GatewayMeshOptions.requireActive(
        committee, GatewayMeshOptions.gatewayAccount(committee, ledgerOptions.wallet));
    MeshPay wallet = mesh.openIfFree(ledgerOptions.wallet, committee);
    CreditSession session = null;
    boolean isOpen = false;
    try {
      session = new CreditSession(ledgerOptions, mesh, committee, err, wallet);
      session.guard.checkIfReachable();
      isOpen = true;
      return session;
    } catch (NotPaidException e) {
      throw CommandFailure.refused(e.code(), String.valueOf(e.getMessage()));
    } finally {
      if (!isOpen && session != null) {
        session.close();
      } else if (!isOpen && wallet != null) {
        wallet.close();
      }
    }
  }

  PrimaryLedger ledger() {
    return ledger;
  }

  /** Pays everything that is owed, and returns the number of credits paid. */
  int payAll() throws CommandFailure, IOException, WalletException, LedgerException {
    return pay(_ -> true);
  }

  /** Like {@link #payAll}, but succeeds once these credits are paid, even if others are stuck. */
  int pay(List<Credit> credits)
      throws CommandFailure, IOException, WalletException, LedgerException {
    Set<String> keys = credits.stream().map(Credit::requestId).collect(Collectors.toSet());
    return pay(owed -> keys.contains(owed.credit().requestId()));
  }

  private int pay(Predicate<OwedCredit> isRequired)
      throws CommandFailure, IOException, WalletException, LedgerException {
    int paid = wallet == null ? awaitOtherProcess(isRequired) : 0;
    MeshPay own = wallet;
    if (own == null) {
      return paid;
    }
    CreditIssuer issuer = new CreditIssuer(ledger, IssuerAccount.of(own), own::committee, guard);
    String resume = ledgerOptions.commandLine("resume");
    return paid + new CreditPaymentRunner(resume, progress).run(issuer, isRequired);
  }

  /** Returns when the credits are paid or the wallet has become free. */
  private int awaitOtherProcess(Predicate<OwedCredit> isRequired)
      throws CommandFailure, IOException, WalletException, LedgerException {
    long timeoutNanos =
        TimeUnit.MICROSECONDS.toNanos(
            mesh.network.flowSettings().deadlineMicros() + PICK_UP_MICROS);
    int initial = countOwed(isRequired);
    int owed = initial;
    long deadlineNanos = System.nanoTime() + timeoutNanos;
    try {
      while (owed > 0 && wallet == null) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw CommandFailure.noQuorum(
              ("the process that holds the wallet has not yet paid %s. Booked credits"
                      + " are kept and will be paid exactly once; see the log or /status of"
                      + " \"gateway run\" for the reason")
                  .formatted(CreditSummary.count(owed, "credit")));
        }
        progress.update("waiting for the running gateway: " + owed + " to pay");
        Thread.sleep(POLL_MILLIS);
        int before = owed;
        owed = countOwed(isRequired);
        if (owed < before) {
          deadlineNanos = System.nanoTime() + timeoutNanos;
        }
        wallet = mesh.openIfFree(ledgerOptions.wallet, committee);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted; booked credits are kept");
    } finally {
      progress.clear();
    }
    return Math.max(0, initial - owed);
  }

  private int countOwed(Predicate<OwedCredit> isRequired) throws LedgerException {
    return (int) ledger.owed(address, Integer.MAX_VALUE).stream().filter(isRequired).count();
  }

  @Override
  public void close() throws IOException {
    connection.close();
    ledger.close();
    if (wallet != null) {
      wallet.close();
    }
  }
}
