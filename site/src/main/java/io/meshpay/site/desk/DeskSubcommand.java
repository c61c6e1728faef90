package io.meshpay.site.desk;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Base class of the commands that need the committee and the {@code [desk]} settings. */
public abstract class DeskSubcommand extends WebSubcommand {
  protected DeskSubcommand() {}

  /** Runs the command and returns its exit code. */
  protected abstract int run(WebConfig config, Committee committee, Output output)
      throws CommandFailure, IOException, OperatorException;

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

  /** Computes a cashier's new login from all current ones. */
  @FunctionalInterface
  interface LoginChange {
    CashierLogin apply(List<CashierLogin> known) throws SiteRefusal;
  }

  /** Changes a login in the node's locked file, and hands that to the gateway if it runs. */
  static void changeLogin(WebConfig config, Committee committee, Output output, LoginChange change)
      throws CommandFailure, IOException {
    CashierFile file = new CashierFile(config.directory(), () -> committee);
    try (var _ = file.lock()) {
      List<CashierLogin> known = handOver(config, committee);
      file.put(change.apply(known == null ? file.cashiers() : known));
      if (known == null || handOver(config, committee) == null) {
        output.note(
            "The gateway does not respond. The web node hands it this change before the desk's next request.");
      }
    } catch (SiteRefusal e) {
      throw CommandFailure.refused(e.code(), String.valueOf(e.getMessage()));
    }
  }

  /** Returns the gateway's cashiers, or null if it cannot be reached. */
  private static @Nullable List<CashierLogin> handOver(WebConfig config, Committee committee)
      throws CommandFailure, IOException {
    try {
      return ask(config, committee, new DeskNodeRequest.Shifts()).cashiers().stream()
          .map(DeskNodeRequest.CashierShifts::login)
          .toList();
    } catch (GatewayException | OperatorException _) {
      return null;
    }
  }

  /** Calls the gateway, after it has been given the node's files. */
  static <R> R ask(WebConfig config, Committee committee, Request<R> request)
      throws CommandFailure, IOException, OperatorException {
    try (GatewayClient gateway = gateway(config)) {
      new DeskFiles(config.directory(), () -> committee, gateway).handOver();
      return gateway.call(request);
    }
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
