package io.meshpay.client.command;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.ExecutedPayment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints an account's payment history as reported by an authority, and optionally saves the
 * receipts in the wallet.
 */
final class RemoteHistoryPrinter {
  /**
   * The number of certificates added to the wallet: new incoming payments, and restored outgoing
   * payments.
   */
  private record Saved(int received, int restored) {}

  private final Output output;
  private final Committee committee;
  private final WalletOption wallet;
  private final boolean isSaving;
  private final List<Object> command;
  private final FollowUpCommands steps;
  private final HistoryRangeOptions range;

  /**
   * Creates a printer.
   *
   * @param isSaving whether to save missing receipts in the wallet
   * @param command the arguments that repeat this query, without the range and the authority
   * @param steps the follow-up commands to suggest
   */
  RemoteHistoryPrinter(
      Output output,
      Committee committee,
      WalletOption wallet,
      boolean isSaving,
      HistoryRangeOptions range,
      List<Object> command,
      FollowUpCommands steps) {
    this.output = output;
    this.committee = committee;
    this.wallet = wallet;
    this.isSaving = isSaving;
    this.range = range;
    this.command = command;
    this.steps = steps;
  }

  /**
   * Returns the index of the named authority, or {@link HistoryQuestion#ANY} if the name is null.
   */
  static int authority(Committee committee, @Nullable String name) throws CommandFailure {
    if (name == null) {
      return HistoryQuestion.ANY;
    }
    List<String> names = committee.members().stream().map(AuthorityMember::name).toList();
    int index = names.indexOf(name);
    if (index < 0) {
      throw CommandFailure.usage(
          "the committee has no authority " + name + "; it has " + String.join(", ", names));
    }
    return index;
  }

  /**
   * Prints the result of a history query.
   *
   * @param details receives additional JSON fields on failure
   */
  void show(HistoryQuestion request, HistoryOutcome outcome, ObjectNode details)
      throws CommandFailure, IOException, WalletException {
    switch (outcome) {
      case HistoryOutcome.Answered answered -> show(request, answered);
      case HistoryOutcome.NoAnswer none -> {
        ResultFormatter.putAuthorities(details, committee, none.answers());
        throw failure(request, none);
      }
    }
  }

  private CommandFailure failure(HistoryQuestion request, HistoryOutcome.NoAnswer none) {
    boolean isUnavailable = none.hasError(ErrorCode.HISTORY_UNAVAILABLE);
    String unavailable =
        isUnavailable ? new PrunedHistoryMessages(committee, request).describe(none) : "";
    if (isUnavailable && PrunedHistoryMessages.isFinal(none)) {
      return CommandFailure.refused(ErrorCode.HISTORY_UNAVAILABLE.name(), unavailable);
    }
    return new CommandFailure(
        ExitCode.NO_QUORUM,
        "unreachable",
        "NO_ANSWER",
        isUnavailable
            ? unavailable + "; try again"
            : "no authority returned the history: "
                + ResultFormatter.describe(committee, none.answers())
                + "; check the network and the committee file, and try again");
  }

  private void show(HistoryQuestion request, HistoryOutcome.Answered answered)
      throws CommandFailure, IOException, WalletException {
    String name = ResultFormatter.name(committee, answered.authority());
    List<Certificate> receipts = receipts(request, answered);
    Saved saved = isSaving ? save(receipts, answered) : new Saved(0, 0);
    int countMissing = isSaving ? 0 : countMissing(receipts);

    HistoryListing listing =
        new HistoryListing(
            output,
            committee,
            request,
            range.day.zoneShown(),
            RefundIndex.of(
                answered.payments().stream().map(each -> each.certificate().order()).toList()),
            wallet.shared().read(view -> PaymentReferences.read(view.history())));
    ThawedPayments thawed =
        ThawedPayments.of(answered.payments().stream().map(ExecutedPayment::certificate).toList());
    for (ExecutedPayment payment : answered.payments().reversed()) {
      thawed
          .paidBy(payment.certificate())
          .forEach(order -> listing.add(ListedPayment.executed(payment, order)));
    }
    listing.json().put("authority", name);
    listing.json().put("saved", saved.received()).put("unsaved", countMissing);
    listing.json().put("restored", saved.restored());
    List<Object> next = new ArrayList<>(command);
    next.addAll(List.of("--authority", name));
    if (isSaving && range.isUnlimited()) {
      next.add("--save");
    }
    next.addAll(range.olderThan(answered.nextBeforePosition()));
    if (answered.lacksOlder()) {
      listing.json().put("olderUnavailable", true);
    }
    listing.end(
        answered.nextBeforePosition(),
        answered.lacksOlder()
            ? new PrunedHistoryMessages(committee, request).describeOlder(answered.authority())
            : "For older payments: " + Launcher.command(next.toArray()));
    if (listing.isEmpty()) {
      listing.hint(name + " has no matching payments.");
    }
    if (range.day.date != null) {
      listing.hint(range.day.describe());
    }
    if (saved.received() > 0) {
      listing.hint(count(saved.received()) + " new in the wallet.");
    }
    if (saved.restored() > 0) {
      listing.hint(
          "Sent payments that were missing from the history: "
              + count(saved.restored())
              + " restored.");
    }
    if (countMissing > 0) {
      listing.hint(count(countMissing) + " not in the wallet; use --save to add missing receipts.");
    }
    listing.hint(
        "This list comes from "
            + name
            + " only. Every payment is verified, so none can be forged, but a single"
            + " authority can leave payments out. To compare, query another authority with"
            + " --authority.");
  }

  private static String count(int receipts) {
    return receipts == 1 ? "1 receipt is" : receipts + " receipts are";
  }

  /** Returns the payments received from other accounts, oldest first. */
  private static List<Certificate> receipts(
      HistoryQuestion request, HistoryOutcome.Answered answered) {
    return answered.payments().reversed().stream()
        .map(ExecutedPayment::certificate)
        .filter(certificate -> request.isReceived(certificate.order()))
        .filter(certificate ->
            !request.isSent(certificate.order()) && !(certificate instanceof ThawCertificate))
        .toList();
  }

  private Saved save(List<Certificate> receipts, HistoryOutcome.Answered answered)
      throws CommandFailure, IOException, WalletException {
    List<Certificate> all =
        answered.payments().reversed().stream().map(ExecutedPayment::certificate).toList();
    try (Wallet opened = wallet.open()) {
      output.warn(range.isCompleteHistory() ? opened.notice() : steps.notice(opened));
      Saved saved =
          new Saved(
              opened.receive(committee, receipts, Connection.epochMicros()),
              opened.restore(committee, all));
      if (range.isCompleteHistory() && answered.nextBeforePosition() == 0) {
        opened.noteRestored();
      }
      return saved;
    }
  }

  private int countMissing(List<Certificate> receipts)
      throws CommandFailure, IOException, WalletException {
    try (DiskWalletStorage storage = wallet.storage()) {
      History history = Wallet.view(storage).history();
      return history.lacking(receipts).size();
    }
  }
}
