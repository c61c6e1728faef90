package io.meshpay.authority.audit;

import io.meshpay.authority.data.JournalCopy;
import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.client.command.Output;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.order.Order;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay audit export}: writes every executed payment as CSV, JSON Lines or XLSX. */
@Command(
    name = "export",
    description = {
      "Export every executed payment in an authority's journal, one per line.",
      "The payments are not verified; use \"audit verify\" for that."
    },
    footer = {
      "",
      "Exit codes: 0 success, even if early segments are missing (reported on stderr"
          + " and by --json);",
      "1 the journal is corrupt; 2 invalid usage or files, or the data directory is in" + " use."
    })
public final class AuditExportCommand extends AuditSubcommand {
  @Mixin private AuditSource source;

  @Option(names = "--format", required = true, description = "One of ${COMPLETION-CANDIDATES}.")
  private ExportFormat format = ExportFormat.csv;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description = "File to create (default: standard output).")
  private @Nullable Path outputFile;

  private long payments;

  /** The journals to export, oldest epoch first. */
  private final SequencedMap<AuditedEpoch, List<JournalCopy>> copies = new LinkedHashMap<>();

  /** The summary for {@code --json}. Its positions are those of the last exported journal. */
  private final ObjectNode summary = JsonTrees.object().put("status", "exported");

  @Override
  protected int run(Output output) throws OperatorException, IOException {
    if (isJson() && outputFile == null) {
      throw usageError(
          "--json requires --output, because the payments would otherwise go to"
              + " standard output");
    }

    if (format == ExportFormat.xlsx && outputFile == null) {
      throw usageError("--format xlsx requires --output, because a workbook is not text");
    }
    Committee newest = source.readCommittee();
    List<AuditedEpoch> epochs = source.epochs(newest);
    for (AuditedEpoch epoch : epochs) {
      for (JournalCopy copy : epoch.copies()) {
        try (OfflineDataDirectory data = epoch.open(copy)) {
          var _ = data.journal(); // Reports unusable data before any output is written.
        }
      }
      copies.put(epoch, epoch.longestCopies());
    }
    Path file = outputFile;
    if (file == null) {
      Writer out = out();
      write(newest, out, OutputStream.nullOutputStream());
      out.flush();
    } else {
      writeFile(file, newest);
      output.result(summary.put("payments", Long.toString(payments)).put("file", file.toString()));
    }
    return ExitCode.DONE;
  }

  /** Warns if the export lacks payments because this authority lacks an epoch or its end. */
  private void warnOfGaps(AuditedEpoch epoch, boolean isFirst) {
    long number = epoch.committee().epoch();
    if (isFirst && !epoch.isGenesis()) {
      err().printf("meshpay: the export starts in epoch %d%n", number);
    }
    if (!epoch.missingShards().isEmpty()) {
      warn(
          "there is no copy of shards %s in epoch %d; add --data for a machine that has them"
              .formatted(epoch.missingShards(), number));
    }
    if (epoch.next() != null && !epoch.isMarkedComplete()) {
      err()
          .printf(
              "meshpay: this authority did not end epoch %d in sync with the committee, so payments"
                  + " may be missing; another authority's journal has them%n",
              number);
    }
  }

  /**
   * Warns if early segments are missing, so that the export is not mistaken for the complete
   * history.
   */
  private void warnIfIncomplete(long first) {
    if (first > 1) {
      err()
          .printf(
              "meshpay: the export starts at position %d: positions 1 to %d are"
                  + " missing. If they were archived, add --archive; if they were deleted,"
                  + " another authority's journal may still have them%n",
              first, first - 1);
    }
  }

  /** Creates the file, and deletes it again if writing fails. */
  private void writeFile(Path file, Committee newest) throws OperatorException, IOException {
    Path target = DurableFiles.target(file);
    try (OutputStream bytes =
            new BufferedOutputStream(Files.newOutputStream(target, StandardOpenOption.CREATE_NEW));
        Writer text = new OutputStreamWriter(bytes, StandardCharsets.UTF_8)) {
      write(newest, text, bytes);
    } catch (FileAlreadyExistsException e) {
      throw OperatorException.configuration(
          file + " already exists: specify a new file with --output");
    } catch (NoSuchFileException e) {
      throw OperatorException.configuration(
          "the directory of %s does not exist: create it first".formatted(file));
    } catch (OperatorException | IOException failure) {
      Files.deleteIfExists(target);
      throw failure;
    }
  }

  private void write(Committee newest, Writer text, OutputStream bytes)
      throws OperatorException, IOException {
    List<String> names =
        ExportedExecution.names(
            newest, copies.keySet().stream().anyMatch(each -> each.shards() > 1));
    ExportFormat.Sink out = null;
    for (Map.Entry<AuditedEpoch, List<JournalCopy>> each : copies.entrySet()) {
      AuditedEpoch epoch = each.getKey();
      warnOfGaps(epoch, out == null);
      for (JournalCopy copy : each.getValue()) {
        try (OfflineDataDirectory data = epoch.open(copy);
            JournalReader reader = JournalReader.open(data.journal(), data.journalIdentity())) {
          long end = reader.findEnd(0).position();
          warnIfIncomplete(reader.firstPosition());
          if (end < epoch.finalPosition(copy.shard())) {
            warn(
                "%s ends before its epoch did; add --data for another machine"
                    .formatted(copy.folder()));
          }
          if (out == null) {
            out = format.open(names, text, bytes);
          }
          writeJournal(epoch, copy.shard(), reader, end, names, out);
          summary
              .put("authority", data.name())
              .put("firstPosition", Long.toString(reader.firstPosition()))
              .put("journalPosition", Long.toString(end));
        }
      }
    }
    if (out != null) {
      out.finish();
    }
  }

  private void warn(String gap) {
    err().println("meshpay: payments may be missing: " + gap);
  }

  private void writeJournal(
      AuditedEpoch epoch,
      int shard,
      JournalReader reader,
      long end,
      List<String> names,
      ExportFormat.Sink out)
      throws IOException {
    PaymentSelection selection = new PaymentSelection(epoch, reader, end);
    reader.forEach(
        reader.firstPosition(),
        end,
        record -> {
          if (record.kind() == ChangeKind.EXECUTION) {
            Certificate certificate = decode(record);
            for (Order order : selection.paidBy(certificate.order())) {
              payments++;
              out.row(
                  new ExportedExecution(
                          epoch.committee(), shard, record.position(), certificate, order)
                      .values()
                      .subList(0, names.size()));
            }
          }
        });
  }

  private static Certificate decode(JournalRecord record) throws IOException {
    DirectBuffer certificate = record.certificate();
    try {
      return Certificate.decode(certificate, 0, certificate.capacity());
    } catch (MalformedMessageException e) {
      throw new ViolationException(
          Violation.of(record, "malformed certificate: " + e.getMessage()));
    }
  }
}
