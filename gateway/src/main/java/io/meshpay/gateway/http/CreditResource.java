package io.meshpay.gateway.http;

import io.meshpay.gateway.credit.CreditWorker;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditIds;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.gateway.status.GatewayMetrics.CreditResult;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The {@code /credits} resource of the HTTP API: books credits idempotently, and lists them. */
record CreditResource(
    PrimaryLedger ledger, CreditJson json, CreditWorker worker, GatewayMetrics metrics)
    implements LedgerResource {

  @Override
  public List<ObjectNode> after(long number, int entriesMax) throws LedgerException {
    return ledger.after(number, entriesMax).stream().map(json::write).toList();
  }

  @Override
  public ApiResponse get(String id) throws LedgerException {
    BookedCredit found = ledger.find(id);
    return found == null
        ? ApiResponse.error(ApiResponse.NOT_FOUND, "no credit has this id")
        : new ApiResponse(ApiResponse.OK, json.write(found));
  }

  @Override
  public ApiResponse post(String path, byte[] body) throws LedgerException {
    if (!path.isEmpty()) {
      return ApiResponse.error(ApiResponse.NOT_FOUND, "unknown path: POST new credits to /credits");
    }
    if (worker.isLedgerBehind()) {
      throw new LedgerException(worker.problem(), null);
    }
    Credit requested;
    CreditBooking booking;
    try {
      CreditJson.Requested read = json.read(body);
      requested = read.credit();
      booking = ledger.book(List.of(requested), read.channel()).getFirst();
    } catch (IllegalArgumentException e) {
      metrics.posted(CreditResult.REFUSED);
      throw e;
    }
    if (!booking.credit().equals(requested)) {
      metrics.posted(CreditResult.REFUSED);
      return ApiResponse.error(
          ApiResponse.CONFLICT,
          "idempotency key reused with a different request; use a new id for a new credit");
    }
    metrics.posted(booking.isNew() ? CreditResult.BOOKED : CreditResult.REPEATED);
    worker.booked();
    BookedCredit booked = ledger.find(requested.requestId());
    ObjectNode reply = booked == null ? ApiResponse.object() : json.write(booked);
    BookedCredit earlier = CreditIds.earlierCredit(ledger, requested);
    if (earlier != null) {
      reply.put("earlierCredit", Long.toString(earlier.id()));
    }
    return new ApiResponse(booking.isNew() ? ApiResponse.CREATED : ApiResponse.OK, reply);
  }
}
