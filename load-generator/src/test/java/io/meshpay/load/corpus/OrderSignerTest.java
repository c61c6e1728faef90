package io.meshpay.load.corpus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.Random;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

final class OrderSignerTest {
  private static final int ACCOUNTS = 5;

  /** About one signature in 16 has a scalar whose most significant byte is zero. */
  private static final int SIGNATURES = 300;

  @Test
  void signaturesVerifyWithAnIndependentLibrary() {
    long seed = Seed.printed();
    Random random = new Random(seed);
    TestAccountKeys accounts =
        TestAccountKeys.of(new SeededKeys(seed), ACCOUNTS, TestCorpus.SILENT);
    OrderSigner signer = new OrderSigner(accounts);
    int offset = 3;
    byte[] signature = new byte[offset + Ed25519.SIGNATURE_SIZE];
    for (int i = 0; i < SIGNATURES; i++) {
      byte[] message = new byte[random.nextInt(200)];
      random.nextBytes(message);
      random.nextBytes(signature);
      signer.sign(i % ACCOUNTS, message, signature, offset);
      byte[] key = accounts.account(i % ACCOUNTS).toBytes();
      assertTrue(
          Ed25519.verify(signature, offset, key, 0, message, 0, message.length),
          "seed " + seed + ", signature " + i);
    }
  }
}
