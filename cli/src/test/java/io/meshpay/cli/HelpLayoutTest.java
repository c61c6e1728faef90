package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class HelpLayoutTest {
  private static CommandLine command(String name) {
    CommandLine command = MeshPayCommand.commandLine();
    for (String word : name.split(" ")) {
      command = Objects.requireNonNull(command.getSubcommands().get(word));
    }
    return command;
  }

  @ParameterizedTest
  @CsvSource({
    "wallet pay, --save-airtime, --thrift",
    "bench, --save-airtime, --thrift",
    "gateway status, --database, --books",
    "gateway status, --database-user, --books-user",
    "gateway status, --database-password-file, --books-password-file",
    "simulate, --faults, --troubles"
  })
  void formerOptionNameWorksButIsNotListed(String name, String current, String former) {
    CommandLine command = command(name);
    assertSame(
        command.getCommandSpec().findOption(current), command.getCommandSpec().findOption(former));
    String help = command.getUsageMessage();
    assertTrue(help.contains(current + "="), help);
    assertFalse(help.contains(former), help);
  }

  @Test
  void usageLineHasOnlyRequiredAndCommonOptions() {
    assertEquals(
        "meshpay wallet pay [--amount=AMOUNT] [--committee=FILE] [--to=ADDRESS] --wallet=FILE [OPTIONS]",
        command("wallet pay").getHelp().synopsis(0).strip());
    assertEquals(
        "meshpay authority run --config=FILE [OPTIONS]",
        command("authority run").getHelp().synopsis(0).strip());
  }

  @Test
  void everyCommandIsListedUnderItsAudience() {
    String help = MeshPayCommand.commandLine().getUsageMessage();
    List<String> headings = help.lines().filter(line -> line.matches("[A-Z][a-z]+:")).toList();
    assertEquals(List.of("Pay:", "Operate:", "Test:", "Other:"), headings);
    for (String name : MeshPayCommand.commandLine().getSubcommands().keySet()) {
      boolean isOther = help.indexOf("\n  " + name + " ") > help.indexOf("Other:");
      assertTrue(help.contains("\n  " + name + " "), name);
      assertEquals(List.of("docs", "completion", "help").contains(name), isOther, name);
    }
  }
}
