package io.meshpay.web.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.Finding;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.web.config.WebConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of {@code web check} about privacy until it has none left. */
final class PrivacyCheckTest {
  @TempDir private Path folder;

  private Finding check(String settings) throws Exception {
    String toml = "name = 'a'\ncommittee = 'committee.json'\n" + settings;
    return WebCheck.privacy(WebConfig.read(Files.writeString(folder.resolve("web.toml"), toml)));
  }

  private static void assertWarns(String advice, Finding finding) {
    assertEquals(Finding.Result.WARNING, finding.result());
    assertTrue(finding.text().contains(advice), finding.text());
  }

  @Test
  void warnsUntilReadsArePrivateAndTheMeshHasAKey() throws Exception {
    assertWarns("add a mesh key", check(""));
    Files.writeString(folder.resolve(MeshKeyFile.NAME), MeshKeys.generate().toText());
    assertEquals(Finding.Result.OK, check("").result());
    assertWarns("every phone can read", check("privacy.reads = 'public'"));
  }
}
