package io.meshpay.cli.shell;

import static java.util.Objects.requireNonNull;

import io.meshpay.command.CommandFactory;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.text.Spelling;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jline.reader.Parser;
import org.jline.reader.SyntaxError;
import org.jline.reader.impl.DefaultParser;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Parses and runs the command lines of {@code meshpay shell}, from a terminal or a script, adding
 * the preset options.
 */
final class ShellSession {
  /** Groups whose subcommands can be typed without the group name. */
  private static final List<String> GROUPS = List.of("wallet", "mesh");

  private static final String HELP = "help";
  private static final List<String> EXIT_COMMANDS = List.of("exit", "quit");

  private final CommandFactory commands;
  private final PrintWriter out;
  private final PrintWriter err;
  private final Parser parser = new DefaultParser().eofOnUnclosedQuote(true);
  private final Map<String, String> presets = new LinkedHashMap<>();

  /** Keyed by the first word of a line. */
  private final Map<String, CommandLine> commandsByName = new LinkedHashMap<>();

  private boolean isEnded;

  ShellSession(CommandFactory commands, PrintWriter out, PrintWriter err) {
    this.commands = commands;
    this.out = out;
    this.err = err;
    Map<String, CommandLine> all = commands.create().getSubcommands();
    for (String name : GROUPS) {
      CommandLine group = requireNonNull(all.get(name));
      commandsByName.put(name, group);
      commandsByName.putAll(group.getSubcommands());
    }
    commandsByName.put("carry", requireNonNull(all.get("carry")));
  }

  /** Sets a default for an option of every command that has it. A null value is ignored. */
  void preset(String option, @Nullable Object value) {
    if (value != null) {
      presets.put(option, value.toString());
    }
  }

  boolean isEnded() {
    return isEnded;
  }

  /** Runs lines until one fails, because later lines may depend on it. */
  int runScript(BufferedReader lines) throws IOException {
    int number = 1;
    for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
      int exitCode = run(line);
      if (exitCode != ExitCode.DONE) {
        err.printf("meshpay: script stopped because line %d failed%n", number);
        err.flush();
      }
      if (exitCode != ExitCode.DONE || isEnded) {
        return exitCode;
      }
    }
    return ExitCode.DONE;
  }

  /** Runs a line and returns its exit code. */
  int run(String line) {
    String text = line.strip();
    if (text.isEmpty() || text.startsWith("#")) {
      return ExitCode.DONE;
    }
    try {
      return run(parser.parse(text, 0, Parser.ParseContext.ACCEPT_LINE).words());
    } catch (SyntaxError e) {
      return usageError("unclosed quotation mark");
    }
  }

  private int run(List<String> words) {
    String first = words.getFirst();
    List<String> rest = new ArrayList<>(words.subList(1, words.size()));
    if (EXIT_COMMANDS.contains(first)) {
      isEnded = true;
      return ExitCode.DONE;
    }
    if (first.equals(HELP)) {
      rest.remove(HELP);
      return rest.isEmpty()
          ? help()
          : run(Stream.concat(rest.stream(), Stream.of("--help")).toList());
    }
    CommandLine command = commandsByName.get(first);
    if (command == null) {
      String suggestion = Spelling.nearest(first, commandsByName.keySet());
      return usageError(
          "unknown command "
              + first
              + (suggestion == null
                  ? "; help lists the commands"
                  : "; did you mean " + suggestion + "?"));
    }
    CommandSpec called = innermost(command, rest).getCommandSpec();
    // The leading "meshpay" is removed.
    List<String> arguments = new ArrayList<>(List.of(called.qualifiedName().split(" ")));
    arguments.removeFirst();
    presets.forEach((option, value) -> {
      boolean isTyped =
          rest.stream().anyMatch(word -> word.equals(option) || word.startsWith(option + "="));
      // Skip "wallet defaults", which would save the presets.
      if (called.findOption(option) != null && !isTyped && !called.name().equals("defaults")) {
        arguments.add(option + "=" + value);
      }
    });
    arguments.addAll(rest);
    String[] all = arguments.toArray(String[]::new);
    CommandLine root = commands.create(all);
    showAsOptional(innermost(root, arguments).getCommandSpec());
    return root.setOut(out).setErr(err).execute(all);
  }

  /** Shows preset options as optional in the help, because the shell supplies them. */
  private void showAsOptional(CommandSpec command) {
    for (String name : presets.keySet()) {
      OptionSpec option = command.findOption(name);
      if (option != null && option.required()) {
        command.remove(option).addOption(option.toBuilder().required(false).build());
      }
    }
  }

  /** Resolves nested subcommands, removing their names from the start of {@code words}. */
  private static CommandLine innermost(CommandLine command, List<String> words) {
    CommandLine inner = words.isEmpty() ? null : command.getSubcommands().get(words.getFirst());
    if (inner == null) {
      return command;
    }
    words.removeFirst();
    return innermost(inner, words);
  }

  private int help() {
    commandsByName.forEach((name, command) -> {
      if (!GROUPS.contains(name)) {
        out.printf("  %-12s %s%n", name, command.getCommandSpec().usageMessage().description()[0]);
      }
    });
    out.println("help COMMAND shows its options, --json prints JSON, and exit or Ctrl-D quits.");
    out.flush();
    return ExitCode.DONE;
  }

  private int usageError(String why) {
    err.println("meshpay: " + why);
    err.flush();
    return ExitCode.USAGE;
  }

  /** Returns the completion candidates for the next word. */
  List<String> completions(List<String> words) {
    if (words.isEmpty() || words.equals(List.of(HELP))) {
      return Stream.of(commandsByName.keySet(), List.of(HELP), EXIT_COMMANDS)
          .flatMap(Collection::stream)
          .toList();
    }
    CommandLine command = commandsByName.get(words.getFirst());
    if (command == null) {
      return List.of();
    }
    CommandSpec called =
        innermost(command, new ArrayList<>(words.subList(1, words.size()))).getCommandSpec();
    OptionSpec last = called.optionsMap().get(words.getLast());
    if (last != null && last.arity().min() > 0) {
      return last.paramLabel().contains("|") ? List.of(last.paramLabel().split("\\|")) : List.of();
    }
    return called.subcommands().isEmpty()
        ? called.options().stream()
            .filter(option -> !option.hidden())
            .map(OptionSpec::longestName)
            .toList()
        : List.copyOf(called.subcommands().keySet());
  }
}
