package io.meshpay.site.console;

import io.meshpay.command.Output;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.site.api.JsonFields;
import io.meshpay.site.api.LoginIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The format of {@code organisers.json}, which lies beside {@code web.toml}. */
public final class OrganiserFile {
  public static final String NAME = "organisers.json";
  private static final int VERSION = 1;

  private OrganiserFile() {}

  /** Returns the file's text. A login that it omits is revoked. */
  public static String toJson(List<Organiser> organisers) {
    ObjectNode json = Output.object().put("version", VERSION);
    ArrayNode list = json.putArray("organisers");
    for (Organiser each : organisers) {
      list.addObject().put("name", each.name()).put("codeSha256", each.codeHash());
    }
    return json.toPrettyString() + "\n";
  }

  /** Returns the logins of a node. They follow the file without a restart. */
  static LoginIndex logins(Path directory) {
    Path file = directory.resolve(NAME);
    return new LoginIndex(file, () -> namesByHash(file));
  }

  private static Map<String, String> namesByHash(Path file) throws IOException {
    Map<String, String> names = new HashMap<>();
    try {
      JsonFields.readList(file, VERSION, "organisers", OrganiserFile::organiser)
          .forEach(each -> names.put(each.codeHash(), each.name()));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; install this machine's bundle again".formatted(file, e.getMessage()),
          e);
    }
    return names;
  }

  private static Organiser organiser(StrictJson json) {
    JsonFields fields = JsonFields.read(json, "name", "codeSha256");
    return new Organiser(fields.text("name"), fields.text("codeSha256"));
  }
}
