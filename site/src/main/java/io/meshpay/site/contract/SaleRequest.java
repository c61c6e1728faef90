package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import java.util.UUID;

/** What a till reports about its sales. The caller is the till's login code. */
@Request.Api("till")
public sealed interface SaleRequest {
  /**
   * Has every payment for a sale refunded. It is refused with {@code SALE_PAID} if a payment came
   * first, and with {@code NOT_OWN_SALE} unless this till has made the id for this amount. It needs
   * a quorum.
   */
  record CancelSale(UUID orderId, @Decimal long units)
      implements Request<Request.Done>, SaleRequest {}
}
