package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("slow")
final class MeshPayCommandTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "demo",
        "committee",
        "committee create",
        "authority",
        "authority run",
        "authority backup",
        "wallet",
        "wallet create",
        "wallet address",
        "wallet balance",
        "wallet pay",
        "wallet resume",
        "wallet receive",
        "wallet verify",
        "wallet history",
        "wallet takings",
        "audit",
        "audit verify",
        "audit export",
        "audit prove",
        "audit verify-proof",
        "bench",
        "bench compare",
        "bench corpus",
        "bench duet",
        "bench scaling",
        "bench merge",
        "bench report",
        "bench restarts",
        "bench serve",
        "monitor",
        "completion"
      })
  void everyCommandHasHelp(String command) {
    CommandRun run = CommandRun.of((command + " --help").strip().split(" "));
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().startsWith("Usage: meshpay " + command), run.out());
    assertTrue(run.out().contains("--help"), run.out());
  }

  @Test
  void versionNamesTheBuildJavaAndTheSystem() {
    CommandRun run = CommandRun.of("--version");
    assertEquals(0, run.exitCode());
    assertTrue(
        run.out().matches("(?s)MeshPay \\d+\\.\\d+.*Java 25.*" + osName() + ".*"), run.out());
    assertFalse(run.out().contains("${"), run.out());
  }

  @Test
  void failsWhenOutputCannotBeWritten() {
    StringWriter err = new StringWriter();
    OutputStream full =
        new OutputStream() {
          @Override
          public void write(int one) throws IOException {
            throw new IOException("no space left on device");
          }
        };
    CommandLine meshpay = MeshPayCommand.commandLine();
    meshpay.setOut(new PrintWriter(full, true, StandardCharsets.UTF_8));
    meshpay.setErr(new PrintWriter(err, true));
    assertEquals(1, MeshPayCommand.run(meshpay, "--version"));
    assertTrue(err.toString().contains("cannot write to standard output"), err.toString());
  }

  private static String osName() {
    return System.getProperty("os.name");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no-such-command",
        "--no-such-option",
        "committee",
        "committee create",
        "committee create --dir /nowhere/x --authorities many",
        "authority",
        "authority run",
        "authority backup",
        "wallet",
        "wallet pay",
        "audit",
        "audit verify",
        "audit export",
        "audit prove",
        "audit verify-proof",
        "bench --target moon",
        "bench --committee /nowhere/committee.json",
        "bench compare",
        "bench report",
        "demo --duration soon",
        "demo --duration 0",
        "demo --duration 1 --json /nowhere/result.json",
        "demo too much",
        "demo --port 8080",
        "demo --web --port 65536",
        "demo --menu site.toml --currency CHF",
        "docs --port 65536"
      })
  void usageErrorExitsWithTwoAndPointsToHelp(String command) {
    CommandRun run = CommandRun.of(command.split(" "));
    assertEquals(2, run.exitCode(), run.out() + run.err());
    assertTrue(run.err().startsWith("meshpay: "), run.err());
    assertFalse(run.err().contains("Error:"), run.err());
    assertTrue(run.err().contains("--help"), run.err());
    assertEquals("", run.out());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "wallet address --json",
        "wallet history --json --wallet a --committee b --limit many",
        "wallet balance --json --no-such-option",
        "wallet no-such-command --json",
        "wallet --json",
        "committee create --json",
        "audit verify --json"
      })
  void usageErrorIsJsonWithJsonFlag(String command) {
    CommandRun run = CommandRun.of(command.split(" "));
    assertEquals(2, run.exitCode(), run.out() + run.err());
    assertTrue(run.err().startsWith("meshpay: "), run.err());
    assertTrue(
        run.out().startsWith("{\"status\":\"error\",\"code\":\"USAGE\",\"message\":\""), run.out());
    assertEquals(1, run.out().lines().count(), run.out());
  }

  @Test
  void jsonFileOptionDoesNotMakeErrorsJson() {
    CommandRun run = CommandRun.of("bench", "--wallets", "/nowhere", "--json", "-");
    assertEquals(2, run.exitCode());
    assertEquals("", run.out());
  }

  @Test
  void missingCommandIsUsageError() {
    assertEquals(2, CommandRun.of().exitCode());
  }

  @Test
  void suggestsSimilarCommand() {
    CommandRun run = CommandRun.of("demos");
    assertTrue(run.err().contains("meshpay demo"), run.err());
  }

  @Test
  void printsStackTraceOnlyInDebugMode(@TempDir Path folder) throws IOException {
    Path file = Files.createFile(folder.resolve("taken"));
    CommandRun plain = CommandRun.of("committee", "create", "--dir", file.toString());
    assertEquals(2, plain.exitCode());
    assertEquals("meshpay: already exists: " + file, plain.err().strip());

    CommandRun debug = CommandRun.of("committee", "create", "--debug", "--dir", file.toString());
    assertEquals(2, debug.exitCode());
    assertTrue(debug.err().contains("\tat io.meshpay.committee.command."), debug.err());
  }

  @Test
  void completionScriptWorksInBash(@TempDir Path folder) throws Exception {
    CommandRun run = CommandRun.of("completion");
    assertEquals(0, run.exitCode());
    Path script = Files.writeString(folder.resolve("completion"), run.out());
    assertEquals("wallet", completed(script, "meshpay", "wal"));
    assertEquals("committee authority", completed(script, "meshpay", "bench", "--target", ""));
    assertEquals("lanes-512 lanes-256", completed(script, "meshpay", "bench", "--verifier", "l"));
    assertEquals("commit", completed(script, "meshpay", "bench", "--journal-sync", "c"));
  }

  /**
   * Returns bash's completions for the last word. compopt is stubbed because it works only during a
   * real completion.
   */
  private static String completed(Path script, String... words)
      throws IOException, InterruptedException {
    String check =
        "compopt() { :; } && source %s && complete -p meshpay > /dev/null && COMP_WORDS=(%s) COMP_CWORD=%d"
                .formatted(script, "'" + String.join("' '", words) + "'", words.length - 1)
            + " && _complete_meshpay && echo \"${COMPREPLY[@]}\"";
    Process bash = new ProcessBuilder("bash", "-c", check).redirectErrorStream(true).start();
    String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, bash.waitFor(), said);
    return said.strip();
  }
}
