package io.meshpay.client.command;

import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.Withdrawal;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay wallet withdraw}: withdraws money through a gateway, or cancels a withdrawal. */
@Command(
    name = "withdraw",
    description = {
      "Withdraw money from the mesh through a gateway, for example to a bank account.",
      "The amount is locked until a gateway pays it out or voids the withdrawal. After"
          + " an interruption, run \"wallet resume\"; repeating this command withdraws again if"
          + " the first withdrawal has completed. Only one withdrawal can be open at a time."
    })
final class WalletWithdrawCommand extends WalletFileSubcommand {
  private static final long HOURS_MAX = 24 * 366;

  @Mixin TokenOption tokenOption;
  @Mixin NetworkOptions network;
  @Mixin PassphraseOption passphrase;

  @Option(
      names = "--to",
      paramLabel = "TEXT",
      description =
          "Payout destination, in the format that the gateway's operator requires; often an"
              + " IBAN. Only the gateway learns it.")
  @Nullable String recipient;

  @Option(
      names = "--amount",
      paramLabel = "AMOUNT",
      description = "Amount to withdraw, such as 12.50.")
  @Nullable String amountText;

  @Option(names = "--all", description = "Withdraw the token's entire balance.")
  boolean isEverything;

  @Option(
      names = "--expires-in",
      paramLabel = "HOURS",
      defaultValue = "168",
      description =
          "Hours during which a gateway may accept the withdrawal (default:"
              + " ${DEFAULT-VALUE}). If none has accepted it by then, \"wallet resume\""
              + " returns the amount to the wallet.")
  double validHours;

  @Option(
      names = "--cancel",
      description = "Cancel the last withdrawal, unless a gateway has already accepted it.")
  boolean isCancelling;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, WalletException {
    checkOptions();
    Committee committee =
        committeeOption.read(
            network, known -> tokenOption.isKnownTo(known) && hasReachableGateway(known));
    requireGateway(committee);
    try (Wallet opened = openWallet(output)) {
      if (isCancelling && opened.openWithdrawal() == null && opened.pendingOrder() == null) {
        recover(output, committee, opened, next());
      }
      boolean isCertified =
          isCancelling
              ? hasCertifiedWithdrawal(opened, committee, next())
              : isAlreadyCertified(opened, committee, next());
      SigningKey key = WalletUnlocker.unlock(opened, passphrase);
      if (isCancelling) {
        opened.cancelWithdrawal(key, committee);
      }
      try (Connection connection = network.connect(committee)) {
        WalletSession session = connection.session(opened, next().resume());
        PaymentResult made = isCertified ? null : certify(session, key, committee);
        output.warn(session.notice());
        OpenWithdrawal open = opened.openWithdrawal();
        PendingOrder pending = opened.pendingOrder();
        Order blocking = isCancelling && pending != null ? pending.order() : null;
        if (made != null && blocking instanceof WithdrawalOrder && session.abandon(key)) {
          ObjectNode json = Output.object().put("status", "cancelled");
          ResultFormatter.putOrder(json, connection.committee(), blocking);
          output.result(
              json,
              "Cancelled the withdrawal of %s. No money has moved, and the wallet can pay again."
                  .formatted(Wording.payment(connection.committee(), blocking)));
        } else if (made != null && (open == null || !isCertifiedResult(made))) {
          if (opened.view().cancellation() != null) {
            output.warn(
                "the cancellation is saved, so this wallet will not ask a gateway to"
                    + " pay out the withdrawal. The withdrawal order is already signed, so"
                    + " the wallet cannot make other payments until a quorum has voted for"
                    + " that order. When a quorum is reachable, get the amount back with: "
                    + next().resume());
          }
          PaymentReport.show(output, connection.committee(), made, next(), null, failureDetails);
        } else {
          WithdrawalOrder order = Objects.requireNonNull(open).certificate().order();
          SettlementOutcome outcome = isCancelling ? session.cancel(key) : session.settle();
          new WithdrawalReport(connection.committee(), order, opened.view().references(), next())
              .show(
                  output,
                  Objects.requireNonNull(outcome),
                  isCancelling ? Outcome.VOIDED : Outcome.SETTLED,
                  failureDetails);
        }
        connection.linger();
      }
    }
    return ExitCode.DONE;
  }

  /**
   * Recovers the open withdrawal from the committee, because a restored wallet may not know about
   * it.
   */
  private void recover(Output output, Committee committee, Wallet opened, FollowUpCommands next)
      throws CommandFailure, IOException, WalletException {
    try (Connection connection = network.connect(committee)) {
      WalletSession session = connection.session(opened, next.resume());
      if (!session.recoverWithdrawal()) {
        output.warn(
            "no quorum responded, so it is unknown whether a copy of this wallet has started a"
                + " withdrawal; repeat the command when the authorities are reachable");
        throw nothingToCancel(opened, committee, next).withExitCode(ExitCode.NO_QUORUM);
      }
      output.warn(session.notice());
    }
  }

