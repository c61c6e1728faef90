package io.meshpay.site.accounts.admin;

import static io.meshpay.gateway.ledger.ActionKind.REVOKE_LOGIN;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.admin.ConsoleChanges.Call;
import io.meshpay.site.contract.LoginRequest.LoginIds;
import io.meshpay.site.contract.LoginRequest.RecordRevocation;
import io.meshpay.site.contract.LoginRequest.RevokedLogins;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The console logins that organisers have revoked. Each revocation is an entry of the action log
 * whose key contains the login's id, so a new code under the same name is not revoked.
 */
record LoginRevocations(ActionLog actions, ConsoleChanges changes) {

  void register(SiteOperations operations) {
    operations
        .serve(RevokedLogins.class, (_, request) -> new LoginIds(revoked(request.ids())))
        .serve(RecordRevocation.class, this::revoke);
  }

  private List<String> revoked(List<String> ids) throws LedgerException {
    List<String> revoked = new ArrayList<>();
    for (String id : ids) {
      if (actions.find(REVOKE_LOGIN.key(id)) != null) {
        revoked.add(id);
      }
    }
    return revoked;
  }

  private Request.Done revoke(String caller, RecordRevocation request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(caller, request.key(), request.id(), REVOKE_LOGIN),
        (_, _) -> {
          List<String> working = new ArrayList<>(request.fullIds());
          working.removeAll(revoked(request.fullIds()));
          if (working.equals(List.of(request.id()))) {
            throw new SiteRefusal(
                "LAST_LOGIN",
                "this is the last login that can change anything; to replace it, run \"meshpay site build --new-login\"");
          }
          actions.record(
              REVOKE_LOGIN.key(request.id()), caller, REVOKE_LOGIN, "", 0, request.name());
        });
  }
}
