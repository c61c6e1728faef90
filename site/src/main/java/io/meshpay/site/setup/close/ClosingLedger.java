package io.meshpay.site.setup.close;

import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.gateway.site.GatewaySiteProvider;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The ledger of a gateway that is being closed.
 *
 * @param writer null if the site has no log
 */
record ClosingLedger(Path file, @Nullable LogWriter writer) {
  /** Returns null if the gateway has no ledger file. */
  static @Nullable ClosingLedger of(Path settingsFile) throws IOException {
    ClosingLedger ledger = configured(settingsFile);
    return ledger == null || !Files.exists(ledger.file()) ? null : ledger;
  }

  /** Gives the gateway of a lost desk machine the ledger from the copy of its closed log. */
  static void rebuild(Path settingsFile, Path closedLog) throws IOException {
    ClosingLedger ledger = configured(settingsFile);
    if (ledger == null || ledger.writer() == null) {
      throw new IOException("this gateway has no log; use a newer bundle or backup");
    }
    try {
      ledger.writer().rebuildFrom(closedLog);
    } catch (LedgerException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static @Nullable ClosingLedger configured(Path settingsFile) throws IOException {
    try {
      GatewayConfig config = GatewayConfig.read(settingsFile);
      String place = config.books().place();
      if (place == null || LedgerDatabase.isServer(place)) {
        return null;
      }
      SiteLog log = GatewaySiteProvider.findLog(config.site());
      return new ClosingLedger(
          Path.of(place), log == null ? null : log.writer(Path.of(place), config.wallet()));
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @FunctionalInterface
  private interface Step {
    void run(PrimaryLedger ledger) throws IOException, LedgerException;
  }

  private void with(Step step) throws IOException {
    try (PrimaryLedger ledger = LedgerDatabase.openFile(file, System::currentTimeMillis)) {
      step.run(ledger);
    } catch (LedgerException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Refuses a machine that has been replaced, or whose ledger is out of date. */
  void requireCurrent() throws IOException {
    try {
      if (writer != null) {
        with(ledger -> {
          var _ = writer.join(ledger);
        });
      }
    } catch (WriterRefusal.RefusedException e) {
      if (e.reason() != WriterRefusal.CLOSED) {
        throw e;
      }
    }
  }

  /** Ends the log, so that no disk image or spare of the desk machine can pay again. */
  void endLog() throws IOException {
    if (writer != null) {
      with(writer::close);
    }
  }

  /** Lets the refund host use its copy without a log. */
  void detach() throws IOException {
    with(LogWriter::detach);
  }
}
