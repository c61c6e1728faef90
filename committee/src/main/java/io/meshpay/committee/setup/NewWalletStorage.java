package io.meshpay.committee.setup;

import io.meshpay.client.wallet.WalletStorage;
import io.meshpay.command.file.OwnerOnlyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Write-once storage for the wallets of a new committee. A wallet needs no lock or atomic
 * replacement here, because the committee's directory stays private until it is complete and is
 * then published atomically.
 *
 * <p>Files are not fsynced, because that would take minutes for 100,000 wallets. If a power failure
 * destroys a committee in its first seconds, it has made no payments yet and can be created again.
 */
final class NewWalletStorage implements WalletStorage {
  private final Path file;
  private byte @Nullable [] next;

  NewWalletStorage(Path file) {
    this.file = file;
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public void lock() {}

  @Override
  public boolean exists() {
    return Files.exists(file);
  }

  @Override
  public byte[] read() throws IOException {
    return Files.readAllBytes(file);
  }

  @Override
  public void writeNext(byte[] document) {
    next = document;
  }

  @Override
  public void syncNext() {}

  @Override
  public void replaceWithNext() throws IOException {
    byte[] document = next;
    if (document == null) {
      throw new IllegalStateException("nothing was written");
    }
    OwnerOnlyFiles.write(file, document);
  }

  @Override
  public void syncDirectory() {}

  @Override
  public long historyBytes() {
    return 0;
  }

  @Override
  public int readHistory(long position, byte[] into, int length) {
    return 0;
  }

  @Override
  public void appendHistory(byte[] bytes) {
    throw new UnsupportedOperationException("a new wallet has no history");
  }

  @Override
  public void syncHistory() {}

  @Override
  public void cutHistory(long bytes) {}

  @Override
  public void close() {}
}
