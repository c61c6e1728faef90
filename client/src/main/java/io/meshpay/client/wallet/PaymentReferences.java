package io.meshpay.client.wallet;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The descriptions of the payments in a wallet's history, such as a table number. Each comes from
 * the payment request that was paid. The payout details of withdrawals are kept in the same way.
 *
 * <p>A description is stored as a {@link ReceiptRedemption} entry whose digest is derived from the
 * request's id and payee. No order has that digest, so earlier releases skip the entry.
 */
public final class PaymentReferences {
  private static final byte[] DOMAIN = "MeshPay reference\0".getBytes(StandardCharsets.US_ASCII);

  private final Map<Digest, String> references = new HashMap<>();

  private final Map<Digest, Long> timesMicros = new HashMap<>();

  private PaymentReferences() {}

  /** Reads the references of a history. */
  public static PaymentReferences read(History history) throws IOException, WalletException {
    PaymentReferences all = new PaymentReferences();
    for (HistoryScanner scan = history.scan(); scan.next(); ) {
      ReceiptRedemption note =
          HistoryFormat.redemption(scan.kind(), scan.buffer(), scan.offset(), scan.length());
      if (note != null && !note.sale().isEmpty()) {
        all.references.putIfAbsent(note.order(), note.sale());
      } else if (note != null) {
        all.timesMicros.put(note.order(), note.atMicros());
      }
    }
    return all;
  }

  /** Returns the description from the request that an order pays, or null if none is known. */
  public @Nullable String reference(Order order) {
    return order instanceof TransferOrder transfer
        ? references.get(key(transfer.orderId(), transfer.recipient()))
        : null;
  }

  /** Returns the details of a withdrawal to {@code bank:HASH}, or null if none are known. */
  public @Nullable PayoutDetails payoutDetails(Order order) {
    if (!(order instanceof WithdrawalOrder withdrawal)) {
      return null;
    }
    String note = references.get(key(withdrawal.externalRecipient()));
    int space = note == null ? -1 : note.indexOf(' ');
    return note == null || space < 0
        ? null
        : new PayoutDetails(note.substring(0, space), note.substring(space + 1));
  }

  /** Returns a withdrawal's recipient as the payer entered it, or else as the order has it. */
  public String recipient(WithdrawalOrder order) {
    PayoutDetails details = payoutDetails(order);
    return details == null ? order.externalRecipient() : details.text();
  }

  static ReceiptRedemption note(PayoutDetails details) {
    return new ReceiptRedemption(
        key(details.commitment()), 0, details.code() + " " + details.text());
  }

  /**
   * Returns when a sent order was signed: as {@linkplain Wallet#noteTime noted}, or else by its
   * timestamp.
   */
  public long signedMicros(Order order) {
    return order instanceof TransferOrder transfer
        ? timesMicros.getOrDefault(
            key(transfer.orderId(), transfer.recipient()), order.timestampMicros())
        : order.timestampMicros();
  }

  boolean has(Digest key) {
    return references.containsKey(key);
  }

  private static Digest key(String commitment) {
    return key(commitment, new byte[0]);
  }

  static Digest key(UUID orderId, PublicKey payee) {
    return key(orderId.toString(), payee.toBytes());
  }

  private static Digest key(String name, byte[] payee) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update(DOMAIN);
    sha256.update(name.getBytes(StandardCharsets.US_ASCII));
    sha256.update(payee);
    return Digest.finish(sha256);
  }
}
