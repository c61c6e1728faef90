package io.meshpay.core.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle.Mode;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.core.lifecycle.Lifecycle.Start;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** A machine with a key directory and a data directory in memory. */
final class LifecycleFixture {
  static final TestCommittee MEMBERS = TestCommittee.of(1, 1, 1, 1);
  static final Committee COMMITTEE = MEMBERS.committee();
  static final Committee NEXT = MEMBERS.next().committee();
  static final PublicKey KEY = MEMBERS.memberKey(0).publicKey();
  static final Path KEYS = Path.of("/keys");
  static final Path MARKER = KEYS.resolve("a.key.used");
  static final Path DATA = Path.of("/data");
  static final Path JOURNAL = DATA.resolve("journal");

  private static final List<SigningKey> PAYERS =
      IntStream.range(1, 5).mapToObj(TestCommittee::key).toList();
  private static final List<byte[]> ORDERS =
      PAYERS.stream().map(payer -> MEMBERS.order(payer, KEY, 1, 0).toBytes()).toList();
  private static final SimulatedLedgerHost.Contents CONTENTS =
      new SimulatedLedgerHost.Contents(
          new JournalIdentity(COMMITTEE.epoch(), COMMITTEE.id(), KEY),
          () -> new HeapAccountStore(32),
          LifecycleFixture::ledger,
          () -> LifecycleFixture::fund,
          MessageLimits.of(COMMITTEE).certificateBytesMax());
  static final EpochState STATE = EpochState.export(ledger(new HeapAccountStore(32)));
  static final Opening OPENING = Opening.of(COMMITTEE.id(), STATE, List.of(), List.of());

  final SplittableRandom random;
  final SimulatedDiskTree disk;
  final EpochDirectories epochs;
  Path keyFile = KEYS.resolve("a.key");

  LifecycleFixture() {
    this(Seed.splittable());
  }

  LifecycleFixture(SplittableRandom random) {
    this.random = random;
    disk = new SimulatedDiskTree(random.split());
    epochs = new EpochDirectories(disk, DATA, COMMITTEE.genesisEpoch());
  }

  private static Ledger ledger(AccountStore store) {
    return Ledger.open(store, COMMITTEE, List.of(), (_, _) -> true, () -> 1);
  }

  private static void fund(AccountStore store) {
    Ledger ledger = ledger(store);
    PAYERS.forEach(
        payer -> ledger.credit(Buffers.of(payer.publicKey().toBytes()), 0, TestCommittee.USD, 10));
  }

  /** Returns a single machine's run that has taken the usual steps up to a phase. */
  Run runTo(Phase phase) throws IOException {
    return new Run(Mode.SINGLE, Start.NORMAL).advanceTo(phase);
  }

  /** Starts, votes, and stops cleanly. */
  void runAndStop(int votes) throws IOException {
    Run run = runTo(Phase.RUNNING);
    for (int i = 0; i < votes; i++) {
      run.vote();
    }
    var _ = run.advanceTo(Phase.CLOSED);
  }

  SimulatedDiskTree backup() {
    return disk.copy(random.split());
  }

  String text(Path file) throws IOException {
    return new String(disk.read(file), StandardCharsets.UTF_8);
  }

  boolean has(String marker) {
    return disk.exists(DATA.resolve(marker));
  }

  /** Asserts that a step is refused with a message, and changes no file. */
  DataRefusedException assertRefused(Executable step, String part) throws IOException {
    Map<Path, ByteBuffer> before = disk.contents();
    DataRefusedException refusal = assertThrows(DataRefusedException.class, step);
    assertTrue(String.valueOf(refusal.getMessage()).contains(part), refusal::getMessage);
    assertEquals(before, disk.contents());
    return refusal;
  }

  /** Asserts that a single machine refuses to start. Its process then exits. */
  void assertStartRefused(String part) throws IOException {
    Run run = new Run(Mode.SINGLE, Start.NORMAL);
    var _ = assertRefused(() -> run.advanceTo(Phase.RECOVERED), part);
    assertEquals(List.of(), run.calls);
    run.lifecycle.close();
  }

