package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Verifies the quorums that justify a vote: a certificate of an earlier epoch, or the
 * acknowledgements of a thaw.
 *
 * <p>Each committee and domain has its own small batcher, created on first use, so that a signature
 * that is valid for one never counts for another. The signatures are batch-verified like those of a
 * confirmation. A flood of such requests therefore costs no more than as many confirmations, and
 * cannot evict the cached signatures of payments.
 */
public final class QuorumProofVerifier {
  /** Sizes the batch and the caches of each batcher. */
  private static final int SLOTS = 64;

  private record Source(long epoch, Domain domain) {}

  private record Checks(CertificatePrechecker certificates, SignatureBatcher signatures) {}

  private final Committee committee;
  private final SignatureVerifier verifier;
  private final PipelineCounters counters;

  /** At most one entry for each committee of the chain, and one for acknowledgements. */
  private final Map<Source, Checks> checks = new HashMap<>();

  /** The batchers that may hold unverified signatures. */
  private final List<SignatureBatcher> used = new ArrayList<>();

  public QuorumProofVerifier(
      Committee committee, SignatureVerifier verifier, PipelineCounters counters) {
    this.committee = committee;
    this.verifier = verifier;
    this.counters = counters;
  }

  /** Checks the certificate of a RECERTIFY_REQUEST with the committee of its own epoch. */
  void examineRecertification(Slot slot) {
    Committee signers = committee.chain().of(CertificatePrechecker.epochOf(slot));
    if (signers == null) {
      slot.refuse(ErrorCode.WRONG_EPOCH, committee.epoch());
      return;
    }
    Checks votes = checksOf(signers, Domain.VOTE_ROOT);
    if (slot.kind() == RequestKind.WITHDRAWAL_RECERTIFY) {
      votes.certificates().examineWithdrawal(slot, votes.signatures());
    } else {
      votes.certificates().examine(slot, votes.signatures());
    }
  }

  /** Checks the acknowledgements of a THAW_RECEIPT_REQUEST, which must be of the current epoch. */
  void examineThawReceipt(Slot slot) {
    Checks acknowledgements = checksOf(committee, Domain.ACKNOWLEDGEMENT_ROOT);
    acknowledgements.certificates().examineThawReceipt(slot, acknowledgements.signatures());
  }

  /** Returns the checks for a committee and domain, with room for one more request. */
  private Checks checksOf(Committee signers, Domain domain) {
    Checks found =
        checks.computeIfAbsent(
            new Source(signers.epoch(), domain),
            _ ->
                new Checks(
                    new CertificatePrechecker(signers),
                    new SignatureBatcher(signers, domain, verifier, counters, SLOTS)));
    SignatureBatcher signatures = found.signatures();
    signatures.makeRoomForMessage();
    if (!used.contains(signatures)) {
      used.add(signatures);
    }
    return found;
  }

  /** Verifies the collected signatures and rejects the requests that depend on an invalid one. */
  void verifyPending() {
    while (!used.isEmpty()) {
      used.removeLast().verifyPending();
    }
  }
}
