package io.meshpay.pipeline.response;

import io.meshpay.pipeline.request.ErrorResponseWriter;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.sbe.AccountInfoResponseEncoder;
import io.meshpay.protocol.sbe.ConfirmationResponseEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.SignedLeafEncoder;
import io.meshpay.protocol.sbe.TransferResponseEncoder;
import io.meshpay.protocol.sbe.WithdrawalResponseEncoder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and sends signed responses: votes, acknowledgements and account information. Not
 * thread-safe.
 */
public final class ResponseWriter {
  private static final int HEADER_BYTES = MessageHeaderEncoder.ENCODED_LENGTH;

  private final int authority;
  private final ErrorResponseWriter refusals;
  private final UnsafeBuffer buffer;
  private final UnsafeBuffer path = new UnsafeBuffer(new byte[MerklePath.BYTES_MAX]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final TransferResponseEncoder vote = new TransferResponseEncoder();
  private final WithdrawalResponseEncoder withdrawalVote = new WithdrawalResponseEncoder();
  private final ConfirmationResponseEncoder acknowledgement = new ConfirmationResponseEncoder();
  private final AccountInfoResponseEncoder info = new AccountInfoResponseEncoder();

  public ResponseWriter(int authority, int messageBytesMax, ErrorResponseWriter refusals) {
    this.authority = authority;
    this.refusals = refusals;
    buffer = new UnsafeBuffer(new byte[messageBytesMax]);
  }

  /**
   * Sends the response to a slot's request, with the Merkle proof of leaf {@code leafIndex} and the
   * root signature.
   */
  void send(Slot slot, byte[] rootSignature, int leafIndex, MerkleTree tree) {
    int pathBytes = tree.copyPath(leafIndex, path, 0);
    int bytes =
        HEADER_BYTES
            + switch (slot.kind()) {
              case CONFLICT -> throw new IllegalStateException("a conflict response is not signed");
              case TRANSFER, RECERTIFY, THAW, THAW_RECEIPT -> {
                vote.wrapAndApplyHeader(buffer, 0, header)
                    .requestId(slot.requestId)
                    .putOrderDigest(slot.digest, 0, Digest.BYTES);
                putLeaf(vote.vote(), rootSignature, leafIndex, tree);
                vote.putPath(path, 0, pathBytes);
                yield vote.encodedLength();
              }
              case WITHDRAWAL, WITHDRAWAL_RECERTIFY -> {
                withdrawalVote
                    .wrapAndApplyHeader(buffer, 0, header)
                    .requestId(slot.requestId)
                    .putOrderDigest(slot.digest, 0, Digest.BYTES);
                putLeaf(withdrawalVote.vote(), rootSignature, leafIndex, tree);
                withdrawalVote.putPath(path, 0, pathBytes);
                yield withdrawalVote.encodedLength();
              }
              case CONFIRMATION, WITHDRAWAL_CONFIRMATION, THAW_CONFIRMATION, SETTLEMENT -> {
                acknowledgement
                    .wrapAndApplyHeader(buffer, 0, header)
                    .requestId(slot.requestId)
                    .putOrderDigest(slot.digest, 0, Digest.BYTES);
                putLeaf(acknowledgement.acknowledgement(), rootSignature, leafIndex, tree);
                acknowledgement.putPath(path, 0, pathBytes);
                yield acknowledgement.encodedLength();
              }
              case ACCOUNT_INFO -> {
                info.wrapAndApplyHeader(buffer, 0, header).requestId(slot.requestId);
                putLeaf(info.seal(), rootSignature, leafIndex, tree);
                info.putPath(path, 0, pathBytes);
                info.putInfo(slot.message, 0, slot.messageBytes);
                yield info.encodedLength();
              }
            };
    Link link = slot.link();
    if (bytes > link.messageBytesMax()) {
      refusals.send(
          link, slot.requestId, slot.kind().templateId(), ErrorCode.MESSAGE_TOO_LARGE, bytes);
    } else {
      link.send(buffer, 0, bytes);
    }
  }

  private void putLeaf(
      SignedLeafEncoder leaf, byte[] rootSignature, int leafIndex, MerkleTree tree) {
    leaf.authority(authority)
        .leafIndex(leafIndex)
        .leafCount(tree.size())
        .putRootSignature(rootSignature, 0, rootSignature.length);
  }
}
