package io.meshpay.core.change.opening;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.epoch.EpochState;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The fixed-length start of an {@link Opening}. Its SHA-256 is the next committee's {@code
 * genesisDigest}. It gives the hash and length of everything else, so a member that has only the
 * link can download the rest from untrusted peers in bounded space.
 *
 * @param previousId the id of the committee whose epoch ends
 * @param state the encoded {@link EpochState}
 * @param accountsHash that state's {@link EpochState#accountsHash}
 * @param body the encoded tree heads and carried orders
 */
public record OpeningHeader(Digest previousId, BlobId state, Digest accountsHash, BlobId body) {
  private static final byte[] MAGIC = "MeshPay opening1".getBytes(StandardCharsets.US_ASCII);

  /** The length of the encoding. */
  public static final int BYTES = MAGIC.length + 4 * Digest.BYTES + 2 * Integer.BYTES;

  /** Identifies the header of the opening from which a later committee starts. */
  public static BlobId idOf(Committee next) {
    return new BlobId(next.genesisDigest(), BYTES);
  }

  public static OpeningHeader parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "opening",
        in -> {
          FieldReader.require(
              Arrays.equals(in.raw(MAGIC.length), MAGIC), "its format is unknown to this version");
          return new OpeningHeader(in.digest(), BlobId.read(in), in.digest(), BlobId.read(in));
        });
  }

  public byte[] toBytes() {
    FieldWriter out = new FieldWriter().raw(MAGIC).fixed(previousId);
    state.write(out);
    body.write(out.fixed(accountsHash));
    return out.toBytes();
  }
}
