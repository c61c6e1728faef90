package io.meshpay.committee.cluster;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.cluster.admin.AdminRequest;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code meshpay cluster finalize}: raises all machines' format level, once all can read it. */
@Command(
    name = "finalize",
    description = {
      "Finalize an upgrade: let all machines write this release's formats.",
      "Every machine must be running this release. Afterwards none can be rolled back. If the"
          + " command is interrupted, repeat it."
    },
    footer = {"", "Exit codes: 0 success, 1 refused, 2 usage error, 3 a machine does not answer."})
final class ClusterFinalizeCommand extends ClusterSubcommand {
  @Mixin MachineOption machine;

  @Override
  protected int run(Output output) throws CommandFailure, OperatorException, IOException {
    int level = FormatLevel.LATEST.number();
    try (ClusterConnection connection = new ClusterConnection(machine.read())) {
      ClusterView view = connection.survey();
      int machines = view.cluster().machines().size();
      for (int index = 0; index < machines; index++) {
        if (view.status(index) == null) {
          throw CommandFailure.noQuorum(
              "nothing was changed, because %s does not answer. Start or replace it first"
                  .formatted(view.name(index)));
        }
        try {
          var _ = connection.command(index, new AdminRequest.CheckFormat(level));
        } catch (CommandFailure e) {
          throw CommandFailure.refused(
              "NOT_UPGRADED",
              ("nothing was changed, because %s has not confirmed that it runs this release (%s)."
                      + " Upgrade and restart it first")
                  .formatted(view.name(index), e.getMessage()));
        }
      }
      List<String> lines = new ArrayList<>();
      for (int index = 0; index < machines; index++) {
        try {
          lines.add(connection.command(index, new AdminRequest.Finalize(level)));
        } catch (CommandFailure e) {
          throw CommandFailure.refused(
              "INCOMPLETE",
              "cannot finalize %s: %s. Roll no machine back, and repeat this command"
                  .formatted(view.name(index), e.getMessage()));
        }
      }
      output.result(FormatLevel.LATEST.addTo(Output.object().put("status", "finalized")), lines);
      return ExitCode.DONE;
    }
  }
}
