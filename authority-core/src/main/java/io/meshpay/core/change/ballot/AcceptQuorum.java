package io.meshpay.core.change.ballot;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The accepts of a quorum for one successor in one ballot. It also proves that honest members with
 * more than f voting power have validated and stored the successor's opening and state.
 */
public record AcceptQuorum(Ballot ballot, Successor successor, List<Accept> accepts) {
  /** The maximum length of the encoding. */
  public static final int BYTES_MAX = CommitteeLink.BYTES_MAX + 1024;

  /** Copies the accepts. */
  public AcceptQuorum {
    accepts = List.copyOf(accepts);
  }

  /** Checks that a quorum of distinct members signed. */
  public void verify(ChangeSignatures signatures) throws InvalidChangeException {
    Set<Integer> signers = new HashSet<>();
    for (Accept accept : accepts) {
      if (!signers.add(accept.authority()) || !accept.isGenuine(signatures, ballot, successor)) {
        throw new InvalidChangeException("an accept is forged, repeated or of another ballot");
      }
    }
    if (!VotingPower.isQuorum(signatures.committee(), signers::contains)) {
      throw new InvalidChangeException("the successor is not accepted by a quorum");
    }
  }

  public static AcceptQuorum read(FieldReader in) {
    return new AcceptQuorum(
        Ballot.read(in),
        Successor.read(in),
        in.list(Committee.AUTHORITIES_MAX, from -> new Accept(from.u8(), from.signature())));
  }

  public void write(FieldWriter out) {
    ballot.write(out);
    successor.write(out);
    out.list(accepts, (accept, to) -> to.u8(accept.authority()).fixed(accept.signature()));
  }

  public byte[] toBytes() {
    FieldWriter out = new FieldWriter();
    write(out);
    return out.toBytes();
  }
}
