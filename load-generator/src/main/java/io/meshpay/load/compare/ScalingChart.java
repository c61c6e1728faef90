package io.meshpay.load.compare;

import io.meshpay.load.compare.ScalingTable.Row;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/** Draws the rates of {@code bench scaling} as an SVG bar chart, with one bar for each layout. */
public final class ScalingChart {
  private static final int WIDTH = 720;
  private static final int TITLE_HEIGHT = 48;
  private static final int ROW_HEIGHT = 32;
  private static final int BAR_HEIGHT = 22;
  private static final int BAR_LEFT = 230;
  private static final int BAR_WIDTH_MAX = 330;

  /** Blue and orange of the Okabe-Ito palette, which colour-blind readers can tell apart. */
  private static final String WITHOUT_REPLICAS = "#0072b2";

  private static final String WITH_REPLICAS = "#e69f00";

  private ScalingChart() {}

  public static String svg(List<Row> rows, double quotaCores) {
    double highest = rows.stream().mapToDouble(Row::perSecond).max().orElse(1);
    Formatter svg = new Formatter(Locale.ROOT);
    svg.format(
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d" font-family="sans-serif" font-size="14" fill="#222">
          <rect width="100%%" height="100%%" fill="#fff"/>
          <text x="16" y="28" font-size="16" font-weight="bold">Payments per second, with %3$s cores for each machine</text>
        """,
        WIDTH, TITLE_HEIGHT + ROW_HEIGHT * rows.size() + 8, quotaCores);
    int top = TITLE_HEIGHT;
    for (Row row : rows) {
      long width = Math.round(BAR_WIDTH_MAX * row.perSecond() / highest);
      int baseline = top + 16;
      String colour = row.layout().replicas() == 1 ? WITHOUT_REPLICAS : WITH_REPLICAS;
      svg.format(
          "  <text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>\n",
          BAR_LEFT - 8, baseline, row.layout());
      svg.format(
          "  <rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>\n",
          BAR_LEFT, top, width, BAR_HEIGHT, colour);
      svg.format(
          "  <text x=\"%d\" y=\"%d\">%,.0f%s</text>\n",
          BAR_LEFT + width + 8, baseline, row.perSecond(), row.isSteady() ? "" : " (not steady)");
      top += ROW_HEIGHT;
    }
    return svg + "</svg>\n";
  }
}
