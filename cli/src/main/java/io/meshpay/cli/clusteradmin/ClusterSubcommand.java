package io.meshpay.cli.clusteradmin;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options, output and error handling that all {@code meshpay cluster} commands share. */
abstract class ClusterSubcommand implements Callable<Integer> {
  static final int WAIT_SECONDS_MAX = 86_400;

  @Spec CommandSpec spec;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  boolean isJson;

  /** Runs the command, and returns its exit code. */
  abstract int run(Output output)
      throws CommandFailure, OperatorException, IOException, InterruptedException;

  @Override
  public final Integer call() throws InterruptedException {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    CommandFailure failure;
    try {
      return run(output);
    } catch (CommandFailure e) {
      failure = e;
    } catch (OperatorException e) {
      String message = String.valueOf(e.getMessage());
      failure =
          e.isConfiguration()
              ? CommandFailure.usage(message)
              : CommandFailure.refused("REFUSED", message);
    } catch (IOException e) {
      failure = CommandFailure.of(e);
    }
    output.failure(failure, Output.object());
    return failure.exitCode();
  }

  final Progress progress() {
    return Progress.on(spec.commandLine().getErr());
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
