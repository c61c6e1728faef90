package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.GROUP_DIMENSION_BYTES;
import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.AccountInfoEncoder;
import io.meshpay.protocol.sbe.AccountInfoEncoder.BalancesEncoder;
import io.meshpay.protocol.sbe.AccountInfoResponseEncoder;
import io.meshpay.protocol.sbe.ChangeRequestEncoder;
import io.meshpay.protocol.sbe.ConfirmationRequestEncoder;
import io.meshpay.protocol.sbe.ConflictResponseEncoder;
import io.meshpay.protocol.sbe.GossipEncoder;
import io.meshpay.protocol.sbe.GossipEncoder.ItemsEncoder;
import io.meshpay.protocol.sbe.HistoryResponseEncoder;
import io.meshpay.protocol.sbe.ThawCertificateEncoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestEncoder;
import io.meshpay.protocol.sbe.TransferResponseEncoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateEncoder;
import io.meshpay.protocol.value.Digest;
import java.util.stream.IntStream;

/**
 * The maximum message sizes for a committee, in bytes, used to size buffers and to limit frame
 * lengths.
 *
 * @param pathBytesMax the longest Merkle path
 * @param certificateBytesMax the longest certificate, with a vote from every authority
 * @param requestBytesMax the longest request that an authority serves
 * @param responseBytesMax the longest response with at most one certificate
 * @param messageBytesMax the longest message of any type with at most one certificate or proof
 */
public record MessageLimits(
    int pathBytesMax,
    int certificateBytesMax,
    int requestBytesMax,
    int responseBytesMax,
    int messageBytesMax) {
  /** The longest CHANGE_REQUEST or CHANGE_RESPONSE; a LINK_RESPONSE is shorter. */
  private static final int CHANGE_BYTES_MAX =
      HEADER_BYTES
          + ChangeRequestEncoder.BLOCK_LENGTH
          + VAR_DATA_LENGTH_BYTES
          + ChangeRequest.PAYLOAD_BYTES_MAX;

  private static final int CONFLICT_BYTES_MAX =
      HEADER_BYTES
          + ConflictResponseEncoder.BLOCK_LENGTH
          + GROUP_DIMENSION_BYTES
          + ConflictResponse.ORDERS_MAX * (1 + VAR_DATA_LENGTH_BYTES + WithdrawalOrder.BYTES)
          + VAR_DATA_LENGTH_BYTES
          + ThawOrder.BYTES;

  /** Returns the limits for the longest Merkle paths that the protocol allows. */
  public static MessageLimits of(Committee committee) {
    return of(committee, MerkleTree.LEAVES_MAX);
  }

  /**
   * Returns the limits if no authority signs batches of more than {@code leavesMax} leaves,
   * 1..{@link MerkleTree#LEAVES_MAX}.
   */
  public static MessageLimits of(Committee committee, int leavesMax) {
    // The first leaf of a tree has the longest path.
    int path = MerklePath.nodes(0, leavesMax) * Digest.BYTES;
    int leafPath = VAR_DATA_LENGTH_BYTES + path;
    int block =
        committee.requiresEpochs()
            ? ThawCertificateEncoder.BLOCK_LENGTH
            : WithdrawalCertificateEncoder.BLOCK_LENGTH;
    // History and re-certification carry certificates of earlier, possibly larger committees.
    int members =
        committee.chain().committees().stream()
            .mapToInt(each -> each.members().size())
            .max()
            .orElseThrow();
    int certificate =
        HEADER_BYTES + block + GROUP_DIMENSION_BYTES + members * (SignedLeaf.BYTES + leafPath);
    int certificateData = VAR_DATA_LENGTH_BYTES + certificate;
    int requestBlock =
        committee.requiresEpochs()
            ? ThawReceiptRequestEncoder.BLOCK_LENGTH
            : ConfirmationRequestEncoder.BLOCK_LENGTH;
    int request = max(HEADER_BYTES + requestBlock + certificateData, CHANGE_BYTES_MAX);
    int vote = HEADER_BYTES + TransferResponseEncoder.BLOCK_LENGTH + leafPath;
    // A SYNC_RESPONSE is the same, minus the certificate's position.
    int history =
        HEADER_BYTES
            + HistoryResponseEncoder.BLOCK_LENGTH
            + GROUP_DIMENSION_BYTES
            + HistoryResponseEncoder.CertificatesEncoder.sbeBlockLength()
            + certificateData;
    int response =
        max(
            vote,
            history,
            accountInfo(committee, leafPath),
            CHANGE_BYTES_MAX,
            committee.requiresEpochs() ? CONFLICT_BYTES_MAX : 0);
    int equivocation = VAR_DATA_LENGTH_BYTES + 2 * (1 + WithdrawalOrder.BYTES);
    int gossip =
        HEADER_BYTES
            + GossipEncoder.BLOCK_LENGTH
            + GROUP_DIMENSION_BYTES
            + ItemsEncoder.sbeBlockLength()
            + Math.max(certificateData, equivocation);
    return new MessageLimits(path, certificate, request, response, max(request, response, gossip));
  }

  private static int accountInfo(Committee committee, int leafPath) {
    int document =
        HEADER_BYTES
            + AccountInfoEncoder.BLOCK_LENGTH
            + GROUP_DIMENSION_BYTES
            + committee.tokens().size() * BalancesEncoder.sbeBlockLength()
            + VAR_DATA_LENGTH_BYTES
            + WithdrawalOrder.BYTES;
    return HEADER_BYTES
        + AccountInfoResponseEncoder.BLOCK_LENGTH
        + leafPath
        + VAR_DATA_LENGTH_BYTES
        + document;
  }

  private static int max(int... lengths) {
    return IntStream.of(lengths).max().orElseThrow();
  }
}
