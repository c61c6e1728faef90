package io.meshpay.site.accounts.payout;

import java.util.Map;

/** The balances of the journal's accounts at one moment. */
record AccountBalances(Map<String, Long> byAccount) {
  /** Returns the balance of an account together with its subaccounts. */
  long of(String account) {
    return byAccount.entrySet().stream()
        .filter(each -> (each.getKey() + ":").startsWith(account + ":"))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
