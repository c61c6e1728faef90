package io.meshpay.cli.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.reference.ConfigFile.Setting;
import io.meshpay.testing.GeneratedPage;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Generates the types, defaults and ranges in docs/reference/settings.md from the parsers. The
 * order of the rows and their descriptions are taken from the page.
 */
@Tag("docs")
final class SettingsDocumentTest {
  private static final String PAGE = "reference/settings.md";
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `([\\w.]+)` .*\\| ([^|]+) \\|$");

  @ParameterizedTest
  @ValueSource(strings = {"authority.toml", "cluster.toml", "gateway.toml", "web.toml"})
  void everySettingIsDocumented(String file, @TempDir Path folder) throws Exception {
    Map<String, Setting> settings = ConfigFile.settings(file, folder);
    Map<String, String> descriptions = new LinkedHashMap<>();
    ROW.matcher(GeneratedPage.read(PAGE, file))
        .results()
        .forEach(row -> descriptions.put(row.group(1), row.group(2)));
    assertEquals(
        new TreeSet<>(settings.keySet()),
        new TreeSet<>(descriptions.keySet()),
        "Give each setting one row | `KEY` | DESCRIPTION | in docs/" + PAGE + ", and regenerate");
    StringBuilder table =
        new StringBuilder(
            "| key | type and range | default | description |\n| --- | --- | --- | --- |\n");
    descriptions.forEach((key, description) -> {
      Setting setting = Objects.requireNonNull(settings.get(key));
      String fallback = setting.fallback();
      table.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  key,
                  type(setting.form()),
                  fallback.matches("required|none") ? fallback : "`" + fallback + "`",
                  description));
    });
    GeneratedPage.check(PAGE, file, table.toString());
  }

  private static String type(String form) {
    String range = form.replaceFirst("^a whole number from ", "");
    if (!range.equals(form)) {
      return "integer, " + range.replaceAll("(?<=\\d)(?=(\\d{3})+\\b)", ",");
    }
    return form.equals("true or false") ? "boolean" : "string, " + GeneratedPage.prose(form);
  }
}
