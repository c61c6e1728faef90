package io.meshpay.state.epoch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountState;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFileIndexTest {
  @TempDir Path temporary;

  /** Keys ascend with the number, and the later ones have their top bit set. */
  private static PublicKey key(int number) {
    return PublicKey.of(ByteBuffer.allocate(PublicKey.BYTES).putInt(number << 23).array());
  }

  private static AccountState account(int number) {
    return new AccountState(key(number), (long) number * number, List.of(), null);
  }

  /** Encodes the accounts with the first odd numbers. */
  private static byte[] state(int accounts) {
    byte[] array = new byte[1 << 14];
    ByteBuffer bytes = StateFormat.at(array, 0);
    bytes.putLong(StateFormat.MAGIC).putInt(accounts).putInt(0).putInt(0);
    for (int i = 0; i < accounts; i++) {
      StateFormat.putAccount(bytes, account(2 * i + 1));
    }
    return Arrays.copyOf(array, bytes.position());
  }

  private StateFileIndex open(byte[] bytes) throws IOException {
    return StateFileIndex.open(Files.write(Files.createTempFile(temporary, "state", ""), bytes));
  }

  @Test
  void findsExactlyTheAccountsOfTheState() throws Exception {
    for (int accounts : new int[] {0, 1, 63, 64, 65, 200}) {
      assertEquals(accounts, EpochState.parse(state(accounts)).accounts());
      StateFileIndex index = open(state(accounts));
      for (int i = 0; i < accounts; i++) {
        assertNull(index.account(key(2 * i)));
        assertEquals(account(2 * i + 1), index.account(key(2 * i + 1)));
      }
      assertNull(index.account(key(2 * accounts + 1)));
    }
  }

  @Test
  void corruptFileIsRefusedOrSafeToQuery() {
    byte[] whole = state(70);
    assertThrows(IOException.class, () -> open(Arrays.copyOf(whole, whole.length - 1)));
    Random random = Seed.random();
    int refused = 0;
    for (int i = 0; i < 300; i++) {
      byte[] bytes = whole.clone();
      bytes[random.nextInt(i % 2 == 0 ? StateFormat.HEADER_BYTES : bytes.length)] ^=
          (byte) (1 << random.nextInt(8));
      try {
        var _ = open(bytes).account(key(random.nextInt(150)));
      } catch (IOException e) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }
}
