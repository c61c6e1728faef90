package io.meshpay.command.export;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.export.ExportTable.Dialect;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExportTableTest {
  private static String line(Dialect dialect, Object... cells) {
    ExportTable table = new ExportTable(dialect, "a,b");
    table.row(cells);
    return table.csvRows().stripTrailing();
  }

  @Test
  void eachDialectHasItsSeparators() {
    BigDecimal amount = new BigDecimal("-3.05");
    assertEquals("1.5 l,-3.05", line(Dialect.MINIMAL, "1.5 l", amount));
    assertEquals("\"1.5 l\",-3.05", line(Dialect.QUOTED, "1.5 l", amount));
    assertEquals("\"1.5 l\";-3,05", line(Dialect.GERMAN, "1.5 l", amount));
    assertEquals("\"1.5 l\";-3.05", line(Dialect.SWISS, "1.5 l", amount));
  }

  @Test
  void aSemicolonIsQuotedAsInEarlierReleases() {
    assertEquals("7,10,a;b,", line(Dialect.MINIMAL, 7L, BigDecimal.TEN, "a;b", ""));
    assertEquals("7,\"10\",\"a;b\",\"\"", line(Dialect.GUARDED, 7L, BigDecimal.TEN, "a;b", ""));
    assertEquals("7,10,\"a,b\",", line(Dialect.GUARDED, 7L, BigDecimal.TEN, "a,b", ""));
  }

  @Test
  void textNeverStartsAFormula() {
    for (String formula :
        List.of("=1+1", "+1", "-1", "@SUM(A1)", " =1", "\tx", "\rx", "\nx", "\uFF1D1")) {
      assertEquals("\"'" + formula + '"', line(Dialect.QUOTED, formula));
    }
    assertEquals("Zoë,A-Z = 1", line(Dialect.MINIMAL, "Zoë", "A-Z = 1"));
    assertEquals("\"cash;'=1+1;x\",\"a\t'@b\"", line(Dialect.GUARDED, "cash;=1+1;x", "a\t@b"));
  }

  @Test
  void aWorkbookKeepsEveryRowAndEveryDigit(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("a.xlsx");
    try (OutputStream out = Files.newOutputStream(file)) {
      XlsxWriter writer = new XlsxWriter(out, List.of("id", "amount"), 1_002);
      for (int i = 0; i < 1_001; i++) {
        writer.row(List.of("007", new BigDecimal("12.50")));
      }
      writer.row(List.of("_x0041_", Long.MAX_VALUE));
      writer.finish();
    }
    assertEquals(20, Files.readAllBytes(file)[4], "the archive needs ZIP 2.0, not Zip64");
    try (FileSystem zip = FileSystems.newFileSystem(file)) {
      String first = Files.readString(zip.getPath("xl/worksheets/sheet1.xml"));
      assertEquals(1_001, first.split("t=\"s\"><v>2</v></c><c [^>]*><v>12.50</v>", -1).length - 1);
      String second = Files.readString(zip.getPath("xl/worksheets/sheet2.xml"));
      assertTrue(second.matches("(?s).*<v>1</v>.*<v>3</v>.*<v>4</v>.*"), second);
      String strings = Files.readString(zip.getPath("xl/sharedStrings.xml"));
      assertTrue(
          strings.matches(
              "(?s).*>id</t>.*>amount</t>.*>007</t>.*>_x005F_x0041_</t>.*>9223372036854775807</t>.*"),
          strings);
    }
  }
}
