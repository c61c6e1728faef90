package io.meshpay.cli.wallet;

import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** Base class of the wallet commands: handles {@code --json} and maps failures to exit codes. */
abstract class WalletSubcommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  boolean isJson;

  /** Additional JSON fields to print if the command fails. */
  final ObjectNode failureDetails = Output.object();

  /** Runs the command and returns its exit code. */
  abstract int run(Output output)
      throws CommandFailure, IOException, WalletException, NoTransportException;

  @Override
  public final Integer call() {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    try {
      return run(output);
    } catch (CommandFailure e) {
      return fail(output, e);
    } catch (WalletException e) {
      return fail(output, CommandFailure.of(e));
    } catch (IOException e) {
      return fail(output, CommandFailure.of(e));
    }
  }

  private int fail(Output output, CommandFailure failure) {
    output.failure(failure, failureDetails);
    return failure.exitCode();
  }
}
