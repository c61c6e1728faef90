package io.meshpay.load.corpus;

import io.meshpay.command.ProgressReporter;
import io.meshpay.protocol.value.PublicKey;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The key pairs of the accounts in a throwaway load test committee, indexed by account number. */
public final class TestAccountKeys {
  private final SeededKeys secrets;
  private final PublicKey[] accounts;

  private TestAccountKeys(SeededKeys secrets, PublicKey[] accounts) {
    this.secrets = secrets;
    this.accounts = accounts;
  }

  /** Derives the accounts' public keys in parallel. */
  public static TestAccountKeys of(SeededKeys secrets, int count, ProgressReporter progress) {
    PublicKey[] accounts = new PublicKey[count];
    AtomicInteger generated = new AtomicInteger();
    progress.start();
    IntStream.range(0, count)
        .parallel()
        .forEach(
            number -> {
              byte[] key = new byte[PublicKey.BYTES];
              Ed25519.generatePublicKey(secrets.account(number), 0, key, 0);
              accounts[number] = PublicKey.of(key);
              progress.update("account keys", generated.incrementAndGet(), count);
            });
    progress.clear();
    return new TestAccountKeys(secrets, accounts);
  }

  public int size() {
    return accounts.length;
  }

  public PublicKey account(int number) {
    return accounts[number];
  }

  byte[] secret(int number) {
    return secrets.account(number);
  }
}
