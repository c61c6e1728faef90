package io.meshpay.load.corpus;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.value.PublicKey;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.math.raw.Nat256;

/**
 * The key pairs of the accounts in a throwaway load test committee, indexed by account number. They
 * are packed into two arrays, so that the garbage collector has no objects to trace.
 */
public final class TestAccountKeys {
  private final byte[] publicKeys;
  private final int[] scalars;

  private TestAccountKeys(int count) {
    publicKeys = new byte[Math.multiplyExact(count, PublicKey.BYTES)];
    scalars = new int[count * OrderSigner.SCALAR_WORDS];
  }

  /** Derives the accounts' keys in parallel. */
  public static TestAccountKeys of(SeededKeys secrets, int count, Progress progress) {
    TestAccountKeys keys = new TestAccountKeys(count);
    AtomicInteger generated = new AtomicInteger();
    progress.start();
    IntStream.range(0, count)
        .parallel()
        .forEach(number -> {
          byte[] secret = secrets.account(number);
          Ed25519.generatePublicKey(secret, 0, keys.publicKeys, number * PublicKey.BYTES);
          Nat256.copy(
              OrderSigner.scalar(secret), 0, keys.scalars, number * OrderSigner.SCALAR_WORDS);
          progress.update("account keys", generated.incrementAndGet(), count);
        });
    progress.clear();
    return keys;
  }

  public int size() {
    return publicKeys.length / PublicKey.BYTES;
  }

  public PublicKey account(int number) {
    return PublicKey.read(new UnsafeBuffer(publicKeys), number * PublicKey.BYTES);
  }

  int shardOf(int number, ShardMap map) {
    return map.shardOf(new UnsafeBuffer(publicKeys), number * PublicKey.BYTES);
  }

  void copyPublicKey(int number, byte[] to, int offset) {
    System.arraycopy(publicKeys, number * PublicKey.BYTES, to, offset, PublicKey.BYTES);
  }

  /** Copies the account's {@link OrderSigner#scalar}. */
  void copyScalar(int number, int[] to) {
    Nat256.copy(scalars, number * OrderSigner.SCALAR_WORDS, to, 0);
  }
}
