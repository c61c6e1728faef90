package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.command.Table;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.setup.build.SiteBuild;
import io.meshpay.site.setup.build.SiteBuild.AuthorityChange;
import io.meshpay.site.setup.build.SiteBuild.BuiltBundle;
import io.meshpay.site.setup.build.SiteBuild.Change;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.AccessPoint;
import io.meshpay.site.setup.plan.SiteFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site build}: builds a site, and says what to install and to print. */
@Command(
    name = "build",
    description = "Write a bundle for each machine, and the pages to print. Repeat it after edits.")
final class SiteBuildCommand extends OrganiserSubcommand {
  @Option(
      names = "--new-login",
      paramLabel = "NAME",
      description =
          "Replace a lost login, such as organiser/organiser-1 or till/tea/1; may be repeated.")
  private List<String> newLogins = new ArrayList<>();

  @Option(
      names = "--remove-stall",
      paramLabel = "ID",
      description = "Confirm that you have deleted this stall on purpose; may be repeated.")
  private List<String> removedStalls = new ArrayList<>();

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    SiteBuild.Result result = new SiteBuild(directory).run(newLogins, removedStalls);
    SiteFile site = result.site();
    site.warnings().forEach(each -> output.warn(SavedText.visible(each)));
    List<String> lines = new ArrayList<>();
    lines.add("Built %s, at %s.".formatted(site.event().name(), result.url()));
    lines.add(
        "Currency: %s. Time zone: %s. Cashiers: %d. Stalls: %d. Products: %d."
            .formatted(
                site.event().token().symbol(),
                site.event().timeZone(),
                site.cashiers().size(),
                site.stalls().size(),
                site.stalls().stream().mapToInt(each -> each.products().size()).sum()));
    lines.add(
        site.toleratedFaults() == 0
            ? "This site is NOT FAULT TOLERANT: one failed machine can stop all payments."
            : "Payments continue with up to %d of the %d authorities down."
                .formatted(
                    site.toleratedFaults(), site.namesWith(MachineManifest.Role.AUTHORITY).size()));
    lines.add("");
    lines.addAll(table(result));
    lines.add("");
    lines.addAll(nextSteps(result));
    output.result(json(result), lines);
    return ExitCode.DONE;
  }

  private static List<String> table(SiteBuild.Result result) {
    int width =
        result.bundles().stream().mapToInt(each -> each.manifest().name().length()).max().orElse(0);
    Table table =
        new Table(
            "%-" + Math.max(width, "machine".length()) + "s  %-9s  %-11s  %-17s  %s",
            "machine",
            "bundle",
            "address",
            "channels",
            "roles");
    for (BuiltBundle bundle : result.bundles()) {
      MachineManifest manifest = bundle.manifest();
      table.row(
          manifest.name(),
          word(bundle.change()),
          manifest.machine().address(),
          channels(manifest),
          manifest.machine().roles().stream()
              .map(SiteBuildCommand::word)
              .collect(Collectors.joining(", ")));
    }
    return table.lines();
  }

  private static String channels(MachineManifest manifest) {
    List<String> channels = new ArrayList<>();
    MachineManifest.Mesh mesh = manifest.network().mesh();
    AccessPoint visitors = manifest.accessPoint();
    if (mesh != null) {
      channels.add("mesh " + mesh.channel());
    }
    if (visitors != null && visitors.channel() != null) {
      channels.add("Wi-Fi " + visitors.channel());
    }
    return channels.isEmpty() ? "-" : String.join(", ", channels);
  }

  private List<String> nextSteps(SiteBuild.Result result) {
    List<String> lines = new ArrayList<>();
    List<BuiltBundle> changed =
        result.bundles().stream().filter(each -> each.change() != Change.UNCHANGED).toList();
    AuthorityChange change = result.authorityChange();
    if (change != null) {
      lines.addAll(committeeSteps(result, change));
    } else if (changed.isEmpty()) {
      lines.add("No bundle has changed since the last build.");
    } else {
      lines.add("Copy each of these bundles to its machine, and install it there:");
      changed.forEach(each ->
          lines.add(
              "  %s: sudo meshpay site install %s"
                  .formatted(each.file(), each.file().getFileName())));
    }
    if (!newLogins.isEmpty()) {
      lines.add("The replaced logins keep working until then, unless you revoke them.");
    }
    result.removedMachines().stream()
        .filter(name -> change == null || !name.equals(change.removed()))
        .forEach(name -> lines.add("The machine " + name + " is no longer used; uninstall it."));
    if (!result.printouts().isEmpty()) {
      lines.add("Open these files in a browser, and print them:");
      result.printouts().forEach(file -> lines.add("  " + file));
    }
    if (!changed.isEmpty()) {
      lines.add("Keep a copy of this directory in a safe place: its keys control all the money.");
    }
    return lines;
  }

  /** The authority that leaves goes last, because the change may need its vote. */
  private static List<String> committeeSteps(SiteBuild.Result result, AuthorityChange change) {
    String added = change.added();
    String removed = change.removed();
    String planner =
        added != null ? added : result.site().namesWith(MachineManifest.Role.AUTHORITY).getFirst();
    List<String> names = result.bundles().stream().map(each -> each.manifest().name()).toList();
    List<String> others =
        names.stream().filter(each -> !each.equals(added) && !each.equals(removed)).toList();
    List<String> steps = new ArrayList<>();
    if (!others.isEmpty()) {
      steps.add(
          "On %s: sudo meshpay site install MACHINE.zip".formatted(String.join(", ", others)));
    }
    steps.add("On %1$s: sudo meshpay site replace %1$s.zip".formatted(planner));
    steps.add("Approve its plan on the machines that it names, and repeat that command.");
    if (removed != null) {
      steps.add(
          "On %s, unless it is lost: sudo meshpay site install %s"
              .formatted(removed, names.contains(removed) ? removed + ".zip" : "--undo"));
    }
    steps.add(
        "On %s: sudo meshpay site backup, and sudo meshpay site check".formatted(names.getFirst()));

    List<String> lines = new ArrayList<>();
    lines.add(
        "The role \"authority\" %s. Copy each bundle to its machine, and change the committee:"
            .formatted(
                added == null
                    ? "leaves " + removed
                    : removed == null
                        ? "is new on " + added
                        : "moves from %s to %s".formatted(removed, added)));
    for (int i = 0; i < steps.size(); i++) {
      lines.add("  " + (i + 1) + ". " + steps.get(i));
    }
    lines.add("Finish this before you change another authority, and delete all older bundles.");
    if (change.isReturn()) {
      lines.add(
          "If this undoes an edit that the committee has not followed, only install the bundles.");
    }
    return lines;
  }

  private static ObjectNode json(SiteBuild.Result result) {
    ObjectNode json =
        Output.object()
            .put("status", "built")
            .put("url", result.url())
            .put("toleratedFaults", result.site().toleratedFaults());
    ArrayNode bundles = json.putArray("bundles");
    for (BuiltBundle bundle : result.bundles()) {
      bundles
          .addObject()
          .put("machine", bundle.manifest().name())
          .put("file", bundle.file().toString())
          .put("change", word(bundle.change()));
    }
    AuthorityChange change = result.authorityChange();
    if (change != null) {
      json.putObject("authorityChange")
          .put("added", change.added())
          .put("removed", change.removed());
    }
    result.removedMachines().forEach(json.putArray("removedMachines")::add);
    result.printouts().stream().map(Path::toString).forEach(json.putArray("printouts")::add);
    result.site().warnings().forEach(json.putArray("warnings")::add);
    return json;
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
