package io.meshpay.authority.audit;

import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.journal.format.JournalCorruptException;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints the results and errors of the audit commands, as text or as one line of JSON, and maps
 * them to exit codes.
 */
final class AuditConsole {
  /** The body of a command, run after its arguments are validated. */
  @FunctionalInterface
  interface Action {
    int run() throws OperatorException, IOException;
  }

  private final CommandLine command;
  private final boolean isJson;
  private final boolean areFailuresJson;

  AuditConsole(CommandLine command, boolean isJson) {
    this(command, isJson, isJson);
  }

  private AuditConsole(CommandLine command, boolean isJson, boolean areFailuresJson) {
    this.command = command;
    this.isJson = isJson;
    this.areFailuresJson = areFailuresJson;
  }

  /**
   * Creates a console for a command whose output is a document to be saved.
   *
   * @param areFailuresJson whether failures are also printed to standard output; otherwise only the
   *     document is
   */
  static AuditConsole ofDocument(CommandLine command, boolean areFailuresJson) {
    return new AuditConsole(command, true, areFailuresJson);
  }

  /** Runs the command, reports any failure and returns the exit code. */
  int run(Action action) {
    try {
      return action.run();
    } catch (ViolationException e) {
      return violated(e.violation());
    } catch (JournalCorruptException e) {
      failed("violation", Violation.Code.DAMAGED.name(), Violation.describe(e));
      return ExitCode.REFUSED;
    } catch (OperatorException e) {
      if (e.isConfiguration()) {
        failed("error", "USAGE", FailureText.describe(e));
      } else {
        failed("error", "IN_USE", FailureText.describe(e) + ": stop that process, or use a backup");
      }
      return ExitCode.USAGE;
    } catch (IOException e) {
      failed("error", "IO", FailureText.describe(e));
      return ExitCode.USAGE;
    }
  }

  private int violated(Violation violation) {
    if (areFailuresJson) {
      print(
          JsonTrees.object()
              .put("status", "violation")
              .put("code", violation.code().name())
              .put("position", Long.toString(violation.position()))
              .put("file", violation.file())
              .put("offset", Long.toString(violation.offset()))
              .put("message", violation.what()));
    }
    command.getErr().println("meshpay: " + violation.describe());
    return ExitCode.REFUSED;
  }

  private void failed(String status, String code, String message) {
    if (areFailuresJson) {
      print(JsonTrees.object().put("status", status).put("code", code).put("message", message));
    }
    command.getErr().println("meshpay: " + message);
  }

  /** Prints a result as text or as one line of JSON. */
  void result(String text, ObjectNode json) {
    if (isJson) {
      print(json);
    } else {
      out().print(text);
      out().flush();
    }
  }

  private void print(ObjectNode json) {
    out().println(json.toString());
    out().flush();
  }

  private PrintWriter out() {
    return command.getOut();
  }
}
