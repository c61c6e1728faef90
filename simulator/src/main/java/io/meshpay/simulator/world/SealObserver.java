package io.meshpay.simulator.world;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.message.Answer;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.simulator.invariant.EpochChecker;
import io.meshpay.simulator.invariant.Invariant;
import java.util.ArrayList;
import java.util.List;

/** Tells the checker of one epoch which reports and seals its honest members sign. */
final class SealObserver {
  @SuppressWarnings("ArrayRecordComponent") // Proposals are never compared.
  private record Proposal(Digest ballot, Digest nextId, byte[] sealMessage) {}

  private final Committee committee;
  private final EpochChecker checker;

  private final List<Proposal> proposals = new ArrayList<>();

  SealObserver(Committee committee, EpochChecker checker) {
    this.committee = committee;
    this.checker = checker;
  }

  /** Records that a coordinator asks for seals. */
  void onSealCommand(AcceptQuorum quorum) {
    try {
      Committee draft = quorum.successor().draft(committee);
      Digest ballot = quorum.ballot().digest();
      proposals.add(new Proposal(ballot, draft.id(), CommitteeLink.sealMessage(draft, ballot)));
    } catch (InvalidChangeException e) {
      throw Invariant.NO_EXCEPTION.violation("a coordinator asks to seal an invalid committee", e);
    }
  }

  void onReply(int authority, ChangeResponse response) {
    switch (ChangeMessages.answer(response)) {
      case Answer.Reported _ -> checker.reported(authority);
      case Answer.Signed(Signature signature) -> {
        PublicKey key = committee.members().get(authority).key();
        for (Proposal proposal : proposals) {
          if (checker.verifier().isValid(key, signature, proposal.sealMessage)) {
            checker.sealed(authority, proposal.ballot, proposal.nextId);
          }
        }
      }
      default -> {}
    }
  }
}
