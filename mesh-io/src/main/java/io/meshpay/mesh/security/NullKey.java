package io.meshpay.mesh.security;

import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.prf.PrfConfig2026;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/**
 * The entry of a keyset that stands for having no mesh key. It makes a committee's first key an
 * ordinary rotation: nodes accept the new key, then send with it, and then drop the null key.
 *
 * <p>Its ID is 0, which clients without a key send and Tink never generates. Its bytes are unused.
 */
public final class NullKey {
  static final int ID = 0;

  /** Its entry in {@link MeshKeys#ids}. */
  public static final String ID_TEXT = "00000000";

  private NullKey() {}

  /** Returns the keyset that is equivalent to having no key file. */
  public static MeshKeys keyset() {
    var tink = PrfConfig2026.get();
    var access = InsecureSecretKeyAccess.get();
    try {
      var unused =
          TinkJsonProtoKeysetFormat.parseKeyset(MeshKeys.generate().toText(), tink, access);
      KeysetHandle keyset =
          KeysetHandle.newBuilder()
              .setConfiguration(tink)
              .addEntry(
                  KeysetHandle.importKey(unused.getPrimary().getKey())
                      .withFixedId(ID)
                      .makePrimary())
              .build();
      return MeshKeys.parse(TinkJsonProtoKeysetFormat.serializeKeyset(keyset, tink, access));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot generate a mesh key with Tink on this machine", e);
    }
  }

  /** Returns whether a node with these keys serves clients that have none. */
  public static boolean isAcceptedBy(@Nullable MeshKeys keys) {
    return keys == null || keys.find(ID) != null;
  }

  /** Returns the key to send with, or null to send without one. */
  static MeshKeys.@Nullable Key primaryOf(@Nullable MeshKeys keys) {
    return keys == null || keys.primary().id() == ID ? null : keys.primary();
  }
}
