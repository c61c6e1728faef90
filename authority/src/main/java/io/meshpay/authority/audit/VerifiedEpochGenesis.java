package io.meshpay.authority.audit;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.order.Order;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The opening and state in a later epoch's directory, checked against that epoch's committee. */
record VerifiedEpochGenesis(Opening opening, EpochState state) {
  /**
   * Reads both files.
   *
   * @throws ViolationException if they are not what the previous committee has sealed
   */
  static VerifiedEpochGenesis read(Path folder, Committee committee) throws IOException {
    Opening opening;
    try {
      opening = Opening.parse(Files.readAllBytes(folder.resolve(EpochDirectories.OPENING)));
    } catch (InvalidChangeException e) {
      throw damaged(committee, EpochDirectories.OPENING, e.getMessage());
    }
    if (!opening.digest().equals(committee.genesisDigest())) {
      throw damaged(committee, EpochDirectories.OPENING, "its digest is not the sealed one");
    }
    byte[] state = Files.readAllBytes(folder.resolve(EpochDirectories.STATE));
    if (!BlobId.of(state).equals(opening.header().state())) {
      throw damaged(committee, EpochDirectories.STATE, "its hash is not the one in the opening");
    }
    return new VerifiedEpochGenesis(opening, EpochState.parse(state));
  }

  private static ViolationException damaged(Committee committee, String file, String reason) {
    String what = reason + ". Copy the file from another member of epoch " + committee.epoch();
    return new ViolationException(
        new Violation(Violation.Code.DAMAGED, 0, file, 0, what).inEpoch(committee));
  }

  /** Returns why an honest quorum cannot have sealed this opening, or null if it can have. */
  @Nullable String defect(Committee previous) {
    if (!opening.previousId().equals(previous.id())
        || !opening.header().accountsHash().equals(state.accountsHash())) {
      return "the opening does not match the previous committee or its own state";
    }
    if (!VotingPower.isQuorum(
        previous, index -> opening.heads().stream().anyMatch(head -> head.authority() == index))) {
      return "the opening is not based on the reports of a quorum";
    }
    if (!Set.copyOf(opening.carried()).containsAll(state.carried())) {
      return "the opening drops an order that an earlier opening carried";
    }
    CertificateCheck check = new CertificateCheck(previous, SignatureVerifiers.best());
    for (Order order : opening.carried()) {
      if (!state.canCarry(order, previous, AccountKeys::isAcceptable)
          || !check.checkOrder(order).isValid()) {
        return "the opening carries order %s, which is forged or cannot be paid"
            .formatted(order.digest().toHex());
      }
    }
    return null;
  }

  /** Returns whether an order of the previous epoch is executed in the state. */
  boolean includes(Order order) {
    return order.sequenceNumber() < state.nextSequenceNumber(order.payer());
  }
}
