package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.gateway.ledger.CreditRefusedException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the gateway subcommands: applies the configuration file, and gives the ledger's
 * errors their codes.
 */
abstract class GatewaySubcommand extends JsonCommand {
  @Override
  protected final void prepare(Output output) throws CommandFailure, IOException {
    GatewayDefaults.apply(spec, System.getenv(GatewayDefaults.VARIABLE));
    requireLedger(output);
  }

  @Override
  protected @Nullable CommandFailure failureOf(Exception thrown) {
    return switch (thrown) {
      case LedgerException e -> CommandFailure.refused("BOOKS", FailureText.describe(e));
      case CreditRefusedException e ->
          CommandFailure.refused("CREDIT_REFUSED", FailureText.describe(e));
      case NotPaidException e when e.code().equals(NotPaidException.NO_QUORUM) ->
          CommandFailure.noQuorum(String.valueOf(e.getMessage()));
      case NotPaidException e -> CommandFailure.refused(e.code(), String.valueOf(e.getMessage()));
      default -> super.failureOf(thrown);
    };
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
}
