package io.meshpay.client.relay;

import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** A message between a client and a web node. {@link ReadMessageCodec} encodes and decodes it. */
public sealed interface ReadMessage {
  /** The detail of an ERROR that stands in for an answer which only an account's owner may see. */
  long WITHHELD = Long.MIN_VALUE;

  long requestId();

  /** CHALLENGE_REQUEST: asks for the random challenge of this WebSocket. */
  record ChallengeRequest(long requestId) implements ReadMessage {}

  /** CHALLENGE_RESPONSE: the challenge, which stays the same until the WebSocket closes. */
  record ChallengeResponse(long requestId, Digest challenge) implements ReadMessage {}

  /**
   * PROOF_REQUEST: proves that the sender holds a read key of an account.
   *
   * @param grant the account's signature of the read key
   * @param signature the read key's signature of the challenge, the account and the origin
   * @param origin the web node that the client believes it has connected to
   */
  record ProofRequest(
      long requestId,
      PublicKey account,
      PublicKey readKey,
      Signature grant,
      Signature signature,
      String origin)
      implements ReadMessage {
    static final Pattern ORIGIN = Pattern.compile("[!-~]{1,300}");

    /** Rejects an origin that cannot be encoded. */
    public ProofRequest {
      if (!ORIGIN.matcher(origin).matches()) {
        throw new IllegalArgumentException(
            "invalid origin: expected 1 to 300 printable ASCII characters");
      }
    }

    /** Creates the proof of an account's owner, whose key serves as its own read key. */
    public static ProofRequest sign(
        long requestId, Signer owner, SigningContext context, Digest challenge, String origin) {
      PublicKey account = owner.publicKey();
      return new ProofRequest(
          requestId,
          account,
          account,
          owner.sign(context.message(Domain.READ_GRANT, account.toBytes())),
          owner.sign(signedMessage(context, challenge, account, origin)),
          origin);
    }

    /** Verifies both signatures. The caller must also check that the origin is its own. */
    public boolean isValid(SignatureVerifier verifier, SigningContext context, Digest challenge) {
      return verifier.isValid(
              readKey, signature, signedMessage(context, challenge, account, origin))
          && verifier.isValid(
              account, grant, context.message(Domain.READ_GRANT, readKey.toBytes()));
    }

    private static byte[] signedMessage(
        SigningContext context, Digest challenge, PublicKey account, String origin) {
      return context.message(
          Domain.READ_PROOF,
          ByteBuffer.allocate(Digest.BYTES + PublicKey.BYTES + origin.length())
              .put(challenge.toBytes())
              .put(account.toBytes())
              .put(origin.getBytes(StandardCharsets.US_ASCII))
              .array());
    }
  }

  /** PROOF_RESPONSE: the web node now serves the account on this WebSocket. */
  record ProofResponse(long requestId) implements ReadMessage {}
}
