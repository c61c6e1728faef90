package io.meshpay.pipeline;

import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Replays the journal of a {@link PipelineFixture} as a restart would, and records every
 * intermediate account state.
 */
final class RecoveredStateHistory {
  private final Ledger ledger = PipelineFixture.opening(new HeapAccountStore(1000));
  private final AccountView view = new AccountView(TokenSet.of(TestCommittee.USD));
  private final TransferOrderDecoder decoder = new TransferOrderDecoder();

  private final Set<Digest> votes = new HashSet<>();
  private final Set<Digest> executions = new HashSet<>();
  private final Set<AccountInfo> accounts = new HashSet<>();
  private final Map<PublicKey, Long> nextNumbers = new HashMap<>();

  private RecoveredStateHistory() {}

  static RecoveredStateHistory read(SimulatedDisk disk) throws IOException {
    RecoveredStateHistory state = new RecoveredStateHistory();
    TempJournalDirectory folder = new TempJournalDirectory(_ -> disk);
    JournalIdentity identity = TempJournalDirectory.identity(PipelineFixture.COMMITTEE);
    try (Journal journal = folder.open(identity);
        JournalReader reader = JournalReader.open(disk, identity)) {
      for (int payer = 0; payer < 10; payer++) {
        state.add(PipelineFixture.payer(payer).publicKey());
      }
      reader.forEach(1, journal.position(), state::replay);
    } finally {
      folder.delete();
    }
    return state;
  }

  private void replay(JournalRecord record) {
    TransferOrder order = TransferOrder.read(record.order(), 0);
    decoder.wrap(record.order(), 0);
    if (record.kind() == ChangeKind.VOTE) {
      ledger.restoreVote(decoder);
      votes.add(order.digest());
    } else {
      ledger.restoreExecution(decoder);
      executions.add(order.digest());
      nextNumbers.put(order.sender(), order.sequenceNumber() + 1);
    }
    add(order.sender());
    add(order.recipient());
  }

  /** Records the current state of an account. */
  private void add(PublicKey account) {
    ledger.readAccount(new UnsafeBuffer(account.toBytes()), 0, view);
    List<Balance> balances =
        IntStream.range(0, view.size())
            .mapToObj(i ->
                new Balance(
                    view.token(i), view.balance(i).toBigInteger(), view.locked(i).toBigInteger()))
            .toList();
    Order pending =
        view.pendingKind() == OrderKind.NONE
            ? null
            : Order.read(view.pendingKind(), view.pendingOrder(), 0);
    accounts.add(new AccountInfo(0, account, view.nextSequenceNumber(), balances, pending));
  }

  long position() {
    return ledger.journalPosition();
  }

  boolean hasVote(Digest order) {
    return votes.contains(order);
  }

  boolean hasExecution(Digest order) {
    return executions.contains(order);
  }

  /** Returns whether the account ever had this state. */
  boolean hadState(AccountInfo info) {
    return accounts.contains(
        new AccountInfo(
            0, info.account(), info.nextSequenceNumber(), info.balances(), info.pendingOrder()));
  }

  /** Returns the account's first unused sequence number. */
  long nextSequenceNumber(PublicKey account) {
    return nextNumbers.getOrDefault(account, 0L);
  }
}
