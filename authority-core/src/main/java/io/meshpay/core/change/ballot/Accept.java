package io.meshpay.core.change.ballot;

import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.Signature;

/** A member's first-phase vote for one successor in one ballot. */
public record Accept(int authority, Signature signature) {
  public static Accept sign(Signer member, Committee base, Ballot ballot, Successor successor) {
    return new Accept(
        base.indexOf(member.publicKey()),
        ChangeSignatures.sign(member, base, Domain.CHANGE_ACCEPT, body(ballot, successor)));
  }

  public boolean isGenuine(ChangeSignatures signatures, Ballot ballot, Successor successor) {
    return signatures.isSignedByMember(
        authority, signature, Domain.CHANGE_ACCEPT, body(ballot, successor));
  }

  private static FieldWriter body(Ballot ballot, Successor successor) {
    return ballot.encoded().fixed(successor.digest());
  }
}
