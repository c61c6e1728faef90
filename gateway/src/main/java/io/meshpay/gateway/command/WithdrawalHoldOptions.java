package io.meshpay.gateway.command;

import static io.meshpay.gateway.ledger.ActionKind.HOLD_RELEASE;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.ledger.WithdrawalRepository.Release;
import io.meshpay.gateway.withdrawal.WithdrawalSubsystem;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Command-line options that unblock withdrawals that are on hold or contradicted (the authorities
 * have a different receipt than the ledger). Applying the options also delivers pending receipts to
 * the authorities.
 */
final class WithdrawalHoldOptions {
  private static final int PENDING_MAX = 1_000;

  @Mixin NetworkOptions network;

  @Option(
      names = "--release",
      paramLabel = "NUMBER",
      description =
          "Release a withdrawal from hold, making it payable. First verify that it has"
              + " not been paid or included in a bank order, from this or any other ledger.")
  @Nullable Long release;

  @Option(
      names = "--resolve",
      paramLabel = "NUMBER",
      description =
          "Replace a contradicted withdrawal's receipt with the one that prevails on the mesh.")
  @Nullable Long resolve;

  @Option(
      names = "--claim",
      description =
          "With the first gateway's wallet: allow other gateways to settle and void"
              + " withdrawals in this ledger. The first gateway does this automatically when"
              + " it runs.")
  boolean isClaiming;

  @Option(
      names = "--details",
      arity = "2",
      paramLabel = "CODE TEXT",
      hideParamSyntax = true,
      description =
          "Enter the payout details that a restored ledger lacks: the payout code and the"
              + " recipient, exactly as the payer's wallet shows them.")
  List<String> details = new ArrayList<>();

  void apply(Committee committee, PrimaryLedger ledger, Path wallet)
      throws CommandFailure, IOException, LedgerException, WalletException {
    WithdrawalRepository withdrawals = ledger.withdrawals();
    if (isClaiming) {
      requireFirst(committee, wallet);
      withdrawals.claim();
    }
    for (int i = 0; i < details.size(); i += 2) {
      addDetails(withdrawals, details.get(i), details.get(i + 1));
    }
    confirmPending(committee, withdrawals);
    if (resolve != null && !resolve(committee, withdrawals, resolve)) {
      throw CommandFailure.refused(
          "NOT_CONTRADICTED",
          "withdrawal "
              + resolve
              + " is not contradicted; run without --resolve to list those that are");
    }
    Release result = release == null ? null : release(ledger, release);
    if (result == Release.PAID_AT_DESK) {
      throw CommandFailure.refused(
          "PAID_AT_DESK",
          "a cashier has paid withdrawal "
              + release
              + " or put it back on its account; run \"meshpay web cashier replay\", and record it as paid if it is still on hold");
    }
    if (result == Release.NOT_HELD) {
      throw CommandFailure.refused(
          "NOT_HELD",
          "withdrawal "
              + release
              + " is not on hold; run without --release to list those that are");
    }
  }

  private static Release release(PrimaryLedger ledger, long id) throws LedgerException {
    return ledger
        .transactions()
        .atomically(() -> {
          Release result = ledger.withdrawals().release(id);
          if (result != Release.RELEASED) {
            return result;
          }
          long units = Objects.requireNonNull(ledger.withdrawals().find(id)).withdrawal().amount();
          String key = HOLD_RELEASE.key(UUID.randomUUID());
          String caller = ActionTable.commandLineUser();
          var action = new ActionTable.Action(key, caller, HOLD_RELEASE, "", units, id);
          new ActionTable(ledger.transactions()).append(action, System.currentTimeMillis());
          return result;
        });
  }

  private static void addDetails(WithdrawalRepository withdrawals, String code, String text)
      throws CommandFailure, LedgerException {
    PayoutDetails given;
    try {
      given = new PayoutDetails(code.replace(" ", "").toLowerCase(Locale.ROOT), text.strip());
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("invalid --details: " + e.getMessage());
    }
    if (!withdrawals.addDetails(given.commitment(), SavedText.printable(given.text()))) {
      throw CommandFailure.refused(
          "DETAILS_MISMATCH",
          "no withdrawal that lacks its payout details matches this code and recipient; copy both"
              + " exactly from the payer's wallet, including spaces and commas");
    }
  }

  private static void requireFirst(Committee committee, Path wallet)
      throws CommandFailure, IOException, WalletException {
    PublicKey account = GatewayMeshOptions.gatewayAccount(committee, wallet);
    if (!WithdrawalSubsystem.isFirst(committee, account)) {
      throw CommandFailure.usage(
          "--claim needs the wallet of " + WithdrawalSubsystem.first(committee).name());
    }
  }

  private boolean resolve(Committee committee, WithdrawalRepository withdrawals, long id)
      throws CommandFailure, IOException, LedgerException {
    BookedWithdrawal found = withdrawals.find(id);
    if (found == null || found.state() != BookedWithdrawal.State.CONTRADICTED) {
      return false;
    }
    try (Connection connection = network.connect(committee)) {
      try {
        return new MeshAccountReader(connection.calls()).reconciler(withdrawals).resolve(found);
      } catch (IOException e) {
        throw CommandFailure.noQuorum(FailureText.describe(e));
      }
    }
  }

  /** A gateway that was stopped may have left receipts that no quorum has acknowledged. */
  private void confirmPending(Committee committee, WithdrawalRepository withdrawals)
      throws CommandFailure, LedgerException {
    List<BookedWithdrawal> pending =
        withdrawals.unacknowledged(PENDING_MAX).stream()
            .filter(BookedWithdrawal::isUnpaid)
            .toList();
    if (pending.isEmpty()) {
      return;
    }
    try (Connection connection = network.connect(committee)) {

      for (BookedWithdrawal each : pending) {
        new MeshAccountReader(connection.calls()).reconciler(withdrawals).confirm(each);
      }
    } catch (IOException noQuorum) {
      // They stay pending, and the listing says so.
    }
  }
}
