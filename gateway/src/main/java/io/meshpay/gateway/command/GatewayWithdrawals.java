package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.Output;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.export.ExportOptions;
import io.meshpay.gateway.bank.BankBookings;
import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.bank.WithdrawalTable;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.withdrawal.LedgerSuccession;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code meshpay gateway withdrawals} command, which lists the withdrawals to pay in cash or by
 * bank, marks them as paid, and writes bank payment orders.
 */
@Command(
    name = "withdrawals",
    description = {
      "List the withdrawals to pay outside the mesh, or mark one as paid.",
      "The withdrawn money has left the mesh. To pay it yourself, in cash or by bank transfer, first reserve it with --pay. Use --paid only to record a payment that has already been made.",
      "Alternatively, --pain001 writes a bank payment order for all withdrawals whose"
          + " recipient is an IBAN, and lists the others for manual payment."
    },
    footer = {
      "",
      "Examples:",
      "  meshpay gateway withdrawals --wallet gateway.wallet --committee committee.json \\",
      "    --pain001 monday.xml --debtor-name \"Market e.V.\" --debtor-iban DE89370400440532013000",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --file statement.xml"
    })
final class GatewayWithdrawals extends GatewaySubcommand {
  private static final int LISTED_MAX = 10_000;

  @Mixin LedgerOptions ledgerOptions;
  @Mixin CommitteeOption committee;
  @Mixin BankOrderOptions order;
  @Mixin WithdrawalHoldOptions holds;

  @Mixin ManualPayoutOptions manual;

  @Mixin ExportOptions export;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException, NotPaidException {
    manual.check();
    order.check();
    // The reservation would stand although the command fails, and nobody would pay.
    if (manual.pay != null && (order.file != null || export.isRequested())) {
      throw CommandFailure.usage("--pay cannot be combined with --pain001, --xlsx or --csv");
    }
    var _ = committee.read(); // Fails before a ledger is created.
    try (PrimaryLedger ledger = ledgerOptions.open()) {
      // Payouts are often recorded offline, so the network is used only if it is needed.
      List<BookedWithdrawal> unpaid = ledger.withdrawals().unpaid(LISTED_MAX);
      PublicKey self =
          Files.exists(ledgerOptions.wallet)
              ? GatewayMeshOptions.account(ledgerOptions.wallet)
              : null;
      Committee members =
          committee.read(
              holds.network,
              known ->
                  !holds.isClaiming
                      && hasTokens(known, unpaid)
                      && (self == null || known.issuers().contains(self)));
      if (self != null && !members.gateways().isEmpty()) {
        var _ = LedgerSuccession.holdIfCopied(members, self, ledger.withdrawals());
      }
      if ((manual.paid == null || order.file != null || export.isRequested())
          && !unpaid.isEmpty()) {
        requireComplete(members, ledger);
      }
      holds.apply(members, ledger, ledgerOptions.wallet);
      BankOrders orders =
          new BankOrders(
              ledger, members::tokenBySymbol, System::currentTimeMillis, ZoneId.systemDefault());
      String done = manual.apply(orders, members);
      if (order.again != null
          && new BankBookings(ledger, members, "", System::currentTimeMillis)
              .list()
              .mayHideDebits()) {
        throw CommandFailure.usage("--again: " + BankOrders.IMPORT_UNFINISHED);
      }
      CreditTransfer written = order.write(orders);
      List<Due> due = orders.due();
      List<Due> payable =
          due.stream().filter(GatewayWithdrawals::mayPay).limit(LISTED_MAX).toList();
      // A backup taken since the ledger was opened lacks these changes, and must count as older.
      RollbackMarker.beside(ledgerOptions.wallet).advance(ledger);
      // A cashier can pay a desk's withdrawal while the operator is still reading a list.
      List<BookedWithdrawal> exported =
          payable.stream()
              .map(Due::withdrawal)
              .filter(each -> !each.withdrawal().isForDesk())
              .toList();
      export.write(WithdrawalTable.of(exported, members));
      List<Due> blocked = due.stream().filter(each -> !mayPay(each)).limit(LISTED_MAX).toList();
      show(output, members, done, payable, blocked, written);
      if (written != null) {
        noteRepeats(output, ledger, written);
      }
    }
    return ExitCode.DONE;
  }

  /**
   * The marker cannot detect a rollback of the gateway's whole directory, but a site's backups or
   * the mesh may reveal it.
   */
  private void requireComplete(Committee members, PrimaryLedger ledger)
      throws CommandFailure, IOException, WalletException, LedgerException, NotPaidException {
    if (!Files.exists(ledgerOptions.wallet)) {
      return;
    }
    GatewaySite site = ledgerOptions.site();
    try {
      if (site != null) {
        site.requireCurrentMachine();
      }
    } catch (SiteRefusal e) {
      throw CommandFailure.refused(e.code(), String.valueOf(e.getMessage()));
    }
    String self = Address.format(GatewayMeshOptions.gatewayAccount(members, ledgerOptions.wallet));
    try (Connection connection = holds.network.connect(members)) {
      ledgerOptions.guard(ledger, connection, self).checkIfReachable();
    }
  }

