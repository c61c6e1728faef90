package io.meshpay.site.accounts.admin;

import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.plan.OrganiserAccount;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.PayoutRequest;
import java.io.IOException;

/**
 * The operation {@code console/set-bank-account}, because {@code site.toml} cannot change a refund
 * host. It needs no second person: a bank executes only files that debit the customer's own
 * account.
 */
record OrganiserAccountChanges(Custody site, ConsoleChanges changes) {
  Request.Done set(String caller, PayoutRequest.SetBankAccount request)
      throws SiteRefusal, LedgerException, IOException {
    String details = CustodyJson.MAPPER.writeValueAsString(checked(request.account()));
    return changes.once(
        ConsoleChanges.Call.of(caller, request.key(), request, ActionKind.SET_BANK_ACCOUNT),
        (_, key) ->
            site.actions().record(key, caller, ActionKind.SET_BANK_ACCOUNT, "", 0, details));
  }

  private OrganiserAccount checked(PayoutRequest.BankAccount entered) {
    String iban = StallSettings.normalizeIban(entered.iban());
    if (iban.isEmpty()) {
      throw new IllegalArgumentException("iban is required");
    }
    // The plans of 1.0.0 have no country.
    String planned = site.plan().organiserDetails().country();
    DebtorDetails details =
        new DebtorDetails(
            entered.bic(),
            entered.street(),
            entered.postcode(),
            entered.town(),
            planned.isEmpty() ? iban.substring(0, 2) : planned);
    String name = new CreditTransfer.Debtor(entered.name(), iban, details, "").name();
    return new OrganiserAccount(name, iban, details, site.plan().organiserIban());
  }
}
