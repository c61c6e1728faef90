package io.meshpay.authority.audit;

import io.meshpay.node.http.JsonTrees;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The output formats of {@code audit export}. The constants are spelled as on the command line. */
enum ExportFormat {
  /** RFC 4180 with a header row. No value needs quoting. */
  csv {
    @Override
    String header(List<String> names) {
      return String.join(",", names) + "\n";
    }

    @Override
    String line(List<String> names, ExportedExecution execution) {
      return execution.values().stream()
              .limit(names.size())
              .map(ExportFormat::cell)
              .collect(Collectors.joining(","))
          + "\n";
    }
  },
  /** JSON Lines: one object per line. */
  jsonl {
    @Override
    String header(List<String> names) {
      return "";
    }

    @Override
    String line(List<String> names, ExportedExecution execution) {
      ObjectNode json = JsonTrees.object();
      List<Object> values = execution.values();
      for (int i = 0; i < names.size(); i++) {
        Object value = values.get(i);
        if (value instanceof List<?> list) {
          json.set(names.get(i), JsonTrees.strings(list.stream().map(String::valueOf).toList()));
        } else {
          json.put(names.get(i), value.toString());
        }
      }
      return json + "\n";
    }
  };

  /** Returns the text that precedes the first row. */
  abstract String header(List<String> names);

  abstract String line(List<String> names, ExportedExecution execution);

  private static String cell(Object value) {
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(" "))
        : value.toString();
  }
}
