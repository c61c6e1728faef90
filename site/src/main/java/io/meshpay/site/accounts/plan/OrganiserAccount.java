package io.meshpay.site.accounts.plan;

import io.meshpay.gateway.bank.DebtorDetails;
import org.jspecify.annotations.Nullable;

/**
 * The bank account from which the organiser pays.
 *
 * @param iban empty if everybody is paid in cash
 * @param plannedIban the plan's IBAN when this was entered. Another one in the plan replaces it
 */
public record OrganiserAccount(
    String name, String iban, DebtorDetails details, String plannedIban) {
  /** Returns the account that was entered in the console, or else that of the plan. */
  public static OrganiserAccount of(SitePlan plan, @Nullable OrganiserAccount entered) {
    return entered != null && entered.plannedIban.equals(plan.organiserIban())
        ? entered
        : new OrganiserAccount(
            plan.organiserName(),
            plan.organiserIban(),
            plan.organiserDetails(),
            plan.organiserIban());
  }
}
