package io.meshpay.client.command;

import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.IncomingPayments;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.HistoryEntry;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.WalletView;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay wallet takings}: totals one day's incoming payments and refunds per token. */
@Command(
    name = "takings",
    description = {
      "Total a day's incoming payments (default: today): the count and sum for each"
          + " token, and the amount refunded.",
      "First fetches the day's payments from the committee. Without a quorum, counts"
          + " only the wallet's local history and exits with 3."
    })
final class WalletTakingsCommand extends WalletFileSubcommand {
  @Mixin DayOption day;
  @Mixin NetworkOptions network;

  @Option(names = "--offline", description = "Count only the wallet's local history.")
  boolean isOffline;

  /** The payments that thaws have made without a receipt, which the wallet cannot store. */
  private List<IncomingPayments.Thawed> withoutReceipt = List.of();

  /** The day's totals for one token. Refunds may belong to payments of earlier days. */
  private record Sum(long payments, BigInteger units, long refunds, BigInteger refundedUnits) {
    static Sum ofPayment(Order order) {
      return new Sum(1, BigInteger.valueOf(order.amount()), 0, BigInteger.ZERO);
    }

    static Sum ofRefund(Order order) {
      return new Sum(0, BigInteger.ZERO, 1, BigInteger.valueOf(order.amount()));
    }

    Sum plus(Sum other) {
      return new Sum(
          payments + other.payments,
          units.add(other.units),
          refunds + other.refunds,
          refundedUnits.add(other.refundedUnits));
    }
  }

  @Override
  protected int run(Output output) throws CommandFailure, IOException, WalletException {
    Committee committee = committeeOption.read();
    day.date = day.dateOrToday();
    boolean isComplete = !isOffline && fetch(output, committee);
    try (DiskWalletStorage storage = wallet.storage()) {
      WalletView view = Wallet.view(storage);
      SortedMap<Integer, Sum> sums = new TreeMap<>();
      SortedMap<Integer, Sum> otherDays = new TreeMap<>();
      ThawedPayments thawed = ThawedPayments.of(view.history());
      PaymentReferences notes = PaymentReferences.read(view.history());
      for (IncomingPayments.Thawed each : withoutReceipt) {
        if (day.includes(each.order().timestampMicros())) {
          sums.merge(each.order().token(), Sum.ofPayment(each.order()), Sum::plus);
        }
      }
      History.Reader reader = view.history().read();
      for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
        if (entry instanceof HistoryEntry.Received received) {
          Order order = received.certificate().order();
          if (!order.payer().equals(view.account())) {
            (day.includes(received.atMicros()) ? sums : otherDays)
                .merge(order.token(), Sum.ofPayment(order), Sum::plus);
          }
        } else if (entry instanceof HistoryEntry.Sent(Certificate certificate)) {
          for (Order order : thawed.paidBy(certificate)) {
            if (RefundId.isLikely(order) && day.includes(notes.signedMicros(order))) {
              sums.merge(order.token(), Sum.ofRefund(order), Sum::plus);
            }
          }
        }
      }
      // The query may have stored a later committee, with more tokens.
      Committee newest = committeeOption.read();
      show(output, newest, view, sums, reader.damagedBytes(), isComplete);
      // A payer's wrong clock can move a payment to another day, but must not hide it.
      otherDays.forEach((token, sum) ->
          output.note(
              "Received on other days: " + Wording.amount(newest, token, sum.units()) + "."));
    }
    return isComplete || isOffline ? ExitCode.DONE : ExitCode.NO_QUORUM;
  }

  /**
   * Fetches the payments and refunds that the wallet is missing, and returns whether its history is
   * now complete.
   */
  private boolean fetch(Output output, Committee committee)
      throws CommandFailure, IOException, WalletException {
    SharedWallet shared = wallet.shared();
    PublicKey account = shared.read(WalletView::account);
    Instant start = day.dateOrToday().atStartOfDay(day.zoneOfDay()).toInstant();
    String problem = "no quorum of authorities supplied the day's history";
    try (Connection connection = network.connect(committee)) {
      IncomingPayments incoming = new IncomingPayments(connection.calls(), account, shared);
      boolean hasAll =
          incoming.takeInFromQuorum(
              TimeUnit.SECONDS.toMicros(start.getEpochSecond()), Connection.epochMicros());
      withoutReceipt = incoming.withoutReceipt();
      if (hasAll
          && shared.write(open -> {
            output.warn(next().notice(open));
            return connection.session(open, next().resume()).recoverSentHistory() == null;
          })) {
        return true;
      }
    } catch (WalletException | IOException e) {
      problem = FailureText.describe(e);
    }
    output.warn(
        "the takings may be incomplete, because only the wallet's local history was counted: "
            + problem);
    return false;
  }

  private void show(
      Output output,
      Committee committee,
      WalletView view,
      SortedMap<Integer, Sum> sums,
      long damagedBytes,
      boolean isComplete) {
    String when = " on " + day.date + " (" + day.zoneOfDay() + ")";
    ObjectNode json = Output.object();
    json.put("address", Address.format(view.account()));
    json.put("day", String.valueOf(day.date));
    json.put("zone", day.zoneOfDay().getId());
    ArrayNode takings = json.putArray("takings");
    List<String> lines = new ArrayList<>();
    sums.forEach((token, sum) -> {
      ObjectNode each = takings.addObject();
      ResultFormatter.putAmount(each, committee, token, sum.units());
      each.put("payments", sum.payments());
      each.put("refunds", sum.refunds());
      each.put("refundedUnits", sum.refundedUnits().toString());
      lines.add(
          Wording.amount(committee, token, sum.units())
              + (sum.payments() == 1 ? " in 1 payment" : " in " + sum.payments() + " payments")
              + when
              + (sum.refunds() == 0
                  ? ""
                  : "; " + Wording.amount(committee, token, sum.refundedUnits()) + " refunded"));
    });
    if (damagedBytes > 0) {
      json.put("damagedBytes", damagedBytes);
    }
    if (!isOffline) {
      json.put("complete", isComplete);
    }
    output.result(json, lines.isEmpty() ? List.of("nothing" + when) : lines);
    if (!output.isJson()) {
      output.note(day.describe());
    }
    if (damagedBytes > view.restoredBytes()) {
      output.warn(next().describeLoss(damagedBytes));
    }
  }
}
