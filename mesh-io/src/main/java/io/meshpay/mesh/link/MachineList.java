package io.meshpay.mesh.link;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of a cluster's machines in one epoch, which the cluster signs. A link has no room
 * for them, because released clients refuse any additional field. See "Learning the machines" in
 * {@code docs/spec/clusters.md}.
 *
 * @param authority the cluster's index in the committee
 */
public record MachineList(Digest committeeId, int authority, List<Endpoint> machines) {
  /** The epoch of the LINK_REQUEST that asks for the list. Older nodes have no such link. */
  public static final long REQUEST_EPOCH = Long.MAX_VALUE - 1;

  /** Not in {@link Domain}, where a new constant would break released programs' switches. */
  private static final String TAG = "MeshPay machines";

  private static final Logger LOG = LoggerFactory.getLogger(MachineList.class);

  /** Returns the signed list of an authority's machines, or no bytes if it has none. */
  public static byte[] sign(Committee committee, int authority, Signer key) {
    byte[] text =
        committee.machines(authority).stream()
            .map(Endpoint::toString)
            .collect(Collectors.joining(" "))
            .getBytes(StandardCharsets.US_ASCII);
    return text.length == 0
        ? text
        : ByteBuffer.allocate(Signature.BYTES + text.length)
            .put(key.sign(message(committee, text)).toBytes())
            .put(text)
            .array();
  }

  /** Returns the requested chunk of a result of {@link #sign}. */
  public static LinkResponse respond(byte[] signed, long epoch, LinkRequest request) {
    int from = Math.min(request.offset(), signed.length);
    int to = Math.min(signed.length, from + LinkResponse.CHUNK_BYTES_MAX);
    return new LinkResponse(
        request.requestId(), epoch, signed.length, from, Arrays.copyOfRange(signed, from, to));
  }

  /** Returns the list in untrusted bytes, or null unless the authority signed it in this epoch. */
  static @Nullable MachineList verify(
      Committee committee, int authority, byte[] signed, SignatureVerifier verifier) {
    if (signed.length <= Signature.BYTES) {
      return null;
    }
    byte[] text = Arrays.copyOfRange(signed, Signature.BYTES, signed.length);
    if (!verifier.isValid(
        committee.members().get(authority).key(),
        Signature.of(Arrays.copyOf(signed, Signature.BYTES)),
        message(committee, text))) {
      return null;
    }
    try {
      List<Endpoint> machines =
          Stream.of(new String(text, StandardCharsets.US_ASCII).split(" ", -1))
              .map(Endpoint::parse)
              .toList();
      return new MachineList(
          committee.id(),
          authority,
          committee.withMachines(authority, machines).machines(authority));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns the bytes to sign. Like a heartbeat's, they name the current committee. */
  static byte[] message(Committee committee, byte[] text) {
    byte[] message =
        committee.signingContext().message(Domain.HEARTBEAT, Digest.newSha256().digest(text));
    System.arraycopy(TAG.getBytes(StandardCharsets.US_ASCII), 0, message, 0, Domain.TAG_BYTES);
    return message;
  }

  /**
   * Returns a copy of the committee with this list. A copy of another epoch is returned unchanged.
   * So is one that reaches the cluster only at addresses of its own, for example through NAT. A
   * floating address is the cluster's own, although it is in no list.
   */
  public Committee applyTo(Committee local) {
    if (!local.id().equals(committeeId)) {
      return local;
    }
    AuthorityMember member = local.members().get(authority);
    List<Endpoint> known = local.machines(authority);
    boolean isSameNetwork =
        machines.contains(member.endpoint())
            || !Collections.disjoint(known, machines)
            || member.endpoint().equals(local.originalEndpoint(member.key()));
    return isSameNetwork ? local.withMachines(authority, machines) : local;
  }

  /**
   * Updates a committee file. A failure is harmless, because each start asks for the list again.
   */
  public void saveTo(Path file) {
    try {
      CommitteeUpdater.edit(file, this::applyTo);
    } catch (IOException | InvalidCommitteeException e) {
      LOG.debug("cannot store a cluster's machines in {}", file, e);
    }
  }
}
