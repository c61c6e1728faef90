package io.meshpay.system.walkthrough;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.system.harness.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/start/first-steps.md verbatim in a temporary directory. */
final class WalkthroughIT {
  private static final Pattern WALKTHROUGH =
      Pattern.compile("<!-- walkthrough -->(.*)<!-- /walkthrough -->", Pattern.DOTALL);
  private static final Pattern COMMANDS = Pattern.compile("```bash\n(.*?)```", Pattern.DOTALL);
  private static final int TIMEOUT_MINUTES = 5;

  @TempDir private Path folder;

  @BeforeAll
  static void prepare() {
    Launcher.prepare();
  }

  @Test
  void firstStepsWorkAsWritten() throws Exception {
    Files.createSymbolicLink(folder.resolve("meshpay"), Launcher.ROOT.resolve("meshpay"));
    String commands =
        commands(Files.readString(Launcher.ROOT.resolve("docs/start/first-steps.md")));
    // Whatever happens, no process is left behind.
    String script =
        "set -eu\ntrap 'kill -9 $(cat *.pid) 2>/dev/null || true' EXIT\n" + commands + "\nwait\n";
    Path output = folder.resolve("output");
    Process bash =
        new ProcessBuilder("bash", "-c", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean ended = bash.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    String said = Files.readString(output);
    if (!ended) {
      bash.destroy();
    }
    assertTrue(ended, () -> "not done after " + TIMEOUT_MINUTES + " minutes:\n" + said);
    assertTrue(said.contains("Paid 12.50 USD"), said);
    assertTrue(said.contains("Valid"), said);
    assertTrue(said.contains("Received 12.50 USD"), said);
    assertTrue(said.contains("is a complete backup of authority-1 up to position"), said);
    assertTrue(said.contains("Paid 1.00 USD"), said);
    assertTrue(said.contains("Credited 20.00 USD in 1 credit."), said);
    assertTrue(
        said.contains("USD: 20.00 issued, 0.00 refunded, 0.00 withdrawn, 20.00 in circulation"),
        said);
    assertTrue(said.contains("1  5.00 USD to DE02 1203 0000 0000 2020 51"), said);
    assertTrue(said.contains("128.50 USD"), said);
    assertTrue(said.contains("exit code 3"), said);
    assertTrue(said.toLowerCase(java.util.Locale.ROOT).contains("no quorum"), said);
    // The last command stops the remaining authorities gracefully.
    assertTrue(Files.readString(folder.resolve("authority-1.log")).contains("has stopped"), said);
    assertEquals(0, bash.exitValue(), said);
  }

  private static String commands(String document) throws IOException {
    Matcher walkthrough = WALKTHROUGH.matcher(document);
    if (!walkthrough.find()) {
      throw new IOException("docs/start/first-steps.md has no walkthrough");
    }
    StringBuilder commands = new StringBuilder();
    Matcher block = COMMANDS.matcher(walkthrough.group(1));
    while (block.find()) {
      commands.append(block.group(1)).append('\n');
    }
    return commands.toString();
  }
}
