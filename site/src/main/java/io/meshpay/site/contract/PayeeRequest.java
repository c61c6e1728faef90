package io.meshpay.site.contract;

import io.meshpay.gateway.site.Request;
import org.jspecify.annotations.Nullable;

/** A till's operations on the bank account that its stall is paid to. */
@Request.Api("till")
public sealed interface PayeeRequest {
  @Request.Query
  record Payee() implements Request<StallPayee>, PayeeRequest {}

  /**
   * Confirms the payee that an organiser has entered, provided that it still is this one.
   *
   * <p>Refusals: {@code WRONG_PIN}, {@code PIN_LOCKED}, {@code PAYEE_CHANGED}, {@code SAME_PERSON}.
   */
  record ConfirmPayee(@HexKey String key, String payeeName, String iban, String pin)
      implements Request<StallPayee>, PayeeRequest {}

  /** An empty {@code iban} means cash. */
  record StallPayee(
      String payeeName, String iban, StallRequest.@Nullable PendingPayee pendingPayee) {}
}
