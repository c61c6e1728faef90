package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.UNDO_WRITE_OFF;
import static io.meshpay.gateway.ledger.ActionKind.WRITE_OFF;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.value.Digest;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.HoldingRequest.Holding;
import io.meshpay.site.contract.HoldingRequest.MadeWriteOff;
import io.meshpay.site.contract.HoldingRequest.OpenAmount;
import io.meshpay.site.contract.HoldingRequest.UndoWriteOff;
import io.meshpay.site.contract.HoldingRequest.WriteOff;
import io.meshpay.site.contract.HoldingRequest.WriteOffList;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Writes off what will never clear: cash that a count of the safe did not find, a remainder at the
 * terminal's provider, or an overpayment that nobody repays. A write-off only moves an open amount
 * towards zero. Its posting follows from an entry of the action log, which outlives a restore.
 */
record WriteOffs(Custody site) {
  WriteOffList list() throws LedgerException {
    List<OpenAmount> open = new ArrayList<>();
    for (Holding each : Holding.values()) {
      open.add(new OpenAmount(each, openUnits(each)));
    }
    open.removeIf(each -> each.units() == 0);
    List<MadeWriteOff> inForce = new ArrayList<>();
    for (SiteAction each : site.actions().table().all("", WRITE_OFF)) {
      MadeWriteOff made = read(each);
      if (site.actions().find(UNDO_WRITE_OFF.key(made.writeOff())) == null) {
        inForce.add(made);
      }
    }
    return new WriteOffList(open, inForce);
  }

  private long openUnits(Holding holding) throws LedgerException {
    if (holding == Holding.SAFE) {
      SafeCount count = SafeCount.latest(site);
      return count != null && count.isCurrent() ? count.missingUnits() : 0;
    }
    long units = journal().balance(account(holding), site.token().symbol());
    return holding == Holding.OVERPAID ? Math.max(0, units) : units;
  }

  /** Call it in a transaction. */
  Request.Done record(String caller, WriteOff request) throws SiteRefusal, LedgerException {
    String key = WRITE_OFF.key(request.key());
    boolean isSurplus = Objects.equals(request.surplus(), true);
    if (site.actions().find(key) == null
        && request.units() > openUnits(request.holding()) * (isSurplus ? -1 : 1)) {
      throw new SiteRefusal("AMOUNT_CHANGED", "less than this amount is open; look at it again");
    }
    site.actions()
        .record(
            key,
            caller,
            WRITE_OFF,
            "",
            request.units(),
            request.holding(),
            isSurplus,
            request.reason());
    recover();
    return new Request.Done();
  }

  /** Call it in a transaction. A write-off is undone at most once. */
  Request.Done undo(String caller, UndoWriteOff request) throws SiteRefusal, LedgerException {
    SiteAction made = site.actions().find(WRITE_OFF.key(request.writeOff()));
    if (made == null) {
      throw new SiteRefusal(
          "UNKNOWN_WRITE_OFF", "the ledger has no such write-off; list them again");
    }
    String key = UNDO_WRITE_OFF.key(request.writeOff());
    site.actions().record(key, caller, UNDO_WRITE_OFF, "", made.units(), read(made).reason());
    recover();
    return new Request.Done();
  }

  /** Posts what the action log has and the journal lacks. */
  void recover() throws LedgerException {
    for (SiteAction each : site.actions().table().all("", WRITE_OFF)) {
      MadeWriteOff made = read(each);
      post(each, made.holding(), -made.units());
      SiteAction undone = site.actions().find(UNDO_WRITE_OFF.key(made.writeOff()));
      if (undone != null) {
        post(undone, made.holding(), made.units());
      }
    }
  }

  private static MadeWriteOff read(SiteAction action) {
    List<String> details = action.detailValues();
    return new MadeWriteOff(
        action.key().substring(WRITE_OFF.keyPrefix().length()),
        Holding.valueOf(details.getFirst().toUpperCase(Locale.ROOT)),
        details.get(1).isEmpty() ? action.units() : -action.units(),
        String.join(" ", details.subList(2, details.size())),
        action.caller(),
        action.atMillis());
  }

  private void post(SiteAction action, Holding holding, long units) throws LedgerException {
    Posting posting =
        new Posting(
            // The sum of this kind is what remains to be reclaimed.
            holding == Holding.OVERPAID ? Posting.Kind.OVERPAYMENT : Posting.Kind.DIFFERENCE,
            null,
            account(holding),
            Posting.WRITE_OFFS,
            site.token().symbol(),
            units,
            action.atMillis());
    journal().postOnce(posting, Digest.sha256(StandardCharsets.UTF_8.encode(action.key())));
  }

  private static String account(Holding holding) {
    return switch (holding) {
      case SAFE -> Channel.SAFE.account();
      case TERMINAL -> Channel.TERMINAL.account();
      case OVERPAID -> Posting.OVERPAYMENTS;
    };
  }

  private Journal journal() {
    return site.ledger().ledger().journal();
  }
}
