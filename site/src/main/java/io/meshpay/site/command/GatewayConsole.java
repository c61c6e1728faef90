package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.config.ApiScope;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.setup.close.MachineHandover;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Calls the console's operations on this machine's gateway, as the operating-system user. */
final class GatewayConsole {
  /** Settling takes two payments for each stall. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "An unpacked bundle (default: " + LinuxHost.DATA + ", which needs root).")
  private Path directory = Path.of(LinuxHost.DATA);

  GatewayConsole() {}

  GatewayConsole(Path directory) {
    this.directory = directory;
  }

  static String newKey() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  static Token token(PayoutRequest.Heading heading) {
    return new Token(1, heading.token().symbol(), heading.token().decimals());
  }

  <R> R call(Request<R> request, Class<R> reply) throws CommandFailure {
    String path = new Operation(request.getClass()).path();
    return SiteJson.read(post(path, SiteJson.toTree(request)).toString(), reply);
  }

  private ObjectNode post(String path, ObjectNode request) throws CommandFailure {
    String user = System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"));
    try (GatewayConnection gateway = GatewayConnection.open(settings())) {
      GatewayConnection.Reply reply =
          gateway.call(path, user + " (command line)", request.toString(), TIMEOUT);
      JsonNode response = reply.json();
      if (reply.status() == 200 && response instanceof ObjectNode result) {
        return result;
      }
      String message = response.path("message").asString("");
      String code = response.path("code").asString("");
      throw reply.status() < 500 && !code.equals("NOT_SIGNED")
          ? CommandFailure.refused(code, message)
          : unavailable(message);
    } catch (OperatorException e) {
      throw CommandFailure.input("BAD_FILE", FailureText.describe(e));
    } catch (IOException e) {
      throw unavailable(FailureText.describe(e));
    }
  }

  private static CommandFailure unavailable(String reason) {
    return new CommandFailure(
        ExitCode.NO_QUORUM,
        "no_quorum",
        "UNAVAILABLE",
        reason + ". You can repeat the command; it pays nobody twice");
  }

  private WebConfig.Gateway settings() throws CommandFailure, OperatorException {
    MachineHandover.requireOpen(directory);
    Path file = directory.resolve("gateway-1/gateway.toml");
    if (!Files.isReadable(file)) {
      throw CommandFailure.input(
          "BAD_FILE",
          "cannot read " + file + "; run this command with sudo on the gateway's machine");
    }
    GatewayConfig.Http http = GatewayConfig.read(file).http();
    Path tokenFile = http.scopedTokenFiles().getOrDefault(ApiScope.CONSOLE, http.tokenFile());
    if (tokenFile == null) {
      throw CommandFailure.input(
          "BAD_FILE", file + " has no API token for the console; install the bundle again");
    }
    URI url = URI.create("http://" + GatewayConfig.Http.HOST_DEFAULT + ":" + http.port());
    return new WebConfig.Gateway(url, tokenFile, null);
  }
}
