package io.meshpay.system.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Opens CSV files in LibreOffice Calc and saves them again. The filter's tokens are those of
 * https://help.libreoffice.org/latest/en-US/text/shared/guide/csv_params.html.
 *
 * @param locale a BCP 47 tag
 * @param detectsDates the import option "Detect special numbers"
 */
record LibreOffice(String locale, boolean detectsDates, Format format) {
  private static final String CSV = "Text - txt - csv (StarCalc):";

  enum Format {
    XLSX("xlsx", ""),
    UTF_8_COMMAS("csv:" + CSV + "44,34,76", ""),
    UTF_8_SEMICOLONS("csv:" + CSV + "59,34,76", ""),
    UTF_16_TABS("csv:" + CSV + "9,34,65535", ""),
    WINDOWS_1252("csv:" + CSV + "59,34,1", "windows-1252"),
    /** The operator guesses the encoding wrongly. */
    WINDOWS_1251("csv:" + CSV + "59,34,34", "ISO-8859-1");

    private final String filter;

    /** What the operator gives as {@code --encoding}; empty for none. */
    final String encoding;

    Format(String filter, String encoding) {
      this.filter = filter;
      this.encoding = encoding;
    }
  }

  /** Returns where {@link #saveAll} puts a file. */
  Path saved(Path original) {
    String name = String.valueOf(original.getFileName());
    return original
        .resolveSibling("saved")
        .resolve(format == Format.XLSX ? name.replace(".csv", ".xlsx") : name);
  }

  /** Converts a directory of UTF-8 files with semicolons, in one start of the program. */
  void saveAll(Path directory, Path profile) throws IOException, InterruptedException {
    Files.writeString(
        Files.createDirectories(profile.resolve("user")).resolve("registrymodifications.xcu"),
        """
        <oor:items xmlns:oor="http://openoffice.org/2001/registry">
          <item oor:path="/org.openoffice.Setup/L10N">
            <prop oor:name="ooSetupSystemLocale" oor:op="fuse"><value>%s</value></prop>
          </item>
        </oor:items>
        """
            .formatted(locale));
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.toList();
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                "soffice",
                "-env:UserInstallation=" + profile.toUri(),
                "--headless",
                "--infilter=" + CSV + "59,34,76,1,,0,false," + detectsDates,
                "--convert-to",
                format.filter,
                "--outdir",
                directory.resolve("saved").toString()));
    files.forEach(each -> command.add(each.toString()));
    Path log = directory.resolve("soffice.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertTrue(process.waitFor(10, TimeUnit.MINUTES), "LibreOffice hangs; see " + log);
      assertEquals(0, process.exitValue(), "see " + log);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    files.forEach(each -> assertTrue(Files.exists(saved(each)), "not converted: " + each));
  }
}
