package io.meshpay.site.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.print.Language;
import io.meshpay.site.setup.bundle.Bundle;
import java.io.ByteArrayOutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class SiteBuildCommandTest {
  @Test
  void aMarketIsLabelledAsNotFaultTolerant(@TempDir Path directory) throws Exception {
    String dir = "--dir=" + directory;
    Path file = directory.resolve("site.toml");
    assertTrue(CommandRun.of("site", "init", "--profile=market", dir).out().contains("NOT FAULT"));
    assertTrue(Files.readString(file).contains("NOT FAULT TOLERANT"));
    assertEquals("BAD_FILE", CommandRun.runJson(2, "site", "build", dir).path("code").asString());
    assertFalse(Files.exists(directory.resolve("keys")));

    String edited =
        Files.readString(file)
            .replace("Your ", "Our ")
            .replace("# logo =", "logo =")
            .replace("pay.your-domain.example", "localhost")
            .replaceAll("(?m)^(certificate|key|iban|visitorRadio) =.*", "");
    Files.writeString(file, edited);
    Files.write(directory.resolve("logo.png"), png("logo"));
    assertEquals("EXISTS", CommandRun.runJson(2, "site", "init", dir).path("code").asString());
    assertEquals(edited, Files.readString(file));

    CommandRun built = CommandRun.of("site", "build", dir);
    assertTrue(built.out().contains("NOT FAULT TOLERANT"), built::toString);
    assertTrue(built.out().contains("meshpay site install market.zip"), built::toString);
    assertFalse(
        Bundle.read(directory.resolve("bundles/market.zip")).manifest().site().isFaultTolerant());
    JsonNode again = CommandRun.runJson(0, "site", "build", dir);
    assertEquals("unchanged", again.at("/bundles/0/change").asString());
    assertEquals("http://localhost:7405", again.path("url").asString());
    assertBlankCardsAreTheSameHereAndOnTheMachine(directory);
    assertShowsLogo(Files.readString(directory.resolve("print/poster.html")), 1);
    assertExportHoldsValidCards(directory);
  }

  private static byte[] png(String text) throws Exception {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    QrCode.of(text).writePng(image);
    return image.toByteArray();
  }

  private static void assertShowsLogo(String html, int times) throws Exception {
    String image = "data:image/png;base64," + Base64.getEncoder().encodeToString(png("logo"));
    assertEquals(1, Pattern.compile(image, Pattern.LITERAL).matcher(html).results().count());
    assertEquals(times, Pattern.compile("class=\"logo\"").matcher(html).results().count());
  }

  private static void assertExportHoldsValidCards(Path directory) throws Exception {
    String[] export = {"site", "cards", "--count=3", "--export", "--dir=" + directory};
    assertTrue(CommandRun.of(export).out().contains("THIS FILE IS MONEY"));
    Path file = Path.of(CommandRun.runJson(0, export).at("/exports/0").asString());
    assertEquals(directory.resolve("print/cards-2.zip"), file);
    assertFalse(FilePermissions.isOpenToOthers(file));
    CustodialKeys keys = CustodialKeys.read(directory.resolve("keys/site.secret"));
    try (FileSystem zip = FileSystems.newFileSystem(file)) {
      assertTrue(Files.readString(zip.getPath("README.txt")).contains("ARE MONEY"));
      List<String> rows = Files.readAllLines(zip.getPath("cards.csv"));
      assertEquals("number,link,stub_code,qr_image", rows.getFirst());
      assertEquals(4, Set.copyOf(rows).size());
      for (String row : rows.subList(1, rows.size())) {
        String[] cells = row.replace(" ", "").split(",", -1);
        CardCode card = CardCode.parse(keys, cells[1].replace("http://localhost:7405/#card=", ""));
        assertEquals(List.of(card.serial(), card.stubCode()), List.of(cells[0], cells[2]));
        assertArrayEquals(png(cells[1]), Files.readAllBytes(zip.getPath(cells[3])));
      }
    }
  }

  private static void assertBlankCardsAreTheSameHereAndOnTheMachine(Path directory)
      throws Exception {
    Path machine = directory.resolve("machine");
    Bundle.read(directory.resolve("bundles/market.zip")).unpack(machine);
    CustodialKeys keys = CustodialKeys.read(directory.resolve("keys/site.secret"));
    String out = "--out=" + directory.resolve("cards.html");
    Set<Path> sheets = new HashSet<>();
    for (Path place : List.of(directory, machine)) {
      JsonNode printed =
          CommandRun.runJson(
              0, "site", "cards", "--count=2", "--language=ar,en", out, "--dir=" + place);
      Path sheet = Path.of(printed.at("/sheets/0").asString());
      assertTrue(sheets.add(sheet), "a sheet was overwritten");
      assertFalse(FilePermissions.isOpenToOthers(sheet));
      String html = Files.readString(sheet);
      CardCode card =
          CardCode.parse(keys, printed.at("/cards/1/link").asString().replaceFirst(".*#card=", ""));
      assertEquals(card.serial(), printed.at("/cards/1/serial").asString());
      assertEquals(card.link("http://localhost:7405"), printed.at("/cards/1/link").asString());
      assertTrue(html.contains(QrCode.of(card.link("http://localhost:7405")).svg()));
      assertTrue(html.replace(" ", "").contains(card.stubCode()));
      assertShowsLogo(html, 2);
      assertTrue(html.contains("lang=\"ar\" dir=\"rtl\""));
      assertTrue(html.contains(Language.of("ar").text("machineTranslated")));
    }
    for (String wrong : List.of("--language=xx", "--language=ar,en,de")) {
      CommandRun.runJson(2, "site", "cards", "--count=1", wrong, "--dir=" + directory);
    }
    assertFalse(Files.exists(directory.resolve("print/cards.html")));
  }
}
