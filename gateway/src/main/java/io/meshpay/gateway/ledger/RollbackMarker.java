package io.meshpay.gateway.ledger;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FileOwnership;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file next to the gateway's wallet that is used to detect a lost or rolled-back ledger. This
 * works even if the lost changes (such as a bank payment order) left no trace on the mesh.
 *
 * <p>The ledger and the file each store a revision number, which is incremented first in the ledger
 * and then in the file. The ledger's number is therefore lower than the file's only after a
 * rollback.
 */
public final class RollbackMarker {
  private static final String HEADER = "meshpay-ledger-marker 1";
  private static final Pattern FORMAT =
      Pattern.compile(HEADER + "\n([0-9a-f-]{36}) (\\d{1,18})\n([a-z0-9\n]*)");

  private record State(String id, long revision, List<String> gateways) {}

  /** Holds the marker's text durably. */
  interface Storage {
    boolean exists();

    /** Returns null if nothing was written. */
    @Nullable String read() throws IOException;

    void write(String text) throws IOException;
  }

  private final Storage storage;
  private final Supplier<UUID> ids;

  RollbackMarker(Storage storage, Supplier<UUID> ids) {
    this.storage = storage;
    this.ids = ids;
  }

  /** The marker of the gateway with this wallet. */
  public static RollbackMarker beside(Path wallet) {
    Path real = DurableFiles.target(wallet);
    String name = String.valueOf(real.getFileName()).replace(".wallet", "");
    return new RollbackMarker(
        new MarkerFile(real.resolveSibling(name + ".ledger-marker"), real), UUID::randomUUID);
  }

  /** Whether this gateway has had a ledger with entries. */
  public boolean exists() {
    return storage.exists();
  }

  /** The gateways that shared the ledger when the marker was last written. */
  public List<String> gateways() throws IOException {
    State state = read();
    return state == null ? List.of() : state.gateways();
  }

  /** Whether the ledger is older than, or other than, the one that this gateway used last. */
  public boolean isAheadOf(PrimaryLedger ledger) throws IOException, LedgerException {
    State state = read();
    String sql = "SELECT 1 FROM rollback_marker WHERE id = ? AND revision >= ?";
    return state != null && !ledger.transactions().exists(sql, state.id(), state.revision());
  }

  /**
   * Makes every existing copy of the ledger recognizable as older. An empty ledger gets no marker,
   * so a new gateway can still change its database, and a rolled-back ledger stays rolled back.
   */
  public void advance(PrimaryLedger ledger) throws IOException, LedgerException {
    State state = read();
    if (state != null) {
      raise(ledger, state);
    } else if (!ledger.after(0, 1).isEmpty() || !ledger.withdrawals().after(0, 1).isEmpty()) {
      reset(ledger);
    }
  }

  /** Refuses every ledger until {@link #reset}, so that an interrupted restore is noticed. */
  public void invalidate() throws IOException {
    write(new State(ids.get().toString(), 0, gateways()));
  }

  /** Accepts this ledger as the current one. */
  public void reset(PrimaryLedger ledger) throws IOException, LedgerException {
    String id = ids.get().toString();
    ledger.transactions().update("INSERT INTO rollback_marker (id, revision) VALUES (?, 0)", id);
    write(new State(id, 0, new RecoveryRepository(ledger).gateways()));
  }

  private void raise(PrimaryLedger ledger, State state) throws IOException, LedgerException {
    List<Long> raised =
        ledger
            .transactions()
            .commit(connection ->
                Sql.query(
                    connection,
                    """
                    UPDATE rollback_marker SET revision = revision + 1
                    WHERE id = ? AND revision >= ? RETURNING revision\
                    """,
                    row -> row.getLong(1),
                    state.id(),
                    state.revision()));
    if (!raised.isEmpty()) {
      write(new State(state.id(), raised.getFirst(), new RecoveryRepository(ledger).gateways()));
    }
  }

  private @Nullable State read() throws IOException {
    String stored = storage.read();
    if (stored == null) {
      return null;
    }
    Matcher text = FORMAT.matcher(stored);
    // A corrupt marker matches no ledger, and a restore replaces it.
    return text.matches()
        ? new State(text.group(1), Long.parseLong(text.group(2)), text.group(3).lines().toList())
        : new State("", 0, List.of());
  }

  private void write(State state) throws IOException {
    storage.write(
        String.join(
            "\n",
            HEADER,
            state.id() + " " + state.revision(),
            String.join("\n", state.gateways())));
  }

  private record MarkerFile(Path file, Path wallet) implements Storage {
    @Override
    public boolean exists() {
      return Files.exists(file);
    }

    @Override
    public @Nullable String read() throws IOException {
      try {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
      } catch (NoSuchFileException e) {
        return null;
      }
    }

    /**
     * Commands and a running gateway may write concurrently, so each uses its own temporary file.
     */
    @Override
    public void write(String text) throws IOException {
      Path temporary = LedgerBackup.temporaryFileBeside(file);
      try {
        giveToWalletOwner(temporary);
        try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
          DurableFiles.writeAndForce(
              channel, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        }
        DurableFiles.move(temporary, file);
        DurableFiles.forceFolderOf(file);
      } finally {
        Files.deleteIfExists(temporary);
      }
    }

    /** Only its owner can read the marker, so one that root kept would stop the service. */
    private void giveToWalletOwner(Path temporary) throws IOException {
      try {
        FileOwnership.copy(wallet, temporary);
      } catch (FileSystemException _) {
        // There is no wallet, or this process is not root and cannot give files away.
      }
    }
  }
}
