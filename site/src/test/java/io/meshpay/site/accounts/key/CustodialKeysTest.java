package io.meshpay.site.accounts.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

public final class CustodialKeysTest {
  private static final String SECRET =
      "meshpay-site-secret:1:000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n";

  public static final CustodialKeys KEYS = CustodialKeys.parse(SECRET);

  /** Existing sites lose their money if this changes. The seeds are from Python's hmac module. */
  @Test
  void derivationIsStable() {
    assertEquals(
        ofSeed("0a67eb71e4ad98d7788dc3d0ab6ac0860683078652a92f36a6d6e229013f6a53"),
        KEYS.stallAccount("coffee"));
    assertEquals(
        ofSeed("5f3c869f2083cc6d59573068b1fb095b13dc0287938a7db6338b8a0e435a70dd"),
        KEYS.feeAccount());
    assertEquals("6b43e8f699a268a9315a68e7bfd9e3b4", KEYS.fingerprint());
  }

  @Test
  void aReadKeyIsGrantedByTheStallAndCannotSpend() {
    TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
    String text = KEYS.readKey(committee.committee(), "coffee");
    PublicKey readKey = ofSeed(text.substring(0, 64));
    assertNotEquals(KEYS.stallAccount("coffee"), readKey);
    assertTrue(
        SignatureVerifiers.ready()
            .isValid(
                KEYS.stallAccount("coffee"),
                Signature.fromHex(text.substring(64)),
                committee.context().message(Domain.READ_GRANT, readKey.toBytes())));
  }

  @Test
  void refusesATruncatedOrNewerSecret() {
    for (int length = 0; length < SECRET.strip().length(); length++) {
      String truncated = SECRET.substring(0, length);
      assertThrows(IllegalArgumentException.class, () -> CustodialKeys.parse(truncated));
    }
    assertThrows(
        IllegalArgumentException.class, () -> CustodialKeys.parse(SECRET.replace(":1:", ":2:")));
  }

  private static PublicKey ofSeed(String hex) {
    return SigningKey.fromSeed(HexFormat.of().parseHex(hex)).publicKey();
  }
}
