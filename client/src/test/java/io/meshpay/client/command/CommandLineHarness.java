package io.meshpay.client.command;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs wallet commands as the launcher would, and captures their output. */
final class CommandLineHarness {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  static {
    // Tests never read the defaults of the user who runs them.
    System.setProperty(UserDefaults.FILE_PROPERTY, "target/no-user-defaults");
  }

  /** The exit code and output of one command. */
  record Result(int exitCode, String out, String err) {
    /** Parses standard output as JSON. */
    JsonNode json() {
      return JSON.readTree(out);
    }

    /** Returns a field of the JSON output as text. */
    String text(String field) {
      return json().path(field).asString("(no " + field + ")");
    }
  }

  private CommandLineHarness() {}

  /** Runs {@code wallet} with these arguments. */
  static Result run(Object... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine commandLine =
        commandLineFor(arguments[0].toString())
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true));
    List<String> texts = new ArrayList<>();
    for (Object argument : arguments) {
      texts.add(argument.toString());
    }
    int exitCode = commandLine.execute(texts.toArray(String[]::new));
    return new Result(exitCode, out.toString(), err.toString());
  }

  /** Like the launcher, builds only the named subcommand, because all of them take much longer. */
  private static CommandLine commandLineFor(String name) {
    for (Class<?> subcommand : WalletCommand.class.getAnnotation(Command.class).subcommands()) {
      if (subcommand.getAnnotation(Command.class).name().equals(name)) {
        return new CommandLine(CommandSpec.create())
            .setCommandName("wallet")
            .addSubcommand(subcommand);
      }
    }
    return new CommandLine(new WalletCommand());
  }
}