  /** Without a site, a payer cannot enter another account, so the operator must look. */
  private static void noteRepeats(Output output, PrimaryLedger ledger, CreditTransfer order)
      throws LedgerException {
    for (CreditTransfer.Payment each : order.payments()) {
      long id = each.withdrawal().id();
      if (ledger.payouts().of(id).stream().anyMatch(Payout::isReturned)) {
        output.note(
            "An earlier transfer of withdrawal %d came back. Check its account before you send this order: %s"
                .formatted(id, each.withdrawal().withdrawal().visibleRecipient()));
      }
    }
  }

  private static boolean mayPay(Due due) {
    return due.withdrawal().isPayable() && !due.isSuspended();
  }

  private static boolean hasTokens(Committee members, List<BookedWithdrawal> withdrawals) {
    return withdrawals.stream()
        .allMatch(each -> members.tokenBySymbol(each.withdrawal().token()) != null);
  }

  private void show(
      Output output,
      Committee members,
      String done,
      List<Due> payable,
      List<Due> blocked,
      @Nullable CreditTransfer written) {
    ObjectNode json = Output.object();
    ArrayNode all = json.putArray("payable");
    List<String> lines = new ArrayList<>();
    List<String> atDesk = new ArrayList<>();
    BookedWithdrawal first = null;
    for (Due due : payable) {
      BookedWithdrawal each = due.withdrawal();

      String obstacle = due.obstacle();
      boolean isForBank = obstacle == null;
      ObjectNode entry =
          add(all, each, members).put("byBank", isForBank).put("order", each.reference());
      if (obstacle != null) {
        entry.put("manualReason", obstacle);
      }
      if (each.withdrawal().isForDesk()) {
        entry.put("atDesk", true);
        atDesk.add(line(each, members));
      } else if (order.file == null || !isForBank) {
        first = first == null ? each : first;
        lines.add(
            line(each, members)
                + (each.reference().isEmpty() ? "" : " (in order " + each.reference() + ")")
                + (order.file == null ? "" : " (" + obstacle + ")"));
      }
    }
    if (order.file != null) {
      if (!lines.isEmpty()) {
        lines.addFirst("To be paid manually:");
      }
      lines.addFirst(describe(written));
      json.put("order", written == null ? "" : written.id());
    } else if (payable.isEmpty()) {
      lines.add("No withdrawals are payable.");
    }
    if (!atDesk.isEmpty()) {
      lines.add(
          "A cash desk can pay these at any moment. To pay one yourself, run --pay NUMBER first,"
              + " and hand out the cash only if that succeeds:");
      lines.addAll(atDesk);
    }
    addBlocked(json.putArray("notPayable"), lines, blocked, members);
    if (Stream.concat(payable.stream(), blocked.stream())
        .anyMatch(each -> each.withdrawal().withdrawal().lacksDetails())) {
      lines.add(
          "This ledger lacks the payout details of the withdrawals to bank:HASH. Ask each payer for"
              + " the payout code and the recipient that their wallet shows, and enter them with"
              + " --details CODE TEXT.");
    }
    if (!done.isEmpty()) {
      json.put("done", done);
      lines.addFirst(done);
    }
    output.printableResult(json, lines);
    if (first != null) {
      String pay = ledgerOptions.commandLine("withdrawals", "--pay", first.id());
      output.note("To pay one yourself, first run: " + pay);
    }
  }

  private static void addBlocked(
      ArrayNode json, List<String> lines, List<Due> blocked, Committee members) {
    if (!blocked.isEmpty()) {
      lines.add("Do not pay these:");
    }
    for (Due due : blocked) {
      BookedWithdrawal each = due.withdrawal();

      add(json, each, members).put("status", each.isPayable() ? "suspended" : each.state().text());
      lines.add(line(each, members) + ": " + (each.isPayable() ? due.obstacle() : advice(each)));
    }
  }

  private static String line(BookedWithdrawal booked, Committee members) {
    WithdrawalRecord withdrawal = booked.withdrawal();
    String money = amount(withdrawal, members) + " " + withdrawal.token();
    return "%d  %s to %s".formatted(booked.id(), money, withdrawal.visibleRecipient());
  }

  private static String advice(BookedWithdrawal blocked) {
    if (blocked.state() == State.PENDING) {
      return "no quorum has acknowledged its receipt yet; check the network and try again";
    }
    return blocked.state() == State.HELD
        ? "on hold, because it may have been paid before a restore or from another ledger; import"
            + " the bank statements, then use --paid or --release"
        : "authorities have a different receipt"
            + (blocked.paidMillis() == null ? "" : ", and it was paid")
            + "; use --resolve";
  }

  private static ObjectNode add(ArrayNode list, BookedWithdrawal booked, Committee members) {
    WithdrawalRecord withdrawal = booked.withdrawal();
    return list.addObject()
        .put("number", Long.toString(booked.id()))
        .put("to", withdrawal.visibleRecipient())
        .put("amount", amount(withdrawal, members))
        .put("token", withdrawal.token())
        .put("address", withdrawal.account());
  }

  static String amount(WithdrawalRecord withdrawal, Committee members) {
    Token token = members.tokenBySymbol(withdrawal.token());
    return token == null ? "?" : token.format(withdrawal.amount());
  }

  private String describe(@Nullable CreditTransfer written) {
    return written == null
        ? "No file was written: no new withdrawals can be paid by bank. Withdrawals in"
            + " earlier bank orders are excluded."
        : "Bank order %s, with %s and a control sum of %s: %s"
            .formatted(
                written.id(),
                CreditSummary.count(written.payments().size(), "payment"),
                written.sum(),
                order.file);
  }
}
