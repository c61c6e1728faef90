package io.meshpay.cli.committee;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that prints its result or failure as text, or as JSON with {@code --json}. */
public abstract class OperatorCommand implements Callable<Integer> {
  @Spec protected CommandSpec spec;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  protected boolean isJson;

  /** Runs the command, and returns its exit code. */
  protected abstract int execute(Output output)
      throws CommandFailure, OperatorException, IOException, InterruptedException;

  /** Chooses the error code and the exit code for a problem that the operator must correct. */
  protected abstract CommandFailure failureOf(OperatorException problem);

  @Override
  public final Integer call() throws InterruptedException {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    CommandFailure failure;
    try {
      return execute(output);
    } catch (CommandFailure e) {
      failure = e;
    } catch (OperatorException e) {
      failure = failureOf(e);
    } catch (IOException e) {
      failure = CommandFailure.of(e);
    }
    output.failure(failure, Output.object());
    return failure.exitCode();
  }
}
