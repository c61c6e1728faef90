package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.gateway.ledger.CreditRefusedException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Base class of the gateway subcommands: applies the configuration file, selects text or JSON
 * output, and maps failures to exit codes.
 */
abstract class GatewaySubcommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  boolean isJson;

  /** Runs the command and returns its exit code. */
  abstract int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException, NotPaidException;

  @Override
  public final Integer call() {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    try {
      GatewayDefaults.apply(spec, System.getenv(GatewayDefaults.VARIABLE));
      requireLedger(output);
      return run(output);
    } catch (CommandFailure e) {
      return fail(output, e);
    } catch (WalletException e) {
      return fail(output, CommandFailure.of(e));
    } catch (LedgerException e) {
      return fail(output, CommandFailure.refused("BOOKS", FailureText.describe(e)));
    } catch (CreditRefusedException e) {
      return fail(output, CommandFailure.refused("CREDIT_REFUSED", FailureText.describe(e)));
    } catch (NotPaidException e) {
      return fail(output, failure(e));
    } catch (IOException e) {
      return fail(output, CommandFailure.of(e));
    }
  }

  /** Refuses a lost ledger file, and announces the one that a new gateway is about to get. */
  void requireLedger(Output output) throws CommandFailure, IOException {
    Path created =
        LedgerDatabaseOptions.requireFileOrFirstUse(
            spec.findOption("--wallet").getValue(), spec.findOption("--database").getValue());
    if (created != null) {
      output.note("meshpay: this gateway has no ledger yet; its first use creates " + created);
    }
  }

  private static CommandFailure failure(NotPaidException notPaid) {
    String message = String.valueOf(notPaid.getMessage());
    return notPaid.code().equals(NotPaidException.NO_QUORUM)
        ? CommandFailure.noQuorum(message)
        : CommandFailure.refused(notPaid.code(), message);
  }

  private static int fail(Output output, CommandFailure failure) {
    output.failure(failure, Output.object());
    return failure.exitCode();
  }
}
