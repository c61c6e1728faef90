package io.meshpay.authority.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.AuthorityProcess;
import io.meshpay.authority.HttpProbe;
import io.meshpay.authority.TestClient;
import io.meshpay.authority.TestPayments;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Order(2) // Starts early, because it is long and would otherwise leave a core idle at the end.
@Tag("system")
final class AuthorityCommandTest {
  private static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  @TempDir Path temporary;
  private AuthorityFixture folder;
  private Path file;

  @BeforeEach
  void write() throws IOException {
    folder = new AuthorityFixture(temporary);
    file = write(folder.config);
  }

  private Path write(AuthorityConfig config) throws IOException {
    return Files.writeString(temporary.resolve("authority.toml"), config.toToml(temporary));
  }

  @Test
  void servesUntilSigtermAndExitsWithZero() throws Exception {
    try (AuthorityProcess authority = AuthorityProcess.start(file).awaitServing();
        HttpProbe http = new HttpProbe(authority.httpPort)) {
      pay(authority);
      assertEquals(200, http.get("/ready").statusCode());
      authority.process.toHandle().destroy();
      assertEquals(0, authority.awaitExit(), String.join("\n", authority.log));
      String log = String.join("\n", authority.log);
      assertTrue(log.contains("authority-1 is VOTING"), log);
      assertTrue(log.contains("epoch 1"), log);
      assertTrue(log.contains("verifier "), log);
      assertTrue(log.contains("authority-1 has stopped"), log);
    }
    goesOn();
  }

  /** Stopping during startup is not a failure, and leaves the data intact. */
  @Test
  void sigtermDuringStartupExitsWithZero() throws Exception {
    byte[] genesis = Files.readAllBytes(folder.config.genesis());
    Files.delete(folder.config.genesis());
    assumeTrue(
        new ProcessBuilder("mkfifo", folder.config.genesis().toString()).start().waitFor() == 0,
        "no pipes with names here");
    try (AuthorityProcess opening = AuthorityProcess.start(file)) {
      opening.awaitLine(
          Pattern.compile("opening the state")); // Nothing is ever written to the pipe.
      opening.process.toHandle().destroy();
      assertEquals(0, opening.awaitExit(), String.join("\n", opening.log));
    }
    try (AuthorityProcess opening = AuthorityProcess.start(file)) {
      opening.awaitLine(Pattern.compile("opening the state"));
      opening.process.toHandle().destroy();
      opening.awaitLine(
          Pattern.compile(
              "received a stop signal")); // Loading completes only after the stop signal.
      Files.write(folder.config.genesis(), genesis);
      int exitCode = opening.awaitExit();
      String log = String.join("\n", opening.log);
      assertEquals(0, exitCode, log);
      assertFalse(log.contains("Exception"), log);
    }
    Files.delete(folder.config.genesis());
    Files.write(folder.config.genesis(), genesis);
    try (AuthorityProcess again = AuthorityProcess.start(file).awaitServing()) {
      pay(again);
    }
  }

  @Test
  void resumesAfterKill() throws Exception {
    try (AuthorityProcess authority = AuthorityProcess.start(file).awaitServing()) {
      pay(authority);
      authority.process.toHandle().destroyForcibly();
      authority.awaitExit();
    }
    String log = goesOn();
    assertTrue(log.contains("the last stop was not clean: rebuilding"), log);
  }

  private void pay(AuthorityProcess authority) throws Exception {
    try (TestClient client = TestClient.tcp(authority.meshPort)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 300, 0)));
    }
  }

  /** Restarts the authority, makes a payment and returns the log. */
  private String goesOn() throws Exception {
    try (AuthorityProcess again = AuthorityProcess.start(file).awaitServing();
        TestClient client = TestClient.tcp(again.meshPort)) {
      TestPayments payments = new TestPayments(folder, client);
      assertEquals(BigInteger.valueOf(300), payments.balance(PAYEE));
      assertEquals(
          ErrorCode.SEQUENCE_ALREADY_USED,
          client.ask(ErrorMessage.class, payments.request(PAYEE, 1, 0)).code());
      payments.confirm(payments.certify(payments.request(PAYEE, 1, 1)));
      assertEquals(BigInteger.valueOf(301), payments.balance(PAYEE));
      return String.join("\n", again.log);
    }
  }

  @Test
  void invalidUsageExitsWithTwo() {
    assertExit(2, "Missing required option: '--config=FILE'");
    assertExit(2, "Unknown option", "--config", file.toString(), "--nonsense");
  }

  @Test
  void invalidConfigurationExitsWithTwoAndOneLine() throws Exception {
    Path absent = temporary.resolve("absent.toml");
    assertOneLine(2, absent + ": no such file", "--config", absent.toString());

    Files.writeString(file, Files.readString(file).replace("transport", "trasnport"));
    assertOneLine(2, file + ": unknown key mesh.trasnport; did you mean mesh.transport", run(file));

    AuthorityFixture.permit(folder.config.key(), "rw-r--r--");
    assertOneLine(2, "run: chmod 600 " + folder.config.key(), run(write(folder.config)));

    Files.delete(folder.config.key());
    assertOneLine(2, "authority.key does not exist", run(file));

    String[] withPassphrase = {"--config", file.toString(), "--passphrase-file", "/nowhere"};
    assertOneLine(2, "passphrase file /nowhere does not exist", withPassphrase);
  }

  @Test
  void portInUseExitsWithOneAndOneLine() throws Exception {
    Authority other = folder.start();
    AuthorityFixture second =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("second")));
    AuthorityConfig taken = second.with(Mesh.on("127.0.0.1", other.meshPort()));
    assertOneLine(1, other.meshPort() + ": the port is in use", run(write(taken)));
    assertTrue(other.stop());
  }

  private static String[] run(Path config) {
    return new String[] {"--config", config.toString()};
  }

  private static void assertOneLine(int exitCode, String part, String... options) {
    String errors = assertExit(exitCode, part, options);
    assertEquals(1, errors.lines().count(), errors);
    assertTrue(errors.startsWith("meshpay: "), errors);
  }

  private static String assertExit(int exitCode, String part, String... options) {
    StringWriter errors = new StringWriter();
    String[] arguments = new String[options.length + 1];
    arguments[0] = "run";
    System.arraycopy(options, 0, arguments, 1, options.length);
    CommandLine command = new CommandLine(new AuthorityCommand());
    int code = command.setErr(new PrintWriter(errors, true)).execute(arguments);
    assertEquals(exitCode, code, errors.toString());
    assertTrue(errors.toString().contains(part), errors.toString());
    assertFalse(errors.toString().contains("\tat "), errors.toString());
    return errors.toString();
  }
}
