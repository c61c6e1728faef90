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
import java.io.Console;

/** The output, error handling and confirmation prompt that the steps of a change share. */
abstract class ChangeSubcommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  boolean isJson;

  /** Runs the step, and returns the exit code. */
  abstract int run(Output output) throws CommandFailure, IOException, InterruptedException, InvalidChangeException, OperatorException;

  @Override
  public final Integer call() throws InterruptedException {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    CommandFailure failure;
    try {
      return run(output);
    } catch (CommandFailure e) {
      failure = e;
    } catch (IOException e) {
      failure = CommandFailure.of(e);
    } catch (InvalidChangeException e) {
      failure = CommandFailure.refused("INVALID_CHANGE", FailureText.describe(e));
    } catch (OperatorException e) {
      String message = String.valueOf(e.getMessage());
      failure = e.isConfiguration() ? CommandFailure.input("BAD_FILE", message) : CommandFailure.refused("FAILED", message);
    }
    output.failure(failure, Output.object());
    return failure.exitCode();
  }

  /** Asks the operator on the terminal, and returns only if the answer is yes. */
  static void confirm(String question) throws CommandFailure {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw CommandFailure.usage("cannot ask for confirmation without a terminal; nothing was changed. Repeat the command with --yes");
    }
    String answer = console.readLine("%s [y/N] ", question);
    if (answer == null || !answer.strip().matches("(?i)y(es)?")) {
      throw CommandFailure.refused("DECLINED", "not confirmed; nothing was changed");
    }
  }

  /** Describes a plan, with the digest by which operators compare their copies. */
  static List<String> describe(ChangePlan plan, Committee base) {
    List<String> lines = new ArrayList<>();
    lines.add("Plan %s changes epoch %d to epoch %d:".formatted(plan.digest().toHex(), plan.epoch(), plan.epoch() + 1));
    plan.describe(base).forEach(line -> lines.add("  " + line));
    return lines;
  }

  /** Returns the JSON result of a step that concerns a plan. */
  static ObjectNode json(String status, ChangePlan plan, Committee base) {
    ObjectNode json = Output.object().put("status", status).put("plan", plan.digest().toHex());
    json.put("epoch", Long.toString(plan.epoch() + 1));
    plan.describe(base).forEach(json.putArray("changes")::add);
    return json;
  }

  /** Prints a result whose lines may quote other machines. */
  static void print(Output output, ObjectNode json, List<String> lines) {
    output.result(json, lines.stream().map(SavedText::printable).toArray(String[]::new));
  }
}
