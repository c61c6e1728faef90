package io.meshpay.protocol.crypto;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Factory for {@link SignatureVerifier} implementations, which accept the same signatures and
 * differ only in speed. On one Zen 5 core, a signature takes about 30 µs with ACCP, 40 µs with Tink
 * over Conscrypt, 110 µs with Tink's pure Java code, and 380 µs with the JDK.
 */
public final class SignatureVerifiers {
  private SignatureVerifiers() {}

  /** Returns the fastest verifier that loads on this machine: ACCP if available, otherwise Tink. */
  public static SignatureVerifier best() {
    SignatureVerifier accp = accpOrNull();
    return accp != null ? accp : new TinkVerifier();
  }

  /** Returns a slow pure Java verifier that needs no loading time. Use it for a few signatures. */
  public static SignatureVerifier ready() {
    return new TinkVerifier(TinkEd25519::javaVerifier);
  }

  /**
   * Returns a verifier that needs no loading time and switches to {@link #best()} under sustained
   * use.
   *
   * @param background runs a task on another thread; loading the library takes up to a second
   */
  public static SignatureVerifier prompt(Consumer<Runnable> background) {
    return new LazyNativeVerifier(background);
  }

  /**
   * Returns an operator-facing explanation of why ACCP, the fastest verifier, is unavailable, or
   * null if it is available.
   */
  public static @Nullable String obstacle() {
    return Accp.obstacle();
  }

  /**
   * Returns the verifier with the given name.
   *
   * @param name {@code accp}, {@code tink} or {@code jdk}
   * @throws IllegalArgumentException if the name is unknown or the verifier is unavailable on this
   *     machine
   */
  public static SignatureVerifier byName(String name) {
    SignatureVerifier verifier =
        switch (name) {
          case "accp" -> accpOrNull();
          case "tink" -> new TinkVerifier();
          case "jdk" -> verifierOrNull("jdk", Security.getProvider("SunEC"));
          default ->
              throw new IllegalArgumentException(
                  "unknown signature verifier '" + name + "': expected accp, tink or jdk");
        };
    if (verifier == null) {
      throw new IllegalArgumentException(
          "the signature verifier '" + name + "' cannot be loaded on this machine");
    }
    return verifier;
  }

  private static @Nullable SignatureVerifier accpOrNull() {
    return verifierOrNull("accp", Accp.providerOrNull());
  }

  private static @Nullable SignatureVerifier verifierOrNull(
      String name, @Nullable Provider provider) {
    try {
      return provider != null ? new ProviderVerifier(name, provider) : null;
    } catch (GeneralSecurityException notHere) {
      return null;
    }
  }
}