  /** A ledger that records what is done with its account map. */
  final class RecordingHost extends SimulatedLedgerHost {
    final List<String> calls = new ArrayList<>();

    RecordingHost(Path folder) {
      super(disk, folder, CONTENTS, random);
    }

    @Override
    public RebuiltState loadAccounts(Journal journal, @Nullable CleanStop cleanStop)
        throws IOException {
      calls.add(cleanStop == null ? "rebuild" : "reuse");
      return super.loadAccounts(journal, cleanStop);
    }

    @Override
    public void onLoaded() {
      calls.add("loaded");
    }

    @Override
    public void forceAccounts() {
      calls.add("force");
    }

    @Override
    public void deleteAccounts() {
      calls.add("delete");
    }
  }

  /** One run of a process, with a voter that records its calls. */
  final class Run implements Lifecycle.Voter {
    final Lifecycle lifecycle;
    final RecordingHost host;
    final List<String> calls = new ArrayList<>();
    private @Nullable OpenedStorage state;

    Run(Mode mode, Start start) {
      host = new RecordingHost(mode == Mode.CLUSTER ? DATA.resolve("shards/0") : DATA);
      DataLossGuard guard =
          new DataLossGuard(
              disk, keyFile, KEY, () -> new UUID(random.nextLong(), random.nextLong()));
      lifecycle = new Lifecycle(mode, start, "a", epochs, COMMITTEE, guard);
    }

    /** Takes a single machine's next steps. */
    Run advanceTo(Phase phase) throws IOException {
      if (phase == Phase.INSPECTING) {
        lifecycle.inspect();
      }
      while (lifecycle.phase() != phase) {
        switch (lifecycle.phase()) {
          case NEW -> assertEquals(host, lifecycle.open(host::lock));
          case OPEN -> lifecycle.checkForRollback(host);
          case CHECKED -> {
            recover();
            lifecycle.attach(this);
          }
          case RECOVERED -> {
            lifecycle.onPeersHeard();
            assertTrue(lifecycle.beginVoting());
          }
          case RUNNING -> stop(false);
          case STOPPED -> lifecycle.close();
          case INSPECTING, CLOSED -> throw new AssertionError("no step leads to " + phase);
        }
      }
      return this;
    }

    void recover() throws IOException {
      state = lifecycle.recover(host);
    }

    void stop(boolean hasFailed) throws IOException {
      lifecycle.stop(host, state(), hasFailed);
    }

    OpenedStorage state() {
      return Objects.requireNonNull(state);
    }

    /** Votes durably for the next payer's order. */
    void vote() {
      DirectBuffer order = voteInMemory();
      var _ = state().journal().appendVote(OrderKind.TRANSFER, order, 0);
      state().journal().commit();
    }

    DirectBuffer voteInMemory() {
      DirectBuffer order = Buffers.of(ORDERS.get((int) state().ledger().journalPosition()));
      LedgerVerdict verdict = new LedgerVerdict();
      state().ledger().vote(new TransferOrderDecoder().wrap(order, 0), verdict);
      assertTrue(verdict.isAccepted());
      return order;
    }

    /** Asserts that a call is illegal now, and changes neither the run nor a file. */
    void assertIllegal(Executable call) throws IOException {
      List<Object> before = snapshot();
      assertThrows(IllegalStateException.class, call);
      assertEquals(before, snapshot());
    }

    private List<Object> snapshot() throws IOException {
      return List.of(
          lifecycle.phase(),
          lifecycle.mayVote(),
          lifecycle.revocation(),
          List.copyOf(calls),
          disk.contents());
    }

    @Override
    public void setVoting(boolean isVoting) {
      calls.add(isVoting ? "enable" : "disable");
    }

    @Override
    public void stopEpoch() {
      calls.add("stop epoch");
    }
  }
}
