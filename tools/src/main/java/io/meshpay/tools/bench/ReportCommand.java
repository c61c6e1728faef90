package io.meshpay.tools.bench;

import io.meshpay.command.file.ResultFile;
import io.meshpay.load.report.HtmlReport;
import io.meshpay.load.report.RunDocument;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code meshpay bench report}: renders a saved load test result as an HTML report. */
@Command(
    name = "report",
    description = {
      "Create an HTML report with charts from a result written by bench --json.",
      "The report is a single self-contained file that opens offline."
    },
    mixinStandardHelpOptions = true)
final class ReportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "RUN.json", description = "The result file.")
  private Path run;

  @Option(
      names = "--html",
      required = true,
      paramLabel = "FILE",
      description = "The HTML file to write; - for standard output.")
  private Path html;

  @Override
  public Integer call() throws IOException {
    String obstacle = ResultFile.whyUnwritable(html);
    if (obstacle != null) {
      throw new ParameterException(spec.commandLine(), "--html: " + obstacle);
    }
    String page;
    try {
      page = HtmlReport.write(RunDocument.read(run));
    } catch (IllegalArgumentException e) {
      spec.commandLine().getErr().println("meshpay: " + e.getMessage());
      return ExitCode.REFUSED;
    }
    PrintWriter out = spec.commandLine().getOut();
    if (ResultFile.isStandardOutput(html)) {
      out.print(page);
    } else {
      Files.writeString(html, page);
    }
    out.flush();
    return ExitCode.DONE;
  }
}
