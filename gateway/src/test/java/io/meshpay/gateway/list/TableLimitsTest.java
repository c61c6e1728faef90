package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Token;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class TableLimitsTest {
  private static final Token EUR = new Token(1, "EUR", 2);
  private static final String MILLION_DIGITS = "1".repeat(1_000_000);

  private static CreditList read(String lines) throws IOException {
    return CreditList.read("name,amount\n" + lines, EUR);
  }

  private static void assertRefused(String cause, Executable reading) {
    String message = assertThrows(IllegalArgumentException.class, reading).toString();
    assertTrue(message.contains(cause) && message.length() < 300, message);
  }

  @Test
  void anOversizedRowIsRefusedWithItsPlace() {
    assertRefused("after line 2 is longer", () -> read("Anna,5\nBen,5" + ",".repeat(200_000)));
    assertRefused("after line 1 is longer", () -> read("Anna," + MILLION_DIGITS));
    assertRefused("after line 1 is longer", () -> read("Anna,5" + ",\"\n\"".repeat(50_000)));
    assertRefused("line 2 has more than", () -> read("Anna,5" + ",x".repeat(1_000)));
    assertRefused("too long", () -> EUR.parseAmount(MILLION_DIGITS));
  }

  @Test
  void aTableHasALimitOnItsText() {
    TableLimits limits = new TableLimits();
    SparseCells row = new SparseCells(Collections.nCopies(10, "x".repeat(10_000)));
    assertRefused(
        "the list has more than",
        () -> {
          for (int line = 0; line < 1_000; line++) {
            limits.add(row, line);
          }
        });
  }

  @Test
  void aLongValueLeavesOutOnlyItsLine() throws IOException {
    CreditList list = read("Anna," + "1".repeat(301) + "\nBen,5");

    assertEquals(
        List.of("line 2: its cell under \"amount\" is longer than 300 characters; shorten it"),
        list.problems());
    assertEquals(1, list.lines().size());
  }

  @Test
  void theEmptyCellsBeforeAStrayOneCountForNoLimit() throws IOException {
    String gap = ",".repeat(16_382);
    CreditList list =
        CreditList.read("name,amount" + gap + "note\n" + ("Anna,5" + gap + "x\n").repeat(10), EUR);

    assertEquals(10, list.lines().size());
  }

  @Test
  void emptyLinesCountForNoLimit() throws IOException {
    assertEquals(2, read("Anna,5" + "\r\n".repeat(100_000) + "Ben,7").lines().size());
  }
}
