package io.meshpay.load.lab;

import io.meshpay.client.command.Output;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.protocol.text.Html;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The results of {@code bench mesh}, rendered as text, JSON or HTML.
 *
 * @param isComplete false if a scenario failed
 */
record MeshBenchReport(List<Table> tables, boolean isComplete) {
  /**
   * One table of results.
   *
   * @param columns the JSON field names, from which the headings are derived
   */
  record Table(String name, String title, List<String> columns, List<List<Object>> rows) {
    Table(String name, String title, String... columns) {
      this(name, title, List.of(columns), new ArrayList<>());
    }

    void add(Object... row) {
      rows.add(List.of(row));
    }

    List<String> headings() {
      return columns.stream()
          .map(name -> name.replace("Millis", ", ms").replace("PerSecond", "/s"))
          .toList();
    }
  }

  private String note() {
    return (isComplete ? "" : "Incomplete: a scenario has failed. ")
        + "Simulated radios, on one core of "
        + MachineInfo.current().cpu()
        + ".";
  }

  String text() {
    StringBuilder text = new StringBuilder();
    for (Table table : tables) {
      text.append(table.title).append('\n').append(cells("%12s", table.headings())).append('\n');
      table.rows.forEach(row -> text.append(cells("%12s", row)).append('\n'));
      text.append('\n');
    }
    return text + note();
  }

  String json() {
    ObjectNode root =
        Output.object().put("valid", isComplete).put("cpu", MachineInfo.current().cpu());
    for (Table table : tables) {
      ArrayNode rows = root.putArray(table.name);
      for (List<Object> row : table.rows) {
        ObjectNode each = rows.addObject();
        for (int i = 0; i < row.size(); i++) {
          each.putPOJO(table.columns.get(i), row.get(i));
        }
      }
    }
    return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root);
  }

  String html() {
    StringBuilder body = new StringBuilder();
    for (Table table : tables) {
      body.append(
          "<h2>%s</h2>\n<table>\n<tr>%s\n"
              .formatted(table.title, cells("<th>%s", table.headings())));
      table.rows.forEach(row -> body.append("<tr>").append(cells("<td>%s", row)).append('\n'));
      body.append("</table>\n");
    }
    return """
    <!doctype html>
    <html lang="en"><meta charset="utf-8"><title>MeshPay on a mesh</title>
    <style>
    body { font: 16px sans-serif; max-width: 56em; margin: 2em auto; padding: 0 1em }
    h2 { font-size: 1.1em; margin-top: 2em } table { border-collapse: collapse }
    th, td { text-align: right; padding: .3em 1em; border-bottom: 1px solid #ccd }
    </style>
    <h1>MeshPay on a mesh</h1><p>%s</p>
    %s</html>
    """
        .formatted(Html.escape(note()), body);
  }

  private static String cells(String cell, List<?> values) {
    return values.stream()
        .map(value ->
            value instanceof Double part ? String.format(Locale.ROOT, "%.1f", part) : value)
        .map(cell::formatted)
        .collect(Collectors.joining());
  }
}
