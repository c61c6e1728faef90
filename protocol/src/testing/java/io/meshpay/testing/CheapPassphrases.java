package io.meshpay.testing;

import java.lang.reflect.Field;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Makes the test JVM encrypt new files with 1 MiB of Argon2 memory instead of 64 MiB, which takes a
 * second without the optimising compiler. Stored files keep their own costs. The tests of the
 * module {@code protocol} and all child processes encrypt with the real ones.
 */
public final class CheapPassphrases implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) throws ReflectiveOperationException {
    // The product deliberately has no setting or method that weakens a key file.
    Field memory =
        Class.forName("io.meshpay.protocol.crypto.PassphraseKdf")
            .getDeclaredField("newFileMemoryKibibytes");
    memory.setAccessible(true);
    memory.setInt(null, 1024);
  }
}
