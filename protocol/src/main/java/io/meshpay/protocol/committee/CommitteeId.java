package io.meshpay.protocol.committee;

import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Computes the committee id, a SHA-256 digest of the committee's definition. Endpoints are excluded
 * so that an authority can change its address.
 *
 * <p>The following fields are concatenated and hashed, with integers in little-endian order:
 *
 * <ol>
 *   <li>the tag "MeshPay committe", the epoch (i64) and the genesis digest (32 bytes);
 *   <li>the number of authorities (u16), then for each: name length (u8), name, key (32 bytes) and
 *       voting power (i64);
 *   <li>the number of gateways (u16), then for each: name length (u8), name and key (32 bytes);
 *   <li>the number of tokens (u16), then for each: id (u32), symbol length (u8), symbol and
 *       decimals (u8);
 *   <li>only if the committee {@linkplain Committee#requiresEpochs requires epochs}: the ids of the
 *       genesis committee and of the previous one (32 bytes each; zeros in the genesis committee),
 *       and the revoked gateways (u16, with bit i set for index i).
 * </ol>
 */
final class CommitteeId {
  private static final byte[] TAG = "MeshPay committe".getBytes(StandardCharsets.US_ASCII);
  private static final int NAME_BYTES_MAX = 32;
  private static final int FIXED_BYTES =
      TAG.length + Long.BYTES + 3 * Digest.BYTES + 4 * Short.BYTES;
  private static final int MEMBER_BYTES_MAX = 1 + NAME_BYTES_MAX + Digest.BYTES + Long.BYTES;

  private CommitteeId() {}

  static Digest compute(Committee committee) {
    int parts =
        committee.members().size() + committee.gateways().size() + committee.tokens().size();
    ByteBuffer bytes =
        ByteBuffer.allocate(FIXED_BYTES + parts * MEMBER_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);
    bytes.put(TAG).putLong(committee.epoch()).put(committee.genesisDigest().toBytes());
    bytes.putShort((short) committee.members().size());
    for (AuthorityMember member : committee.members()) {
      putText(bytes, member.name()).put(member.key().toBytes()).putLong(member.votingPower());
    }
    bytes.putShort((short) committee.gateways().size());
    for (GatewayMember gateway : committee.gateways()) {
      putText(bytes, gateway.name()).put(gateway.key().toBytes());
    }
    bytes.putShort((short) committee.tokens().size());
    for (Token token : committee.tokens()) {
      putText(bytes.putInt(token.id()), token.symbol()).put((byte) token.decimals());
    }
    if (committee.requiresEpochs()) {
      putLineage(bytes, committee);
    }
    return Digest.sha256(bytes.flip());
  }

  private static void putLineage(ByteBuffer bytes, Committee committee) {
    Committee previous = committee.lineage().previous();
    if (previous == null) {
      bytes.put(new byte[2 * Digest.BYTES]);
    } else {
      bytes.put(previous.genesisId().toBytes()).put(previous.id().toBytes());
    }
    bytes.putShort(
        (short) committee.retiredGateways().stream().mapToInt(index -> 1 << index).sum());
  }

  static ByteBuffer putText(ByteBuffer bytes, String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    return bytes.put((byte) encoded.length).put(encoded);
  }
}
