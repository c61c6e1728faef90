package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.check.Findings;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.command.Finding;
import io.meshpay.command.Finding.Result;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the preflight check predicts the outcome of startup and modifies no file. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class AuthorityCheckTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(Files.createDirectory(temporary.resolve("one")));
  }

  private Findings check(AuthorityConfig config) throws Exception {
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    Findings findings = checkRunning(config);
    assertEquals(before, DirectoryContents.of(temporary));
    return findings;
  }

  /** Skips the file comparison, because a running authority changes its own files. */
  private static Findings checkRunning(AuthorityConfig config) throws Exception {
    Findings findings = new Findings();
    AuthorityCheck.run(config, null, () -> AuthorityFixture.NOW_MICROS, findings);
    return findings;
  }

  private static Finding finding(Findings findings, String check) {
    return findings.all().stream()
        .filter(each -> each.check().equals(check) && each.result() != Result.WARNING)
        .findFirst()
        .orElseThrow(() -> new AssertionError(check + " isn't in " + findings.all()));
  }

  /** Asserts that the check and the subsequent start fail for the same reason. */
  private void assertRefusedAlike(String check, AuthorityConfig config) throws Exception {
    Findings findings = check(config);
    assertFalse(findings.isStartPossible());
    Finding error = finding(findings, check);
    assertEquals(Result.ERROR, error.result(), error::text);
    OperatorException refusal =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(config));
    assertEquals(refusal.getMessage(), error.text());
  }

  private void voteOnce() throws Exception {
    Authority authority = folder.start();
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(TestCommittee.key(3).publicKey(), 1, 0)));
    }
    assertTrue(authority.stop());
  }

  @Test
  void passesBeforeFirstStart() throws Exception {
    Findings findings = check(folder.config);
    assertTrue(findings.isStartPossible(), () -> findings.all().toString());
    assertFalse(findings.isRunning());
    assertTrue(finding(findings, "data").text().contains("the first start will load genesis"));
    assertTrue(finding(findings, "endpoint").text().endsWith("reaches this machine"));
    assertTrue(folder.start().stop());
  }

  @Test
  void readsJournalToItsEnd() throws Exception {
    voteOnce();
    Findings findings = check(folder.config);
    assertTrue(findings.isStartPossible(), () -> findings.all().toString());
    assertTrue(finding(findings, "data").text().endsWith("valid up to position 2"));
    assertTrue(folder.start().stop());
  }

  @Test
  void doesNotDisturbRunningAuthority() throws Exception {
    Authority authority = folder.start();
    Findings findings = checkRunning(folder.config);
    assertTrue(findings.isStartPossible(), () -> findings.all().toString());
    assertTrue(findings.isRunning());
    assertTrue(finding(findings, "endpoint").text().endsWith("reaches this machine"));
    assertTrue(authority.stop());
    assertFalse(check(folder.config).isRunning());
  }

  @Test
  void failsWhenAnotherProcessHoldsDataDirectory() throws Exception {
    voteOnce();
    try (DataDirectory data = folder.openData()) {
      assertFalse(data.isNew());
      Finding error = finding(check(folder.config), "data");
      assertEquals(Result.ERROR, error.result());
      assertTrue(error.text().contains("is in use by process"), error::text);
    }
  }

  @Test
  void failsWhenPortsAreInUse() throws Exception {
    AuthorityFixture other =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("other")));
    Authority there = other.start();
    assertRefusedAlike("ports", folder.with(Mesh.on("127.0.0.1", there.meshPort())));
    assertRefusedAlike("ports", folder.with(new Http("127.0.0.1", there.httpPort())));
    assertTrue(there.stop());
  }

  @Test
  void failsForNonLocalAddress() throws Exception {
    AuthorityConfig config = folder.with(Mesh.on("192.0.2.1", 7400));
    assertRefusedAlike("secrets", config);

    Files.writeString(MeshKeyFile.beside(config.committee()), MeshKeys.generate().toText());
    assertRefusedAlike("ports", config);
  }

  @Test
  void warnsWhenAddressDiffersFromCommitteeEndpoint() throws Exception {
    Findings findings = check(folder.with(Mesh.on("127.0.0.1", 0)));
    assertTrue(findings.isStartPossible(), () -> findings.all().toString());
    assertTrue(
        findings.all().stream()
            .anyMatch(each -> each.check().equals("endpoint") && each.result() == Result.WARNING));
  }

  @Test
  void validatesFilesLikeStartup() throws Exception {
    folder.writeKey(KeyDocument.write(TestCommittee.key(99)));
    assertRefusedAlike("key", folder.config);
    folder.writeKey(KeyDocument.write(folder.authorityKey, "secret".toCharArray()));
    assertRefusedAlike("key", folder.config);
    folder.writeKey(KeyDocument.write(folder.authorityKey));
    AuthorityFixture.permit(folder.config.key(), "rw-r--r--");
    assertRefusedAlike("key", folder.config);
    AuthorityFixture.permit(folder.config.key(), "rw-------");
    Files.delete(folder.config.genesis());
    assertRefusedAlike("data", folder.config);
    Files.writeString(folder.config.committee(), "{");
    assertRefusedAlike("committee", folder.config);
  }

  @Test
  void rejectsMissingAndOutdatedData() throws Exception {
    voteOnce();
    Path data = folder.config.data();
    Path copy = Files.move(data, temporary.resolve("elsewhere"));
    assertRefusedAlike("data", folder.config);
    copy(copy, data);
    assertTrue(folder.start().stop());
    DirectoryContents.delete(data);
    copy(copy, data);
    assertRefusedAlike("data", folder.config);
  }

  @Test
  void rejectsCorruptJournal() throws Exception {
    voteOnce();
    Path journal = folder.config.data().resolve(DataDirectory.JOURNAL);
    Path segment;
    try (Stream<Path> files = Files.list(journal)) {
      segment = files.filter(file -> file.toString().endsWith("01.journal")).findFirst().get();
    }
    byte[] bytes = Files.readAllBytes(segment);
    bytes[4096 + 60] ^= 1;
    Files.write(segment, bytes);
    assertRefusedAlike("data", folder.config);
    Files.delete(segment);
    assertRefusedAlike("data", folder.config);
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.walk(from)) {
      files = found.toList();
    }
    for (Path file : files) {
      Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }
}
