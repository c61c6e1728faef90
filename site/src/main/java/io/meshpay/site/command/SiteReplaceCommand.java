package io.meshpay.site.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.install.AuthorityReplacement;
import io.meshpay.site.setup.install.LinuxHost;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code meshpay site replace}: makes this machine the successor of a lost authority's. */
@Command(
    name = "replace",
    description = {
      "Put this machine in the place of a lost authority machine. Needs root.",
      "The first run installs the bundle, creates a new key, and writes a plan beside the bundle. Run"
          + " \"site approve\" with that plan on every other authority machine, and then this command again."
    },
    footer = {
      "",
      "Exit codes: 0 the authority votes, 1 the plan waits for approvals, 2 invalid usage or files, 3 no quorum."
    })
final class SiteReplaceCommand extends JsonCommand {
  @Parameters(
      paramLabel = "BUNDLE",
      description = "The lost machine's ZIP file from \"site build\".")
  private Path bundle;

  @Override
  protected int run(Output output) throws IOException, CommandFailure {
    AuthorityReplacement.Result result =
        new AuthorityReplacement(LinuxHost.installed(), output::note).run(bundle);
    String obstacle = result.obstacle();
    if (obstacle == null) {
      output.result(
          Output.object().put("status", "replaced"),
          "This machine's authority votes with its new key. Run \"sudo meshpay site check\" on the desk machine.");
      return ExitCode.DONE;
    }
    output.result(
        Output.object()
            .put("status", "planned")
            .put("plan", result.plan().toString())
            .put("reason", obstacle),
        obstacle,
        "Take the plan to %s, and run there: sudo meshpay site approve %s"
            .formatted(String.join(", ", result.approvers()), result.plan()),
        "Then repeat this command here.");
    return ExitCode.REFUSED;
  }
}
