package io.meshpay.web.relay;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.client.relay.ReadMessage.ChallengeRequest;
import io.meshpay.client.relay.ReadMessage.ChallengeResponse;
import io.meshpay.client.relay.ReadMessage.ProofRequest;
import io.meshpay.client.relay.ReadMessage.ProofResponse;
import io.meshpay.client.relay.ReadMessageCodec;
import io.meshpay.mesh.fair.FairQueue;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.value.Digest;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Issues challenges and verifies read proofs. Verification runs on the relay's event loop, so its
 * rate is limited, and the sources share that rate fairly. Not thread-safe.
 */
final class ReadProofs {
  static final int PROOFS_PER_SECOND = 1_000;
  static final int QUEUED_MAX = 1_024;

  private record Pending(Phone phone, int address, Digest challenge, ProofRequest proof) {}

  private final ReadPolicy policy;
  private final SigningContext context;
  private final PhoneTable phones;
  private final LongSupplier milliClock;
  private final RandomGenerator random;
  private final SignatureVerifier verifier = SignatureVerifiers.prompt(Thread::startVirtualThread);
  private final FairQueue<Pending> queue = new FairQueue<>(QUEUED_MAX, 0);
  private final TokenBucket rate;

  /**
   * Creates a verifier for all epochs.
   *
   * @param context of any epoch, because both signatures of a proof outlive epochs
   */
  ReadProofs(
      ReadPolicy policy,
      SigningContext context,
      PhoneTable phones,
      LongSupplier milliClock,
      RandomGenerator random) {
    this.policy = policy;
    this.context = context;
    this.phones = phones;
    this.milliClock = milliClock;
    this.random = random;
    long perTick = PROOFS_PER_SECOND * RelayRouter.TICK_MILLIS / 1_000;
    rate = new TokenBucket(PROOFS_PER_SECOND, perTick, milliClock.getAsLong());
  }

  /** Answers or queues a phone's message. Returns the reason for refusing it, or null. */
  @Nullable RelayRefusal admit(Phone phone, int address, ReadMessage message) {
    if (!policy.isOwnerOnly()) {
      return RelayRefusal.UNSUPPORTED;
    }
    return switch (message) {
      case ChallengeRequest request -> {
        send(phone, address, new ChallengeResponse(request.requestId(), challengeOf(phone)));
        yield null;
      }
      case ProofRequest proof -> admit(new Pending(phone, address, challengeOf(phone), proof));
      case ChallengeResponse _, ProofResponse _ -> RelayRefusal.UNSUPPORTED;
    };
  }

  private @Nullable RelayRefusal admit(Pending pending) {
    if (!policy.isOwnOrigin(pending.proof.origin())) {
      return RelayRefusal.FOREIGN_PROOF;
    }
    if (!queue.offer(pending.phone.sender, pending)) {
      return RelayRefusal.PROOFS;
    }
    verifyQueued();
    return null;
  }

  private Digest challengeOf(Phone phone) {
    if (phone.challenge == null) {
      byte[] bytes = new byte[Digest.BYTES];
      random.nextBytes(bytes);
      phone.challenge = Digest.of(bytes);
    }
    return phone.challenge;
  }

  /** Verifies as many queued proofs as the rate allows. */
  void verifyQueued() {
    while (queue.size() > 0 && rate.tryTake(milliClock.getAsLong())) {
      Pending next = queue.poll();
      if (next != null && !next.phone.isClosed) {
        verify(next);
      }
    }
  }

  private void verify(Pending pending) {
    ProofRequest proof = pending.proof;
    if (proof.isValid(verifier, context, pending.challenge)) {
      phones.addProven(pending.phone, proof.account());
      send(pending.phone, pending.address, new ProofResponse(proof.requestId()));
    } else {
      byte[] request = ReadMessageCodec.encode(proof);
      phones.refuse(pending.phone, pending.address, request, RelayRefusal.BAD_PROOF, 0);
    }
  }

  private void send(Phone phone, int address, ReadMessage message) {
    phones.send(phone, RelayFrame.of(address, ReadMessageCodec.encode(message)));
  }
}
