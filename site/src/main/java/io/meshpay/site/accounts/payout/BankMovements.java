package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.site.Request;
import io.meshpay.protocol.value.Digest;
import io.meshpay.site.accounts.action.SiteAction;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.PayoutRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Records the money that goes to the bank account from the safe or the card terminal. Each movement
 * is an entry of the action log, which outlives a restore, and its posting follows from that entry.
 */
record BankMovements(Custody site) {
  private static final String TO_BANK = "move-to-bank";
  private static final String FROM_BANK = "move-from-bank";

  /** Call it in a transaction. */
  Request.Done record(String caller, PayoutRequest.MoveToBank request) throws LedgerException {
    String key = TO_BANK + ":" + request.key();
    String action = Objects.equals(request.reversed(), true) ? FROM_BANK : TO_BANK;
    site.actions()
        .record(
            key,
            caller,
            action,
            "",
            request.units(),
            request.source().name().toLowerCase(Locale.ROOT));
    post(Objects.requireNonNull(site.actions().find(key)));
    return new Request.Done();
  }

  /** Posts the movements that the action log shows and a restored ledger has forgotten. */
  void recover() throws LedgerException {
    for (String action : List.of(TO_BANK, FROM_BANK)) {
      for (SiteAction each : site.actions().of("", action, Long.MIN_VALUE, Long.MAX_VALUE)) {
        post(each);
      }
    }
  }

  private void post(SiteAction movement) throws LedgerException {
    Channel source = Channel.valueOf(movement.details().toUpperCase(Locale.ROOT));
    Posting posting =
        new Posting(
            Posting.Kind.TO_BANK,
            source,
            Channel.BANK.account(),
            source.account(),
            site.token().symbol(),
            movement.action().equals(TO_BANK) ? movement.units() : -movement.units(),
            movement.atMillis());
    site.ledger()
        .ledger()
        .journal()
        .postOnce(posting, Digest.sha256(StandardCharsets.UTF_8.encode(movement.key())));
  }
}
