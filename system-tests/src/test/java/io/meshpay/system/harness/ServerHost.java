package io.meshpay.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.MeshPayCommand;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the commands and servers of the browser tests in one JVM, because starting a JVM for each
 * would take most of their time. Its client is {@code browser/server-host.ts}, which starts it from
 * this source file, so it uses no other test class.
 *
 * <p>Each line of standard input is a JSON request. <code>{"id", "words"}</code> runs a command on
 * its own thread, and <code>{"id"}</code> stops that command as SIGTERM would. When a command ends,
 * <code>{"id", "exitCode", "out", "err"}</code> is written to standard output. The JVM ends with
 * its input.
 */
public final class ServerHost {
  private final Map<Integer, Thread> commands = new ConcurrentHashMap<>();
  private final PrintStream results;

  private record Result(int id, int exitCode, String out, String err) {}

  private ServerHost(PrintStream results) {
    this.results = results;
  }

  public static void main(String[] arguments) {
    ServerHost host = new ServerHost(new PrintStream(System.out, true, UTF_8));
    System.setOut(System.err);
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .map(JsonMapper.shared()::readTree)
        .forEach(host::handle);
    Runtime.getRuntime().halt(0);
  }

  private void handle(JsonNode request) {
    int id = request.required("id").asInt();
    if (request.has("words")) {
      String[] words =
          request.path("words").valueStream().map(JsonNode::asString).toArray(String[]::new);
      Thread thread = new Thread(() -> runAndReport(id, words), "command-" + id);
      commands.put(id, thread);
      thread.start();
    } else {
      Optional.ofNullable(commands.get(id)).ifPresent(Thread::interrupt);
    }
  }

  private void runAndReport(int id, String[] words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode = 1;
    try {
      exitCode =
          words[0].equals("authority") && words[1].equals("run")
              ? runAuthority(Path.of(words[words.length - 1]))
              : MeshPayCommand.commandLine(words)
                  .setOut(new PrintWriter(out, true))
                  .setErr(new PrintWriter(err, true))
                  .execute(words);
    } catch (Exception failure) {
      failure.printStackTrace(new PrintWriter(err, true));
    } finally {
      commands.remove(id);
      Result result = new Result(id, exitCode, out.toString(), err.toString());
      results.println(JsonMapper.shared().writeValueAsString(result));
    }
  }

  /** Only a signal stops {@code authority run}, whereas an interrupt stops the other servers. */
  private static int runAuthority(Path config) throws Exception {
    Authority authority =
        Authority.start(
            AuthorityConfig.read(config),
            null,
            false,
            () -> ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
    try {
      authority.terminated().get();
      return 0;
    } catch (InterruptedException stopRequested) {
      return authority.stop() ? 0 : 1;
    }
  }
}
