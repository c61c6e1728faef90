package io.meshpay.system.released;

import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests that every released refusal code of the site API is still in the reference and in the
 * servers' code. The recorded events provoke only a few of them.
 */
final class ReleasedRefusalsTest {
  private static final Pattern DOCUMENTED = Pattern.compile("`([A-Z][A-Z_]+)`");
  private static final Pattern LITERAL = Pattern.compile("\"([A-Z][A-Z_]+)\"");

  @Test
  void everyRefusalCodeIsStillThere() throws IOException {
    Set<String> literals = new HashSet<>();
    for (String module : List.of("gateway", "site")) {
      for (Path file : FileTrees.walk(Launcher.ROOT.resolve(module + "/src/main/java"))) {
        if (file.toString().endsWith(".java")) {
          literals.addAll(find(LITERAL, file));
        }
      }
    }
    Facts facts = new Facts();
    for (String page : List.of("site-api.md", "site-routes.md")) {
      for (String code : find(DOCUMENTED, Launcher.ROOT.resolve("docs/reference/" + page))) {
        if (literals.contains(code)) {
          facts.add(code, "documented and used");
        }
      }
    }
    ReleasedList.REFUSALS.check("", facts);
  }

  private static List<String> find(Pattern pattern, Path file) throws IOException {
    return pattern.matcher(Files.readString(file)).results().map(each -> each.group(1)).toList();
  }
}
