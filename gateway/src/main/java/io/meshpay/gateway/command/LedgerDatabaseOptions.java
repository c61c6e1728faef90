package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.PassphraseOption;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.HistoryPage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.WalletView;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerOwner;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Command-line options for the location and credentials of a gateway's ledger database, with
 * helpers that open it.
 */
class LedgerDatabaseOptions {
  /** The environment variable that may hold the database password. */
  private static final String PASSWORD_VARIABLE = "MESHPAY_BOOKS_PASSWORD";

  /** The error code of a ledger or backup that is not known to be this gateway's. */
  static final String LEDGER_FOREIGN = "LEDGER_FOREIGN";

  @Option(
      names = {"--database", "--books"},
      paramLabel = "FILE|URL",
      description =
          "Ledger database: a file, or a PostgreSQL URL such as"
              + " jdbc:postgresql://db.example/meshpay (default: a .books file next to the"
              + " wallet, with the same name).")
  @Nullable String location;

  @Option(
      names = {"--database-user", "--books-user"},
      paramLabel = "NAME",
      description = "Database user name.")
  @Nullable String user;

  @Option(
      names = {"--database-password-file", "--books-password-file"},
      paramLabel = "FILE",
      description =
          "File containing the database password on its first line (default: the"
              + " environment variable "
              + PASSWORD_VARIABLE
              + ").")
  @Nullable Path passwordFile;

  /** A check of a ledger that has just been opened. */
  @FunctionalInterface
  interface LedgerCheck {
    void run(PrimaryLedger ledger) throws IOException, CommandFailure, LedgerException;
  }

  /** Closes and refuses the ledger of the gateway with this wallet if it was rolled back. */
  static PrimaryLedger requireNewest(PrimaryLedger opened, Path wallet)
      throws IOException, CommandFailure, LedgerException {
    RollbackMarker marker = RollbackMarker.beside(wallet);
    return checked(
        opened,
        ledger -> {
          if (marker.isAheadOf(ledger)) {
            throw CommandFailure.refused(LedgerGuard.LEDGER_BEHIND, LedgerGuard.ROLLED_BACK);
          }
          marker.advance(ledger);
        });
  }

  /** Returns the ledger, or closes it if the check fails. */
  static PrimaryLedger checked(PrimaryLedger ledger, LedgerCheck check)
      throws IOException, CommandFailure, LedgerException {
    try {
      check.run(ledger);
      return ledger;
    } catch (IOException | CommandFailure | LedgerException | RuntimeException e) {
      ledger.close();
      throw e;
    }
  }

  /** Closes and refuses the ledger of another committee. */
  static PrimaryLedger requireCommittee(PrimaryLedger opened, Committee committee)
      throws IOException, CommandFailure, LedgerException {
    return checked(opened, each -> requireCommittee(LedgerOwner.of(each), "the ledger", committee));
  }

  /** Refuses another committee's data, whose unpaid credits would be issued as this one's money. */
  static void requireCommittee(LedgerOwner owner, String name, Committee committee)
      throws CommandFailure {
    if (owner.isForeignTo(committee)) {
      throw CommandFailure.refused(
          LEDGER_FOREIGN,
          name
              + " belongs to another committee, such as that of a rehearsal, so it was not used. Choose"
              + " this gateway's own ledger or backup, and check that the committee file is the current one");
    }
  }

  /** Refuses a replicated ledger whose log this machine does not know. */
  static void requireNoLog(PrimaryLedger ledger) throws CommandFailure, LedgerException {
    if (LogWriter.isReplicated(ledger)) {
      throw CommandFailure.refused(
          LedgerGuard.LEDGER_BEHIND,
          "this ledger belongs to a site that keeps it on several machines, and may be an old copy."
              + " Use it only on the desk machine, with that machine's gateway.toml");
    }
  }

  /**
   * Opens a ledger without any check. A missing file is created, so {@link #requireFileOrFirstUse}
   * must have passed.
   *
   * @param registry receives the database metrics; null for none
   */
  static PrimaryLedger connect(
      Path wallet, GatewayConfig.Books books, @Nullable MeterRegistry registry)
      throws IOException, CommandFailure, LedgerException {
    return connect(wallet, books, registry, FormatLevel.LATEST);
  }

  /** Opens a ledger without any check, and creates a missing one at the given level. */
  static PrimaryLedger connect(
      Path wallet, GatewayConfig.Books books, @Nullable MeterRegistry registry, FormatLevel ifNew)
      throws IOException, CommandFailure, LedgerException {
    Path file = file(wallet, books.place());
    return file != null
        ? LedgerDatabase.openFile(file, System::currentTimeMillis, registry, ifNew)
        : LedgerDatabase.openServer(
            Objects.requireNonNull(books.place()),
            books.user(),
            password(books.passwordFile()),
            System::currentTimeMillis,
            registry,
            ifNew);
  }

  /**
   * Refuses to replace the missing ledger file of a gateway that has been in use. This reads the
   * wallet, so it must run before this process locks it.
   *
   * @return the file that the gateway's first use creates; null if the ledger exists
   */
  static @Nullable Path requireFileOrFirstUse(Path wallet, @Nullable String location)
      throws IOException, CommandFailure {
    Path file = file(wallet, location);
    if (file == null || Files.exists(file)) {
      return null;
    }
    if (RollbackMarker.beside(wallet).exists() || hasPaid(wallet)) {
      throw missing(file);
    }
    return file;
  }

  private static boolean hasPaid(Path wallet) throws IOException, CommandFailure {
    if (!Files.exists(wallet)) {
      return false;
    }
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      WalletView view = Wallet.view(storage);
      return view.pendingOrder() != null
          || !HistoryPage.read(view.history(), HistoryRoles.SENT, 0, 1).payments().isEmpty();
    } catch (WalletException e) {
      throw CommandFailure.of(e);
    }
  }

  static CommandFailure missing(Path file) {
    return CommandFailure.refused(
        "LEDGER_MISSING",
        ("the ledger %s does not exist, and an empty one could pay money twice. Check"
                + " --database; if the ledger is lost, run \"meshpay gateway restore\", with"
                + " --from if you have a backup")
            .formatted(file));
  }

  /** The ledger's file; null if it is a PostgreSQL database. */
  static @Nullable Path file(Path wallet, @Nullable String location) throws CommandFailure {
    if (location == null) {
      return defaultFile(wallet);
    }
    if (LedgerDatabase.isServer(location)) {
      return null;
    }
    if (location.startsWith("jdbc:")) {
      throw CommandFailure.usage(
          "invalid --database: expected a file or a URL that starts with jdbc:postgresql:");
    }
    return Path.of(location);
  }

  private static Path defaultFile(Path wallet) throws CommandFailure {
    if (wallet.getFileName() == null) {
      throw CommandFailure.usage("invalid --wallet: expected a file name");
    }
    return wallet.resolveSibling(wallet.getFileName().toString().replace(".wallet", "") + ".books");
  }

  static @Nullable String password(@Nullable Path file) throws IOException, CommandFailure {
    if (file == null) {
      return System.getenv(PASSWORD_VARIABLE);
    }
    char[] read = PassphraseOption.read(file);
    String password = new String(read);
    Arrays.fill(read, '\0');
    return password;
  }
}
