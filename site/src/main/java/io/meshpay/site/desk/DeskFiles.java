package io.meshpay.site.desk;

import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.DeskNodeRequest.Import;
import io.meshpay.site.contract.DeskNodeRequest.NodeAction;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Hands the gateway what a node's directory says about the desk: the cashiers of the site's plan,
 * those that commands have added or revoked, and the journal and action log of version 1.0. The
 * gateway adopts each entry once, so this can be interrupted and repeated. Thread-safe.
 */
public final class DeskFiles {
  private static final int ENTRIES_PER_REQUEST = 500;
  private static final String IMPORTED_SUFFIX = ".imported";

  /** A ledger may be replaced by a backup while the node runs. */
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Path directory;
  private final Supplier<Committee> committee;
  private final GatewayClient gateway;
  private final CashierFile cashiers;
  private List<Object> handedVersion = List.of();
  private long handedNanos;

  public DeskFiles(Path directory, Supplier<Committee> committee, GatewayClient gateway) {
    this.directory = directory;
    this.committee = committee;
    this.gateway = gateway;
    cashiers = new CashierFile(directory, committee);
  }

  /** Checks that a node could hand over the files in this directory. Changes nothing. */
  public static void check(Path directory, Committee committee) throws IOException {
    var _ = ReleasedDeskJournal.read(directory.resolve(ReleasedDeskJournal.FILE), committee);
    var _ = new CashierFile(directory, () -> committee).toImport();
  }

  /**
   * Returns once the gateway has everything. While no file changes, it does not call the gateway.
   */
  public synchronized void handOver() throws IOException {
    List<Object> version = cashiers.version();
    if (version.equals(handedVersion) && System.nanoTime() - handedNanos < REPEAT_NANOS) {
      return;
    }
    handOverJournal();
    handOverActions();
    Import logins = cashiers.toImport();
    if (logins.planned() != null || !logins.logins().isEmpty()) {
      var _ = gateway.call(logins);
    }
    handedVersion = version;
    handedNanos = System.nanoTime();
  }

  private void handOverJournal() throws IOException {
    Path file = directory.resolve(ReleasedDeskJournal.FILE);
    for (List<DeskEntry> part : parts(ReleasedDeskJournal.read(file, committee.get()))) {
      var _ = gateway.call(new Import(null, List.of(), part, List.of()));
    }
    retire(file);
  }

  private void handOverActions() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      // The archives, whose names have a time after the hyphen, sort before the current file.
      files =
          all.filter(each ->
                  String.valueOf(each.getFileName()).matches("console-actions(-[0-9]+)?\\.json"))
              .sorted()
              .toList();
    }
    for (Path file : files) {
      for (List<NodeAction> part : parts(readActions(file))) {
        var _ = gateway.call(new Import(null, List.of(), List.of(), part));
      }
      retire(file);
    }
  }

  private record ActionFile(int version, List<NodeAction> actions) {}

  private static List<NodeAction> readActions(Path file) throws IOException {
    try {
      return SiteJson.read(Files.readString(file), ActionFile.class).actions();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; restore it from a backup, or move it aside"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static <T> List<List<T>> parts(List<T> all) {
    return all.stream().gather(Gatherers.windowFixed(ENTRIES_PER_REQUEST)).toList();
  }

  /**
   * The file is kept for the operator. One that a restore has put back is older than the kept one.
   */
  private static void retire(Path file) throws IOException {
    try {
      Files.move(file, Path.of(file + IMPORTED_SUFFIX));
    } catch (FileAlreadyExistsException _) {
      Files.move(file, Path.of(file + IMPORTED_SUFFIX + "-" + LoginCodes.newCode()));
    } catch (NoSuchFileException _) {
      // There was none, or another process has handed it over too.
    }
  }
}
