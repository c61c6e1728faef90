package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.TransferOrder;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the output of {@code audit export}. */
final class AuditExportTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private AuditFixture audit;
  private TransferOrder first;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
    audit = new AuditFixture(folder);
    first = audit.order(folder.payer, 1050 - 51, 0);
    TransferOrder second = audit.order(folder.payer, 1, 1);
    audit.write(
        first,
        audit.certificate(first, folder.authorityKey),
        second,
        audit.certificate(second, folder.authorityKey));
  }

  @Test
  void writesOneCsvRowPerExecution() throws Exception {
    Map<String, Integer> before = audit.contents();
    Outcome outcome = audit.run("export", "--format", "csv");
    assertEquals(0, outcome.exitCode(), outcome.toString());
    List<String> lines = outcome.out().lines().toList();
    assertEquals(
        "position,kind,sender,recipient,token,amount,sequenceNumber,time,orderId,orderDigest,voters",
        lines.getFirst());
    assertEquals(
        "2,transfer,%s,%s,USD,9.99,0,2026-11-21T12:00:00Z,%s,%s,authority-1"
            .formatted(
                Address.format(folder.payer.publicKey()),
                Address.format(AuditFixture.PAYEE),
                first.orderId(),
                first.digest().toHex()),
        lines.get(1));
    assertTrue(lines.get(2).contains(",USD,0.01,1,2026-11-21T12:00:00.000001Z,"), lines.get(2));
    assertEquals(3, lines.size());
    assertEquals(before, audit.contents());
  }

  @Test
  void writesOneJsonLinePerExecution() throws Exception {
    Path file = temporary.resolve("payments.jsonl");
    Outcome outcome = audit.run("export", "--format", "jsonl", "--output", file.toString());
    assertEquals(new Outcome(0, "", ""), outcome);
    List<String> lines = Files.readAllLines(file);
    assertEquals(2, lines.size());
    JsonNode line = JsonTrees.parse(lines.getFirst());
    assertEquals("2", line.path("position").asString());
    assertEquals("9.99", line.path("amount").asString());
    assertEquals(JsonTrees.strings(List.of("authority-1")), line.path("voters"));
    assertEquals(11, line.size());

    outcome = audit.run("export", "--format", "csv", "--output", file.toString());
    assertEquals(2, outcome.exitCode(), "the file is there");
    assertEquals(lines, Files.readAllLines(file));
    Path nowhere = temporary.resolve("nowhere/payments.csv");
    outcome = audit.run("export", "--format", "csv", "--output", nowhere.toString());
    assertEquals(2, outcome.exitCode());
    assertTrue(
        outcome.err().contains("nowhere/payments.csv does not exist: create"), outcome.err());
  }

  @Test
  void printsJsonSummaryOnlyWithOutputFile() throws Exception {
    Path file = temporary.resolve("payments.csv");
    Outcome outcome = audit.run("export", "--format", "csv", "--output", file.toString(), "--json");
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertEquals("", outcome.err());
    assertEquals(
        JsonTrees.object()
            .put("status", "exported")
            .put("authority", "authority-1")
            .put("firstPosition", "1")
            .put("journalPosition", "4")
            .put("payments", "2")
            .put("file", file.toString()),
        JsonTrees.parse(outcome.out()));
    assertEquals(2, audit.run("export", "--format", "csv", "--json").exitCode());
  }

  @Test
  void createsFileAtSymlinkTarget() throws Exception {
    Path stick = Files.createDirectory(temporary.resolve("stick"));
    Path link = temporary.resolve("payments.csv");
    Files.createSymbolicLink(link, Path.of("stick", "payments.csv"));
    String[] options = {"--format", "csv", "--output", link.toString()};
    Outcome outcome = audit.run("export", options);
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertTrue(Files.isSymbolicLink(link));
    assertEquals(3, Files.readAllLines(stick.resolve("payments.csv")).size());
    assertEquals(
        2, audit.run("export", options).exitCode(), "a file that is there is not replaced");
  }

  @Test
  void leavesNoFileForCorruptJournal() throws Exception {
    byte[] segment = Files.readAllBytes(audit.segment());
    segment[(int) (audit.offsets.get(1) + 60)] ^= 1;
    Files.write(audit.segment(), segment);
    Path file = temporary.resolve("payments.csv");
    Outcome outcome = audit.run("export", "--format", "csv", "--output", file.toString());
    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.err().contains(audit.segment().getFileName() + " at byte "), outcome.err());
    assertFalse(Files.exists(file));
  }

  @Test
  void writesAWorkbookOnlyToAFile() throws Exception {
    assertEquals(2, audit.run("export", "--format", "xlsx").exitCode());
    Path file = temporary.resolve("payments.xlsx");
    assertEquals(
        new Outcome(0, "", ""),
        audit.run("export", "--format", "xlsx", "--output", file.toString()));
    try (FileSystem zip = FileSystems.newFileSystem(file)) {
      String sheet = Files.readString(zip.getPath("xl/worksheets/sheet1.xml"));
      assertTrue(sheet.contains("<v>9.99</v>"), sheet);
      String strings = Files.readString(zip.getPath("xl/sharedStrings.xml"));
      assertTrue(strings.contains(first.orderId() + "</t>"), strings);
    }
  }

  @Test
  void rejectsUnknownFormat() {
    assertEquals(2, audit.run("export", "--format", "xml").exitCode());
  }
}
