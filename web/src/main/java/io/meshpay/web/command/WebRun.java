package io.meshpay.web.command;

import io.meshpay.client.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.StopSignal;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import io.meshpay.web.server.Pages;
import io.meshpay.web.server.RunningWebNode;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code meshpay web run} command, which runs the web node as a server. */
@Command(
    name = "run",
    description =
        "Run the web node until SIGTERM or Ctrl-C: serve the wallet, till and desk pages, and"
            + " relay their requests to the authorities and gateways.",
    footer = {"", "\"web init\" writes a web.toml. docs/reference/settings.md lists its settings."})
public final class WebRun extends WebSubcommand {
  @Override
  protected int run(WebConfig config, Output output) throws IOException, OperatorException {
    Pages pages = Pages.load(WebRun.class.getClassLoader());
    try (StopSignal signal = new StopSignal();
        RunningWebNode node = RunningWebNode.start(config, pages)) {
      printStartup(config, node, output);
      signal.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.DONE;
  }

  private static void printStartup(WebConfig config, RunningWebNode node, Output output) {
    String url =
        config.url() == null ? config.http().origin(config.scheme(), node.port()) : config.origin();
    String status = config.status().origin("http", node.statusPort());
    if (config.isDemo()) {
      output.note(
          "meshpay: demo mode: over plain HTTP, anyone on the network can steal wallet keys. Do"
              + " not use real money");
    }
    if (config.reads() != WebConfig.Reads.OWNER) {
      output.warn("every phone can read every account, because privacy.reads is \"public\"");
    }
    output.result(
        Output.object()
            .put("status", "listening")
            .put("url", url)
            .put("host", config.http().host())
            .put("port", node.port())
            .put("statusHost", config.status().host())
            .put("statusPort", node.statusPort())
            .put("demo", config.isDemo()),
        "Wallet:  " + url + "/",
        "Till:    " + url + "/till",
        "Desk:    " + (config.desk() == null ? "off, because [desk] is not set" : url + "/desk"),
        "Status:  " + status + "/status",
        "Metrics: " + status + "/metrics");
  }
}
