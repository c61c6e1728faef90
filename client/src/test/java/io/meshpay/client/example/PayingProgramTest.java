package io.meshpay.client.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.testing.FakeCommitteeServer;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that programs which use the library need no JVM flags. */
@Tag("system")
final class PayingProgramTest {
  private static final SigningKey PAYER = TestCommittee.key(1);
  private static final String PAYEE = Address.format(TestCommittee.key(2).publicKey());

  @TempDir private Path folder;
  private FakeCommitteeServer server;
  private Path committee;
  private Path wallet;

  @BeforeEach
  void createCommittee() throws Exception {
    server = FakeCommitteeServer.start(4);
    server.fund(PAYER.publicKey(), 10_000);
    committee = folder.resolve("committee.json");
    Files.writeString(committee, CommitteeJson.write(server.committee().committee()));
    wallet = folder.resolve("payer.wallet");
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      Wallet.create(storage, PAYER, null);
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Runs a program with {@code java -cp}, and returns its output. */
  private String run(Class<?> program, Object... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp"));
    command.add(System.getProperty("java.class.path"));
    command.add(program.getName());
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    assertTrue(process.waitFor(1, TimeUnit.MINUTES), "it doesn't end");
    assertEquals(0, process.exitValue(), () -> text(err));
    return text(out);
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Test
  void theExamplePays() throws Exception {
    String printed = run(PayingProgram.class, wallet, committee, PAYEE, "12.50 USD");
    Receipt receipt = Receipt.parse(printed.getBytes(StandardCharsets.US_ASCII));
    assertInstanceOf(
        Verdict.Valid.class, server.committee().certificateCheck().check(receipt.certificate()));
    assertEquals(1_250, receipt.certificate().order().amount());
  }

  @Test
  void theManualShowsTheExample() throws IOException {
    Path root = Path.of(System.getProperty("meshpay.root", ".."));
    Path source =
        root.resolve("client/src/test/java")
            .resolve(PayingProgram.class.getName().replace('.', '/') + ".java");
    String program = Files.readString(source);
    String shown = program.substring(program.indexOf("import "));
    assertTrue(Files.readString(root.resolve("docs/build/java.md")).contains(shown));
  }
}
