package io.meshpay.cli.reference;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.run.OperatorException;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * Finds the settings of a configuration file by probing its parser. The error for an unknown key
 * lists the valid keys, the error for a wrong value states the range, and the file that the program
 * writes for a minimal configuration has the defaults.
 */
final class ConfigFile {
  /**
   * @param form the valid values, in the words of the error message
   * @param fallback the default as in TOML, or "required" or "none"
   */
  record Setting(String form, String fallback) {}

  private static final TomlMapper TOML = new TomlMapper();

  /** For each file, the required settings and no others. */
  private static final Map<String, String> MINIMAL =
      Map.of(
          "authority.toml",
          """
          name = 'a'
          committee = 'c'
          genesis = 'g'
          key = 'k'
          data = 'd'
          mesh = { host = 'h', port = 1 }
          http = { port = 2 }
          cluster = { file = 'f', machine = 'm', tls = 't' }
          """,
          "cluster.toml",
          """
          id = '00000000-0000-0000-0000-000000000000'
          member = 'a'
          replicas = 1
          machine = [{ name = 'm', client = 'h:1', raft = 'h:2', internal = 'h:3' }]
          """,
          "gateway.toml",
          "wallet = 'w'\ncommittee = 'c'",
          "web.toml",
          "name = 'a'\ncommittee = 'c'");

  private final String name;
  private final Path folder;
  private final JsonNode minimal;
  private final Map<String, Setting> settings = new LinkedHashMap<>();

  private ConfigFile(String name, Path folder) {
    this.name = name;
    this.folder = folder;
    minimal = TOML.readTree(MINIMAL.getOrDefault(name, ""));
  }

  /** Returns the settings of a file such as {@code web.toml}, by their dotted keys. */
  static Map<String, Setting> settings(String name, Path folder) throws Exception {
    ConfigFile file = new ConfigFile(name, folder);
    file.addTable("", "", file.rewrite("", _ -> {}));
    return file.settings;
  }

  private void addTable(String pointer, String prefix, JsonNode defaults) throws Exception {
    for (String key : probe(pointer, "qqqqqqqq", "valid keys are (.*)").split(", ", -1)) {
      String form = probe(pointer, key, "it must be (.*?)(?:, in quotes)?$");
      String child = pointer + "/" + key;
      if (form.startsWith("a table") || form.startsWith("an array of tables")) {
        addTable(form.startsWith("a table") ? child : child + "/0", prefix + key + ".", defaults);
      } else if (minimal.at(child).isValueNode()) {
        assertThrows(OperatorException.class, () -> rewrite(pointer, table -> table.remove(key)));
        settings.put(prefix + key, new Setting(form, "required"));
      } else if (defaults.at(child).isValueNode()) {
        settings.put(prefix + key, new Setting(form, defaults.at(child).toString()));
      } else {
        // A flag that is written only when it is true.
        boolean isFalse =
            form.equals("true or false")
                && rewrite(pointer, table -> table.put(key, false)).equals(defaults);
        settings.put(prefix + key, new Setting(form, isFalse ? "false" : "none"));
      }
    }
  }

  /** Gives a key a value that no setting accepts, and returns a part of the error message. */
  private String probe(String pointer, String key, String part) {
    OperatorException refusal =
        assertThrows(
            OperatorException.class, () -> rewrite(pointer, table -> table.putArray(key).add(1)));
    Matcher found = Pattern.compile(part).matcher(String.valueOf(refusal.getMessage()));
    assertTrue(found.find(), refusal.getMessage());
    return found.group(1);
  }

  /** Changes a table of the minimal file, and returns the file as the program would write it. */
  private JsonNode rewrite(String pointer, Consumer<ObjectNode> change)
      throws IOException, OperatorException {
    JsonNode tree = minimal.deepCopy();
    change.accept(pointer.isEmpty() ? (ObjectNode) tree : tree.withObject(pointer));
    Path file = Files.writeString(folder.resolve(name), TOML.writeValueAsString(tree));
    return TOML.readTree(
        switch (name) {
          case "authority.toml" -> AuthorityConfig.read(file).toToml(folder);
          case "cluster.toml" -> ClusterFile.read(file).toToml();
          case "gateway.toml" -> GatewayConfig.read(file).toToml(folder);
          case "web.toml" -> WebConfig.read(file).toToml();
          default -> throw new IllegalArgumentException("unknown configuration file " + name);
        });
  }
}
