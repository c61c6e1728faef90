package io.meshpay.gateway.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.TokenOption;
import io.meshpay.command.export.ExportTable;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.document.StatementFiles;
import io.meshpay.testing.TestCommittee;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import picocli.CommandLine;

final class CreditInputTest {
  private static final byte[] MT940 = bytes(":20:STARTUMS\r\n:25:12345678/1\r\n:86:Müller\r\n");

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static CreditInput read(byte[] file, SheetChoice sheet) throws Exception {
    return new CreditInput.Parser(
            sheet,
            EncodingChoice.option(null),
            TestCommittee.of(1).committee(),
            CommandLine.populateCommand(new TokenOption(), "--token", "USD"))
        .read(file);
  }

  private static void assertAsksForCamt(String cause, Executable reading) {
    String message =
        String.valueOf(assertThrows(IllegalArgumentException.class, reading).getMessage());
    assertTrue(message.contains(cause) && message.contains("camt.053"), message);
  }

  @Test
  void aBanksOtherFormatsAreNamed() throws Exception {
    assertAsksForCamt("MT940", () -> read(MT940, SheetChoice.NONE));
    assertAsksForCamt("MT940", () -> StatementFiles.of(MT940, 1 << 20));
    assertAsksForCamt("MT940", () -> StatementFiles.in(Map.of("a.sta", MT940)));
    for (String csv :
        List.of(
            "Buchungstag;Empfänger;Betrag\n1.7.27;A;5",
            "Value date,Account,Amount\n2027-07-01,123,5")) {
      assertAsksForCamt("CSV", () -> read(bytes(csv), SheetChoice.NONE));
    }
    byte[] workbook = new ExportTable(ExportTable.Dialect.MINIMAL, "Data,Kwota").xlsx();
    assertAsksForCamt("header row", () -> read(workbook, SheetChoice.NONE));
    assertAsksForCamt("spreadsheet", () -> StatementFiles.of(workbook, 1 << 20));
  }

  @Test
  void eachSheetIsABatchOfItsOwn() {
    assertEquals(
        "a.xlsx[May]",
        CommandLine.populateCommand(new CreditInputOptions(), "--file=a.xlsx", "--sheet=May")
            .batch());
  }

  @Test
  void aCsvListMayHaveABanksTitleButNoSheet() throws Exception {
    byte[] list = bytes("Booking date,name,amount\n2027-07-01,Anna,5");
    assertEquals(1, read(list, SheetChoice.NONE).credits().lines().size());
    assertThrows(IllegalArgumentException.class, () -> read(list, SheetChoice.option("May")));
  }
}
