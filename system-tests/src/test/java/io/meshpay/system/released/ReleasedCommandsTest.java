package io.meshpay.system.released;

import io.meshpay.cli.CommandRun;
import io.meshpay.cli.MeshPayCommand;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Tests that every released command and option still exists and accepts the same values. */
@Tag("slow")
final class ReleasedCommandsTest {
  private final Facts facts = new Facts();

  @Test
  void everyCommandAndOptionIsStillThere() throws Exception {
    add(MeshPayCommand.commandLine());
    ReleasedList.COMMANDS.check("meshpay", facts);
  }

  private void add(CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    for (String option : List.of("--help", "--no-such-option")) {
      facts.add(name, "exit code " + exitCode(name + " " + option) + " with " + option);
    }
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String alias : option.names()) {
        add(name + " " + alias, option);
        Arrays.stream(option.names())
            .filter(other -> !other.equals(alias))
            .forEach(other -> facts.add(name + " " + alias, "same as " + other));
      }
    }
    for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
      add(name + " " + parameter.paramLabel(), parameter);
    }
    command.getSubcommands().values().forEach(this::add);
  }

  private static int exitCode(String line) {
    String[] words = line.split(" ");
    return CommandRun.of(Arrays.copyOfRange(words, 1, words.length)).exitCode();
  }

  private void add(String name, ArgSpec argument) {
    boolean takesValue = argument.arity().max() > 0;
    facts.add(name, takesValue ? "takes a value" : "takes no value");
    if (!argument.required()) {
      facts.add(name, "optional");
    }
    if (argument.isMultiValue()) {
      facts.add(name, "repeatable");
    }
    if (!argument.required()
        && argument.defaultValue() != null
        && !argument.defaultValue().isEmpty()) {
      facts.add(name, "by default " + argument.defaultValue());
    }
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(value -> facts.add(name, "may be " + value));
    }
  }
}
