package io.meshpay.authority.audit;

import io.meshpay.command.export.ExportTable;
import io.meshpay.command.export.XlsxWriter;
import io.meshpay.node.http.JsonTrees;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The output formats of {@code audit export}. The constants are spelled as on the command line. */
enum ExportFormat {
  /** RFC 4180 with a header row. No value needs quoting. */
  csv {
    @Override
    Sink open(List<String> names, Writer text, OutputStream bytes) throws IOException {
      text.write(String.join(",", names) + "\n");
      return values ->
          text.write(
              values.stream()
                  .map(ExportFormat::cell)
                  .map(ExportTable::text)
                  .collect(Collectors.joining(",", "", "\n")));
    }
  },
  /** JSON Lines: one object per line. */
  jsonl {
    @Override
    Sink open(List<String> names, Writer text, OutputStream bytes) {
      return values -> {
        ObjectNode json = JsonTrees.object();
        for (int i = 0; i < names.size(); i++) {
          Object value = values.get(i);
          if (value instanceof List<?> list) {
            json.set(names.get(i), JsonTrees.strings(list.stream().map(String::valueOf).toList()));
          } else {
            json.put(names.get(i), ExportTable.text(value));
          }
        }
        text.write(json + "\n");
      };
    }
  },
  /** A workbook for spreadsheets. */
  xlsx {
    @Override
    Sink open(List<String> names, Writer text, OutputStream bytes) {
      XlsxWriter book = new XlsxWriter(bytes, names);
      return new Sink() {
        @Override
        public void row(List<Object> values) throws IOException {
          book.row(values.stream().map(ExportFormat::cell).toList());
        }

        @Override
        public void finish() throws IOException {
          book.finish();
        }
      };
    }
  };

  /** Receives the rows of an export. */
  interface Sink {
    void row(List<Object> values) throws IOException;

    default void finish() throws IOException {}
  }

  /** Starts an export. A format writes either to {@code text} or to {@code bytes}. */
  abstract Sink open(List<String> names, Writer text, OutputStream bytes) throws IOException;

  private static Object cell(Object value) {
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(" "))
        : value;
  }
}
