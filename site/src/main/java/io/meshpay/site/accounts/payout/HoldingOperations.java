package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner.Decision;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.HoldingRequest;
import java.io.IOException;

/** Serves the operations of {@link HoldingRequest}. */
record HoldingOperations(Custody site, PayoutOperations payouts) {
  /** Serves the operations, after it has posted the write-offs that a restore has lost. */
  void register(SiteOperations operations) throws LedgerException {
    WriteOffs writeOffs = new WriteOffs(site);
    writeOffs.recover();
    operations
        .serve(HoldingRequest.WriteOffs.class, (_, _) -> writeOffs.list())
        .serve(
            HoldingRequest.CountSafe.class,
            (caller, request) ->
                decide(
                    Requests.Key.of(request.key(), caller, "count-safe", request),
                    () -> SafeCount.record(site, caller, request)))
        .serve(
            HoldingRequest.WriteOff.class,
            (caller, request) ->
                decide(
                    Requests.Key.of(request.key(), caller, "write-off", request),
                    () -> writeOffs.record(caller, request)))
        .serve(
            HoldingRequest.UndoWriteOff.class,
            (caller, request) ->
                decide(
                    Requests.Key.of(request.key(), caller, "undo-write-off", request),
                    () -> writeOffs.undo(caller, request)));
  }

  private Request.Done decide(Requests.Key key, Decision<Request.Done, SiteRefusal> decision)
      throws SiteRefusal, LedgerException, IOException {
    site.requireLevel(FormatLevel.V1_3);
    return payouts.decide(key, Request.Done.class, decision).reply();
  }
}
