package io.meshpay.site.desk;

import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import java.io.IOException;

/** Base class of the commands that need the committee and the {@code [desk]} settings. */
public abstract class DeskSubcommand extends WebSubcommand {
  protected DeskSubcommand() {}

  /** Runs the command and returns its exit code. */
  protected abstract int run(WebConfig config, Committee committee, Output output)
      throws CommandFailure, IOException, OperatorException, GatewayException;

  @Override
  protected final int run(WebConfig config, Output output)
      throws CommandFailure, IOException, OperatorException {
    var _ = settings(config);
    try {
      return run(config, CommitteeFile.read(config.committee()), output);
    } catch (InvalidCommitteeException e) {
      throw CommandFailure.input("BAD_FILE", FailureText.describe(e));
    } catch (GatewayException e) {
      throw CommandFailure.refused(
          "GATEWAY_UNAVAILABLE", e.getMessage() + ". You can safely repeat this command");
    }
  }

  /** Returns a client for the configured gateway. The caller closes it. */
  protected static GatewayClient gateway(WebConfig config)
      throws CommandFailure, OperatorException {
    return GatewayClient.open(settings(config));
  }

  /** Parses the value of an option into the token's smallest unit. */
  protected static long amount(String option, Token token, String text) throws CommandFailure {
    try {
      return token.parseAmount(text);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("invalid " + option + ": " + e.getMessage());
    }
  }

  private static WebConfig.Gateway settings(WebConfig config) throws CommandFailure {
    WebConfig.Gateway desk = config.deskGateway();
    if (desk == null) {
      throw CommandFailure.usage(
          "this web node has no cash desk; add a [desk] table with gateway and tokenFile to its configuration file");
    }
    return desk;
  }
}
