package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

final class OutputGuardTest {
  @TempDir private Path folder;

  private static void check(String... arguments) {
    OutputGuard.check(
        MeshPayCommand.commandLine(arguments).parseArgs(arguments).asCommandLineList().getLast());
  }

  @Test
  void refusesToOverwriteCommitteeFilesUnderAnyName() throws Exception {
    TestSite site = TestSite.committee(folder.resolve("net")).wallets(1).gateways(1).create();
    LedgerDatabase.openFile(site.files().gatewayLedger(1), () -> 1).close();
    List<Path> files;
    try (Stream<Path> all = Files.walk(folder.resolve("net"))) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      byte[] before = Files.readAllBytes(file);
      CommandRun run = CommandRun.of("crowd", "--html", file.toString());
      assertEquals(2, run.exitCode(), file::toString);
      assertTrue(run.err().contains("nothing was written"), run.err());
      assertArrayEquals(before, Files.readAllBytes(file));

      Path link = Files.createSymbolicLink(folder.resolve("link.html"), file);
      assertThrows(ParameterException.class, () -> check("crowd", "--html", link.toString()));
      Files.delete(link);
      if (before.length > 0 && !file.endsWith("token")) {
        Path copy = Files.write(folder.resolve("copy.html"), before);
        assertThrows(
            ParameterException.class,
            () -> check("crowd", "--html", copy.toString()),
            file::toString);
      }
    }
  }

  @Test
  void refusesToOverwriteInputButAllowsEarlierReport() throws Exception {
    String file = Files.writeString(folder.resolve("stalls.csv"), "name,address\n").toString();
    assertThrows(
        ParameterException.class,
        () ->
            check(
                "gateway",
                "report",
                "--wallet=w",
                "--committee=c",
                "--payees",
                file,
                "--csv",
                file));
    assertDoesNotThrow(
        () -> check("gateway", "report", "--wallet=w", "--committee=c", "--csv", file));
  }

  @Test
  void refusesToOverwriteLedgerMarker() {
    String marker = folder.resolve("gateway.ledger-marker").toString();
    assertThrows(ParameterException.class, () -> check("crowd", "--html", marker));
  }

  @Test
  void everyOptionThatWritesAFileIsGuarded() {
    Set<String> writing = new TreeSet<>();
    collectWriting(MeshPayCommand.commandLine(), writing);
    writing.removeAll(OutputGuard.OUTPUTS);
    assertEquals(Set.of("--receipt"), writing, "add new output options to OutputGuard");
  }

  private static void collectWriting(CommandLine command, Set<String> names) {
    for (OptionSpec option : command.getCommandSpec().options()) {
      String description = String.join(" ", option.description());
      if (option.paramLabel().equals("FILE")
          && Pattern.compile("\\b[Ww]rite\\b").matcher(description).find()) {
        names.add(option.longestName());
      }
    }
    command.getSubcommands().values().forEach(each -> collectWriting(each, names));
  }
}
