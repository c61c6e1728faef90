package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.MOVE_FROM_BANK;
import static io.meshpay.gateway.ledger.ActionKind.MOVE_TO_BANK;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.protocol.value.Digest;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.PayoutRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * Records the money that goes to the bank account from the safe or the card terminal. Each movement
 * is an entry of the action log, which outlives a restore, and its posting follows from that entry.
 */
record BankMovements(Custody site) {

  /** Call it in a transaction. */
  Request.Done record(String caller, PayoutRequest.MoveToBank request) throws LedgerException {
    ActionKind kind = Objects.equals(request.reversed(), true) ? MOVE_FROM_BANK : MOVE_TO_BANK;
    String key = kind.key(request.key());
    site.actions().record(key, caller, kind, "", request.units(), request.source());
    post(Objects.requireNonNull(site.actions().find(key)));
    return new Request.Done();
  }

  /** Posts the movements that the action log shows and a restored ledger has forgotten. */
  void recover() throws LedgerException {
    for (ActionKind kind : List.of(MOVE_TO_BANK, MOVE_FROM_BANK)) {
      for (SiteAction each : site.actions().table().all("", kind)) {
        post(each);
      }
    }
  }

  private void post(SiteAction movement) throws LedgerException {
    Channel source = movement.detail(Channel.class);
    Posting posting =
        new Posting(
            Posting.Kind.TO_BANK,
            source,
            Channel.BANK.account(),
            source.account(),
            site.token().symbol(),
            movement.kind() == MOVE_TO_BANK ? movement.units() : -movement.units(),
            movement.atMillis());
    site.ledger()
        .ledger()
        .journal()
        .postOnce(posting, Digest.sha256(StandardCharsets.UTF_8.encode(movement.key())));
  }
}
