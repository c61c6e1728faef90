package io.meshpay.protocol.certificate;

import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.DepositCertificateDecoder;
import io.meshpay.protocol.sbe.DepositCertificateEncoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.ThawCertificateEncoder;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.sbe.TransferCertificateEncoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes and decodes certificates. */
final class CertificateCodec {
  private CertificateCodec() {}

  static int encodedLength(Certificate certificate) {
    int block =
        switch (certificate) {
          case TransferCertificate _ -> TransferCertificateEncoder.BLOCK_LENGTH;
          case WithdrawalCertificate _ -> WithdrawalCertificateEncoder.BLOCK_LENGTH;
          case DepositCertificate _ -> DepositCertificateEncoder.BLOCK_LENGTH;
          case ThawCertificate _ -> ThawCertificateEncoder.BLOCK_LENGTH;
        };
    return HEADER_BYTES + block + LeafGroup.encodedLength(certificate.votes());
  }

  static int encode(Certificate certificate, MutableDirectBuffer buffer, int offset) {
    MessageHeaderEncoder header = new MessageHeaderEncoder();
    int votes =
        switch (certificate) {
          case TransferCertificate transfer -> {
            TransferCertificateEncoder encoder =
                new TransferCertificateEncoder().wrapAndApplyHeader(buffer, offset, header);
            encoder.epoch(transfer.epoch());
            transfer.order().encode(buffer, encoder.order().offset());
            yield encoder.limit();
          }
          case WithdrawalCertificate withdrawal -> {
            WithdrawalCertificateEncoder encoder =
                new WithdrawalCertificateEncoder().wrapAndApplyHeader(buffer, offset, header);
            withdrawal.order().encode(buffer, encoder.order().offset());
            QuorumProof proof = withdrawal.quorumProof();
            encoder
                .quorumProof()
                .epoch(proof.epoch())
                .votingPower(proof.votingPower())
                .quorum(proof.quorum());
            encoder
                .createdAtMicros(withdrawal.createdAtMicros())
                .expiresAtMicros(withdrawal.expiresAtMicros());
            yield encoder.limit();
          }
          case DepositCertificate deposit -> {
            DepositCertificateEncoder encoder =
                new DepositCertificateEncoder().wrapAndApplyHeader(buffer, offset, header);
            encoder.epoch(deposit.epoch());
            deposit.order().encode(buffer, encoder.order().offset());
            yield encoder.limit();
          }
          case ThawCertificate thaw -> {
            ThawCertificateEncoder encoder =
                new ThawCertificateEncoder().wrapAndApplyHeader(buffer, offset, header);
            encoder.epoch(thaw.epoch());
            thaw.order().encode(buffer, encoder.order().offset());
            yield encoder.limit();
          }
        };
    return LeafGroup.encode(certificate.votes(), buffer, votes) - offset;
  }

  static Certificate decode(DirectBuffer buffer, int offset, int length)
      throws MalformedMessageException {
    int template = CertificateShape.check(buffer, offset, length);
    if (template < 0) {
      throw new MalformedMessageException("certificate: " + Layout.describe(template));
    }
    MessageHeaderDecoder header = new MessageHeaderDecoder();
    return switch (template) {
      case TransferCertificateDecoder.TEMPLATE_ID -> {
        TransferCertificateDecoder decoder =
            new TransferCertificateDecoder().wrapAndApplyHeader(buffer, offset, header);
        yield new TransferCertificate(
            decoder.epoch(),
            TransferOrder.read(buffer, decoder.order().offset()),
            LeafGroup.decode(buffer, decoder.limit()));
      }
      case WithdrawalCertificateDecoder.TEMPLATE_ID -> {
        WithdrawalCertificateDecoder decoder =
            new WithdrawalCertificateDecoder().wrapAndApplyHeader(buffer, offset, header);
        yield new WithdrawalCertificate(
            WithdrawalOrder.read(buffer, decoder.order().offset()),
            new QuorumProof(
                decoder.quorumProof().epoch(),
                decoder.quorumProof().votingPower(),
                decoder.quorumProof().quorum()),
            decoder.createdAtMicros(),
            decoder.expiresAtMicros(),
            LeafGroup.decode(buffer, decoder.limit()));
      }
      case ThawCertificateDecoder.TEMPLATE_ID -> {
        ThawCertificateDecoder decoder =
            new ThawCertificateDecoder().wrapAndApplyHeader(buffer, offset, header);
        yield new ThawCertificate(
            decoder.epoch(),
            ThawOrder.read(buffer, decoder.order().offset()),
            LeafGroup.decode(buffer, decoder.limit()));
      }
      default -> {
        DepositCertificateDecoder decoder =
            new DepositCertificateDecoder().wrapAndApplyHeader(buffer, offset, header);
        yield new DepositCertificate(
            decoder.epoch(),
            DepositOrder.read(buffer, decoder.order().offset()),
            LeafGroup.decode(buffer, decoder.limit()));
      }
    };
  }
}
