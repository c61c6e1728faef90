package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.value.Signature;

/** Signs this authority's heartbeats and verifies those of its peers. Not thread-safe. */
public final class HeartbeatAuthenticator {
  private static final Signature UNSIGNED = Signature.of(new byte[Signature.BYTES]);

  private final Committee committee;
  private final int self;
  private final Signer signer;
  private final SignatureVerifier verifier;
  private final SignatureBatch batch = new SignatureBatch(1);

  public HeartbeatAuthenticator(
      Committee committee, int self, Signer signer, SignatureVerifier verifier) {
    this.committee = committee;
    this.self = self;
    this.signer = signer;
    this.verifier = verifier;
  }

  Heartbeat sign(long counter, long timestampMicros, LocalState.StateSummary summary) {
    Heartbeat unsigned = of(counter, timestampMicros, summary, UNSIGNED);
    byte[] message = committee.signingContext().message(Domain.HEARTBEAT, unsigned.signedBody());
    return of(counter, timestampMicros, summary, signer.sign(message));
  }

  private Heartbeat of(
      long counter, long timestampMicros, LocalState.StateSummary summary, Signature signature) {
    return new Heartbeat(
        committee.epoch(),
        self,
        counter,
        timestampMicros,
        summary.position(),
        summary.digest(),
        signature);
  }

  /**
   * Returns whether the heartbeat was signed in this epoch by the committee member that it names.
   */
  public boolean isAuthentic(Heartbeat beat) {
    AuthorityMember sender = committee.member(beat.authority());
    if (sender == null || beat.epoch() != committee.epoch()) {
      return false;
    }
    batch.clear();
    var _ =
        batch.add(
            sender.key(),
            beat.signature(),
            committee.signingContext().prefix(Domain.HEARTBEAT),
            beat.signedBody());
    verifier.verify(batch);
    return batch.isValid(0);
  }
}
