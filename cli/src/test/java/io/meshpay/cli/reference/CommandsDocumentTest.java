package io.meshpay.cli.reference;

import static io.meshpay.testing.GeneratedPage.prose;

import io.meshpay.cli.MeshPayCommand;
import io.meshpay.testing.GeneratedPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates docs/reference/commands from the picocli model. */
@Tag("docs")
@Tag("slow")
final class CommandsDocumentTest {
  /** The index describes these once. */
  private static final Set<String> GLOBAL_OPTIONS = Set.of("--help", "--version", "--debug");

  private static final int SHARED_COMMANDS_MIN = 3;

  private record Row(String label, String description) {
    String name() {
      return label.replaceFirst("\\[?=.*", "");
    }

    String text() {
      return "| `%s` | %s |".formatted(label.replace("|", "\\|"), description);
    }
  }

  @Test
  void everyCommandIsDocumented() throws IOException {
    StringBuilder index = new StringBuilder("| command | purpose |\n| --- | --- |\n");
    List<CommandLine> others = new ArrayList<>();
    for (CommandLine group : subcommands(MeshPayCommand.commandLine()).toList()) {
      boolean hasOwnPage = !group.getSubcommands().isEmpty();
      String page = (hasOwnPage ? group.getCommandName() : "other") + ".md";
      for (CommandLine command : tree(group).toList()) {
        String name = command.getCommandSpec().qualifiedName();
        String purpose = paragraphs(command.getCommandSpec()).getFirst();
        index.append(
            "| [`%s`](%s#%s) | %s |\n".formatted(name, page, name.replace(' ', '-'), purpose));
      }
      if (hasOwnPage) {
        GeneratedPage.check("reference/commands/" + page, "commands", page(tree(group).toList()));
      } else {
        others.add(group);
      }
    }
    GeneratedPage.check("reference/commands/other.md", "commands", page(others));
    GeneratedPage.check("reference/commands/README.md", "commands", index.toString());
  }

  /** An alias maps to the same command, which is listed once. */
  private static Stream<CommandLine> subcommands(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .filter(each -> !each.getCommandSpec().usageMessage().hidden());
  }

  private static Stream<CommandLine> tree(CommandLine command) {
    return Stream.concat(Stream.of(command), subcommands(command).flatMap(each -> tree(each)));
  }

  /** Describes the commands, and then once each option that several of them have in common. */
  private static String page(List<CommandLine> commands) {
    Map<Row, Long> counts =
        commands.stream()
            .flatMap(each -> rows(each).stream())
            .collect(Collectors.groupingBy(row -> row, Collectors.counting()));
    // An option can have several descriptions, of which only the most frequent is shared.
    Map<String, Row> shared = new TreeMap<>();
    counts.keySet().stream()
        .filter(row ->
            row.label().startsWith("--") && counts.getOrDefault(row, 0L) >= SHARED_COMMANDS_MIN)
        .sorted(
            Comparator.comparingLong((Row row) -> -counts.getOrDefault(row, 0L))
                .thenComparing(Row::text))
        .forEach(row -> shared.putIfAbsent(row.name(), row));
    return commands.stream()
            .map(each -> section(each, shared.values()))
            .collect(Collectors.joining())
        + (shared.isEmpty() ? "" : "## Shared options\n\n" + table(shared.values()) + "\n");
  }

  private static String table(Collection<Row> rows) {
    return rows.stream()
        .map(Row::text)
        .collect(Collectors.joining("\n", "| option | description |\n| --- | --- |\n", ""));
  }

  private static Help help(CommandLine command) {
    return command
        .getHelpFactory()
        .create(command.getCommandSpec(), Help.defaultColorScheme(Help.Ansi.OFF));
  }

  private static List<Row> rows(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    Help help = help(command);
    // Reflection does not define the order of options that are declared on methods.
    Stream<OptionSpec> options =
        spec.options().stream()
            .filter(option -> !GLOBAL_OPTIONS.contains(option.longestName()))
            .sorted(Comparator.comparing(option -> label(option, help).replaceFirst("^-., ", "")));
    return Stream.concat(spec.positionalParameters().stream(), options)
        .filter(argument -> !argument.hidden())
        .map(argument -> row(argument, help))
        .toList();
  }

  private static String section(CommandLine command, Collection<Row> shared) {
    CommandSpec spec = command.getCommandSpec();
    Help help = help(command);
    List<Row> rows = rows(command);
    List<Row> own = rows.stream().filter(row -> !shared.contains(row)).toList();
    String others =
        rows.stream().filter(shared::contains).map(Row::name).collect(Collectors.joining("`, `"));
    String aliases = String.join("`, `", spec.aliases());
    return Stream.of(
            "## " + spec.qualifiedName(),
            String.join("\n\n", paragraphs(spec)),
            block(help.synopsis(0)),
            aliases.isEmpty() ? "" : "Alias: `" + aliases + "`.",
            own.isEmpty() ? "" : table(own),
            others.isEmpty() ? "" : "[Shared options](#shared-options): `" + others + "`.",
            block(help.footerHeading() + help.footer()))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("\n\n", "", "\n\n"));
  }

  /** Each line of a description is a format string, and starts a paragraph after a full stop. */
  private static List<String> paragraphs(CommandSpec spec) {
    String text = String.join("\n", spec.usageMessage().description());
    return Stream.of(text.replace("%n", "\n").replace("%%", "%").split("(?<=\\.)\n", -1))
        .map(GeneratedPage::prose)
        .filter(paragraph -> !paragraph.isEmpty())
        .toList();
  }

  /** Names an option as --help does, which hides deprecated names. */
  private static String label(OptionSpec option, Help help) {
    Help.Ansi.Text[] cells =
        help.createDefaultOptionRenderer()
            .render(option, help.parameterLabelRenderer(), help.colorScheme())[0];
    // The short name, a comma, and the long name with its value.
    return (cells[1].plainString() + cells[2].plainString() + " " + cells[3].plainString()).strip();
  }

  private static Row row(ArgSpec argument, Help help) {
    String name =
        argument instanceof OptionSpec option ? label(option, help) : argument.paramLabel();
    String description = prose(String.join(" ", argument.description()));
    // Unlike defaultValueString(), this is the annotation's value, which no machine can change.
    String fallback = argument.defaultValue();
    if (fallback != null
        && !fallback.isEmpty()
        && !description.toLowerCase(Locale.ROOT).contains("default")) {
      description += " Default: `" + fallback + "`.";
    }
    return new Row(name, description);
  }

  private static String block(String text) {
    String lines = text.lines().map(String::stripTrailing).collect(Collectors.joining("\n"));
    return text.isBlank() ? "" : "```text\n" + lines.replaceAll("^\n+|\n+$", "") + "\n```";
  }
}
