package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.CreditTransfer.Payment;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.BankOrderRepository.BankOrder;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.OrganiserAccount;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.BankOrderSummary;
import io.meshpay.site.contract.PayoutRequest.ManualPayment;
import io.meshpay.site.contract.PayoutRequest.OpenTransfer;
import io.meshpay.site.contract.PayoutRequest.OpenTransfers;
import io.meshpay.site.contract.PayoutRequest.TextFile;
import io.meshpay.site.contract.PayoutRequest.WrittenOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The console's bank orders, which {@link BankOrders} writes. */
record BankFiles(Custody site, BankOrders writer, BankOrderRepository orders) {
  static final int LISTED_MAX = 100;

  /** What a key has made: the id of an order, or none. */
  record Made(@Nullable String order) {}

  static BankFiles of(Custody site) {
    PrimaryLedger ledger = site.ledger().ledger();
    BankOrders writer =
        new BankOrders(
            ledger,
            symbol -> symbol.equals(site.token().symbol()) ? site.token() : null,
            site.ledger().clock()::wallMillis,
            site.plan().timeZone());
    return new BankFiles(site, writer, new BankOrderRepository(ledger));
  }

  /**
   * Fails the rejected transfers, and orders whatever is payable then. Call it in a transaction.
   */
  Made create(String key, String caller, PayoutRequest.BankFile request)
      throws SiteRefusal, LedgerException {
    BankOrder earlier = orders.findByKey(key);
    if (earlier != null) {
      return new Made(earlier.id()); // Version 1.0 has made it.
    }
    String again = request.again();
    List<String> chosen = request.withdrawals();
    if (again != null) {
      int failed =
          writer.reject(
              order(again).id(),
              id -> chosen == null || chosen.contains(Long.toString(id)),
              caller);
      if (chosen != null && failed < Set.copyOf(chosen).size()) {
        throw new SiteRefusal(
            "ORDER_CLOSED",
            "some of these transfers are paid, on hold or already replaced; load the order again");
      }
    }
    int paymentsMax = Objects.requireNonNullElse(request.paymentsMax(), BankOrders.PAYMENTS_MAX);
    List<Payment> payments =
        Boolean.TRUE.equals(request.later())
            ? List.of()
            : writer.next(Math.min(paymentsMax, BankOrders.PAYMENTS_MAX));
    return new Made(
        payments.isEmpty() ? null : writer.store(key, caller, debtor(), payments).order().id());
  }

  private Debtor debtor() throws SiteRefusal {
    String reason = "it has no IBAN";
    OrganiserAccount account = site.bankAccount();
    if (!account.iban().isEmpty()) {
      try {
        return new Debtor(account.name(), account.iban(), account.details(), site.plan().event());
      } catch (IllegalArgumentException e) {
        reason = FailureText.describe(e);
      }
    }
    throw new SiteRefusal(
        "NO_BANK_ACCOUNT",
        "cannot pay from the organiser's bank account: %s. Enter the account in the console, under Payouts"
            .formatted(reason));
  }

  PayoutRequest.BankAccount account() {
    OrganiserAccount account = site.bankAccount();
    DebtorDetails details = account.details();
    return new PayoutRequest.BankAccount(
        account.name(),
        account.iban(),
        details.bic(),
        details.street(),
        details.postcode(),
        details.town());
  }

  /** Returns the unpaid withdrawals of the site's currency. */
  List<Due> due() throws LedgerException {
    return writer.due().stream()
        .filter(each -> each.withdrawal().withdrawal().token().equals(site.token().symbol()))
        .toList();
  }

  BankOrder order(String id) throws SiteRefusal, LedgerException {
    BankOrder order = orders.find(id);
    if (order == null) {
      throw new SiteRefusal("UNKNOWN_ORDER", "this site has no bank order with that id");
    }
    return order;
  }

  /**
   * Returns an order with its document, as long as sending it to the bank could pay nobody twice.
   */
  WrittenOrder fetch(String id) throws SiteRefusal, LedgerException {
    BankOrder order = order(id);
    if (!writer.maySend(order)) {
      throw new SiteRefusal(
          "ORDER_CLOSED",
          "do not send order %s to the bank: some of its payments are paid, on hold or in a later order"
              .formatted(id));
    }
    return new WrittenOrder(
        describe(order), new TextFile(id + ".xml", "application/xml", orders.document(order)));
  }

  OpenTransfers openTransfers(String id) throws SiteRefusal, LedgerException {
    List<OpenTransfer> transfers = new ArrayList<>();
    for (Payout each : writer.ledger().payouts().openIn(order(id).id())) {
      WithdrawalRecord withdrawal =
          Objects.requireNonNull(writer.ledger().withdrawals().find(each.withdrawalId()))
              .withdrawal();
      transfers.add(
          new OpenTransfer(
              Long.toString(each.withdrawalId()),
              PayoutEndToEndId.of(withdrawal, each.number()),
              withdrawal.visibleRecipient(),
              withdrawal.amount()));
    }
    return new OpenTransfers(transfers);
  }

  BankOrderSummary describe(BankOrder order) throws LedgerException {
    return new BankOrderSummary(
        order.id(),
        order.createdMillis(),
        order.createdBy(),
        order.payments(),
        order.units(),
        writer.ledger().payouts().openIn(order.id()).size());
  }

  List<BankOrderSummary> newest() throws LedgerException {
    List<BankOrderSummary> listed = new ArrayList<>();
    for (BankOrder each : orders.newest(LISTED_MAX)) {
      listed.add(describe(each));
    }
    return listed;
  }

  /**
   * Lists what no order can pay, except what is on hold. Cash appears once sales have ended,
   * because the desk will soon be gone.
   */
  List<ManualPayment> manual(List<Due> due) throws LedgerException {
    List<ManualPayment> manual = new ArrayList<>();
    for (Due each : due) {
      BookedWithdrawal booked = each.withdrawal();
      boolean hasFailed = VisitorPayouts.hasFailed(each);
      boolean isListed =
          each.isCash()
              ? each.payee() == null && site.state().hasSalesEnded()
              : !booked.isPayable() || each.obstacle() != null || hasFailed;
      if (isListed && booked.state() != BookedWithdrawal.State.HELD && manual.size() < LISTED_MAX) {
        String otherwise =
            hasFailed
                ? "the bank has refused or returned it; the next bank file tries again unless you pay it by hand"
                : String.valueOf(each.obstacle());
        String obstacle = each.isCash() ? "its cash was not collected" : otherwise;
        manual.add(
            new ManualPayment(
                Long.toString(booked.id()),
                booked.withdrawal().visibleRecipient(),
                booked.withdrawal().amount(),
                booked.state().text(),
                booked.isPayable() ? obstacle : "it is " + booked.state().text(),
                booked.withdrawal().account(),
                booked.withdrawal().number(),
                VisitorPayouts.proofOf(each)));
      }
    }
    return manual;
  }
}
