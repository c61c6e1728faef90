package io.meshpay.site.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryState;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.contract.DeskNodeRequest.Import;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A desk node's files and commands while the gateway cannot be asked. */
final class DeskFilesTest {
  private static final String HEADER =
      "meshpay-desk-journal 1 " + TestNode.COMMITTEE.ledgerId().toHex() + "\n";

  @TempDir private Path folder;

  private static String line(int key, String state) {
    String json =
        """
        {"kind":"TOP_UP","key":"%032d","cashier":"anna","address":"%s","token":"USD","units":"700","sequenceNumber":"0","state":"%s","atMillis":"5"}\
        """
            .formatted(key, TestNode.address(20), state);
    CRC32C checksum = new CRC32C();
    checksum.update(json.getBytes(StandardCharsets.UTF_8));
    return "%08x %s\n".formatted(checksum.getValue(), json);
  }

  private List<DeskEntry> read(String text) throws IOException {
    return ReleasedDeskJournal.read(
        Files.writeString(folder.resolve("desk.journal"), text), TestNode.COMMITTEE);
  }

  @Test
  void theLastStateOfEachOperationCountsAndOnlyDamagedLinesAreLost() throws Exception {
    List<DeskEntry> entries =
        read(
            HEADER
                + line(1, "STARTED")
                + line(2, "STARTED")
                + line(3, "DONE").replace("700", "900")
                + line(1, "DONE")
                + line(4, "DONE").strip());
    assertEquals(
        List.of(EntryState.DONE, EntryState.STARTED),
        entries.stream().map(DeskEntry::state).toList());
    assertTrue(
        assertThrows(IOException.class, () -> read("meshpay-desk-journal 1 00\n"))
            .toString()
            .contains("another committee"));
  }

  @Test
  void damageNeverInventsAnEntry() throws Exception {
    String lines = line(1, "DONE") + line(2, "DONE") + line(3, "REFUSED");
    List<DeskEntry> whole = read(HEADER + lines);
    SplittableRandom random = Seed.splittable();
    for (int i = 0; i < 50 * Seed.ROUNDS; i++) {
      int start = random.nextInt(lines.length());
      String damaged =
          new StringBuilder(lines)
              .replace(start, start + random.nextInt(20), Character.toString(random.nextInt(256)))
              .toString();
      assertTrue(whole.containsAll(read(HEADER + damaged)), damaged);
    }
  }

  @Test
  void loginsAreAddedAndRevokedWithoutTheGatewayAndOnlyTheirHashesAreStored() throws Exception {
    try (TestNode node = new TestNode(folder)) {
      node.gateway.close();
      CashierFile file = new CashierFile(folder, () -> TestNode.COMMITTEE);
      String link =
          node.run(new CashierAddCommand(), "anna", "--limit", "5", "--token", "USD").text("link");
      String code = link.substring(link.indexOf('=') + 1);
      Import added = file.toImport();
      assertEquals(
          List.of(new CashierLogin("anna", "USD", 500, LoginCodes.hash(code))), file.cashiers());
      assertFalse(Files.readString(folder.resolve("cashiers.json")).contains(code));

      assertEquals(
          "EXISTS",
          node.run(new CashierAddCommand(), "anna", "--limit", "6", "--token", "USD").text("code"));
      assertEquals("UNKNOWN_CASHIER", node.run(new CashierRevokeCommand(), "ben").text("code"));
      assertEquals("GATEWAY_UNAVAILABLE", node.run(new CashierListCommand()).text("code"));
      assertEquals(added, file.toImport());

      assertEquals(0, node.run(new CashierRevokeCommand(), "anna").exitCode());
      assertTrue(file.cashiers().getFirst().isRevoked());
    }
  }
}
