package io.meshpay.site.contract;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import io.meshpay.testing.GeneratedPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * The Javadoc of the contract's types as Markdown. Class files lack it, so this parses the sources.
 */
final class ContractComments {
  private static final Path SOURCES =
      GeneratedPage.DOCS.resolveSibling("site/src/main/java/io/meshpay/site/contract");

  /** By a type's canonical name, which for a field is followed by "#" and its name. */
  private final Map<String, String> comments = new HashMap<>();

  ContractComments() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
        Stream<Path> files = Files.list(SOURCES)) {
      var sources = manager.getJavaFileObjectsFromPaths(files.toList());
      JavacTask task = (JavacTask) compiler.getTask(null, manager, null, null, null, sources);
      Trees trees = Trees.instance(task);
      for (CompilationUnitTree unit : task.parse()) {
        for (var type : unit.getTypeDecls()) {
          collect(trees, new TreePath(new TreePath(unit), type), Operations.class.getPackageName());
        }
      }
    }
  }

  /** Returns an empty string if the type has no comment. */
  String of(Class<?> type) {
    return comments.getOrDefault(type.getCanonicalName(), "");
  }

  String of(JsonField field) {
    return comments.getOrDefault(
        field.component().getDeclaringRecord().getCanonicalName() + "#" + field.name(), "");
  }

  private void collect(Trees trees, TreePath path, String owner) {
    if (!(path.getLeaf() instanceof ClassTree type)) {
      return;
    }
    String name = owner + "." + type.getSimpleName();
    String comment = trees.getDocComment(path);
    if (comment != null) {
      String[] parts = markdown(comment).split(" @param ", -1);
      comments.put(name, parts[0]);
      for (int i = 1; i < parts.length; i++) {
        String[] parameter = parts[i].split(" ", 2);
        comments.put(name + "#" + parameter[0], parameter[1]);
      }
    }
    type.getMembers().forEach(member -> collect(trees, new TreePath(path, member), name));
  }

  private static String markdown(String javadoc) {
    return javadoc
        .strip()
        .replaceAll("\\s+", " ")
        .replace(" <p>", "\n\n")
        .replaceAll("\\{@code docs/([^}]+)}", "[$1](../$1)")
        .replaceAll("\\{@(?:code|link) #?([^}]+)}", "`$1`");
  }
}
