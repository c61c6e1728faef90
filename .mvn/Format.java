import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions.Style;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Enforces google-java-format on all Java sources: {@code check} lists the files that differ and
 * fails, and {@code fix} rewrites them. The Maven plugins are not used because they run the
 * formatter on Maven's JVM, which may be too old to parse these sources.
 */
final class Format {
  private static final Formatter FORMATTER = new Formatter();

  private Format() {}

  public static void main(String[] arguments) throws IOException {
    boolean fix = arguments[0].equals("fix");
    Path root = Path.of(arguments[1]);
    List<Path> unformatted =
        sources(root).parallelStream()
            .filter(file -> isChanged(file, fix))
            .map(root::relativize)
            .toList();
    if (unformatted.isEmpty()) {
      return;
    }
    unformatted.forEach(
        file -> System.out.println((fix ? "formatted " : "not formatted: ") + file));
    if (!fix) {
      System.out.println("To format them: mvn -N verify -Dformat=fix");
      System.exit(1);
    }
  }

  /** Returns whether formatting changes the file, and rewrites the file if {@code fix} is set. */
  private static boolean isChanged(Path file, boolean fix) {
    try {
      String before = Files.readString(file);
      String imports = RemoveUnusedImports.removeUnusedImports(before);
      String after = FORMATTER.formatSource(ImportOrderer.reorderImports(imports, Style.GOOGLE));
      if (after.equals(before)) {
        return false;
      }
      if (fix) {
        Files.writeString(file, after);
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (FormatterException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /** Returns whether the path is in a src directory, excluding generated sources under target. */
  private static boolean isSource(String path) {
    int source = path.indexOf("src/");
    return source >= 0 && !path.substring(0, source).contains("target/");
  }

  private static List<Path> sources(Path root) throws IOException {
    try (var files = Files.walk(root, new FileVisitOption[0])) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> isSource(root.relativize(file).toString()))
          .sorted()
          .toList();
    }
  }
}