  /**
   * Obtains the certificate for a new withdrawal, or for one that was signed and then interrupted.
   */
  private PaymentResult certify(WalletSession session, SigningKey key, Committee committee)
      throws CommandFailure, IOException, WalletException {
    return isCancelling
        ? session.resume()
        : session.withdraw(
            key,
            recipient(),
            tokenOption.of(committee).id(),
            amount(committee),
            Math.round(validHours * TimeUnit.HOURS.toMicros(1)));
  }

  private String recipient() {
    return Objects.requireNonNull(recipient).strip();
  }

  private long amount(Committee committee) throws CommandFailure {
    return isEverything
        ? WalletSession.EVERYTHING
        : TokenOption.amount(tokenOption.of(committee), String.valueOf(amountText));
  }

  /**
   * Returns whether the same withdrawal was already certified before an interruption, and so must
   * not be made again.
   *
   * @throws CommandFailure if a different withdrawal is open. It may have been a mistake, so the
   *     payer must decide whether to complete or cancel it
   */
  private boolean isAlreadyCertified(Wallet opened, Committee committee, FollowUpCommands next)
      throws CommandFailure, IOException, WalletException {
    long amount = amount(committee);
    OpenWithdrawal open = opened.openWithdrawal();
    if (open == null) {
      return false;
    }
    WithdrawalOrder order = open.certificate().order();
    Settlement receipt = open.receipt();
    PaymentReferences known = opened.view().references();
    boolean isSame =
        known.recipient(order).equals(recipient())
            && order.token() == tokenOption.of(committee).id()
            && (isEverything || order.amount() == amount);
    if (receipt == null && !isSame) {
      throw new WithdrawalReport(committee, order, known, next).stillOpenFailure();
    }
    return isSame && (receipt == null || receipt.outcome() == Outcome.SETTLED);
  }

  /**
   * Returns true if the withdrawal to cancel is certified, and false if it is only signed and must
   * be certified first.
   *
   * @throws CommandFailure if there is nothing to cancel
   */
  private static boolean hasCertifiedWithdrawal(
      Wallet opened, Committee committee, FollowUpCommands next)
      throws CommandFailure, IOException, WalletException {
    PendingOrder pending = opened.pendingOrder();
    if (opened.openWithdrawal() != null) {
      return true;
    }
    if (pending != null && pending.order() instanceof WithdrawalOrder) {
      return false;
    }
    throw nothingToCancel(opened, committee, next);
  }

  private static CommandFailure nothingToCancel(
      Wallet opened, Committee committee, FollowUpCommands next)
      throws IOException, WalletException {
    List<Withdrawal> all = opened.view().withdrawals();
    if (all.isEmpty()) {
      return CommandFailure.refused(
          "NOTHING_OPEN", "there is nothing to cancel: this wallet has made no withdrawals");
    }
    Withdrawal last = all.getLast();
    return new WithdrawalReport(committee, last.order(), opened.view().references(), next)
        .nothingToCancelFailure(last);
  }

  private static boolean isCertifiedResult(PaymentResult result) {
    return result instanceof PaymentResult.Confirmed || result instanceof PaymentResult.Certified;
  }

  private void checkOptions() throws CommandFailure {
    boolean hasAmount = amountText != null || isEverything;
    String to = recipient;
    if (isCancelling) {
      if (to != null || hasAmount) {
        throw CommandFailure.usage(
            "--cancel cannot be combined with --to, --amount or --all: it applies to the"
                + " one open withdrawal");
      }
      return;
    }
    if (to == null || !hasAmount || (amountText != null && isEverything)) {
      throw CommandFailure.usage("specify the destination with --to, and either --amount or --all");
    }
    int bytes = to.strip().getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0
        || bytes > WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX
        || to.codePoints().anyMatch(Character::isISOControl)) {
      throw CommandFailure.usage(
          "--to must be a single line of 1 to %d bytes"
              .formatted(WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX));
    }
    if (!(validHours > 0 && validHours <= HOURS_MAX)) {
      throw CommandFailure.usage(
          "--expires-in must be greater than 0 and at most " + HOURS_MAX + " hours");
    }
  }

  /**
   * Throws unless the committee has a gateway with an endpoint. Otherwise the amount would stay
   * locked.
   */
  private static void requireGateway(Committee committee) throws CommandFailure {
    if (committee.gateways().size() == committee.retiredGateways().size()) {
      throw CommandFailure.usage(
          "cannot withdraw: this committee has no gateways"
              + (committee.gateways().isEmpty() ? "" : " that are not revoked"));
    }
    if (!hasReachableGateway(committee)) {
      throw CommandFailure.usage(
          "the committee file lists no gateway endpoint: ask a gateway's operator for"
              + " the host and port, and add \"endpoint\": \"HOST:PORT\" after that gateway's"
              + " key in the file");
    }
  }

  private static boolean hasReachableGateway(Committee committee) {
    return IntStream.range(0, committee.gateways().size())
        .anyMatch(i -> !committee.isRetired(i) && committee.gateways().get(i).endpoint() != null);
  }
}
