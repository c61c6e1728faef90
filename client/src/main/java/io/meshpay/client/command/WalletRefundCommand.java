package io.meshpay.client.command;

import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.Refunds;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meshpay wallet refund}: refunds a received payment in full or in part. */
@Command(
    name = "refund",
    description = {
      "Refund a payment that this wallet received, in full or in part. The refunds of a"
          + " payment never add up to more than its amount.",
      "The command is safe to repeat, for example after a crash: it does not pay again."
          + " To make a second refund of the same payment, add --number 2."
    },
    footer = {
      "",
      "Example, using the 8-character order id at the end of a line of \"wallet history\":",
      "  meshpay wallet refund --wallet stall.wallet --committee committee.json \\",
      "    --order 1c9d0a77 --amount 2.50"
    })
final class WalletRefundCommand extends WalletFileSubcommand {
  /**
   * Longer than the part of an order id before its first hyphen, so that an id cannot be mistaken
   * for a digest.
   */
  private static final int DIGEST_CHARACTERS_MIN = 9;

  private static final int LISTED_MATCHES_MAX = 20;

  @Mixin NetworkOptions network;
  @Mixin PassphraseOption passphrase;

  @Option(
      names = "--receipt",
      paramLabel = "FILE",
      description = "The receipt of the payment to refund.")
  @Nullable Path receipt;

  @Option(
      names = "--order",
      paramLabel = "ID",
      description =
          "Instead of --receipt: the payment's order id, as shown by \"wallet"
              + " history\", or its digest, or a prefix of either. If the payer presented no"
              + " receipt, first run \"wallet history --from-committee --received --all"
              + " --save\".")
  @Nullable String orderId;

  @Option(
      names = "--amount",
      paramLabel = "AMOUNT",
      description = "Amount to refund, such as 2.50 (default: everything not yet refunded).")
  @Nullable String amountText;

  @Option(
      names = "--number",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Refund number for this payment, 1 to 255 (default: ${DEFAULT-VALUE}). Each"
              + " number is paid only once.")
  int number;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, WalletException {
    if ((receipt == null) == (orderId == null)) {
      throw CommandFailure.usage("specify the payment to refund with either --receipt or --order");
    }
    if (number < 1 || number > RefundId.NUMBER_MAX) {
      throw CommandFailure.usage("--number must be between 1 and " + RefundId.NUMBER_MAX);
    }
    Committee stored = committeeOption.read();
    try (Wallet opened = openWallet(output)) {
      Certificate paid = paid(stored, opened);
      Committee committee = WalletVerifyCommand.covering(stored, paid, network);
      WalletVerifyCommand.check(committee, paid);
      Token token =
          Objects.requireNonNull(
              committee.token(paid.order().token()), "a verified order must have a known token");
      long amount = amountText == null ? Refunds.REST : TokenOption.amount(token, amountText);
      SigningKey key = WalletUnlocker.unlock(opened, passphrase);
      try (Connection connection = network.connect(committee)) {
        Refunds refunds =
            new Refunds(opened, orderIds -> connection.session(opened, next().resume(), orderIds));
        Refunds.Result result = refunds.give(key, paid, amount, number);
        if (result.wasMadeBefore()
            && result.payment() instanceof PaymentResult.Confirmed(Certificate made, _)) {
          output.result(
              PaymentReport.paid("confirmed", true, connection.committee(), made),
              ("Refund %d of this payment, %s, was already made: nothing more was paid."
                      + " For another refund, add --number %d.")
                  .formatted(number, ResultFormatter.amount(committee, made.order()), number + 1));
        } else {
          PaymentReport.show(
              "Refunded",
              output,
              connection.committee(),
              result.payment(),
              next(),
              null,
              failureDetails);
        }
        connection.linger();
      }
    }
    return ExitCode.DONE;
  }

  private Certificate paid(Committee committee, Wallet opened)
      throws CommandFailure, IOException, WalletException {
    Path file = receipt;
    return file == null
        ? find(committee, opened, String.valueOf(orderId))
        : ReceiptFile.read(file).certificate();
  }

  private static Certificate find(Committee committee, Wallet opened, String wanted)
      throws CommandFailure, IOException, WalletException {
    String prefix = wanted.strip().toLowerCase(Locale.ROOT);
    if (prefix.isEmpty()) {
      throw CommandFailure.usage("--order requires an order id or a prefix of one");
    }
    History history = opened.view().history();
    List<Certificate> found =
        history.received(order -> order.orderId().toString().startsWith(prefix));
    if (found.isEmpty() && prefix.length() >= DIGEST_CHARACTERS_MIN) {
      found = history.received(order -> order.digest().toHex().startsWith(prefix));
    }
    if (found.isEmpty()) {
      throw CommandFailure.refused(
          "NO_SUCH_PAYMENT",
          "the wallet's history has no received payment whose order id begins with "
              + prefix
              + "; see \"wallet history --received\", or use --receipt");
    }
    if (found.size() > 1) {
      List<String> all =
          found.stream()
              .limit(LISTED_MATCHES_MAX)
              .map(Certificate::order)
              .map(each ->
                  "%n  --order %s  %s from %s at %s"
                      .formatted(
                          ResultFormatter.shortDigest(each),
                          ResultFormatter.amount(committee, each),
                          Address.format(each.payer()),
                          Wording.time(each.timestampMicros())))
              .toList();
      throw CommandFailure.usage(
          ("%d payments have an order id or digest that begins with %s; select one by"
                  + " its digest (\"wallet history --json\" lists all of them):%s")
              .formatted(found.size(), prefix, String.join("", all)));
    }
    return found.getFirst();
  }
}
