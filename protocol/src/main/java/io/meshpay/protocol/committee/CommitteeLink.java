package io.meshpay.protocol.committee;

import static io.meshpay.protocol.committee.CommitteeDefinition.take;

import io.meshpay.protocol.committee.InvalidLinkException.Reason;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The next committee, with the seals of a quorum of the previous one. An instance is well formed,
 * but only {@link CommitteeChain#extend} verifies it, so links may come from anybody.
 *
 * <p>Layout, little-endian: the new epoch i64, the previous committee's id 32, ballot 32, length of
 * the {@link CommitteeDefinition} u16, the definition, number of seals u16, and for each seal, in
 * ascending order of authority: authority u16, signature 64.
 */
public final class CommitteeLink {
  private static final int FIXED_BYTES = Long.BYTES + 2 * Digest.BYTES + 2 * Short.BYTES;
  private static final int SEAL_BYTES = Short.BYTES + Signature.BYTES;

  /** The maximum length of a link. */
  public static final int BYTES_MAX =
      FIXED_BYTES + CommitteeDefinition.BYTES_MAX + Committee.AUTHORITIES_MAX * SEAL_BYTES;

  /**
   * An authority's signature of a {@link #sealMessage}.
   *
   * @param authority its index in the previous committee
   */
  public record Seal(int authority, Signature signature) {}

  private final long epoch;
  private final Digest previousId;
  private final Digest ballot;
  private final byte[] definition;
  private final List<Seal> seals;

  private CommitteeLink(
      long epoch, Digest previousId, Digest ballot, byte[] definition, List<Seal> seals) {
    this.epoch = epoch;
    this.previousId = previousId;
    this.ballot = ballot;
    this.definition = definition;
    this.seals = List.copyOf(seals);
  }

  /**
   * Assembles a link.
   *
   * @param draft a result of {@link Committee#successor}
   * @param ballot identifies the round of the change in which all the seals were signed
   * @param seals in any order
   */
  public static CommitteeLink of(Committee draft, Digest ballot, Collection<Seal> seals) {
    return new CommitteeLink(
        draft.epoch(),
        previous(draft).id(),
        ballot,
        CommitteeDefinition.encode(draft),
        seals.stream().sorted(Comparator.comparingInt(Seal::authority)).toList());
  }

  /**
   * Returns the complete message that an authority signs to seal a draft: the previous committee's
   * prefix for {@link Domain#COMMITTEE_SEAL}, the ballot, and the SHA-256 of the definition.
   */
  public static byte[] sealMessage(Committee draft, Digest ballot) {
    return sealMessage(previous(draft), ballot, CommitteeDefinition.encode(draft));
  }

  private static byte[] sealMessage(Committee previous, Digest ballot, byte[] definition) {
    ByteBuffer body = ByteBuffer.allocate(2 * Digest.BYTES);
    body.put(ballot.toBytes()).put(Digest.sha256(ByteBuffer.wrap(definition)).toBytes());
    return previous.signingContext().message(Domain.COMMITTEE_SEAL, body.array());
  }

  private static Committee previous(Committee draft) {
    return Objects.requireNonNull(draft.lineage().previous(), "a genesis committee has no link");
  }

  /**
   * Decodes untrusted bytes.
   *
   * @throws InvalidLinkException with the reason MALFORMED
   */
  public static CommitteeLink parse(byte[] encoded) throws InvalidLinkException {
    if (encoded.length > BYTES_MAX) {
      throw new InvalidLinkException(
          Reason.MALFORMED, "the link is longer than " + BYTES_MAX + " bytes");
    }
    ByteBuffer bytes = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
    try {
      long epoch = bytes.getLong();
      Digest previousId = Digest.of(take(bytes, Digest.BYTES));
      Digest ballot = Digest.of(take(bytes, Digest.BYTES));
      byte[] definition = take(bytes, bytes.getChar());
      List<Seal> seals = new ArrayList<>();
      for (int left = bytes.getChar(); left > 0; left--) {
        seals.add(new Seal(bytes.getChar(), Signature.of(take(bytes, Signature.BYTES))));
      }
      if (bytes.hasRemaining()) {
        throw new InvalidLinkException(Reason.MALFORMED, "the link has bytes after its last seal");
      }
      return new CommitteeLink(epoch, previousId, ballot, definition, seals);
    } catch (BufferUnderflowException truncated) {
      throw new InvalidLinkException(Reason.MALFORMED, "the link is truncated");
    }
  }

  /** Returns the epoch that this link starts. */
  public long epoch() {
    return epoch;
  }

  /** Returns the ballot in which the seals were signed. */
  public Digest ballot() {
    return ballot;
  }

  /** Returns the encoded length in bytes. */
  public int encodedLength() {
    return FIXED_BYTES + definition.length + seals.size() * SEAL_BYTES;
  }

  /** Returns the encoded link. */
  public byte[] toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate(encodedLength()).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putLong(epoch).put(previousId.toBytes()).put(ballot.toBytes());
    bytes.putShort((short) definition.length).put(definition).putShort((short) seals.size());
    for (Seal seal : seals) {
      bytes.putShort((short) seal.authority()).put(seal.signature().toBytes());
    }
    return bytes.array();
  }

  /**
   * Verifies the link against the committee of the epoch before it, and returns the new committee.
   */
  Committee verify(Committee previous, SignatureVerifier verifier) throws InvalidLinkException {
    if (!previous.id().equals(previousId)) {
      throw refusal(
          Reason.OTHER_LEDGER, "it follows committee " + previousId + ", not " + previous.id());
    }
    checkQuorum(previous);
    byte[] message = sealMessage(previous, ballot, definition);
    for (Seal seal : seals) {
      AuthorityMember member = previous.members().get(seal.authority());
      if (!verifier.isValid(member.key(), seal.signature(), message)) {
        throw refusal(Reason.FORGED, "the seal of " + member.name() + " does not verify");
      }
    }
    try {
      return EndpointMerge.carryOver(
          previous, CommitteeDefinition.decode(previous, definition).sealedBy(this));
    } catch (InvalidCommitteeException e) {
      throw refusal(Reason.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  private void checkQuorum(Committee previous) throws InvalidLinkException {
    long power = 0;
    int before = -1;
    for (Seal seal : seals) {
      AuthorityMember member = previous.member(seal.authority());
      if (member == null || seal.authority() <= before) {
        throw refusal(Reason.FORGED, "it has a seal from an unknown or repeated authority");
      }
      before = seal.authority();
      power += member.votingPower();
    }
    if (power < previous.quorum()) {
      throw refusal(
          Reason.FORGED,
          "its seals have voting power " + power + ", but a quorum is " + previous.quorum());
    }
  }

  InvalidLinkException refusal(Reason reason, String why) {
    return new InvalidLinkException(reason, "the link to epoch " + epoch + " is refused: " + why);
  }
}
