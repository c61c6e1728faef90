package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The exit code and output of a {@code meshpay} command run in the test's own process. */
public record CommandRun(int exitCode, String out, String err) {
  public static CommandRun of(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine meshpay = MeshPayCommand.commandLine(arguments);
    meshpay.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    int exitCode = meshpay.execute(arguments);
    return new CommandRun(exitCode, out.toString(), err.toString());
  }

  /** Runs a command with {@code --json}, asserts its exit code, and returns its output. */
  public static JsonNode runJson(int exitCode, String... command) {
    CommandRun run =
        of(Stream.concat(Stream.of(command), Stream.of("--json")).toArray(String[]::new));
    assertEquals(
        exitCode, run.exitCode(), String.join(" ", command) + ": " + run.err() + run.out());
    return JsonMapper.shared().readTree(run.out());
  }
}
