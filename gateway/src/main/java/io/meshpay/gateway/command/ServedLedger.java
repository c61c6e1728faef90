package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.gateway.replication.ReplicatedLedger;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.gateway.service.ReplicationWorker;
import io.meshpay.node.run.StopSignal;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.DurableFiles;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ledger of {@code gateway run}, with its replication if the site has a log.
 *
 * @param replication null without a log
 */
record ServedLedger(PrimaryLedger ledger, @Nullable ReplicationWorker replication)
    implements AutoCloseable {
  private static final long RETRY_SECONDS = 2;

  /**
   * Makes the ledger's file current, and waits for the log as long as that takes.
   *
   * @return false if a stop was requested first
   */
  static boolean prepare(LogWriter writer, Path wallet, Output output, StopSignal signal)
      throws IOException, LedgerException, WalletException, InterruptedException {
    Path marker = LedgerFile.replacedMarkerBeside(wallet);
    if (Files.exists(marker)) {
      throw new WriterRefusal.RefusedException(WriterRefusal.REPLACED);
    }
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      storage.lock(); // A running gateway has this lock.
      for (boolean isFirst = true; ; isFirst = false) {
        try {
          var _ = writer.start();
          return true;
        } catch (WriterRefusal.RefusedException e) {
          // A machine that has merely lost its id has no replacement, and phones still need it.
          if (e.reason() == WriterRefusal.REPLACED && writer.disk().writer() > 0) {
            DurableFiles.replace(marker, e.reason().message() + "\n");
          }
          throw e;
        } catch (LogUnavailableException e) {
          if (isFirst) {
            output.note("meshpay: waiting for the ledger's log: " + e.getMessage());
          }
        }
        if (signal.await(RETRY_SECONDS, TimeUnit.SECONDS)) {
          return false;
        }
      }
    }
  }

  /**
   * Opens the ledger, after {@link #prepare} if there is a log.
   *
   * @param onRefusal called if the gateway must stop
   */
  static ServedLedger open(
      GatewayConfig config,
      @Nullable SiteLog log,
      MeterRegistry registry,
      Consumer<WriterRefusal.RefusedException> onRefusal)
      throws IOException, CommandFailure, LedgerException {
    Path wallet = config.wallet();
    Path file = LedgerDatabaseOptions.file(wallet, config.books().place());
    Committee committee = new CommitteeStore(config.committee(), wallet).read();
    PrimaryLedger plain =
        LedgerDatabaseOptions.requireCommittee(
            LedgerDatabaseOptions.connect(wallet, config.books(), registry), committee);
    if (log == null || file == null) {
      return new ServedLedger(
          LedgerDatabaseOptions.requireNewest(
              LedgerDatabaseOptions.checked(plain, LedgerDatabaseOptions::requireNoLog), wallet),
          null);
    }
    try {
      // The log has confirmed a replicated ledger. Any other must not begin one if it is outdated.
      if (!LogWriter.isReplicated(plain)) {
        var _ = LedgerDatabaseOptions.requireNewest(plain, wallet);
      }
      ReplicatedLedger replicated = new ReplicatedLedger(log.writer(file, wallet), plain);
      RollbackMarker marker = RollbackMarker.beside(wallet);
      if (marker.isAheadOf(replicated.ledger())) {
        marker.reset(replicated.ledger());
      }
      return new ServedLedger(
          replicated.ledger(),
          new ReplicationWorker(log.access().log(), log.file(file, wallet), replicated, onRefusal));
    } catch (IOException | LedgerException e) {
      plain.close();
      throw e;
    }
  }

  LedgerCopies copies() {
    return replication == null ? LedgerCopies.NONE : replication.copies();
  }

  @Override
  public void close() {
    if (replication != null) {
      replication.close();
    }
    ledger.close();
  }
}
