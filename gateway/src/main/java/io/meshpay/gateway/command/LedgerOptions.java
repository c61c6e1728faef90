package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.GatewaySiteProvider;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Command-line options that select a gateway's configuration file, wallet and ledger database, and
 * open the ledger.
 */
final class LedgerOptions extends LedgerDatabaseOptions {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Gateway configuration file; other options override it (default: the"
              + " gateway.toml next to --wallet, then "
              + GatewayDefaults.VARIABLE
              + ", then ./gateway.toml).")
  @Nullable Path configFile;

  @Option(
      names = "--wallet",
      paramLabel = "FILE",
      description = "The gateway's wallet (default: from gateway.toml).")
  Path wallet;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command;

  /** Returns another gateway command for the same wallet, database and committee. */
  String commandLine(String name, Object... options) {
    List<Object> arguments = new ArrayList<>(List.of("gateway", name, "--wallet", wallet));
    if (location != null) {
      arguments.addAll(List.of("--database", location));
    }
    if (user != null) {
      arguments.addAll(List.of("--database-user", user));
    }
    arguments.addAll(List.of("--committee", command.findOption("--committee").<Path>getValue()));
    arguments.addAll(List.of(options));
    return Launcher.command(arguments.toArray());
  }

  /** The ledger's file; null if it is a PostgreSQL database. */
  @Nullable Path file() throws CommandFailure {
    return file(wallet, location);
  }

  /**
   * Opens the ledger to change it, and creates it on a gateway's first use. A rolled-back ledger is
   * refused.
   */
  PrimaryLedger open() throws IOException, CommandFailure, LedgerException {
    LogWriter writer = logWriter();
    PrimaryLedger plain = connectToOwn();
    if (writer == null) {
      return requireNewest(checked(plain, LedgerDatabaseOptions::requireNoLog), wallet);
    }
    try {
      return requireNewest(plain.behind(writer.join(plain)), wallet);
    } catch (IOException | LedgerException e) {
      plain.close();
      throw e;
    }
  }

  /**
   * Opens the ledger, and refuses that of another committee if the command has a committee file.
   */
  private PrimaryLedger connectToOwn() throws IOException, CommandFailure, LedgerException {
    OptionSpec option = command.findOption("--committee");
    if (option == null) {
      return connect(wallet, settings(), null);
    }
    Path file = option.getValue();
    Committee committee = new CommitteeStore(file, wallet).merge(CommitteeOption.read(file));
    return requireCommittee(connect(wallet, settings(), null), committee);
  }

  /** Returns null unless the ledger is a file at a site that has a log. */
  @Nullable LogWriter logWriter() throws CommandFailure, IOException {
    GatewayConfig config = GatewayDefaults.find(configFile, wallet);
    Path file = file();
    try {
      SiteLog log = config == null ? null : GatewaySiteProvider.findLog(config.site());
      return log == null || file == null ? null : log.writer(file, wallet);
    } catch (OperatorException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Like {@link #openExisting}, but without the log, so that a backup succeeds while that is down.
   */
  PrimaryLedger openToBackUp() throws IOException, CommandFailure, LedgerException {
    requireExisting();
    PrimaryLedger ledger = connect(wallet, settings(), null);
    return LogWriter.isReplicated(ledger) ? ledger : requireNewest(ledger, wallet);
  }

  /** Like {@link #open}, but never creates a ledger file. */
  PrimaryLedger openExisting() throws IOException, CommandFailure, LedgerException {
    requireExisting();
    return open();
  }

  void requireExisting() throws CommandFailure {
    Path file = file();
    if (file != null && !Files.exists(file)) {
      throw missing(file);
    }
  }

  /** Like {@link #open}, but only warns about a rolled-back ledger. */
  PrimaryLedger openToRead() throws IOException, CommandFailure, LedgerException {
    return checked(
        connectToOwn(),
        ledger -> {
          if (RollbackMarker.beside(wallet).isAheadOf(ledger)) {
            note(LedgerGuard.ROLLED_BACK);
          }
          LogWriter writer = logWriter();
          try {
            if (writer != null) {
              var _ = writer.join(ledger);
            }
          } catch (WriterRefusal.RefusedException | LogUnavailableException e) {
            note("this may be out of date: " + e.getMessage());
          }
        });
  }

  /**
   * Opens or creates the ledger without any check. A lost ledger's format level is unknown, so its
   * replacement is not finalized.
   */
  PrimaryLedger openToRestore() throws IOException, CommandFailure, LedgerException {
    return connect(wallet, settings(), null, FormatLevel.OLDEST);
  }

  /** Reads the files of the gateway's site; null if it has none. */
  @Nullable GatewaySite site() throws CommandFailure, IOException {
    GatewayConfig config = GatewayDefaults.find(configFile, wallet);
    try {
      return config == null ? null : GatewaySiteProvider.load(config.site(), wallet);
    } catch (OperatorException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the guard of the gateway with the address {@code self}. */
  LedgerGuard guard(PrimaryLedger ledger, Connection connection, String self) {
    MeshAccountReader mesh = new MeshAccountReader(connection.calls());
    return new LedgerGuard(ledger, mesh, RollbackMarker.beside(wallet), self, System::nanoTime);
  }

  private void note(String text) {
    PrintWriter err = command.commandLine().getErr();
    err.println("meshpay: " + text);
    err.flush();
  }

  private GatewayConfig.Books settings() {
    return new GatewayConfig.Books(location, user, passwordFile);
  }
}
