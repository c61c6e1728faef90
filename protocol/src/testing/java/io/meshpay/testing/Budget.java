package io.meshpay.testing;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Counts costly fixtures against the stage's budget in {@code .ci/budgets.tsv}. Outside {@code
 * .ci/run}, it does nothing.
 */
public final class Budget {
  private Budget() {}

  public static void countSite() {
    count("site");
  }

  public static void countBrowserContext() {
    count("context");
  }

  private static void count(String kind) {
    String log = System.getenv("MESHPAY_BUDGET_LOG");
    if (log == null) {
      return;
    }
    String test =
        StackWalker.getInstance()
            .walk(frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .filter(name -> name.startsWith("io.meshpay."))
                    .reduce((_, outer) -> outer)
                    .orElseThrow());
    try {
      Files.writeString(Path.of(log), kind + "\t" + test + "\n", APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
