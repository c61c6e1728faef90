package io.meshpay.site.accounts.custody;

import io.meshpay.client.wallet.WalletStorage;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import tools.jackson.databind.node.ObjectNode;

/** A wallet in memory. It has no private key, which the caller supplies. */
final class MemoryWalletStorage implements WalletStorage {
  /** Makes a change durable before the wallet acts on it. */
  @FunctionalInterface
  interface Listener {
    void onChange() throws IOException;
  }

  private final String name;
  private byte[] document;
  private byte[] nextDocument;
  private byte[] history;
  private Listener listener = () -> {};

  MemoryWalletStorage(String name, byte[] document, byte[] history) {
    this.name = name;
    this.document = document;
    this.history = history;
    nextDocument = document;
  }

  /** Returns a wallet without a history, which has used the numbers below this one. */
  static MemoryWalletStorage startingAt(String name, PublicKey account, long sequenceNumber) {
    ObjectNode json =
        CustodyJson.object()
            .put("format", "meshpay-wallet")
            .put("version", 1)
            .put("address", Address.format(account))
            .put("nextSequenceNumber", Long.toString(sequenceNumber))
            .put("historyBytes", "0");
    json.putObject("key").put("version", 1).put("publicKey", account.toHex());
    return new MemoryWalletStorage(
        name, json.toString().getBytes(StandardCharsets.UTF_8), new byte[0]);
  }

  void listen(Listener added) {
    listener = added;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void lock() {}

  @Override
  public boolean exists() {
    return true;
  }

  @Override
  public byte[] read() {
    return document;
  }

  @Override
  public void writeNext(byte[] next) {
    nextDocument = next;
  }

  @Override
  public void syncNext() {}

  @Override
  public void replaceWithNext() {
    document = nextDocument;
  }

  @Override
  public void syncDirectory() throws IOException {
    listener.onChange();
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
  public void appendHistory(byte[] bytes) {
    history = Arrays.copyOf(history, history.length + bytes.length);
    System.arraycopy(bytes, 0, history, history.length - bytes.length, bytes.length);
  }

  @Override
  public void syncHistory() {}

  @Override
  public void cutHistory(long bytes) {
    history = Arrays.copyOf(history, Math.toIntExact(bytes));
  }

  @Override
  public void close() {}
}
