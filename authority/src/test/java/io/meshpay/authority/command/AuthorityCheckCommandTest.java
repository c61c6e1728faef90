package io.meshpay.authority.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.AuthorityFixture;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.crypto.KeyDocument;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Tests how {@code authority check} reports on a key and its passphrase. */
@Tag("system")
final class AuthorityCheckCommandTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private Path config;
  private Path passphrase;

  @BeforeEach
  void write() throws IOException {
    folder = new AuthorityFixture(temporary);
    folder.writeKey(KeyDocument.write(folder.authorityKey, "secret".toCharArray()));
    config =
        Files.writeString(temporary.resolve("authority.toml"), folder.config.toToml(temporary));
    passphrase = Files.writeString(temporary.resolve("passphrase"), "secret\n");
    AuthorityFixture.permit(passphrase, "rw-------");
  }

  private void assertTold(int exitCode, String check, String result, String text, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("check", "--json", "--config", config.toString()));
    arguments.addAll(List.of(more));
    StringWriter out = new StringWriter();
    CommandLine command = new CommandLine(new AuthorityCommand()).setOut(new PrintWriter(out));
    assertEquals(exitCode, command.execute(arguments.toArray(String[]::new)), out.toString());
    JsonNode checks = JsonTrees.parse(out.toString()).path("checks");
    List<String> found =
        checks
            .valueStream()
            .filter(each -> each.path("check").asString().equals(check))
            .map(each -> each.path("result").asString() + " " + each.path("message").asString())
            .toList();
    assertEquals(List.of(result + " " + text), found, out.toString());
  }

  private String[] withPassphrase() {
    return new String[] {"--passphrase-file", passphrase.toString()};
  }

  @Test
  void skipsKeyCheckWhenPassphraseFileIsRejected() throws Exception {
    AuthorityFixture.permit(passphrase, "rw-r--r--");
    assertTold(2, "key", "untried", "skipped until the passphrase check passes", withPassphrase());
    Path key = folder.config.key();
    Files.delete(key);
    assertTold(2, "key", "error", "key file " + key + " does not exist", withPassphrase());
  }

  @Test
  void encryptedKeyRequiresPassphrase() {
    assertTold(
        2,
        "key",
        "error",
        ("key file %s is encrypted: provide its passphrase with --passphrase-file or in"
                + " the environment variable MESHPAY_PASSPHRASE")
            .formatted(folder.config.key()));
  }

  @Test
  void acceptsKeyWithPassphrase() {
    assertTold(0, "key", "ok", folder.config.key() + " belongs to authority-1", withPassphrase());
  }
}
