package io.meshpay.core.lifecycle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when {@link OpenedStorage} lets the next start reuse the account map. */
final class RecoveredStorageTest {
  private final OpenedStorage state = new LifecycleFixture().runTo(Phase.RECOVERED).state();

  /** How the store of a {@link #spy} was closed. */
  private final List<String> calls = new ArrayList<>();

  RecoveredStorageTest() throws IOException {}

  private OpenedStorage spy(boolean isCorrupt) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (List.of("close", "discard").contains(method.getName())) {
            calls.add(method.getName());
          }
          return method.getName().equals("isCorrupt")
              ? isCorrupt
              : method.invoke(state.store(), arguments);
        };
    Class<?>[] types = {AccountStore.class};
    var store = (AccountStore) Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
    return new OpenedStorage(
        state.ledger(), store, state.journal(), state.tokens(), state.rebuild());
  }

  @Test
  void returnsAllAccountKeysOrNone() {
    int accounts = (int) state.ledger().accounts();
    byte[] keys = new byte[accounts * PublicKey.BYTES];
    assertEquals(accounts, state.store().copyAccounts(keys));
    assertArrayEquals(keys, state.accountKeys(accounts));
    assertArrayEquals(new byte[0], state.accountKeys(accounts - 1));
  }

  @Test
  void corruptStoreOrClosedJournalIsNotConsistent() throws IOException {
    assertTrue(state.isConsistent());
    assertFalse(spy(true).isConsistent());
    state.journal().close();
    assertFalse(state.isConsistent());
  }

  @ParameterizedTest
  @CsvSource({"true, false, close", "true, true, discard", "false, false, discard"})
  void savesOnlyATrustedStoreOfARunningEpoch(boolean isTrusted, boolean hasEnded, String call) {
    CleanStop stop =
        hasEnded
            ? CleanStop.withoutMap(state.ledger())
            : CleanStop.of(state.ledger(), state.store());
    assertEquals(isTrusted ? stop : null, spy(false).closeStore(isTrusted, hasEnded));
    assertEquals(List.of(call), calls);
  }

  @Test
  void corruptStoreGetsNoCleanStop() {
    assertNull(spy(true).closeStore(true, false));
  }
}
