package io.meshpay.protocol.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class KeyDocumentTest {
  private static final SigningKey KEY =
      SigningKey.fromSeed(Rfc8032Vectors.ALL.getFirst().seedBytes());
  private static final SigningKey OTHER =
      SigningKey.fromSeed(Rfc8032Vectors.ALL.getLast().seedBytes());

  private static final char[] PASSPHRASE = "corréct horse 🐎".toCharArray();

  /** Created once, because Argon2id is deliberately slow. */
  private static final String ENCRYPTED = KeyDocument.write(KEY, PASSPHRASE);

  private static final String PLAIN = KeyDocument.write(KEY);

  @Test
  void unencryptedKeyRoundTrips() {
    assertFalse(KeyDocument.isEncrypted(PLAIN));
    assertEquals(KEY.publicKey(), KeyDocument.publicKey(PLAIN));
    assertIsTheKey(KeyDocument.read(PLAIN, null));
    assertIsTheKey(KeyDocument.read(PLAIN, PASSPHRASE));
    assertTrue(PLAIN.length() < 1000);
  }

  @Test
  void encryptedKeyIsReadableOnlyWithItsPassphrase() {
    assertTrue(KeyDocument.isEncrypted(ENCRYPTED));
    assertEquals(KEY.publicKey(), KeyDocument.publicKey(ENCRYPTED));
    assertIsTheKey(KeyDocument.read(ENCRYPTED, PASSPHRASE.clone()));
    assertRefused("wrong passphrase", ENCRYPTED, "correct horse".toCharArray());
    assertRefused("a passphrase is required", ENCRYPTED, null);
    assertRefused("a passphrase is required", ENCRYPTED, new char[0]);
    assertFalse(ENCRYPTED.contains("\"value\""));
  }

  /**
   * Existing keys may be encrypted with the passphrase file's byte-order mark as part of the
   * passphrase.
   */
  @Tag("system")
  @Test
  void aByteOrderMarkBeforeThePassphraseMakesNoDifference() {
    char[] marked = ("\uFEFF" + new String(PASSPHRASE)).toCharArray();
    assertIsTheKey(KeyDocument.read(ENCRYPTED, marked));
    assertIsTheKey(KeyDocument.read(KeyDocument.write(KEY, marked), PASSPHRASE));
  }

  @Test
  void readsDocumentWithByteOrderMarkAndCrlf() {
    assertIsTheKey(KeyDocument.read("\uFEFF" + PLAIN.replace("\n", "\r\n"), null));
  }

  @Test
  void newDocumentHasTheFullCosts() {
    assertTrue(ENCRYPTED.contains("\"memoryKibibytes\" : 65536,"), ENCRYPTED);
    assertTrue(ENCRYPTED.contains("\"iterations\" : 3,"), ENCRYPTED);
  }

  @Test
  void everyEncryptedDocumentHasItsOwnSalt() {
    String again = KeyDocument.write(KEY, PASSPHRASE);
    assertNotEquals(field(ENCRYPTED, "salt"), field(again, "salt"));
    assertNotEquals(field(ENCRYPTED, "encryptedKeyset"), field(again, "encryptedKeyset"));
  }

  /** Key files written by the first release must always remain readable. */
  @Test
  void readsGoldenDocuments() {
    String plain =
        """
        {
          "version" : 1,
          "publicKey" : "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a",
          "keyset" : {
            "primaryKeyId" : 3749163867,
            "key" : [ {
              "keyData" : {
                "typeUrl" : "type.googleapis.com/google.crypto.tink.Ed25519PrivateKey",
                "value" : "EiCdYbGd7/1aYLqESvSS7CzEREnFaXsyaRlwO6wDHK5/YBoiEiDXWpgBgrEKt9VL/tPJZAc6DuFy89qmIyWvAhpo9wdRGg==",
                "keyMaterialType" : "ASYMMETRIC_PRIVATE"
              },
              "status" : "ENABLED",
              "keyId" : 3749163867,
              "outputPrefixType" : "RAW"
            } ]
          }
        }\
        """;
    String encrypted =
        """
        {
          "version" : 1,
          "publicKey" : "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a",
          "kdf" : {
            "name" : "argon2id",
            "memoryKibibytes" : 65536,
            "iterations" : 3,
            "parallelism" : 1,
            "salt" : "479222ea5a39c76290ac882ad385ad12"
          },
          "encryptedKeyset" : {
            "encryptedKeyset" : "M2oDFpZ4e4lzNTscL3rwaQsEYj4MALuSEyDr2llL+ekCOyilRyb/ll8/EDcUO6zBCcBKt0xz1/OfeyIsex03fKcJoNPftLiJW60Rkbdzv4Gy1xRhOqe3FBodi2xIhMOlYJ1mVgA2Q2db6POFbbVCpbzQ9HYpt5j0YFdBuo3HtmP8JKc5AAHvsXYIvK2t+8nkTEitSpOyd96nOxTBVdZfRU8pT+rx4MBpYtp+pxkxKe3yyvca",
            "keysetInfo" : {
              "primaryKeyId" : 150713481,
              "keyInfo" : [ {
                "typeUrl" : "type.googleapis.com/google.crypto.tink.Ed25519PrivateKey",
                "status" : "ENABLED",
                "keyId" : 150713481,
                "outputPrefixType" : "RAW"
              } ]
            }
          }
        }\
        """;
    assertIsTheKey(KeyDocument.read(plain, null));
    assertIsTheKey(KeyDocument.read(encrypted, PASSPHRASE));
  }

  @Test
  void refusesAnEmptyPassphraseForANewDocument() {
    assertThrows(IllegalArgumentException.class, () -> KeyDocument.write(KEY, new char[0]));
  }

  @Test
  void rejectsKeyThatDoesNotMatchDeclaredPublicKey() {
    String own = KEY.publicKey().toHex();
    String other = OTHER.publicKey().toHex();
    assertRefused("but contains the private key of " + own, PLAIN.replace(own, other), null);
    assertRefused(
        "but contains the private key of " + own, ENCRYPTED.replace(own, other), PASSPHRASE);
  }

  @Test
  void rejectsMalformedDocuments() {
    assertRefused("not a JSON object", "", null);
    assertRefused("not JSON", "{", null);
    assertRefused("not JSON", "key", null);
    assertRefused("not JSON", PLAIN + "{}", null);
    assertRefused("not JSON", "[".repeat(10_000), null);
    assertRefused("not JSON", PLAIN.replace("\"keyset\"", "\"version\" : 1, \"keyset\""), null);
    assertRefused("not a JSON object", "[1]", null);
    assertRefused("not a JSON object", "null", null);
    assertRefused("invalid version: expected 1", "{}", null);
    assertRefused(
        "was made by a newer MeshPay", PLAIN.replace("\"version\" : 1", "\"version\" : 2"), null);
    assertRefused("publicKey", PLAIN.replace(KEY.publicKey().toHex(), "00"), null);
    assertRefused("publicKey", PLAIN.replace("publicKey", "key"), null);
    assertRefused("contains no valid keyset", PLAIN.replace("keyset", "other"), null);
    assertRefused("at most", " ".repeat(KeyDocument.CHARACTERS_MAX) + PLAIN, null);
  }

  @Test
  void refusesAKeyOfAnotherKind() {
    assertRefused("not a plain Ed25519 key", PLAIN.replace("\"RAW\"", "\"TINK\""), null);
    assertRefused("corrupt", PLAIN.replace("Ed25519PrivateKey", "EcdsaPrivateKey"), null);
    assertRefused("corrupt", PLAIN.replace("\"ENABLED\"", "\"DISABLED\""), null);
  }

  /** The limits are checked before any memory is allocated, so these calls return immediately. */
  @Test
  void rejectsKdfParametersOutsideLimits() {
    for (String value : new String[] {"0", "-1", "31", "262145", "67108864", "4294967296", "1e3"}) {
      assertRefused("memoryKibibytes", with("memoryKibibytes", value), PASSPHRASE);
    }
    for (String value : new String[] {"0", "17", "2147483647", "\"3\"", "null"}) {
      assertRefused("iterations", with("iterations", value), PASSPHRASE);
    }
    for (String value : new String[] {"0", "5", "16777215"}) {
      assertRefused("parallelism", with("parallelism", value), PASSPHRASE);
    }
    for (String value : new String[] {"\"\"", "\"00\"", "\"" + "00".repeat(65) + "\"", "7"}) {
      assertRefused("salt", with("salt", value), PASSPHRASE);
    }
    assertRefused("salt", with("salt", "\"" + "zz".repeat(16) + "\""), PASSPHRASE);
    assertRefused("expected argon2id", ENCRYPTED.replace("argon2id", "argon2i"), PASSPHRASE);
    assertRefused("expected argon2id", ENCRYPTED.replace("kdf", "other"), PASSPHRASE);
  }

  @Test
  void changedKdfParametersDeriveDifferentKey() {
    assertRefused("wrong passphrase", with("iterations", "1"), PASSPHRASE);
  }

  @Test
  void corruptionAnywhereYieldsKeyDocumentException() {
    Random random = Seed.random();
    // With low KDF costs decryption fails, but every other check still runs.
    String cheap =
        with("memoryKibibytes", "32").replace("\"iterations\" : 3", "\"iterations\" : 1");
    for (int round = 0; round < 2000; round++) {
      damaged(random, PLAIN, null);
      damaged(random, cheap, PASSPHRASE);
    }
  }

  private static void damaged(Random random, String text, char @Nullable [] passphrase) {
    StringBuilder damaged = new StringBuilder(text);
    int at = random.nextInt(text.length());
    switch (random.nextInt(3)) {
      case 0 -> damaged.setCharAt(at, (char) (' ' + random.nextInt(95)));
      case 1 -> damaged.delete(at, Math.min(text.length(), at + 1 + random.nextInt(20)));
      default -> damaged.setLength(at);
    }
    try {
      // Changes to white space, a key id or the case of a hex digit can be harmless.
      assertIsTheKey(KeyDocument.read(damaged.toString(), passphrase));
    } catch (KeyDocumentException refused) {
      assertFalse(String.valueOf(refused.getMessage()).isEmpty());
    }
  }

  private static String with(String name, String value) {
    String changed =
        ENCRYPTED.replaceFirst("\"" + name + "\" : [^,\\n]*", "\"" + name + "\" : " + value);
    assertNotEquals(ENCRYPTED, changed);
    return changed;
  }

  private static String field(String text, String name) {
    int start = text.indexOf("\"" + name + "\"");
    assertTrue(start >= 0);
    return text.substring(start, text.indexOf('\n', text.indexOf('"', start + name.length() + 4)));
  }

  private static void assertIsTheKey(SigningKey key) {
    byte[] message = {1, 2, 3};
    assertEquals(KEY.publicKey(), key.publicKey());
    assertEquals(KEY.sign(message), key.sign(message));
  }

  private static void assertRefused(String because, String text, char @Nullable [] passphrase) {
    KeyDocumentException refusal =
        assertThrows(KeyDocumentException.class, () -> KeyDocument.read(text, passphrase));
    String message = String.valueOf(refusal.getMessage());
    assertTrue(message.contains(because), message);
  }
}
