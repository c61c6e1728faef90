package io.meshpay.load.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.compare.ScalingTable.Layout;
import io.meshpay.load.compare.ScalingTable.Row;
import io.meshpay.load.report.LoadResult;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

final class ScalingTableTest {
  private static final Layout FOUR = new Layout(4, 1);
  private static final Layout REPLICATED = new Layout(6, 3);

  private final ScalingTable table = new ScalingTable(0.25, 200_000);

  private void add(Layout layout, double perSecond, double cpuMicros, boolean isSteady) {
    table.add(
        new Row(
            layout,
            perSecond,
            perSecond * cpuMicros / 1e6,
            90,
            new LoadResult.WarmUp(60, isSteady, cpuMicros, 2.5),
            0));
  }

  private List<String> lines() {
    return table.text().lines().map(line -> line.strip().replaceAll(" +", " ")).toList();
  }

  @Test
  void comparesTheMedianRunWithASingleMachine() {
    add(Layout.SINGLE, 10_000, 25, true);
    add(FOUR, 30_000, 30, true);
    add(FOUR, 10_000, 90, false);
    add(FOUR, 16_000, 50, true);
    assertEquals("1 1 10,000 1.00 100 % 90 25.0 1.00 2.5 % -", lines().get(2));
    assertEquals("4 1 16,000 1.60 80 % 90 50.0 2.00 2.5 % -", lines().get(3));
    assertTrue(table.text().contains("10,000 to 30,000 payments/s in 3 runs"), table.text());
    assertFalse(table.text().contains("steady"), table.text());
  }

  @Test
  void saysWhatItDoesNotKnow() {
    add(REPLICATED, 15_000, 100, false);
    assertEquals("6 3 15,000 - 100 % 90 100.0 - 2.5 % -", lines().get(2));
    assertTrue(table.text().contains("the warm-up ended before it was steady"), table.text());
    assertTrue(ScalingChart.svg(table.rows(), 0.25).contains("15,000 (not steady)"));
    assertFalse(table.hasInvalidRuns());

    add(Layout.SINGLE, 10_000, 0, false);
    assertEquals("6 3 15,000 1.50 100 % 90 100.0 - 2.5 % -", lines().get(2));
    assertEquals("1 1 10,000 1.00 0 % 90 - - - -", lines().get(3));

    table.addInvalid(FOUR);
    assertTrue(table.hasInvalidRuns());
    assertEquals("4 machines without replicas: an INVALID run is left out", lines().getLast());
  }

  @Test
  void barsAreProportionalToTheRates() throws Exception {
    add(Layout.SINGLE, 10_000, 25, true);
    add(REPLICATED, 20_000, 75, true);
    Document svg =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(ScalingChart.svg(table.rows(), 0.25))));
    XPath xpath = XPathFactory.newInstance().newXPath();
    assertEquals("2", xpath.evaluate("//rect[3]/@width div //rect[2]/@width", svg));
    assertEquals("6 machines with replicas", xpath.evaluate("//text[4]", svg));
    assertEquals("20,000", xpath.evaluate("//text[5]", svg));
  }
}
