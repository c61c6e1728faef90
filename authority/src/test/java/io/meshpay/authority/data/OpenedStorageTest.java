package io.meshpay.authority.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenedStorageTest {
  @TempDir Path temporary;

  @Test
  void isConsistentOnlyWhenJournalHasEveryLedgerChange() throws Exception {
    AuthorityFixture folder = new AuthorityFixture(temporary);
    try (DataDirectory directory = folder.openData()) {
      OpenedStorage state = folder.openState(directory, folder.config);
      assertTrue(state.isConsistent());

      AuditFixture fixture = new AuditFixture(folder);
      TransferOrder order = fixture.order(folder.payer, 1, 0);
      UnsafeBuffer bytes = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
      order.encode(bytes, 0);
      LedgerVerdict verdict = new LedgerVerdict();
      state.ledger().vote(new TransferOrderDecoder().wrap(bytes, 0), verdict);
      assertNull(verdict.error());
      assertFalse(state.isConsistent());
      assertEquals(1, state.journal().appendVote(OrderKind.TRANSFER, bytes, 0));
      assertTrue(state.isConsistent());

      state.journal().close();
      state.store().close();
      assertFalse(state.isConsistent(), "nobody knows of a closed one");
    }
  }

  /** The marker would otherwise vouch for the corrupt map, and the next start would reuse it. */
  @Test
  void storeThatLostVoteInMemoryIsNotConsistent() throws Exception {
    UnsafeBuffer payer = new UnsafeBuffer(new byte[32]);
    AccountRecord head = new AccountRecord();
    head.pendingKind(OrderKind.TRANSFER);
    AccountStore memory = new HeapAccountStore(10);
    memory.store(payer, 0, AccountStore.HEAD_SLOT, head);
    AccountStore store = new WriteBackAccountStore(memory, 1);

    AuthorityFixture folder = new AuthorityFixture(temporary);
    try (DataDirectory directory = folder.openData()) {
      OpenedStorage opened = folder.openState(directory, folder.config);
      OpenedStorage state =
          new OpenedStorage(
              opened.ledger(), store, opened.journal(), opened.tokens(), opened.rebuild());
      var _ = CleanStop.of(state.ledger(), store);
      assertTrue(state.isConsistent());

      head.clearPending();
      memory.store(payer, 0, AccountStore.HEAD_SLOT, head);
      assertNull(state.closeStore(true, false));
      assertFalse(state.isConsistent());

      opened.journal().close();
      opened.store().close();
    }
  }
}
