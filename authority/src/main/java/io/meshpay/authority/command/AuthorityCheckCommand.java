package io.meshpay.authority.command;

import io.meshpay.authority.AuthorityCheck;
import io.meshpay.authority.check.Finding;
import io.meshpay.authority.check.Findings;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay authority check}: reports whether the authority could start, without changing
 * anything.
 */
@Command(
    name = "check",
    description = {
      "Check whether an authority can start, without changing anything.",
      "",
      "Checks the files, key, data, disk, memory, clock, transport and ports, and"
          + " whether the other authorities respond. Safe to use while the authority is"
          + " running."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit codes: 0 the authority can start (possibly with warnings), 2 it cannot."})
public final class AuthorityCheckCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ConfigOption config;
  @Mixin private PassphraseOption passphraseOption;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  private boolean isJson;

  @Override
  public Integer call() throws InterruptedException {
    Findings findings = new Findings();
    AuthorityConfig parsed =
        findings.require("settings", config::read, read -> config + " is valid");
    if (parsed != null) {
      check(parsed, findings);
    }
    if (isJson) {
      spec.commandLine().getOut().println(json(findings));
    } else {
      print(findings);
    }
    return findings.isStartPossible() ? ExitCode.DONE : ExitCode.USAGE;
  }

  private void check(AuthorityConfig parsed, Findings findings) throws InterruptedException {
    char[] passphrase = null;
    try {
      passphrase = passphraseOption.read();
    } catch (OperatorException e) {
      findings.error(AuthorityCheck.PASSPHRASE, String.valueOf(e.getMessage()));
    }
    try {
      AuthorityCheck.run(parsed, passphrase, SystemClock.micros(InstantSource.system()), findings);
    } finally {
      if (passphrase != null) {
        Arrays.fill(passphrase, '\0');
      }
    }
  }

  private void print(Findings findings) {
    PrintWriter out = spec.commandLine().getOut();
    for (Finding finding : findings.all()) {
      out.printf("%-8s %-12s %s%n", text(finding.result()), finding.check(), finding.text());
    }
    out.println(
        findings.isStartPossible()
            ? findings.isRunning() ? "The authority is running." : "The authority can start."
            : "The authority cannot start.");
    out.flush();
  }

  private static ObjectNode json(Findings findings) {
    ArrayNode checks = JsonTrees.array();
    for (Finding finding : findings.all()) {
      checks.add(
          JsonTrees.object()
              .put("check", finding.check())
              .put("result", text(finding.result()))
              .put("message", finding.text()));
    }
    return JsonTrees.object()
        .put("status", findings.isStartPossible() ? "startable" : "error")
        .put("running", findings.isRunning())
        .set("checks", checks);
  }

  private static String text(Finding.Result result) {
    return result.name().toLowerCase(Locale.ROOT);
  }
}
