package io.meshpay.web.config;

import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Base class of the {@code meshpay web} subcommands: reads the configuration file, selects text or
 * JSON output, and maps failures to exit codes.
 */
public abstract class WebSubcommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The web node's configuration file, web.toml.")
  private Path configFile;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  private boolean isJson;

  protected WebSubcommand() {}

  /** Runs the command and returns its exit code. */
  protected abstract int run(WebConfig config, Output output)
      throws CommandFailure, IOException, OperatorException, WalletException;

  @Override
  public final Integer call() {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    try {
      return run(WebConfig.read(configFile), output);
    } catch (CommandFailure e) {
      return fail(output, e);
    } catch (OperatorException e) {
      String message = String.valueOf(e.getMessage());
      return fail(
          output,
          e.isConfiguration()
              ? CommandFailure.usage(message)
              : CommandFailure.refused("UNAVAILABLE", message));
    } catch (WalletException e) {
      return fail(output, CommandFailure.of(e));
    } catch (IOException e) {
      return fail(output, CommandFailure.of(e));
    }
  }

  private static int fail(Output output, CommandFailure failure) {
    output.failure(failure, Output.object());
    return failure.exitCode();
  }
}
