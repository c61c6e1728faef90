package io.meshpay.mesh.security;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.Configuration;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeyStatus;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.prf.HkdfPrfKey;
import com.google.crypto.tink.prf.HkdfPrfParameters;
import com.google.crypto.tink.prf.Prf;
import com.google.crypto.tink.prf.PrfConfig2026;
import com.google.crypto.tink.prf.PrfSet;
import com.google.crypto.tink.util.SecretBytes;
import io.meshpay.protocol.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The pre-shared keys of a mesh: a primary key for sending, and further keys that are also
 * accepted. This allows key rotation without downtime: distribute the new key, make it primary
 * everywhere, and then remove the old key.
 *
 * <p>The text format is a Tink JSON keyset for HKDF with SHA-256. Encryption keys are derived from
 * it, because Tink has no AES-CCM.
 */
public final class MeshKeys {
  /** The maximum length of a key file, far above any valid one. */
  public static final int CHARACTERS_MAX = 64 * 1024;

  private static final Configuration TINK = PrfConfig2026.get();
  private static final int KEY_BYTES = 32;
  private static final byte[] SESSIONS = "MeshPay session".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] MULTICAST = "MeshPay to all".getBytes(StandardCharsets.US_ASCII);

  /** One mesh key, with the keys derived from it. */
  static final class Key {
    private final int id;
    private final byte[] forSessions;
    private final byte[] forMulticast;

    private Key(int id, Prf prf) throws GeneralSecurityException {
      this.id = id;
      forSessions = prf.compute(SESSIONS, KEY_BYTES);
      forMulticast = prf.compute(MULTICAST, FrameCipher.KEY_BYTES);
    }

    /** Returns the ID by which members refer to the key. */
    int id() {
      return id;
    }

    /** Returns the secret that is mixed into session keys. Callers must not modify it. */
    byte[] forSessions() {
      return forSessions;
    }

    /** Returns the key that encrypts multicast traffic. Callers must not modify it. */
    byte[] forMulticast() {
      return forMulticast;
    }
  }

  private final KeysetHandle keyset;
  private final Map<Integer, Key> keys = new HashMap<>();
  private final Key primary;

  private MeshKeys(KeysetHandle keyset) throws GeneralSecurityException {
    this.keyset = keyset;
    PrfSet derived = keyset.getPrimitive(TINK, PrfSet.class);
    for (Map.Entry<Integer, Prf> each : derived.getPrfs().entrySet()) {
      keys.put(each.getKey(), new Key(each.getKey(), each.getValue()));
    }
    Key primaryKey = keys.get(derived.getPrimaryId());
    if (primaryKey == null) {
      throw new GeneralSecurityException("the keyset has no primary key");
    }
    primary = primaryKey;
  }

  /** Generates the keyset of a new mesh. */
  public static MeshKeys generate() {
    return withNewKey(KeysetHandle.newBuilder(), true);
  }

  /** Returns the keyset of a 32-byte secret, for a test committee that is derived from a seed. */
  @AccessesPartialKey
  public static MeshKeys fromSecret(byte[] secret) {
    try {
      HkdfPrfKey key =
          HkdfPrfKey.builder()
              .setParameters(parameters())
              .setKeyBytes(SecretBytes.copyFrom(secret, InsecureSecretKeyAccess.get()))
              .build();
      return build(
          KeysetHandle.newBuilder()
              .addEntry(KeysetHandle.importKey(key).withFixedId(1).makePrimary()));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("a mesh key must have " + KEY_BYTES + " bytes", e);
    }
  }

  private static HkdfPrfParameters parameters() throws GeneralSecurityException {
    return HkdfPrfParameters.builder()
        .setKeySizeBytes(KEY_BYTES)
        .setHashType(HkdfPrfParameters.HashType.SHA256)
        .build();
  }

  private static MeshKeys withNewKey(KeysetHandle.Builder builder, boolean isPrimary) {
    try {
      KeysetHandle.Builder.Entry added =
          KeysetHandle.generateEntryFromParameters(parameters()).withRandomId();
      return new MeshKeys(
          builder.setConfiguration(TINK).addEntry(isPrimary ? added.makePrimary() : added).build());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot generate a mesh key with Tink on this machine", e);
    }
  }

  /**
   * Parses the output of {@link #toText}.
   *
   * @throws IllegalArgumentException if the text is not a mesh keyset
   */
  public static MeshKeys parse(String text) {
    if (text.length() > CHARACTERS_MAX) {
      throw new IllegalArgumentException("too large to be a mesh key file");
    }
    try {
      return new MeshKeys(
          TinkJsonProtoKeysetFormat.parseKeyset(
              SavedText.withoutMark(text), TINK, InsecureSecretKeyAccess.get()));
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new IllegalArgumentException("not a valid mesh key file", e);
    }
  }

  /**
   * Returns the contents of the key file. They are secret: anyone who has them is a member of the
   * mesh.
   */
  public String toText() {
    try {
      return TinkJsonProtoKeysetFormat.serializeKeyset(keyset, TINK, InsecureSecretKeyAccess.get())
          + "\n";
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot serialize the mesh keys", e);
    }
  }

  /** Returns a copy with a new key that is accepted but not yet primary. */
  public MeshKeys withNext() {
    return withNewKey(KeysetHandle.newBuilder(keyset), false);
  }

  /** Returns a copy in which the newest key is primary. */
  public MeshKeys withNewestAsPrimary() {
    KeysetHandle.Builder builder = KeysetHandle.newBuilder(keyset);
    builder.getAt(builder.size() - 1).makePrimary();
    return build(builder);
  }

  /** Returns a copy with only the primary key. */
  public MeshKeys withOnlyPrimary() {
    KeysetHandle.Builder builder = KeysetHandle.newBuilder(keyset);
    for (int i = builder.size() - 1; i >= 0; i--) {
      if (!builder.getAt(i).isPrimary()) {
        builder = builder.deleteAt(i);
      }
    }
    return build(builder);
  }

  private static MeshKeys build(KeysetHandle.Builder builder) {
    try {
      return new MeshKeys(builder.setConfiguration(TINK).build());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot rebuild the mesh keyset", e);
    }
  }

  /** Returns the key IDs for display, oldest first. */
  public List<String> ids() {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < keyset.size(); i++) {
      if (keyset.getAt(i).getStatus() == KeyStatus.ENABLED) {
        ids.add("%08x".formatted(keyset.getAt(i).getId()));
      }
    }
    return ids;
  }

  /** Returns the ID of the primary key. */
  public String primaryId() {
    return "%08x".formatted(primary.id());
  }

  Key primary() {
    return primary;
  }

  /** Returns the key with this ID, or null if it is unknown or has been removed. */
  @Nullable Key find(int id) {
    return keys.get(id);
  }
}
