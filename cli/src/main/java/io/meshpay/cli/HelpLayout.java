package io.meshpay.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Formats every {@code --help} page. The usage line shows only the required and common options,
 * deprecated option names are hidden, and the top-level commands are grouped by audience.
 */
final class HelpLayout extends Help {
  /** Names that released scripts may use. Each is the last name of its option. */
  private static final Set<String> HIDDEN_ALIASES =
      Set.of("--thrift", "--troubles", "--books", "--books-user", "--books-password-file");

  private static final Set<String> COMMON_OPTIONS =
      Set.of("--config", "--wallet", "--committee", "--to", "--amount");

  private record Audience(String heading, List<String> commands) {}

  private static final List<Audience> AUDIENCES =
      List.of(
          new Audience("Pay", List.of("wallet", "shell", "carry")),
          new Audience("Run an event", List.of("site")),
          new Audience(
              "Operate",
              List.of(
                  "committee",
                  "authority",
                  "cluster",
                  "gateway",
                  "web",
                  "mesh",
                  "monitor",
                  "audit")),
          new Audience("Test", List.of("demo", "bench", "simulate", "crowd", "lab")));

  HelpLayout(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  @Override
  protected Text createDetailedSynopsisOptionsText(
      Collection<ArgSpec> done, Comparator<OptionSpec> order, boolean clusterBooleans) {
    List<OptionSpec> shown =
        commandSpec().options().stream()
            .filter(option -> option.required() || COMMON_OPTIONS.contains(option.longestName()))
            .toList();
    return createDetailedSynopsisOptionsText(done, shown, order, false).concat(" [OPTIONS]");
  }

  @Override
  public IOptionRenderer createDefaultOptionRenderer() {
    IOptionRenderer standard = super.createDefaultOptionRenderer();
    return (option, labels, colors) -> standard.render(withoutAlias(option), labels, colors);
  }

  private static OptionSpec withoutAlias(OptionSpec option) {
    String[] names = option.names();
    return HIDDEN_ALIASES.contains(names[names.length - 1])
        ? option.toBuilder().names(names[0]).build()
        : option;
  }

  @Override
  public String commandListHeading(Object... parameters) {
    return isRoot() ? "" : super.commandListHeading(parameters);
  }

  @Override
  public String commandList() {
    if (!isRoot()) {
      return super.commandList();
    }
    Map<String, Help> remaining = new LinkedHashMap<>(subcommands());
    StringBuilder text = new StringBuilder();
    for (Audience audience : AUDIENCES) {
      Map<String, Help> commands = new LinkedHashMap<>();
      audience.commands().forEach(name -> commands.put(name, remaining.remove(name)));
      commands.values().removeIf(Objects::isNull);
      text.append("%n%s:%n".formatted(audience.heading())).append(commandList(commands));
    }
    return text.append("%nOther:%n".formatted()).append(commandList(remaining)).toString();
  }

  private boolean isRoot() {
    return commandSpec().parent() == null;
  }
}
