package io.meshpay.protocol.message;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.sbe.PayoutRequestDecoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * PAYOUT_REQUEST: asks a gateway to settle a certified withdrawal to {@code bank:HASH}, and gives
 * it the {@link PayoutDetails}. The response is a {@link SettlementResponse}.
 *
 * <p>Layout: header 8, requestId i64, sealedDetails 177, u16-length-prefixed certificate.
 */
@SuppressWarnings("ArrayRecordComponent") // Copied, and compared by value.
public record PayoutRequest(long requestId, byte[] sealedDetails, Certificate certificate)
    implements Message.Request {
  /** Rejects details of the wrong length. */
  public PayoutRequest {
    if (sealedDetails.length != PayoutDetails.SEALED_BYTES) {
      throw new IllegalArgumentException(
          "sealed details have " + PayoutDetails.SEALED_BYTES + " bytes");
    }
    sealedDetails = sealedDetails.clone();
  }

  /**
   * Creates the request for one gateway.
   *
   * @param details null if the wallet has lost them, which makes the gateway void the withdrawal
   */
  public static PayoutRequest of(
      long requestId,
      WithdrawalCertificate withdrawal,
      @Nullable PayoutDetails details,
      PublicKey gateway) {
    byte[] sealed =
        details == null
            ? new byte[PayoutDetails.SEALED_BYTES]
            : details.seal(withdrawal.order(), gateway);
    return new PayoutRequest(requestId, sealed, withdrawal);
  }

  @Override
  public byte[] sealedDetails() {
    return sealedDetails.clone();
  }

  @Override
  public int templateId() {
    return PayoutRequestDecoder.TEMPLATE_ID;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PayoutRequest that
        && requestId == that.requestId
        && Arrays.equals(sealedDetails, that.sealedDetails)
        && certificate.equals(that.certificate);
  }

  @Override
  public int hashCode() {
    return Objects.hash(requestId, Arrays.hashCode(sealedDetails), certificate);
  }
}
