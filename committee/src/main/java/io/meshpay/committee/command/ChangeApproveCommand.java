package io.meshpay.committee.command;

import io.meshpay.authority.command.ChangeApproval;
import io.meshpay.authority.command.ConfigOption;
import io.meshpay.authority.command.PassphraseOption;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.cluster.change.ClusterApproval;
import io.meshpay.cluster.change.ShapeChange;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.command.Confirmation;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay committee change approve}: records one authority's consent to a plan. */
@Command(
    name = "approve",
    description = {
      "Approve a plan for the authority on this machine.",
      "If the authority stays in the committee, this also generates its next key. The authority"
          + " keeps voting, and hands the approval to \"apply\" over the network. An approval cannot be withdrawn."
    },
    footer = {
      "",
      "Exit codes: 0 approved (with --dry-run: ready), 1 declined, not ready, or not a plan for this committee, 2 invalid usage or files."
    })
final class ChangeApproveCommand extends ChangeSubcommand {
  /** How long to wait for the other machines of a cluster to store the next key. */
  private static final Duration SHARING_TIMEOUT = Duration.ofSeconds(15);

  @Option(
      names = "--plan",
      required = true,
      paramLabel = "FILE",
      description = "The plan, plan.json.")
  private Path planFile;

  @Mixin private ConfigOption configOption;
  @Mixin private PassphraseOption passphraseOption;

  @Mixin private ShapeOptions shapeOptions;

  @Option(
      names = "--dry-run",
      description =
          "Show the plan, a cluster's next placement and what is not ready, and approve nothing.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  protected int run(Output output)
      throws CommandFailure, InvalidChangeException, OperatorException, IOException {
    ChangePlan plan = PlanFile.readPlan(planFile);
    AuthorityConfig config = configOption.read();
    ShapeChange change = shapeOptions.change();
    if (!change.isEmpty() && config.cluster() == null) {
      throw OperatorException.configuration(
          "--shards, --replicas and the options for machines are for clusters, but %s is a single machine. Convert it with \"meshpay cluster create\" first"
              .formatted(config.name()));
    }
    Committee base = CommitteeFiles.readCommittee(config.committee());
    plan.validate(base);
    describe(plan, base).forEach(output::note);
    ObjectNode json = json("approved", plan, base).put("authority", config.name());
    Shape wanted = null;
    List<String> problems = List.of();
    if (config.cluster() != null
        && plan.continues(config.name())
        && (isDryRun || !change.isEmpty())) {
      MachineConfig machine = MachineConfig.read(config);
      Shape approved = ClusterApproval.approved(config, plan);
      wanted = approved != null && change.isEmpty() ? approved : change.resolve(machine, plan);
      ShapePreview preview =
          ShapePreview.of(machine, ShapeChange.current(machine, plan), wanted, approved);
      preview.lines().forEach(output::note);
      preview.addTo(json);
      problems = preview.problems();
    }
    if (isDryRun) {
      output.result(
          json.put("status", problems.isEmpty() ? "ready" : "not_ready"),
          problems.isEmpty() ? "Ready to approve." : "Not ready to approve.");
      return problems.isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
    }
    if (!problems.isEmpty()) {
      throw CommandFailure.refused("NOT_READY", "nothing was approved: " + problems.getFirst());
    }
    if (!isConfirmed) {
      output.note("Compare the plan's digest with its author before you approve.");
      Confirmation.ask("Approve this plan as " + config.name() + "?");
    }
    char[] passphrase = passphraseOption.read();
    try {
      if (config.cluster() != null) {
        report(
            output,
            plan,
            json,
            config.name(),
            ClusterApproval.approve(config, plan, passphrase, wanted, SHARING_TIMEOUT));
        return ExitCode.DONE;
      }
      ChangeApproval.approve(config, plan, passphrase);
    } finally {
      CommitteeCreateCommand.wipe(passphrase);
    }
    output.result(json, config.name() + " has approved the plan.");
    return ExitCode.DONE;
  }

  private void report(
      Output output, ChangePlan plan, ObjectNode json, String name, ClusterApproval.Result result) {
    if (!result.isPublished()) {
      output.note(
          "The cluster's other machines have not confirmed the approval yet, and \"apply\" does not see it until they do."
              + " Check that this machine runs and that \"meshpay cluster status\" shows a leader for shard 0,"
              + " and read the machines' logs.");
    }
    output.result(
        json.put("shards", result.shape().shards()).put("published", result.isPublished()),
        name
            + " has approved the plan."
            + (plan.continues(name)
                ? " Its shard count in the next epoch is " + result.shape().shards() + "."
                : ""));
  }
}
