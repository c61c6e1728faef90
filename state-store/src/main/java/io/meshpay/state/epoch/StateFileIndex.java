package io.meshpay.state.epoch;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountState;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Looks up accounts in a stored {@link EpochState} without loading it into the heap. The file is
 * memory-mapped, and a sparse index holds the offset of every 64th account. Not thread-safe.
 */
public final class StateFileIndex {
  private static final int STRIDE = 64;

  private final ByteBuffer bytes;
  private final int accounts;
  private final int[] offsets;

  private StateFileIndex(ByteBuffer bytes) {
    this.bytes = bytes;
    StateFormat.require(
        bytes.getLong() == StateFormat.MAGIC, "its header has an unknown format or version");
    accounts = bytes.getInt();
    StateFormat.require(
        accounts >= 0 && accounts <= bytes.remaining() / StateFormat.ACCOUNT_BYTES_MIN,
        "it is truncated");
    bytes.position(StateFormat.HEADER_BYTES);
    offsets = new int[Math.ceilDiv(accounts, STRIDE)];
    for (int i = 0; i < accounts; i++) {
      if (i % STRIDE == 0) {
        offsets[i / STRIDE] = bytes.position();
      }
      var _ = StateFormat.readAccount(bytes);
    }
  }

  /** Indexes a file that this authority has verified and stored, and that no longer changes. */
  public static StateFileIndex open(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      return new StateFileIndex(
          channel
              .map(FileChannel.MapMode.READ_ONLY, 0, channel.size())
              .order(ByteOrder.LITTLE_ENDIAN));
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw new IOException("the state file " + file + " is corrupt", e);
    }
  }

  /** Returns an account, or null if it does not exist. */
  public @Nullable AccountState account(PublicKey account) {
    byte[] wanted = account.toBytes();
    byte[] key = new byte[PublicKey.BYTES];
    int low = 0;
    int high = offsets.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      bytes.get(offsets[middle], key);
      if (Arrays.compareUnsigned(key, wanted) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0) {
      return null;
    }
    bytes.position(offsets[low - 1]);
    for (int i = (low - 1) * STRIDE; i < Math.min(accounts, low * STRIDE); i++) {
      AccountState state = StateFormat.readAccount(bytes);
      if (state.account().equals(account)) {
        return state;
      }
    }
    return null;
  }
}
