package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;

/**
 * Converts between the protocol's withdrawal certificates and receipts and the ledger's entries.
 */
public final class WithdrawalEntryMapper {
  private WithdrawalEntryMapper() {}

  /** The entry for a verified certificate and its verified receipt. */
  public static WithdrawalRecord of(
      Committee committee, WithdrawalCertificate certificate, Settlement receipt) {
    WithdrawalOrder order = certificate.order();
    Token token = Objects.requireNonNull(committee.token(order.token()), "the token was verified");
    return new WithdrawalRecord(
        Address.format(order.sender()),
        order.sequenceNumber(),
        token.symbol(),
        order.amount(),
        SavedText.printable(order.externalRecipient()),
        receipt.outcome() == Outcome.VOIDED,
        Address.format(committee.gateways().get(receipt.gateway()).key()),
        new Receipt(certificate).text(),
        Base64.getUrlEncoder().encodeToString(receipt.withRequestId(0).block()));
  }

  /** The booked receipt, with request id 0. */
  public static Settlement receipt(BookedWithdrawal booked) {
    byte[] block = Base64.getUrlDecoder().decode(booked.withdrawal().receipt());
    return Settlement.readBlock(Buffers.of(block), 0);
  }

  /** The booked certificate. */
  public static WithdrawalCertificate certificate(BookedWithdrawal booked) {
    try {
      byte[] text = booked.withdrawal().certificate().getBytes(StandardCharsets.UTF_8);
      return (WithdrawalCertificate) Receipt.parse(text).certificate();
    } catch (MalformedMessageException e) {
      throw new IllegalStateException(
          "withdrawal " + booked.id() + " has a corrupt certificate in the ledger", e);
    }
  }
}
