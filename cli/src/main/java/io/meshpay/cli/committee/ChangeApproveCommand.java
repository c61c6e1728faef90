package io.meshpay.cli.committee;

import io.meshpay.authority.change.InvalidChangeException;
import io.meshpay.authority.change.plan.ChangePlan;
import io.meshpay.authority.command.ChangeApproval;
import io.meshpay.authority.command.ConfigOption;
import io.meshpay.authority.command.PassphraseOption;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meshpay committee change approve}: records one authority's consent to a plan. */
@Command(
    name = "approve",
    description = {
      "Approve a plan for the authority on this machine.",
      "If the authority stays in the committee, this also generates its next key. The authority"
          + " keeps voting, and hands the approval to \"apply\" over the network. An approval cannot be withdrawn."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit codes: 0 approved, 1 declined or not a plan for this committee, 2 invalid usage or files."
    })
final class ChangeApproveCommand extends ChangeSubcommand {
  @Option(
      names = "--plan",
      required = true,
      paramLabel = "FILE",
      description = "The plan, plan.json.")
  private Path planFile;

  @Mixin private ConfigOption configOption;
  @Mixin private PassphraseOption passphraseOption;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  int run(Output output) throws CommandFailure, InvalidChangeException, OperatorException {
    ChangePlan plan = ChangeDirectory.readPlan(planFile);
    AuthorityConfig config = configOption.read();
    Committee base = CommitteeFiles.readCommittee(config.committee());
    plan.validate(base);
    describe(plan, base).forEach(output::note);
    if (!isConfirmed) {
      output.note("Compare the plan's digest with its author before you approve.");
      confirm("Approve this plan as " + config.name() + "?");
    }
    char[] passphrase = passphraseOption.read();
    try {
      ChangeApproval.approve(config, plan, passphrase);
    } finally {
      CommitteeCreateCommand.wipe(passphrase);
    }
    output.result(
        json("approved", plan, base).put("authority", config.name()),
        config.name() + " has approved the plan.");
    return ExitCode.DONE;
  }
}
