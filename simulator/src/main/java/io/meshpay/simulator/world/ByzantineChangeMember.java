package io.meshpay.simulator.world;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.opening.PendingList;
import io.meshpay.core.change.opening.Report;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of a {@link ByzantineAuthority} during a change. Production code prepares each
 * answer, so that it is plausible; this class then withholds it, or alters it and signs it again.
 */
final class ByzantineChangeMember {
  private final Committee committee;
  private final Signer signer;
  private final SplittableRandom random;

  /** The orders that it has seen, and may claim to have voted for. */
  private final List<TransferOrder> orders;

  /** The blobs that its false reports name. */
  private final Map<Digest, byte[]> blobs = new HashMap<>();

  private final boolean isSilent;

  ByzantineChangeMember(
      Committee committee, Signer signer, List<TransferOrder> orders, SplittableRandom random) {
    this.committee = committee;
    this.signer = signer;
    this.orders = orders;
    this.random = random;
    isSilent = random.nextInt(5) == 0;
  }

  /**
   * Returns the answer to send, or null for none.
   *
   * @param storedBlobs reads the blobs that the production code serves
   */
  @Nullable Answer alter(Query query, Answer honest, Function<BlobId, byte[]> storedBlobs) {
    if (query instanceof Query.Blob asked && blobs.containsKey(asked.hash())) {
      byte[] blob = blobs.get(asked.hash());
      int from = Math.min(blob.length, asked.offset());
      int to = Math.min(blob.length, from + Answer.BlobChunk.DATA_BYTES);
      return new Answer.BlobChunk(Arrays.copyOfRange(blob, from, to));
    }
    if (isSilent && query instanceof CommandChunk) {
      return null;
    }
    if (honest instanceof Answer.Reported(Report report)) {
      return new Answer.Reported(falsify(report, storedBlobs));
    }
    if (random.nextInt(3) != 0) {
      return honest;
    }
    return switch (honest) {
      case Answer.BlobChunk chunk -> new Answer.BlobChunk(damage(chunk.data()));
      case Answer.Signed _ -> new Answer.Signed(signer.sign(new byte[] {0}));
      case Answer.Promised _ ->
          new Answer.Promised(random.nextBoolean() ? null : hold(new byte[] {1, 2, 3}));
      case MemberStatus status -> claimLaterEpoch(status);
      case Answer.Busy _ ->
          new Answer.Refused(Refusal.values()[random.nextInt(Refusal.values().length)], "no");
      default -> honest;
    };
  }

  private static MemberStatus claimLaterEpoch(MemberStatus status) {
    return new MemberStatus(
        status.phase(),
        status.epoch(),
        status.newestEpoch() + 1,
        status.key(),
        status.health(),
        status.approvedSerial(),
        status.approval(),
        status.promise(),
        status.mandate());
  }

  private Report falsify(Report honest, Function<BlobId, byte[]> storedBlobs) {
    BlobId state =
        random.nextInt(5) == 0 ? hold(damage(storedBlobs.apply(honest.state()))) : honest.state();
    Map<PublicKey, Order> claimed = new LinkedHashMap<>();
    for (int i = random.nextBoolean() ? 0 : random.nextInt(4); i > 0 && !orders.isEmpty(); i--) {
      // The newest orders are the likeliest to have the account's next sequence number.
      TransferOrder order =
          orders.get(orders.size() - 1 - random.nextInt(Math.min(orders.size(), 8)));
      claimed.put(
          order.payer(),
          random.nextInt(4) == 0 ? ByzantineAuthority.withOtherAmount(order) : order);
    }
    BlobId pending = hold(new PendingList(List.copyOf(claimed.values())).toBytes());
    return Report.sign(signer, committee, state, pending, honest.head());
  }

  private BlobId hold(byte[] blob) {
    BlobId id = BlobId.of(blob);
    blobs.put(id.hash(), blob);
    return id;
  }

  private byte[] damage(byte[] bytes) {
    if (bytes.length == 0 || random.nextInt(4) == 0) {
      return Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
    }
    byte[] damaged = bytes.clone();
    damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    return damaged;
  }
}
