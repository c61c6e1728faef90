package io.meshpay.protocol.crypto;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.Provider;
import org.jspecify.annotations.Nullable;

/**
 * Loads the Amazon Corretto Crypto Provider (ACCP), the fastest Ed25519 library. It has native code
 * only for Linux, and offers Ed25519 keys only with the system property that {@code
 * .mvn/meshpay.jvmargs} sets.
 */
final class Accp {
  private Accp() {}

  /** Returns the provider, or null if it cannot sign and verify in this process. */
  static @Nullable Provider providerOrNull() {
    return obstacle() == null ? Loaded.withEd25519Keys() : null;
  }

  /** Returns why the native library does not load, or null if it does. */
  static @Nullable String obstacle() {
    try {
      Throwable failure = AmazonCorrettoCryptoProvider.INSTANCE.getLoadingError();
      return failure == null ? null : NativeLoadErrors.explain("accp", failure);
    } catch (LinkageError notHere) {
      return NativeLoadErrors.explain("accp", notHere);
    }
  }

  /**
   * A separate class, because verifying this code loads ACCP's class (JVMS, section 4.10.1.2), and
   * a program may have excluded its jar.
   */
  private static final class Loaded {
    static @Nullable Provider withEd25519Keys() {
      Provider accp = AmazonCorrettoCryptoProvider.INSTANCE;
      return accp.getService("KeyFactory", "Ed25519") == null ? null : accp;
    }
  }
}
