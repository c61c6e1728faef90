package io.meshpay.committee.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.MemberFile;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.ChangePlanJson;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay committee join}: verifies an assembled committee or a plan, and installs it in a
 * member's directory.
 *
 * <p>Each operator checks their own entry, and all compare one fingerprint, so together they have
 * checked every entry. Neither the assembler nor the channel for the files needs to be trusted.
 * Each file is read once, so that what is installed is what was verified.
 */
@Command(
    name = "join",
    description = {
      "Verify a new committee, or a plan that adds your member, and install it so that the member can start.",
      "Run it with --dry-run, read what you agree to, and compare the fingerprint with every other"
          + " operator. Then run it with --fingerprint."
    },
    footer = {
      "",
      "The first authority of a new committee also gets the secret mesh.key, which all other members need.",
      "",
      "The fingerprint of a new committee is the SHA-256 of its committee.json. That of a plan is its digest.",
      "",
      "Exit codes: 0 joined or verified, 1 the fingerprint or your member's entry differs, 2 invalid usage or files."
    })
final class CommitteeJoinCommand extends ChangeSubcommand {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Your member's directory, from \"committee init\".")
  private Path folder;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "DIR",
      description = "The directory with committee.json, and either genesis.json or plan.json.")
  private Path source;

  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description = "The fingerprint that the other operators have confirmed.")
  private @Nullable String fingerprint;

  @Option(
      names = "--dry-run",
      description = "Only verify the files, and print their contents and fingerprint.")
  private boolean isDryRun;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, InvalidChangeException, OperatorException {
    if (fingerprint == null && !isDryRun) {
      throw CommandFailure.usage(
          "give --dry-run to see the fingerprint, or --fingerprint once all operators have compared it");
    }
    MemberFile own = ownMember();
    Path file = new CommitteeLayout(source).committee();
    byte[] bytes;
    Committee committee;
    try {
      bytes = InputFile.read(file, CommitteeReader.COMMITTEE_BYTES_MAX + 1);
      if (bytes.length > CommitteeReader.COMMITTEE_BYTES_MAX) {
        throw new InvalidCommitteeException(
            "it is larger than " + CommitteeReader.COMMITTEE_BYTES_MAX + " bytes");
      }
      committee = CommitteeJson.parse(SavedText.decode(bytes));
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, "committee", e);
    } catch (InvalidCommitteeException e) {
      throw CommandFailure.input(
          "BAD_FILE",
          SavedText.printable("committee file %s is invalid: %s".formatted(file, e.getMessage())));
    }
    if (Files.exists(new ChangeDirectory(source).plan())) {
      joinByPlan(output, own, committee);
    } else {
      joinAtGenesis(output, own, committee, bytes);
    }
    return ExitCode.DONE;
  }

  private void joinAtGenesis(Output output, MemberFile own, Committee committee, byte[] bytes)
      throws CommandFailure, IOException, OperatorException {
    if (committee.epoch() != committee.genesisEpoch()) {
      throw CommandFailure.input(
          "BAD_FILE",
          "the committee is in epoch %d, so a new member needs a plan, but %s has no %s"
              .formatted(committee.epoch(), source, ChangeDirectory.PLAN));
    }
    List<MemberFile> members = new ArrayList<>();
    for (AuthorityMember each : committee.members()) {
      members.add(
          new MemberFile(MemberFile.Role.AUTHORITY, each.name(), each.key(), each.endpoint()));
    }
    for (GatewayMember each : committee.gateways()) {
      Endpoint endpoint = each.endpoint();
      if (endpoint != null) {
        members.add(new MemberFile(MemberFile.Role.GATEWAY, each.name(), each.key(), endpoint));
      }
    }
    requireListed(own, members.contains(own));
    Genesis genesis = CommitteeFiles.readGenesis(new CommitteeLayout(source).genesis(), committee);
    GenesisSummary summary = GenesisSummary.of(committee, genesis, bytes);
    requireFingerprint(summary.fingerprint());
    requireAssembled(committee, members, genesis);
    Committee installed = installed();
    if (installed != null && !installed.genesisId().equals(committee.id())) {
      throw alreadyJoined();
    }
    // Neither the assembler nor the public files may know the key, so one member creates it.
    String keyOwner = committee.members().getFirst().name();
    if (!isDryRun && installed == null && own.name().equals(keyOwner) && !hasMeshKey()) {
      OwnerOnlyFiles.writeDurably(meshKey(), MeshKeys.generate().toText());
    }
    // A repeated run must not undo a later epoch.
    if (!isDryRun && (installed == null || installed.epoch() == committee.epoch())) {
      CommitteeAssembleCommand.install(new CommitteeLayout(folder), committee, genesis, bytes);
    }
    report(output, own, summary.json(status()), summary.lines(), keyOwner);
  }

  /**
   * Refuses what an operator would not see in the summary, or could overlook: another epoch, voting
   * power or list of machines, and frozen accounts that cannot be unfrozen.
   */
  private void requireAssembled(Committee committee, List<MemberFile> members, Genesis genesis)
      throws CommandFailure {
    String reason = "it differs from what \"committee assemble\" writes for these members";
    try {
      Committee expected = CommitteeAssembleCommand.assemble(members, genesis, committee.tokens());
      if (CommitteeJson.write(expected).equals(CommitteeJson.write(committee))) {
        return;
      }
    } catch (IllegalArgumentException e) {
      reason = String.valueOf(e.getMessage());
    }
    throw CommandFailure.input(
        "BAD_FILE",
        "the committee in %s is refused: %s. Nothing was changed; tell the other operators, and assemble it again"
            .formatted(source, reason));
  }

  private void joinByPlan(Output output, MemberFile own, Committee base)
      throws CommandFailure, IOException, InvalidChangeException, OperatorException {
    ChangePlan plan = PlanFile.readPlan(new ChangeDirectory(source).plan());
    plan.validate(base);
    requireListed(
        own,
        switch (own.role()) {
          case AUTHORITY ->
              plan.newMembers().stream()
                  .anyMatch(each ->
                      each.key().equals(own.key())
                          && each.name().equals(own.name())
                          && each.endpoint().equals(own.endpoint()));
          case GATEWAY ->
              plan.gateways().contains(own.asGateway()) && !base.issuers().contains(own.key());
        });
    requireFingerprint(plan.digest());
    // A member that still waits may switch to a later plan, but never back to an earlier epoch.
    Committee installed = installed();
    if (installed != null
        && base.chain().committees().stream().noneMatch(each -> each.id().equals(installed.id()))) {
      throw alreadyJoined();
    }
    if (!isDryRun) {
      ChangeDirectory files = new ChangeDirectory(folder);
      DurableFiles.replace(files.plan(), ChangePlanJson.write(plan));
      DurableFiles.replace(
          files.committee(), CommitteeJson.write(withPlannedEndpoints(base, plan)));
    }
    List<String> lines = describe(plan, base);
    if (IntStream.range(0, base.members().size())
        .anyMatch(index -> !base.machines(index).isEmpty())) {
      lines.add(
          "note: the fingerprint does not cover the \"machines\" of clusters, so they are left out. Clusters announce them after the change. If one runs 1.2.0 or earlier, add its list to your committee.json");
    }
    lines.add("Fingerprint: " + plan.digest().toHex());
    report(
        output,
        own,
        json(status(), plan, base).put("fingerprint", plan.digest().toHex()),
        lines,
        "another operator");
  }

  /**
   * Drops the planner's edited addresses and lists of machines, which the plan's digest does not
   * cover.
   */
  private static Committee withPlannedEndpoints(Committee base, ChangePlan plan) {
    Committee unlisted = base;
    List<AuthorityMember> members = new ArrayList<>();
    for (AuthorityMember each : base.members()) {
      unlisted = unlisted.withMachines(members.size(), List.of());
      Endpoint endpoint =
          plan.members().stream()
              .filter(next -> next.key() == null && next.name().equals(each.name()))
              .map(ChangePlan.Member::endpoint)
              .findFirst()
              .orElse(
                  Objects.requireNonNullElse(base.originalEndpoint(each.key()), each.endpoint()));
      members.add(new AuthorityMember(each.name(), each.key(), endpoint, each.votingPower()));
    }
    return unlisted.withEndpointsOf(members, plan.gateways().subList(0, base.gateways().size()));
  }

  private MemberFile ownMember() throws CommandFailure, IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      List<Path> files =
          entries.filter(each -> each.toString().endsWith(MemberFile.SUFFIX)).toList();
      if (files.size() != 1) {
        throw CommandFailure.usage(
            "%s has %d member files, but must have only the one that \"committee init\" wrote there"
                .formatted(folder, files.size()));
      }
      return MemberFile.read(files.getFirst());
    }
  }

  private @Nullable Committee installed() throws OperatorException {
    Path file = new CommitteeLayout(folder).committee();
    return Files.exists(file) ? CommitteeFiles.readCommittee(file) : null;
  }

  private void requireListed(MemberFile own, boolean isListed) throws CommandFailure {
    if (!isListed) {
      throw CommandFailure.refused(
          "NOT_LISTED",
          ("the files in %s do not list %s %s as you published it, with the address %s and the key %s; nothing was changed."
                  + " Tell the other operators, and have the files made again from your member file")
              .formatted(source, own.role(), own.name(), own.endpoint(), own.key().toHex()));
    }
  }

  private void requireFingerprint(Digest actual) throws CommandFailure {
    if (fingerprint != null && !fingerprint.equalsIgnoreCase(actual.toHex())) {
      throw CommandFailure.refused(
          "WRONG_FINGERPRINT",
          ("the files in %s do not have the fingerprint %s; nothing was changed. Read them with --dry-run, and"
                  + " compare all 64 digits with the other operators again")
              .formatted(source, fingerprint));
    }
  }

  private CommandFailure alreadyJoined() {
    return CommandFailure.input(
        "EXISTS",
        ("%s belongs to another committee or to a later epoch; nothing was changed. A key serves only one committee,"
                + " so run \"committee init\" with a new directory")
            .formatted(folder));
  }

  private String status() {
    return isDryRun ? "verified" : "joined";
  }

  private Path meshKey() {
    return new CommitteeLayout(folder).meshKey();
  }

  private boolean hasMeshKey() {
    return !MeshKeyFile.isAbsent(meshKey());
  }

  private void report(
      Output output, MemberFile own, ObjectNode json, List<String> lines, String keyOwner) {
    Path config =
        folder.resolve(
            own.role() == MemberFile.Role.GATEWAY
                ? CommitteeLayout.GATEWAY_CONFIG
                : CommitteeLayout.AUTHORITY_CONFIG);
    lines.add("");
    if (hasMeshKey()) {
      json.put("meshKey", meshKey().toString());
      lines.add(
          ("%s is the secret mesh key. Every member, web node and command-line wallet needs this"
                  + " file beside its committee.json; send it only over an encrypted channel.")
              .formatted(meshKey()));
    } else if (!isDryRun) {
      lines.add(
          "Before the first start, get the secret mesh key from %s over an encrypted channel, and save it as %s."
              .formatted(keyOwner, meshKey()));
    }
    lines.add(
        isDryRun
            ? "The entry of %s is correct. Compare the fingerprint with every other operator, and then give it as --fingerprint."
                .formatted(own.name())
            : "%s has joined. Start it, with --passphrase-file if its key is encrypted: %s"
                .formatted(own.name(), Launcher.command(own.role(), "run", "--config", config)));
    output.printableResult(json.put("member", own.name()), lines);
  }
}
