package io.meshpay.cli.reference;

import static io.meshpay.testing.GeneratedPage.prose;

import io.meshpay.cli.MeshPayCommand;
import io.meshpay.testing.GeneratedPage;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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

  @Test
  void everyCommandIsDocumented() throws IOException {
    StringBuilder index = new StringBuilder("| command | purpose |\n| --- | --- |\n");
    StringBuilder others = new StringBuilder();
    for (CommandLine group : subcommands(MeshPayCommand.commandLine()).toList()) {
      boolean hasOwnPage = !group.getSubcommands().isEmpty();
      String page = (hasOwnPage ? group.getCommandName() : "other") + ".md";
      StringBuilder text = hasOwnPage ? new StringBuilder() : others;
      for (CommandLine command : tree(group).toList()) {
        String name = command.getCommandSpec().qualifiedName();
        String purpose = paragraphs(command.getCommandSpec()).getFirst();
        index.append(
            "| [`%s`](%s#%s) | %s |\n".formatted(name, page, name.replace(' ', '-'), purpose));
        text.append(section(command));
      }
      if (hasOwnPage) {
        GeneratedPage.check("reference/commands/" + page, "commands", text.toString());
      }
    }
    GeneratedPage.check("reference/commands/other.md", "commands", others.toString());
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

  private static String section(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    Help help = command.getHelpFactory().create(spec, Help.defaultColorScheme(Help.Ansi.OFF));
    // Reflection does not define the order of options that are declared on methods.
    Stream<OptionSpec> options =
        spec.options().stream()
            .filter(option -> !GLOBAL_OPTIONS.contains(option.longestName()))
            .sorted(Comparator.comparing(option -> label(option, help).replaceFirst("^-., ", "")));
    String rows =
        Stream.concat(spec.positionalParameters().stream(), options)
            .filter(argument -> !argument.hidden())
            .map(argument -> row(argument, help))
            .collect(Collectors.joining());
    String aliases = String.join("`, `", spec.aliases());
    return Stream.of(
            "## " + spec.qualifiedName(),
            String.join("\n\n", paragraphs(spec)),
            block(help.synopsis(0)),
            aliases.isEmpty() ? "" : "Alias: `" + aliases + "`.",
            rows.isEmpty() ? "" : "| option | description |\n| --- | --- |\n" + rows.strip(),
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

  private static String row(ArgSpec argument, Help help) {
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
    return "| `%s` | %s |\n".formatted(name.replace("|", "\\|"), description);
  }

  private static String block(String text) {
    String lines = text.lines().map(String::stripTrailing).collect(Collectors.joining("\n"));
    return text.isBlank() ? "" : "```text\n" + lines.replaceAll("^\n+|\n+$", "") + "\n```";
  }
}
