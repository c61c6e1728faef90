package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.cli.MeshPayCommand;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.mesh.FreePorts;
import io.meshpay.testing.PostgresProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands of one gateway, whose ledger is in SQLite or PostgreSQL, and logs them. */
final class GatewayOperator implements AutoCloseable {
  private final Path config;
  private final @Nullable PostgresProcess postgres;
  private final CrashingDriver driver;
  private final List<String> log = new ArrayList<>();
  private String ledger;

  /**
   * @param postgres null for a ledger file
   */
  GatewayOperator(Path config, @Nullable PostgresProcess postgres) throws Exception {
    this.config = config;
    this.postgres = postgres;
    ledger =
        postgres == null
            ? config.resolveSibling("gateway.books").toString()
            : postgres.newDatabase();
    driver =
        CrashingDriver.install(
            postgres == null
                ? "jdbc:sqlite:" + ledger
                : ledger.substring(0, ledger.lastIndexOf('/') + 1));
  }

  CrashingDriver driver() {
    return driver;
  }

  void note(String event) {
    log.add(LocalTime.now(ZoneOffset.UTC) + " " + event);
  }

  /** Returns the event log, for failure messages. */
  String log() {
    return String.join("\n", log);
  }

  private String[] words(List<String> command) {
    List<String> words = new ArrayList<>(List.of("gateway"));
    words.addAll(command);
    words.addAll(List.of("--json", "--config=" + config, "--books=" + ledger));
    if (postgres != null) {
      words.add("--books-user=" + PostgresProcess.USER);
    }
    return words.toArray(String[]::new);
  }

  /** Runs a command, whatever its exit code. */
  JsonNode attempt(List<String> command) {
    return JsonMapper.shared().readTree(execute(command).out());
  }

  /**
   * Runs a command with a scheduled crash.
   *
   * @param crashPoint see {@link CrashingDriver#crashAt}; negative for none
   * @return null if the command reached that point
   */
  @Nullable JsonNode attempt(List<String> command, int crashPoint) {
    var _ = driver.crashAt(crashPoint);
    JsonNode result = attempt(command);
    return driver.recover() ? null : result;
  }

  /** Runs a command that must succeed. */
  JsonNode run(String... command) {
    CommandRun run = execute(List.of(command));
    assertEquals(0, run.exitCode(), run.out() + run.err());
    return JsonMapper.shared().readTree(run.out());
  }

  private CommandRun execute(List<String> command) {
    CommandRun run = CommandRun.of(words(command));
    note(String.join(" ", command) + " -> " + run.exitCode() + " " + run.out().strip());
    return run;
  }

  /** Starts a command as a process that can be killed. */
  Process spawn(List<String> command) throws IOException {
    note(String.join(" ", command) + " -> started as a process");
    return new ProcessBuilder(JavaCommand.of(List.of(words(command))))
        .redirectErrorStream(true)
        .redirectOutput(Redirect.DISCARD)
        .start();
  }

  /** {@code gateway run} on a thread of this process. */
  final class Service implements AutoCloseable {
    private final Thread thread;
    private final int httpPort = FreePorts.onLoopback(1).getFirst();

    /** Starts the gateway and returns when it accepts withdrawals. */
    Service() throws IOException {
      String[] words = words(List.of("run", "--port=" + httpPort));
      CompletableFuture<String> result = new CompletableFuture<>();
      StringWriter out =
          new StringWriter() {
            @Override
            public void flush() {
              result.complete(toString());
            }
          };
      CommandLine meshpay = MeshPayCommand.commandLine(words).setOut(new PrintWriter(out, true));
      thread =
          Thread.ofPlatform()
              .daemon()
              .start(() -> result.complete("exit code " + meshpay.execute(words)));
      note("run -> " + result.join().strip());
      assertTrue(result.join().contains("listening"), result.join());
    }

    int httpPort() {
      return httpPort;
    }

    @Override
    public void close() {
      thread.interrupt();
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Replaces the ledger with a backup, or with nothing, behind the gateway's back. */
  void rollBack(@Nullable Path backup) throws Exception {
    note("the ledger is replaced with " + backup);
    if (postgres != null) {
      ledger = backup == null ? postgres.newDatabase() : postgres.restore(backup);
      return;
    }
    for (String suffix : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(Path.of(ledger + suffix));
    }
    if (backup != null) {
      Files.copy(backup, Path.of(ledger));
    }
  }

  void loseMarker() throws IOException {
    note("the marker is lost");
    Files.deleteIfExists(config.resolveSibling("gateway.ledger-marker"));
  }

  /** The documented command that follows {@link #rollBack}. */
  List<String> restoreCommand(@Nullable Path backup) {
    return postgres == null && backup != null
        ? List.of("restore", "--from=" + backup)
        : List.of("restore");
  }

  @Override
  public void close() throws SQLException {
    driver.close();
  }
}
