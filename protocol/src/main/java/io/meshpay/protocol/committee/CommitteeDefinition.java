package io.meshpay.protocol.committee;

import static io.meshpay.protocol.committee.CommitteeId.putText;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The binary form of a committee that follows another, as a {@link CommitteeLink} contains it.
 * Unlike the committee id it includes endpoints, so that a node that serves a link cannot redirect
 * clients.
 *
 * <p>Integers are little-endian, and each text is its length (u8) followed by ASCII characters:
 *
 * <ol>
 *   <li>the digest of the opening (32 bytes);
 *   <li>the number of authorities (u16), then for each: name, key (32 bytes), voting power (i64)
 *       and endpoint;
 *   <li>the number of gateways (u16), then for each: name, key (32 bytes), revoked (u8, 0 or 1) and
 *       endpoint (empty if none);
 *   <li>the number of tokens (u16), then for each: id (u32), symbol and decimals (u8).
 * </ol>
 */
public final class CommitteeDefinition {
  private static final int NODE_BYTES_MAX =
      1 + 32 + PublicKey.BYTES + Long.BYTES + 1 + Endpoint.TEXT_BYTES_MAX;
  private static final int TOKEN_BYTES_MAX = Integer.BYTES + 1 + 12 + 1;

  /** The maximum length of a definition. */
  public static final int BYTES_MAX =
      Digest.BYTES
          + 3 * Short.BYTES
          + (Committee.AUTHORITIES_MAX + Committee.GATEWAYS_MAX) * NODE_BYTES_MAX
          + Committee.TOKENS_MAX * TOKEN_BYTES_MAX;

  private CommitteeDefinition() {}

  /** Returns the definition of a committee. */
  public static byte[] encode(Committee committee) {
    int parts =
        committee.members().size() + committee.gateways().size() + committee.tokens().size();
    ByteBuffer bytes =
        ByteBuffer.allocate((1 + parts) * NODE_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);
    bytes.put(committee.genesisDigest().toBytes()).putShort((short) committee.members().size());
    for (AuthorityMember member : committee.members()) {
      putText(bytes, member.name()).put(member.key().toBytes()).putLong(member.votingPower());
      putText(bytes, member.endpoint().toString());
    }
    bytes.putShort((short) committee.gateways().size());
    for (int index = 0; index < committee.gateways().size(); index++) {
      GatewayMember gateway = committee.gateways().get(index);
      putText(bytes, gateway.name())
          .put(gateway.key().toBytes())
          .put((byte) (committee.isRetired(index) ? 1 : 0));
      Endpoint endpoint = gateway.endpoint();
      putText(bytes, endpoint == null ? "" : endpoint.toString());
    }
    bytes.putShort((short) committee.tokens().size());
    for (Token token : committee.tokens()) {
      putText(bytes.putInt(token.id()), token.symbol()).put((byte) token.decimals());
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /**
   * Decodes untrusted bytes as a {@linkplain Committee#successor draft} that follows {@code
   * previous}.
   *
   * @throws InvalidCommitteeException if they are not the encoding of a valid successor
   */
  public static Committee decode(Committee previous, byte[] definition) {
    Committee.check(
        definition.length <= BYTES_MAX,
        "the committee definition is longer than " + BYTES_MAX + " bytes");
    Committee draft;
    try {
      draft = read(previous, ByteBuffer.wrap(definition).order(ByteOrder.LITTLE_ENDIAN));
    } catch (BufferUnderflowException e) {
      throw new InvalidCommitteeException("the committee definition is truncated", e);
    } catch (IllegalArgumentException e) {
      throw new InvalidCommitteeException(String.valueOf(e.getMessage()), e);
    }
    Committee.check(
        Arrays.equals(encode(draft), definition),
        "the committee definition is not canonically encoded");
    return draft;
  }

  private static Committee read(Committee previous, ByteBuffer bytes) {
    Digest opening = Digest.of(take(bytes, Digest.BYTES));
    List<AuthorityMember> members = new ArrayList<>();
    for (int left = bytes.getChar(); left > 0; left--) {
      String name = text(bytes);
      PublicKey key = PublicKey.of(take(bytes, PublicKey.BYTES));
      long votingPower = bytes.getLong();
      members.add(new AuthorityMember(name, key, Endpoint.parse(text(bytes)), votingPower));
    }
    List<GatewayMember> gateways = new ArrayList<>();
    Set<Integer> retired = new HashSet<>();
    for (int left = bytes.getChar(); left > 0; left--) {
      String name = text(bytes);
      PublicKey key = PublicKey.of(take(bytes, PublicKey.BYTES));
      if (bytes.get() != 0) {
        retired.add(gateways.size());
      }
      String endpoint = text(bytes);
      gateways.add(
          new GatewayMember(name, key, endpoint.isEmpty() ? null : Endpoint.parse(endpoint)));
    }
    List<Token> tokens = new ArrayList<>();
    for (int left = bytes.getChar(); left > 0; left--) {
      tokens.add(new Token(bytes.getInt(), text(bytes), bytes.get()));
    }
    return previous.successor(opening, members, gateways, retired, tokens);
  }

  private static String text(ByteBuffer bytes) {
    return new String(take(bytes, Byte.toUnsignedInt(bytes.get())), StandardCharsets.US_ASCII);
  }

  static byte[] take(ByteBuffer bytes, int length) {
    byte[] taken = new byte[length];
    bytes.get(taken);
    return taken;
  }
}
