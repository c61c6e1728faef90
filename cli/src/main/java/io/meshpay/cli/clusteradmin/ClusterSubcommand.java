package io.meshpay.cli.clusteradmin;

import io.meshpay.cli.committee.OperatorCommand;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.command.ProgressReporter;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.nio.file.Path;

/** The options, output and error handling that all {@code meshpay cluster} commands share. */
abstract class ClusterSubcommand extends OperatorCommand {
  static final int WAIT_SECONDS_MAX = 86_400;

  /** Runs the command, and returns its exit code. */
  abstract int run(Output output)
      throws CommandFailure, OperatorException, IOException, InterruptedException;

  @Override
  protected final int execute(Output output)
      throws CommandFailure, OperatorException, IOException, InterruptedException {
    return run(output);
  }

  @Override
  protected final CommandFailure failureOf(OperatorException problem) {
    String message = String.valueOf(problem.getMessage());
    return problem.isConfiguration()
        ? CommandFailure.usage(message)
        : CommandFailure.refused("REFUSED", message);
  }

  final ProgressReporter progress() {
    return ProgressReporter.on(spec.commandLine().getErr());
  }

  static void requireRange(String option, long value, long low, long high) throws CommandFailure {
    if (value < low || value > high) {
      throw CommandFailure.usage(
          "%s must be from %d to %d, but is %d".formatted(option, low, high, value));
    }
  }

  /** Returns a path as the operator would type it in the working directory. */
  static Path shown(Path path) {
    Path here = Path.of("").toAbsolutePath();
    return path.startsWith(here) && !path.equals(here) ? here.relativize(path) : path;
  }
}
