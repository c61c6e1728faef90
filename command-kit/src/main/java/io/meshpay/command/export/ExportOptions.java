package io.meshpay.command.export;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command saves its table. */
public class ExportOptions {
  /** Stores a file. */
  @FunctionalInterface
  public interface Saver {
    void save(Path file, byte[] content) throws IOException;
  }

  @Option(
      names = "--xlsx",
      paramLabel = "FILE",
      description = "Also write the result to an XLSX workbook, for spreadsheets.")
  public @Nullable Path xlsx;

  @Option(
      names = "--csv",
      paramLabel = "FILE",
      description =
          "Also write the result to a CSV file (UTF-8), for programs. Text that a spreadsheet would"
              + " treat as a formula is prefixed with '.")
  public @Nullable Path csv;

  public boolean isRequested() {
    return csv != null || xlsx != null;
  }

  /** Creates or replaces the requested files. */
  public void write(ExportTable table) throws IOException {
    write(table, DurableFiles::replace);
  }

  public void write(ExportTable table, Saver saver) throws IOException {
    if (csv != null) {
      saver.save(csv, table.csv().getBytes(StandardCharsets.UTF_8));
    }
    if (xlsx != null) {
      saver.save(xlsx, table.xlsx());
    }
  }
}
