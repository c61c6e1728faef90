package io.meshpay.cli.committee;

import io.meshpay.authority.change.InvalidChangeException;
import io.meshpay.authority.change.plan.ChangePlan;
import io.meshpay.authority.change.plan.ChangePlanJson;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.ArrayNode;
import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeFailedException;
import io.meshpay.authority.change.coordinator.ChangeListener;
import io.meshpay.authority.change.coordinator.ChangeOutcome;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.change.coordinator.CommitteeStatus;
import io.meshpay.authority.change.coordinator.Preflight;

/** {@code meshpay committee change status}: shows the epoch, and how far a change has come. */
@Command(
    name = "status",
    description = "Show the current epoch, and each authority's part in a change.",
    mixinStandardHelpOptions = true,
    footer = {"", "Exit codes: 0 no change is in progress, 1 a change is in progress, 2 usage error, 3 no quorum responds."})
final class ChangeStatusCommand extends ChangeSubcommand {
  @Mixin private CommitteeOption committeeOption;

  @Option(names = "--dir", paramLabel = "DIR", description = "The directory of a plan, instead of --committee. Also shows approvals and new members.")
  private @Nullable Path folder;

  @Option(names = "--interface", paramLabel = "NAME", description = "The network interface to use, such as mesh0.")
  private @Nullable String interfaceName;

  @Override
  int run(Output output) throws CommandFailure, InterruptedException, OperatorException {
    ChangeDirectory directory = folder == null ? null : new ChangeDirectory(folder);
    ChangePlan plan = directory == null ? null : ChangeDirectory.readPlan(directory.plan());
    Committee known = directory == null ? committeeOption.read() : directory.readCommittee();
    CommitteeStatus status;
    try (CoordinatorNetwork network = CoordinatorNetwork.open(known, directory == null ? committeeOption.file() : directory.committee(), interfaceName)) {
      status = ChangeCoordinator.status(known, plan, network, SignatureVerifiers.ready());
    }
    Committee newest = status.newest();
    long power = status.members().stream().filter(each -> !each.isNew() && each.status() != null).mapToLong(each -> each.member().votingPower()).sum();
    boolean hasQuorum = power >= newest.quorum();
    ObjectNode json = Output.object().put("status", status.isChanging() ? "changing" : hasQuorum ? "stable" : "no_quorum");
    json.put("epoch", Long.toString(newest.epoch())).put("committeeId", newest.id().toHex());
    List<String> lines = members(status, json);
    lines.add(status.summary());
    print(output, json, lines);
    return status.isChanging() ? ExitCode.REFUSED : hasQuorum ? ExitCode.DONE : ExitCode.NO_QUORUM;
  }

  /** Adds the members to a JSON result, and returns a line for each. */
  static List<String> members(CommitteeStatus status, ObjectNode json) {
    List<String> lines = new ArrayList<>();
    ArrayNode authorities = json.putArray("authorities");
    for (CommitteeStatus.Entry each : status.members()) {
      AuthorityMember member = each.member();
      ObjectNode entry = authorities.addObject().put("name", member.name()).put("endpoint", member.endpoint().toString());
      entry.put("new", each.isNew()).put("answers", each.status() != null).put("approved", each.hasApproved());
      if (each.status() != null) {
        entry.put("phase", each.status().phase().name());
      }
      lines.add("%-14s %-21s %s".formatted(member.name(), member.endpoint(), each.describe()));
    }
    return lines;
  }
}
