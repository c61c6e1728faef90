package io.meshpay.site.accounts.custody;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.key.CustodialKeys;

/** What the custodial accounts of a site share. */
record CustodyContext(
    SiteLedger ledger,
    Outbox outbox,
    GroupCommit commits,
    ActionLog actions,
    ClientCalls calls,
    CustodialKeys keys,
    PublicKey feeAccount,
    Token token,
    CustodialAccounts.SigningGuard guard) {
  /** Returns whether the ledger has been restored since an account was searched for lost orders. */
  boolean mayHaveLostOrder(String account) throws LedgerException {
    int restores = actions.state().restores();
    return restores > 0 && outbox.checkedRestores(account) < restores;
  }
}
