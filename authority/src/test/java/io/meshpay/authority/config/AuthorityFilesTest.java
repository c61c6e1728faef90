package io.meshpay.authority.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuthorityFixture;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AuthorityFilesTest {
  private static final char[] PASSPHRASE = "correct horse".toCharArray();

  @TempDir Path temporary;
  private AuthorityFixture folder;

  @BeforeEach
  void write() throws IOException {
    folder = new AuthorityFixture(temporary);
  }

  @Test
  void readsConsistentFiles() throws OperatorException {
    AuthorityFiles files = AuthorityFiles.read(folder.config, null);
    assertEquals(folder.committee, files.committee());
    assertEquals(0, files.index());
    assertEquals(folder.authorityKey.publicKey(), files.key().publicKey());
  }

  @ParameterizedTest
  @ValueSource(strings = {"committee.json", "authority.key"})
  void reportsMissingFile(String name) throws IOException {
    Files.delete(temporary.resolve(name));
    assertRefused(name + " does not exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {"committee.json", "authority.key"})
  void reportsCorruptFile(String name) throws IOException {
    Files.writeString(temporary.resolve(name), "{\"epoch\": \"1\",");
    assertRefused("file " + temporary.resolve(name));
  }

  @Test
  void rejectsNameNotInCommittee() throws IOException {
    Path committee = folder.config.committee();
    Files.writeString(
        committee, Files.readString(committee).replace("\"authority-1\"", "\"authority-9\""));
    assertRefused("has no authority named authority-1; its members are authority-9");
  }

  @Test
  void namesKeyFileIfNeitherKeyNorNameIsInCommittee() throws IOException {
    Path committee = folder.config.committee();
    Files.writeString(
        committee, Files.readString(committee).replace("\"authority-1\"", "\"authority-9\""));
    folder.writeKey(KeyDocument.write(TestCommittee.key(9)));
    assertRefused("neither the key in " + folder.config.key() + " nor the name authority-1");
  }

  @Test
  void rejectsKeyOfAnotherMemberAndNamesTheSetting() throws IOException {
    TestCommittee two = TestCommittee.atPorts(7400, 7410).openedWith(folder.genesis);
    Files.writeString(folder.config.committee(), CommitteeJson.write(two.committee()));
    folder.writeKey(KeyDocument.write(two.memberKey(1)));
    assertRefused(
        "it holds the key of authority-2",
        "Set `key` in the configuration to the key file of authority-1");
  }

  @Test
  void rejectsKeyOfNonMember() throws IOException {
    folder.writeKey(KeyDocument.write(TestCommittee.key(9)));
    assertRefused(
        "authority.key does not belong to authority-1: it holds the key of a non-member",
        folder.config.committee() + " is corrupt");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-r-----", "rw----r--", "rw--w----", "rwx--x--x"})
  void rejectsAccessibleKeyFileAndSuggestsChmod(String permissions) throws IOException {
    AuthorityFixture.permit(folder.config.key(), permissions);
    assertRefused("run: chmod 600 " + folder.config.key());
  }

  /** That advice would lock other authorities and wallets out of the file. */
  @Test
  void doesNotSuggestChmodForFileThatIsNotKey() throws IOException {
    folder.writeKey(Files.readString(folder.config.committee()));
    AuthorityFixture.permit(folder.config.key(), "rw-r--r--");
    assertRefused(
        "key file "
            + folder.config.key()
            + ": the key document has a missing or invalid version: expected 1");
  }

  @Tag("system")
  @Test
  void decryptsKeyWithPassphrase() throws Exception {
    folder.writeKey(KeyDocument.write(folder.authorityKey, PASSPHRASE));
    assertEquals(
        folder.authorityKey.publicKey(),
        AuthorityFiles.read(folder.config, PASSPHRASE).key().publicKey());
    assertRefused(
        "is encrypted: provide its passphrase with --passphrase-file", "MESHPAY_PASSPHRASE");
    assertRefused(
        () -> AuthorityFiles.read(folder.config, "wrong".toCharArray()), "wrong passphrase");
  }

  @Test
  void prefersPassphraseFileOverEnvironment() throws Exception {
    Path file = Files.writeString(temporary.resolve("passphrase"), "correct horse\nmore\n");
    AuthorityFixture.permit(file, "rw-------");
    assertPassphrase("correct horse", KeyFile.passphrase(file, "other"));
    assertPassphrase("other", KeyFile.passphrase(null, "other"));
    assertNull(KeyFile.passphrase(null, null));
    Files.writeString(file, "\uFEFFcorrect horse\r\n", StandardCharsets.UTF_16LE);
    assertPassphrase("correct horse", KeyFile.passphrase(file, null));

    AuthorityFixture.permit(file, "rw-r--r--");
    assertRefused(() -> KeyFile.passphrase(file, null), "run: chmod 600 " + file);
    Files.writeString(file, "\n");
    AuthorityFixture.permit(file, "rw-------");
    assertRefused(() -> KeyFile.passphrase(file, null), "has an empty first line");
  }

  private static void assertPassphrase(String expected, char @Nullable [] actual) {
    assertArrayEquals(expected.toCharArray(), actual);
  }

  private void assertRefused(String... parts) {
    assertRefused(() -> AuthorityFiles.read(folder.config, null), parts);
  }

  private static void assertRefused(Executable reading, String... parts) {
    OperatorException thrown = assertThrows(OperatorException.class, reading);
    String message = String.valueOf(thrown.getMessage());
    assertTrue(thrown.isConfiguration(), message);
    for (String part : parts) {
      assertTrue(message.contains(part), message);
    }
    assertEquals(1, message.lines().count(), message);
  }
}
