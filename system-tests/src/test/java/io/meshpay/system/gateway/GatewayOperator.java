package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.testing.PostgresProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands of one gateway, whose ledger is in SQLite or PostgreSQL, and logs them. */
final class GatewayOperator implements AutoCloseable {
  private final Server gateway;
  private final @Nullable PostgresProcess postgres;
  private final CrashingDriver driver;
  private final List<String> log = new ArrayList<>();
  private String ledger;

  /**
   * @param postgres null for a ledger file
   */
  GatewayOperator(Server gateway, @Nullable PostgresProcess postgres) throws Exception {
    this.gateway = gateway;
    this.postgres = postgres;
    ledger = postgres == null ? gateway.file("gateway.books").toString() : postgres.newDatabase();
    driver =
        CrashingDriver.install(
            postgres == null
                ? StatementCachingDriver.urlOf(Path.of(ledger))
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

  private List<String> ledgerOptions() {
    return postgres == null
        ? List.of("--books=" + ledger)
        : List.of("--books=" + ledger, "--books-user=" + PostgresProcess.USER);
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
    CommandRun run =
        Commands.run("gateway", command, "--json", "--config", gateway.config(), ledgerOptions());
    note(String.join(" ", command) + " -> " + run.exitCode() + " " + run.out().strip());
    return run;
  }

  /** Starts a command as a process that can be killed. */
  Process spawn(List<String> command) throws IOException {
    note(String.join(" ", command) + " -> started as a process");
    return Commands.process("gateway", command, "--config", gateway.config(), ledgerOptions())
        .redirectErrorStream(true)
        .redirectOutput(Redirect.DISCARD)
        .start();
  }

  /** Starts the gateway, and returns when it accepts withdrawals. */
  Server start() throws Exception {
    note("run");
    return gateway.launch(ledgerOptions()).awaitListening();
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
    Files.deleteIfExists(gateway.file("gateway.ledger-marker"));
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
