package io.meshpay.site.accounts.custody;

import io.meshpay.client.wallet.WalletStorage;

/**
 * The bytes of a wallet of version 1.0.0, for {@link WalletImport} to read. The repairs that
 * opening it makes are discarded.
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record ImportedWallet(String name, byte[] document, byte[] history) implements WalletStorage {
  @Override
  public boolean exists() {
    return true;
  }

  @Override
  public byte[] read() {
    return document;
  }

  @Override
  public long historyBytes() {
    return history.length;
  }

  @Override
  public int readHistory(long position, byte[] into, int length) {
    int start = Math.clamp(position, 0, history.length);
    int count = Math.min(length, history.length - start);
    System.arraycopy(history, start, into, 0, count);
    return count;
  }

  @Override
  public void lock() {}

  @Override
  public void writeNext(byte[] next) {}

  @Override
  public void syncNext() {}

  @Override
  public void replaceWithNext() {}

  @Override
  public void syncDirectory() {}

  @Override
  public void appendHistory(byte[] bytes) {}

  @Override
  public void syncHistory() {}

  @Override
  public void cutHistory(long bytes) {}

  @Override
  public void close() {}
}
