package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.report.SampleRun;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that commands fail when their standard output cannot be written, using real processes and
 * {@code /dev/full}.
 */
@EnabledIf("hasFullDevice")
@Timeout(180)
final class UnwritableStdoutIT {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final Path FULL = Path.of("/dev/full");
  private static final String LOST = "meshpay: cannot write to standard output";

  @TempDir private Path folder;
  private TestSite committee;

  static boolean hasFullDevice() {
    return Files.exists(FULL);
  }

  @BeforeEach
  void createCommittee() throws Exception {
    committee = TestSite.committee(folder.resolve("committee")).wallets(1).create();
  }

  private void assertReportsWriteFailure(String command, Object... options)
      throws IOException, InterruptedException {
    List<String> words = Commands.words(command, options);
    Path err = folder.resolve("err");
    Process process =
        Commands.process(command, options)
            .redirectOutput(FULL.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      assertTrue(process.waitFor(60, TimeUnit.SECONDS), () -> words + " doesn't end");
    } finally {
      process.destroyForcibly();
    }
    String said = words + ": " + Files.readString(err);
    assertEquals(1, process.exitValue(), said);
    // No other error is reported.
    List<String> failures =
        Files.readAllLines(err).stream().filter(line -> line.startsWith("meshpay: ")).toList();
    assertEquals(List.of(LOST), failures, said);
  }

  @Test
  void auditCommandsFail() throws Exception {
    committee.authority(1).start().stop();
    Path data = committee.files().authorityData(1);
    Path file = committee.files().committee();
    assertReportsWriteFailure("audit", "verify", "--json", "--data", data, "--committee", file);
    assertReportsWriteFailure("audit", "verify", "--data", data, "--committee", file);
    assertReportsWriteFailure(
        "audit", "export", "--format", "csv", "--data", data, "--committee", file);
  }

  @Test
  void walletCommandsFail() throws Exception {
    Path wallet = committee.files().wallet(1, 1);
    Path file = committee.files().committee();
    assertReportsWriteFailure(
        "wallet", "history", "--json", "--wallet", wallet, "--committee", file);
    assertReportsWriteFailure("wallet", "address", "--wallet", wallet);
  }

  private Path run(String label) throws IOException {
    ObjectNode run = (ObjectNode) JSON.readTree(SampleRun.json(label));
    run.put("valid", true);
    return Files.writeString(folder.resolve(label + ".json"), run.toString());
  }

  @Test
  void benchCompareFails() throws Exception {
    Path before = run("before");
    Path after = run("after");
    assertReportsWriteFailure("bench", "compare", before, after, "--json", "-");
    assertReportsWriteFailure("bench", "compare", before, after);
  }
}
