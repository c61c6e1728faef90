package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.run.OperatorException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests that every released authority.toml setting is still accepted, with all its choices and the
 * limits of its range.
 */
final class ReleasedSettingsTest {
  private static final Path FOLDER = Path.of("/etc/meshpay");
  private static final Pattern RANGE = Pattern.compile("from (\\d+) to (\\d+)");
  private static final Pattern CHOICE = Pattern.compile("one of ([^\\n]+)");

  /** The required settings. */
  private static final Map<String, String> NEEDED =
      Map.of(
          "name", "\"authority-1\"",
          "committee", "\"committee.json\"",
          "genesis", "\"genesis.json\"",
          "key", "\"authority.key\"",
          "data", "\"data\"",
          "mesh.host", "\"127.0.0.1\"",
          "mesh.port", "7400",
          "http.port", "7401");

  private static final Map<String, String> TLS =
      Map.of("http.certificate", "\"status.crt\"", "http.key", "\"status.key\"");

  /** Settings that require other settings. */
  private static final Map<String, Map<String, String>> BESIDE =
      Map.of(
          "journal.sync",
          Map.of("journal.unsafe", "true"),
          "journal.archive",
          Map.of("journal.segments", "\"archive\""),
          "journal.deleteWithout",
          Map.of("journal.segments", "\"delete\""),
          "http.certificate",
          TLS,
          "http.key",
          TLS);

  private static final Map<String, String> OPTIONAL =
      Map.of(
          "mesh.interface",
          "\"mesh0\"",
          "http.tokenFile",
          "\"status.token\"",
          "http.certificate",
          "\"status.crt\"",
          "http.key",
          "\"status.key\"",
          "journal.syncMark",
          "true",
          "journal.deleteWithout",
          "\"authority-2\"",
          "journal.unsafe",
          "true",
          "journal.archive",
          "\"/mnt/archive\"",
          "limits.batches",
          "false");

  private final Facts facts = new Facts();

  private static AuthorityConfig parse(Map<String, String> settings) throws OperatorException {
    StringBuilder toml = new StringBuilder();
    settings.forEach((name, value) -> toml.append(name + " = " + value + "\n"));
    return AuthorityConfig.parse(toml.toString(), FOLDER, "authority.toml");
  }

  /** Returns the error message for a value; null if the value is accepted. */
  private static @Nullable String refusal(String name, String value) {
    Map<String, String> settings = new TreeMap<>(NEEDED);
    settings.putAll(BESIDE.getOrDefault(name, Map.of()));
    settings.put(name, value);
    if (value.equals("\"archive\"")) {
      settings.put("journal.archive", "\"/mnt/archive\"");
    }
    try {
      assertNotNull(parse(settings));
      return null;
    } catch (OperatorException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  /** Returns the settings of a file that has only the required ones. */
  private static Map<String, String> defaults() throws OperatorException {
    Map<String, String> defaults = new TreeMap<>();
    String section = "";
    for (String line : parse(NEEDED).toToml(FOLDER).lines().toList()) {
      if (line.startsWith("[")) {
        section = line.substring(1, line.indexOf(']')) + ".";
      } else if (line.matches("[A-Za-z]+ = .*")) {
        String value = line.substring(line.indexOf('=') + 1).replaceAll("#.*", "").strip();
        defaults.put(section + line.substring(0, line.indexOf(' ')), value);
      }
    }
    return defaults;
  }

  @Test
  void everySettingIsStillTaken() throws Exception {
    Map<String, String> known = new TreeMap<>(OPTIONAL);
    known.putAll(defaults());
    known.forEach((name, value) -> values(name, value).forEach(each -> tryOut(name, each)));
    // Also try the released values, which an error message may no longer list.
    for (Path version : ReleasedList.SETTINGS.versions()) {
      Facts released = Facts.read(ReleasedList.SETTINGS.file(version));
      released.forEach((name, fact) -> {
        if (fact.startsWith("takes ")) {
          tryOut(name, fact.substring("takes ".length()));
        }
      });
    }
    assertFalse(facts.isEmpty());
    ReleasedList.SETTINGS.check("", facts);
  }

  private void tryOut(String name, String value) {
    if (refusal(name, value) == null) {
      facts.add(name, "takes " + value);
    }
  }

  /**
   * Returns a setting's range limits or choices, parsed from the error message for an invalid
   * value.
   */
  private static List<String> values(String name, String value) {
    if (value.matches("true|false")) {
      return List.of("true", "false");
    }
    String refusal = refusal(name, value.startsWith("\"") ? "\"\\u0001\"" : "-1");
    Matcher range = RANGE.matcher(String.valueOf(refusal));
    if (range.find()) {
      return List.of(range.group(1), range.group(2));
    }
    Matcher choice = CHOICE.matcher(String.valueOf(refusal));
    if (choice.find()) {
      return Stream.of(choice.group(1).split(", ")).map(each -> '"' + each + '"').toList();
    }
    return List.of(value);
  }
}
