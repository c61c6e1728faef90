package io.meshpay.testing;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Appends every test that ran or was skipped to the log that {@code .ci/outcomes.sh} checks.
 * Outside {@code .ci/run}, it does nothing. It is a listener, because an extension is not told
 * about a disabled class or about an assumption that fails in {@code @BeforeAll}.
 */
public final class OutcomeRecorder implements TestExecutionListener {
  private final @Nullable String log = System.getenv("MESHPAY_OUTCOME_LOG");
  private volatile @Nullable TestPlan plan;

  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    plan = started;
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    append("skipped", test, reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      append("skipped", test, result.getThrowable().map(Throwable::getMessage).orElse(""));
    } else if (test.isTest()) {
      append("ran", test, "");
    } else if (test.getSource().orElse(null) instanceof MethodSource
        && Objects.requireNonNull(plan).getChildren(test).isEmpty()) {
      append("skipped", test, "it has no arguments to run with");
    }
  }

  private synchronized void append(String outcome, TestIdentifier test, String reason) {
    if (log == null) {
      return;
    }
    String line = outcome + "\t" + name(test) + "\t" + reason.replaceAll("\\s+", " ") + "\n";
    try {
      Files.writeString(Path.of(log), line, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns CLASS or CLASS#METHOD. The invocations of one method share its name. */
  private String name(TestIdentifier test) {
    TestSource source = test.getSource().orElse(null);
    if (source instanceof ClassSource type) {
      return type.getClassName();
    }
    if (source instanceof MethodSource method) {
      return method.getClassName() + "#" + method.getMethodName();
    }
    // ArchUnit's rules are fields.
    return Objects.requireNonNull(plan)
        .getParent(test)
        .map(parent -> name(parent) + "#" + test.getDisplayName())
        .orElse(test.getDisplayName());
  }
}
