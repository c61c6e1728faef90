package io.meshpay.core.change.ballot;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeDefinition;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.value.Digest;

/** The encoded definition of a next committee, including its opening's digest and its endpoints. */
public final class Successor {
  private final byte[] definition;
  private final Digest digest;

  private Successor(byte[] definition) {
    this.definition = definition;
    digest = BlobId.sha256(definition);
  }

  public static Successor of(Committee draft) {
    return new Successor(CommitteeDefinition.encode(draft));
  }

  public Digest digest() {
    return digest;
  }

  /** Decodes the unsealed committee. */
  public Committee draft(Committee base) throws InvalidChangeException {
    try {
      return CommitteeDefinition.decode(base, definition);
    } catch (InvalidCommitteeException e) {
      throw new InvalidChangeException("the next committee is invalid: " + e.getMessage());
    }
  }

  public static Successor read(FieldReader in) {
    return new Successor(in.bytes());
  }

  public void write(FieldWriter out) {
    out.bytes(definition);
  }
}
