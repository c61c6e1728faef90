package io.meshpay.gateway.document;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.export.ExportTable;
import io.meshpay.gateway.list.CreditLine;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.protocol.committee.Token;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.dhatim.fastexcel.Workbook;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class XlsxWorkbookTest {
  private static final String RELATIONS =
      "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

  private static List<String> rows(Map<String, byte[]> parts) throws Exception {
    return rows(parts, SheetChoice.NONE);
  }

  private static List<String> rows(Map<String, byte[]> parts, SheetChoice sheet) throws Exception {
    assertTrue(XlsxWorkbook.isWorkbook(parts));
    List<String> rows = new ArrayList<>();
    new XlsxWorkbook(parts, sheet)
        .forEachRow((cells, number, isHidden) ->
            rows.add(number + (isHidden ? " hidden: " : ": ") + String.join("|", cells)));
    return rows;
  }

  /**
   * Returns the parts of an Excel file with these cells on the second sheet; the first sheet is
   * hidden.
   */
  private static Map<String, byte[]> excel(String cells) {
    Map<String, String> parts = new LinkedHashMap<>();
    parts.put(
        "[Content_Types].xml",
        """
        <Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
        <Override PartName="/xl/workbook.xml"
          ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/>
        <Override PartName="/xl/styles.xml"
          ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml"/>
        <Override PartName="/xl/sharedStrings.xml"
          ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sharedStrings+xml"/>
        </Types>\
        """);
    parts.put(
        "xl/workbook.xml",
        """
        <workbook xmlns:r="%s"><sheets>
        <sheet name="Lists" sheetId="1" state="hidden" r:id="rId1"/>
        <sheet name="Visitors" sheetId="2" r:id="rId2"/></sheets></workbook>\
        """
            .formatted(RELATIONS));
    parts.put(
        "xl/_rels/workbook.xml.rels",
        """
        <Relationships><Relationship Id="rId1" Target="worksheets/sheet1.xml"/>
        <Relationship Id="rId2" Target="worksheets/sheet2.xml"/></Relationships>\
        """);
    parts.put(
        "xl/styles.xml",
        """
        <styleSheet><numFmts><numFmt numFmtId="164" formatCode="#,##0.00\\ &quot;mph&quot;"/>
        <numFmt numFmtId="165" formatCode="[$$-409]#,##0.00"/><numFmt numFmtId="166" formatCode="0.00\\ &quot;CHF&quot;"/>
        <numFmt numFmtId="167" formatCode="[$-407]0.00_€"/>
        <numFmt numFmtId="168" formatCode="_-&quot;R$&quot;\\ * #,##0.00_-;\\-&quot;R$&quot;\\ 0.00"/>
        <numFmt numFmtId="169" formatCode="0.00\\ \\z\\ł"/></numFmts>
        <cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/>
        <xf numFmtId="165"/><xf numFmtId="166"/><xf numFmtId="9"/><xf numFmtId="167"/>
        <xf numFmtId="168"/><xf numFmtId="169"/></cellXfs></styleSheet>\
        """);
    parts.put(
        "xl/sharedStrings.xml",
        "<sst><si><t>Zo\u00eb</t></si><si><r><t>Ben, </t></r><r><t>the cook</t></r></si></sst>");
    parts.put("xl/worksheets/sheet1.xml", "<worksheet><sheetData/></worksheet>");
    parts.put(
        "xl/worksheets/sheet2.xml",
        "<worksheet><sheetData><row r=\"3\">" + cells + "</row></sheetData></worksheet>");
    Map<String, byte[]> bytes = new LinkedHashMap<>();
    parts.forEach((name, text) -> bytes.put(name, text.getBytes(StandardCharsets.UTF_8)));
    return bytes;
  }

  /** Returns a workbook of these rows from row 3 on. "12@7" is a number with style 7. */
  private static XlsxWorkbook table(String merged, String... rows) {
    StringBuilder xml = new StringBuilder("<worksheet><sheetData>");
    for (int y = 0; y < rows.length; y++) {
      xml.append("<row r=\"%d\">".formatted(y + 3));
      String[] cells = rows[y].split(",", -1);
      for (int x = 0; x < cells.length; x++) {
        String[] number = cells[x].split("@", -1);
        xml.append("<c r=\"%c%d\" ".formatted('A' + x, y + 3))
            .append(
                number.length == 2
                    ? "s=\"%s\"><v>%s</v></c>".formatted(number[1], number[0])
                    : "t=\"inlineStr\"><is><t>%s</t></is></c>".formatted(cells[x]));
      }
      xml.append("</row>");
    }
    xml.append(
        "</sheetData><mergeCells><mergeCell ref=\"%s\"/></mergeCells></worksheet>"
            .formatted(merged));
    Map<String, byte[]> parts = excel("");
    parts.put("xl/worksheets/sheet2.xml", xml.toString().getBytes(StandardCharsets.UTF_8));
    parts.put(
        "xl/worksheets/sheet1.xml",
        "<worksheet><sheetData/><mergeCells><mergeCell ref=\"A4:A9\"/></mergeCells></worksheet>"
            .getBytes(StandardCharsets.UTF_8));
    return new XlsxWorkbook(parts, SheetChoice.NONE);
  }

  @Test
  void anIdWithThreeDecimalsIsReadAsInCsv() throws Exception {
    XlsxWorkbook book =
        table("A1:C1", "id,name,amount", "1.101@0,Anna,1.101@0", "0002.202,Bert,5@0");
    assertEquals(
        List.of("1.101: 1101", "0002.202: 5000"),
        CreditList.read(book, new Token(1, "KWD", 3)).lines().stream()
            .map(each -> each.id() + ": " + each.amount())
            .toList());
  }

  @Test
  void aSignThatAFormatSpellsOutIsTheUnitOfAnAmountOnly() throws Exception {
    XlsxWorkbook book = table("A1:C1", "id,name,amount", "7@8,Anna,12.5@7", "8@0,Bert,3@8");
    CreditList list = CreditList.read(book, new Token(1, "BRL", 2));
    assertEquals(
        List.of(new CreditLine("line 4", "7", "Anna", "Anna 7", "", "BRL", 1_250)), list.lines());
    assertTrue(
        list.problems().getFirst().contains("has the unit \"zł\""), list.problems()::toString);
  }

  @Test
  void refusesAValueThatIsMergedOverSeveralLines() throws Exception {
    String[] rows = {"name,amount,note", "Anna,5@0,family", "Bert,6@0,", ",,", "Cara,7@0,"};
    Token euro = new Token(1, "EUR", 2);
    for (String harmless : List.of("C4:C5", "A5:A6", "A2:A3")) {
      assertEquals(3, CreditList.read(table(harmless, rows), euro).lines().size(), harmless);
    }
    assertEquals(
        "the cells of lines 5 to 7 under \"amount\" are merged; unmerge them, and write each line's own value",
        assertThrows(
                IllegalArgumentException.class, () -> CreditList.read(table("B5:B7", rows), euro))
            .getMessage());
  }

  private static void edit(Map<String, byte[]> parts, String part, String from, String to) {
    parts.computeIfPresent(
        part,
        (_, bytes) ->
            new String(bytes, StandardCharsets.UTF_8)
                .replace(from, to)
                .getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void severalSheetsWithDataNeedAChoice() throws Exception {
    Map<String, byte[]> parts = excel("<c><v>1</v></c><c><v>25</v></c>");
    edit(parts, "xl/workbook.xml", "hidden", "visible");
    edit(
        parts,
        "xl/worksheets/sheet1.xml",
        "<sheetData/>",
        "<sheetData><row r='1'><c t='s'><v>1</v></c></row></sheetData>");
    assertEquals(List.of("3: 1|25"), rows(parts), "a note is no data");

    edit(parts, "xl/worksheets/sheet1.xml", "</row>", "<c><v>40</v></c></row>");
    assertEquals(
        "several sheets have data; choose \"Lists\" or \"Visitors\" with --sheet",
        assertThrows(IllegalArgumentException.class, () -> rows(parts)).getMessage());
    assertEquals(List.of("3: 1|25"), rows(parts, SheetChoice.option("Visitors")));
    assertEquals(List.of("1: Ben, the cook|40"), rows(parts, SheetChoice.option("Lists")));
    assertThrows(IllegalArgumentException.class, () -> rows(parts, SheetChoice.option("March")));

    edit(parts, "xl/workbook.xml", "visible", "hidden");
    assertEquals(List.of("3: 1|25"), rows(parts));
    assertThrows(IllegalArgumentException.class, () -> rows(parts, SheetChoice.option("Lists")));
  }

  @Test
  void readsAStrictWorkbookWithItsDates() throws Exception {
    Map<String, byte[]> parts =
        excel(
            """
            <c s="1" t="d"><v>2026-12-21</v></c><c t="d" s="1"><v>2026-12-21T00:00:00Z</v></c>
            <c s="1" t="d"><v>2026-12-21T12:00:00.000</v></c><c t="d"/><c><v>12.5</v></c>\
            """);
    edit(
        parts,
        "xl/workbook.xml",
        RELATIONS,
        "http://purl.oclc.org/ooxml/officeDocument/relationships");
    assertEquals(List.of("3: 2026-12-21|2026-12-21|2026-12-21T12:00||12.5"), rows(parts));
  }

  @Test
  void unusedRowsOfAFormAreEmpty() throws Exception {
    CreditList list =
        CreditList.read(
            table(
                "A1:C1",
                "name,amount,done",
                "Anna,5@0,false",
                ",,false",
                ",0@0,FALSCH",
                ",,true",
                "Bert,,false",
                "```"),
            new Token(1, "EUR", 2));
    assertEquals(List.of("Anna"), list.lines().stream().map(CreditLine::name).toList());
    assertEquals(
        List.of("line 7", "line 8"),
        list.problems().stream().map(each -> each.substring(0, 6)).toList());
  }

  @Test
  void readsAZip64Stream() throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (Workbook book = new Workbook(file, "test", null)) {
      book.newWorksheet("List").value(0, 0, "Anna");
    }
    assertEquals(List.of("1: Anna"), rows(ZipExtractor.unpack(file.toByteArray())));
  }

  @Test
  void readsAnExportedWorkbook() throws Exception {
    ExportTable table = new ExportTable(ExportTable.Dialect.MINIMAL, "id,name,amount,day");
    table.row("007", "=Zoë & <Ben>", new BigDecimal("-3.05"), LocalDate.of(2027, 7, 16));
    assertEquals(
        List.of("1: id|name|amount|day", "2: 007|=Zoë & <Ben>|-3.05|2027-07-16"),
        rows(ZipExtractor.unpack(table.xlsx())));
  }

  @Test
  void convertsCellsToText() throws Exception {
    assertEquals(
        List.of("3: Zo\u00eb||Ben, the cook|12.3|4711|2026-12-21|2026-12-21T12:00|1234.5|true"),
        rows(
            excel(
                """
                <c r="A3" t="s"><v>0</v></c><c r="C3" t="s"><v>1</v></c>
                <c r="D3"><v>12.300000000000001</v></c><c r="E3"><v>4711</v></c>
                <c r="F3" s="1"><v>46377</v></c><c r="G3" s="1"><f>F3+0.5</f><v>46377.5</v></c>
                <c r="H3" s="2"><v>1234.5</v></c><c r="I3" t="b"><v>1</v></c>\
                """)));
  }

  @Test
  void readsCachedFormulaResult() throws Exception {
    assertEquals(
        List.of("3: 2.5|Anna|#DIV/0!"),
        rows(
            excel(
                """
                <c r="A3"><f>10/4</f><v>2.5</v></c><c r="B3" t="str"><f>"An"&amp;"na"</f><v>Anna</v></c>
                <c r="C3" t="e"><f>1/0</f><v>#DIV/0!</v></c>\
                """)));
    IllegalArgumentException refused =
        assertThrows(
            IllegalArgumentException.class, () -> rows(excel("<c r=\"A3\"><f>1+1</f></c>")));
    assertTrue(String.valueOf(refused.getMessage()).startsWith("A3 has a formula without"));
  }

  @Test
  void readsLibreOfficeFile() throws Exception {
    try (InputStream file =
        Objects.requireNonNull(getClass().getResourceAsStream("libreoffice.xlsx"))) {
      assertEquals(
          List.of(
              "1: Visitors 2026",
              "3: Id|Name|Amount|When",
              "4: 4711|Zo\u00eb|12.5|2026-12-21",
              "5: 4712|Ben, the cook|2.5|2026-12-22"),
          rows(ZipExtractor.unpack(file.readAllBytes())));
    }
  }

  @Test
  void rejectsMalformedCells() {
    for (String cells :
        List.of(
            "<c r=\"ZZZZZZ3\"><v>1</v></c>",
            "<c r=\"A3\" t=\"s\"><v>2000000000</v></c>",
            "<c r=\"A3\"><v>" + "1".repeat(1_000_000) + "</v></c>",
            "<c r=\"A3\" t=\"x\"><v>1</v></c>",
            "<c r=\"A3\">",
            "<c r=\"A3\"><v>&unknown;</v></c>")) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> rows(excel(cells)), cells);
      assertTrue(String.valueOf(refused.getMessage()).contains("corrupt"), refused.getMessage());
    }
  }

  @Test
  void farColumnsAreReadWithoutTheGapsBetweenThem() throws Exception {
    String cells =
        """
        <c r="A3"><v>1</v></c><c r="BAA3"><v>2</v></c><c r="CAA3" s="1"/><c s="0" r="XFD3"><v>3</v></c>
        </row><row r="4"><c r="DAA4" s="1"></c><c r="XFD4"><v>4</v></c>\
        """;
    assertEquals(
        List.of("3: 1" + "|".repeat(702) + "2|3", "4: " + "|".repeat(703) + "4"),
        rows(excel(cells)));
    String refusal =
        assertThrows(IllegalArgumentException.class, () -> rows(excel("<c/>".repeat(1_001))))
            .toString();
    assertTrue(refusal.contains("columns"), refusal);
  }

  @Test
  void hugeExponentIsNotExpanded() throws Exception {
    assertEquals(
        List.of("3: 1E+999999999|1E-999999999"),
        rows(
            excel(
                "<c r=\"A3\"><v>1E+999999999</v></c><c r=\"B3\" s=\"1\"><v>1E-999999999</v></c>")));
  }

  @Test
  void rejectsZipBomb() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      byte[] zeros = new byte[1 << 20];
      for (String name : List.of("one", "two")) {
        out.putNextEntry(new ZipEntry(name));
        for (int i = 0; i < 70; i++) {
          out.write(zeros);
        }
      }
    }
    assertTrue(bytes.size() < 1 << 20);
    IllegalArgumentException refused =
        assertThrows(
            IllegalArgumentException.class, () -> ZipExtractor.unpack(bytes.toByteArray()));
    assertTrue(String.valueOf(refused.getMessage()).contains("128 MiB"), refused.getMessage());
  }

  @Test
  void detectsFileTypeFromContents() {
    assertEquals(FileKind.XML, FileKind.of("\ufeff\r\n<?xml?>".getBytes(StandardCharsets.UTF_8)));
    assertEquals(FileKind.XML, FileKind.of("<Document/>".getBytes(StandardCharsets.UTF_16)));
    assertEquals(FileKind.TEXT, FileKind.of("name,amount".getBytes(StandardCharsets.UTF_16)));
    assertThrows(IllegalArgumentException.class, () -> FileKind.of(new byte[0]));
    assertEquals(FileKind.PDF, FileKind.of("%PDF-1.7".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void acceptsEmptyTextResultAndRoundingNoise() throws Exception {
    assertEquals(
        List.of("3: |0.1|0.000000000001"),
        rows(
            excel(
                """
                <c r="A3" t="str"><f>""</f><v></v></c>
                <c r="B3"><f>100-99.9</f><v>9.9999999999994316E-2</v></c><c r="C3"><v>1E-12</v></c>\
                """)));
  }

  @Test
  void theUnitOfANumberFormatIsPartOfTheCell() throws Exception {
    assertEquals(
        List.of("3: 20 $|20 CHF|20 %|20"),
        rows(
            excel(
                """
                <c r="A3" s="3"><v>20</v></c><c r="B3" s="4"><v>20</v></c>
                <c r="C3" s="5"><v>0.2</v></c><c r="D3" s="6"><v>20</v></c>\
                """)));
  }

  @Test
  void reportsAndSkipsHiddenRow() throws Exception {
    String cells =
        "<c r=\"A%d\" t=\"inlineStr\"><is><t>%s</t></is></c><c r=\"B%1$d\" t=\"inlineStr\"><is><t>%3$s</t></is></c>";
    Map<String, byte[]> parts =
        excel(
            cells.formatted(3, "name", "amount")
                + "</row><row r=\"4\" hidden=\"1\">"
                + cells.formatted(4, "Anna", "5")
                + "</row><row r=\"5\" hidden=\"true\">"
                + cells.formatted(5, "Bert", "6")
                + "</row><row r=\"6\" hidden=\"false\">"
                + cells.formatted(6, "Cara", "7"));
    CreditList list =
        CreditList.read(new XlsxWorkbook(parts, SheetChoice.NONE), new Token(1, "EUR", 2));
    assertEquals(List.of("Cara"), list.lines().stream().map(CreditLine::name).toList());
    assertEquals(2, list.problems().size());
    assertTrue(list.problems().getFirst().startsWith("line 4: the row is hidden"));
  }

  @Test
  void aDamagedArchiveIsRefusedOrUnchanged() throws Exception {
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(zip)) {
      out.putNextEntry(new ZipEntry("a"));
      out.write('5');
    }
    for (int i = 0; i < zip.size(); i++) {
      byte[] damaged = zip.toByteArray();
      damaged[i] ^= 8;
      try {
        ZipExtractor.unpack(damaged)
            .values()
            .forEach(each -> assertEquals("5", new String(each, StandardCharsets.UTF_8)));
      } catch (IllegalArgumentException e) {
        assertTrue(
            String.valueOf(e.getMessage()).matches("(?s).*(corrupt|unpack it).*"), e::toString);
      }
    }
    byte[] truncated = Arrays.copyOf(zip.toByteArray(), zip.size() / 2);
    assertEquals(
        "the file is corrupt or incomplete; save or download it again",
        assertThrows(IllegalArgumentException.class, () -> ZipExtractor.unpack(truncated))
            .getMessage());
  }

  @Test
  void anArchiveWithACodePageNameOpens() throws Exception {
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(zip, Charset.forName("IBM437"))) {
      out.putNextEntry(new ZipEntry("Auszüge.xml"));
      out.write('<');
    }
    assertEquals(1, ZipExtractor.unpack(zip.toByteArray()).size());
  }
}
