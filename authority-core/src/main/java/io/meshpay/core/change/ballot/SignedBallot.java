package io.meshpay.core.change.ballot;

import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.Signature;

/**
 * A ballot with its coordinator's signature. A member shows it to prove its promise, so that a
 * Byzantine member cannot make a coordinator skip to the last possible attempt.
 */
public record SignedBallot(Ballot ballot, Signature signature) {
  /** Separates this document from command chunks, which the same key signs in the same domain. */
  private static final int TAG = 0;

  public static SignedBallot sign(Signer coordinator, Committee base, Ballot ballot) {
    return new SignedBallot(
        ballot, ChangeSignatures.sign(coordinator, base, Domain.CHANGE_COMMAND, body(ballot)));
  }

  /** Returns whether the coordinator key that the ballot names has signed it. */
  public boolean isGenuine(ChangeSignatures signatures) {
    return signatures.isSigned(
        ballot.plan().coordinator(), signature, Domain.CHANGE_COMMAND, body(ballot));
  }

  private static FieldWriter body(Ballot ballot) {
    return new FieldWriter().u8(TAG).raw(ballot.encoded().toBytes());
  }

  public static SignedBallot read(FieldReader in) {
    return new SignedBallot(Ballot.read(in), in.signature());
  }

  public void write(FieldWriter out) {
    ballot.write(out);
    out.fixed(signature);
  }
}
