package io.meshpay.authority.check;

import io.meshpay.command.Finding;
import io.meshpay.command.Finding.Result;
import io.meshpay.node.run.OperatorException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the results of an authority's preflight checks, in order. Not thread-safe. */
public final class Findings {
  private final List<Finding> all = new ArrayList<>();
  private boolean isRunning;

  /** A step that startup also performs. */
  @FunctionalInterface
  public interface StartupStep<T> {
    T run() throws OperatorException, InterruptedException;
  }

  /**
   * Runs a step that startup requires, and records the outcome.
   *
   * @param text describes a successful result
   * @return the result, or null if the step failed
   */
  public <T> @Nullable T require(String check, StartupStep<T> step, Function<T, String> text)
      throws InterruptedException {
    try {
      T result = step.run();
      ok(check, text.apply(result));
      return result;
    } catch (OperatorException e) {
      error(check, String.valueOf(e.getMessage()));
      return null;
    }
  }

  public void ok(String check, String text) {
    all.add(new Finding(check, Result.OK, text));
  }

  public void warning(String check, String text) {
    all.add(new Finding(check, Result.WARNING, text));
  }

  public void error(String check, String text) {
    all.add(new Finding(check, Result.ERROR, text));
  }

  /**
   * Records that a check was skipped.
   *
   * @param cause the check that must succeed first
   */
  public void skipped(String check, String cause) {
    all.add(new Finding(check, Result.UNTRIED, "skipped until the " + cause + " check passes"));
  }

  /** Records that the authority is already running. */
  public void markRunning() {
    isRunning = true;
  }

  public boolean isRunning() {
    return isRunning;
  }

  /** Returns whether a start would succeed, or a restart if the authority is running. */
  public boolean isStartPossible() {
    return all.stream().noneMatch(finding -> finding.result() == Result.ERROR);
  }

  /** Returns whether the named check found an error that prevents startup. */
  public boolean hasFailed(String check) {
    return all.stream()
        .anyMatch(found -> found.check().equals(check) && found.result() == Result.ERROR);
  }

  public List<Finding> all() {
    return List.copyOf(all);
  }
}
