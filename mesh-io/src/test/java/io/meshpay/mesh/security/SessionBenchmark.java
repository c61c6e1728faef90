package io.meshpay.mesh.security;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.testing.TestCommittee;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the CPU cost of encryption. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class SessionBenchmark {
  private static final int FRAME_BYTES = 300;

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final SecureRandom random = new SecureRandom();
  private final MeshSecurity client =
      new MeshSecurity(
          committee.committee(), null, SignatureVerifiers.ready(), random, System::nanoTime);
  private final RotatingPrekeys node =
      new RotatingPrekeys(
          committee.committee(), 0, committee.memberKey(0), random, System::nanoTime);
  private final SignedPrekey key =
      Objects.requireNonNull(
          client.readKey(0, Buffers.of(node.signed()), 0, SignedPrekey.NO_CHALLENGE));
  private final byte[] frame = new byte[FRAME_BYTES];
  private SessionCipher ofClient = begin();
  private SessionCipher ofNode = answer(seal());

  private SessionCipher begin() {
    return Objects.requireNonNull(client.newClientSession(key));
  }

  private byte[] seal() {
    return Envelopes.seal(ofClient, frame);
  }

  private SessionCipher answer(byte[] hello) {
    byte[] own = new byte[SessionCipher.X25519_BYTES];
    System.arraycopy(hello, EnvelopeType.FIELDS_OFFSET + 2 * Integer.BYTES, own, 0, own.length);
    return Objects.requireNonNull(Objects.requireNonNull(node.find(key.id())).agree(own, null));
  }

  /** Encrypts a 300-byte frame on one side and decrypts it on the other. */
  @Benchmark
  public Object frame() {
    try (EnvelopeBuffer sealed = EnvelopeBuffer.borrow();
        EnvelopeBuffer opened = EnvelopeBuffer.borrow()) {
      var _ = ofClient.encrypt(Buffers.of(frame), 0, frame.length, sealed);
      return ofNode.decrypt(EnvelopeType.HELLO, sealed.contents(), 0, sealed.length(), opened);
    }
  }

  /** Sets up both sides of a new session. */
  @Benchmark
  public Object session() {
    ofClient = begin();
    ofNode = answer(seal());
    return ofNode;
  }
}
