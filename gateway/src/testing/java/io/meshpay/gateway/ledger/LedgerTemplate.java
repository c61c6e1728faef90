package io.meshpay.gateway.ledger;

import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates ledger files as copies of one that is migrated once, in a third of the CPU time. Tests of
 * a ledger's creation, file permissions or migration must use {@link LedgerDatabase} instead.
 */
public final class LedgerTemplate {
  private static byte @Nullable [] image;

  private LedgerTemplate() {}

  /** Opens the ledger in a file, which is copied from the template if it does not exist. */
  public static PrimaryLedger openFile(Path file, LongSupplier clockMillis)
      throws IOException, LedgerException {
    return openFile(file, clockMillis, null);
  }

  /** Like {@link #openFile(Path, LongSupplier)}, with metrics unless the registry is null. */
  public static PrimaryLedger openFile(
      Path file, LongSupplier clockMillis, @Nullable MeterRegistry registry)
      throws IOException, LedgerException {
    if (!Files.exists(file)) {
      create(file);
    }
    return LedgerDatabase.openFile(file, clockMillis, registry);
  }

  private static synchronized void create(Path file) throws IOException, LedgerException {
    if (image == null) {
      // Closing the last connection moves the write-ahead log into the file.
      LedgerDatabase.openFile(file, () -> 0).close();
      image = Files.readAllBytes(file);
    } else {
      Files.write(file, image);
    }
  }
}
