package io.meshpay.authority.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.DirectoryContents;
import io.meshpay.authority.LockHolder;
import io.meshpay.authority.StorageComponent;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.state.store.AccountStore;
import io.meshpay.testing.TestCommittee;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a key that has voted cannot start on lost or outdated data, such as an empty mount
 * point.
 */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class DataLossGuardTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private Path mark;
  private Path elsewhere;

  @BeforeEach
  void makeFolder() throws Exception {
    folder = new AuthorityFixture(temporary);
    mark = temporary.resolve("authority.key.used");
    elsewhere = temporary.resolve("elsewhere");
  }

  private void startAndStop() throws Exception {
    Authority authority = folder.start();
    assertEquals(AuthorityState.VOTING, authority.state());
    authority.stop();
    authority.terminated().get();
  }

  /** An authority's storage without a pipeline, opened up to the point of voting. */
  private final class Run implements Lifecycle.Voter {
    private final ShutdownSteps locks = new ShutdownSteps();
    private final Lifecycle lifecycle = folder.lifecycle();
    private final StorageComponent storage;
    private final OpenedStorage state;

    Run() throws OperatorException {
      storage =
          new StorageComponent(
              folder.config, AuthorityFiles.read(folder.config, null), lifecycle, false, locks);
      state = storage.openState(_ -> {});
    }

    void beginVoting() throws Exception {
      lifecycle.attach(this);
      assertTrue(lifecycle.beginVoting());
    }

    void stop(OpenedStorage closing, boolean hasFailed) throws Exception {
      try {
        storage.closeState(closing, hasFailed);
      } finally {
        assertTrue(locks.close(1_000));
      }
    }

    @Override
    public void setVoting(boolean isVoting) {}

    @Override
    public void stopEpoch() {}
  }

  private static boolean isMarked(Path mark, SigningKey key) throws Exception {
    String line = key.publicKey().toString();
    return Files.readAllLines(mark).stream().anyMatch(each -> each.startsWith(line));
  }

  @Test
  void doesNotTreatLostDataAsFirstStart() throws Exception {
    assertFalse(Files.exists(mark));
    startAndStop();
    assertTrue(isMarked(mark, folder.authorityKey));
    Files.move(folder.config.data(), elsewhere);

    OperatorException refused = assertThrows(OperatorException.class, folder::start);
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains("this key has voted"), message);
    assertTrue(message.contains(folder.config.data() + " is new"), message);
    assertFalse(Files.exists(folder.config.data()), "nothing is in the way");

    Files.move(elsewhere, folder.config.data());
    startAndStop();
  }

  private void assertIsOlder() throws Exception {
    Map<String, ByteBuffer> before = DirectoryContents.of(folder.config.data());
    OperatorException refused = assertThrows(OperatorException.class, folder::start);
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains("data is an older copy: this key has voted since"), message);
    assertTrue(message.contains("Restore the newest data"), message);
    assertTrue(DataLossGuard.reasonOf(refused).endsWith(".used"), DataLossGuard.reasonOf(refused));
    assertEquals(before, DirectoryContents.of(folder.config.data()));
  }

  /** A service manager may kill the process while it checks and saves a large account map. */
  @Test
  void rejectsCopyOfRunningAuthorityWhoseStopWasInterrupted() throws Exception {
    Path data = folder.config.data();
    Run run = new Run();
    OpenedStorage state = run.state;
    run.beginVoting();
    copy(data, elsewhere);

    InvocationHandler failsDuringScan =
        (_, method, arguments) -> {
          if (method.getName().equals("forEach")) {
            throw new CancellationException();
          }
          return method.invoke(state.store(), arguments);
        };
    AccountStore store =
        (AccountStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {AccountStore.class}, failsDuringScan);
    OpenedStorage interrupted =
        new OpenedStorage(state.ledger(), store, state.journal(), state.tokens(), state.rebuild());
    assertThrows(CancellationException.class, () -> run.stop(interrupted, false));

    Path newest = temporary.resolve("newest");
    Files.move(data, newest);
    Files.move(elsewhere, data);
    assertIsOlder();
    Files.move(data, elsewhere);
    Files.move(newest, data);
    startAndStop();
  }

  /** Only the peers can recognize a copy of an authority that later crashed. */
  @Test
  void acceptsNewestDataAfterCopyWasStoppedBeforeVoting() throws Exception {
    Path data = folder.config.data();
    Run crashing = new Run();
    crashing.beginVoting();
    copy(data, elsewhere);
    crashing.stop(crashing.state, true);

    Path newest = Files.move(data, temporary.resolve("newest"));
    Files.move(elsewhere, data);
    Run older = new Run();
    older.stop(older.state, false);

    Files.move(data, elsewhere);
    Files.move(newest, data);
    startAndStop();

    Files.move(data, newest);
    Files.move(elsewhere, data);
    assertIsOlder();
  }

  /** The older copy is missing later votes. */
  @Test
  void rejectsOlderCopyUntilNewestIsRestored() throws Exception {
    Path data = folder.config.data();
    startAndStop();
    copy(data, elsewhere);
    startAndStop();
    Path newest = temporary.resolve("newest");
    Files.move(data, newest);
    Files.move(elsewhere, data);
    assertIsOlder();

    Authority reads = Authority.start(folder.config, null, true, () -> AuthorityFixture.NOW_MICROS);
    assertEquals(AuthorityState.RECOVERING, reads.state());
    assertTrue(reads.stop());
    Files.move(data, elsewhere);
    Files.move(newest, data);
    startAndStop();
  }

  @Test
  void copyOfLiveDataIsOutdatedAfterStop() throws Exception {
    Path data = folder.config.data();
    Authority authority = folder.start();
    copy(data, elsewhere);
    assertTrue(authority.stop());
    Files.move(data, temporary.resolve("newest"));
    Files.move(elsewhere, data);
    assertIsOlder();
  }

  /** The data already has its next id, while the marker has part of it or none. */
  @Test
  void toleratesCrashWhileWritingMarker() throws Exception {
    startAndStop();
    List<String> lines = Files.readAllLines(mark);
    String before = String.join("\n", lines.subList(0, lines.size() - 1)) + "\n";
    Files.writeString(mark, before + lines.getLast().substring(0, 80));
    startAndStop();
    assertTrue(Files.readString(mark).endsWith("\n"));
    startAndStop();
  }

  @Test
  void rejectsKeyLockedByAnotherProcess() throws Exception {
    startAndStop();
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    Process other = LockHolder.start(mark);
    try (var output = other.inputReader()) {
      assertEquals("locked", output.readLine());
      OperatorException refused = assertThrows(OperatorException.class, folder::start);
      String message = String.valueOf(refused.getMessage());
      assertTrue(message.contains("another authority is voting with this key"), message);
      assertFalse(refused.isConfiguration(), "it helps to stop the other");
    } finally {
      other.destroyForcibly().waitFor();
    }
    assertEquals(before, DirectoryContents.of(temporary));
    startAndStop();
  }

  /** The lock must survive the authority's own reads and writes of the file. */
  @Test
  void locksKeyWhileVoting() throws Exception {
    startAndStop();
    Authority authority = folder.start();
    Process other = LockHolder.start(mark);
    try (var output = other.inputReader()) {
      assertEquals("refused", output.readLine());
    } finally {
      other.destroyForcibly().waitFor();
    }
    DataLossGuard second =
        DataDirectory.guard(folder.config.key(), folder.authorityKey.publicKey());
    assertThrows(DataRefusedException.class, second::lock);
    assertTrue(authority.stop());
    second.lock();
    second.close();
  }

  /**
   * Happens when the lock is ineffective, for example with a copy of the key on another file
   * system.
   */
  @Test
  void preservesEvidenceOfConcurrentVotesWithOtherData() throws Exception {
    Authority authority = folder.start();
    String other = folder.authorityKey.publicKey() + " " + UUID.randomUUID() + "\n";
    Files.writeString(mark, other, StandardOpenOption.APPEND);
    String marked = Files.readString(mark);
    String ids = Files.readString(folder.config.data().resolve("ids"));

    assertFalse(authority.stop());
    assertEquals(marked, Files.readString(mark));
    assertEquals(ids, Files.readString(folder.config.data().resolve("ids")));
    assertFalse(Files.exists(folder.config.data().resolve("clean-stop.toml")));
    assertIsOlder();
  }

  private static void copy(Path from, Path to) throws Exception {
    Process copying = new ProcessBuilder("cp", "-a", from.toString(), to.toString()).start();
    assertEquals(0, copying.waitFor());
  }

  @Test
  void readOnlyStartWritesNoMarker() throws Exception {
    startAndStop();
    Files.delete(mark);
    Authority authority =
        Authority.start(folder.config, null, true, () -> AuthorityFixture.NOW_MICROS);
    authority.stop();
    authority.terminated().get();
    assertFalse(Files.exists(mark));
  }

  @Test
  void newKeyAtSamePathStartsFresh() throws Exception {
    Files.writeString(mark, TestCommittee.key(77).publicKey() + "\n");
    startAndStop();
    List<String> lines = Files.readAllLines(mark);
    assertEquals(TestCommittee.key(77).publicKey().toString(), lines.getFirst());
    assertTrue(isMarked(mark, folder.authorityKey));
    assertTrue(isMarked(mark, TestCommittee.key(77)));
  }

  @Test
  void createsMarkerForDataFromEarlierVersion() throws Exception {
    startAndStop();
    Files.delete(mark);
    Files.delete(folder.config.data().resolve("ids"));
    startAndStop();
    assertTrue(isMarked(mark, folder.authorityKey));
  }

  /** Wherever the wrong digit is, the data is valid and the message names the line to correct. */
  @Test
  void reportsWrongDigitAsCorruptMarker() throws Exception {
    startAndStop();
    String sound = Files.readString(mark);
    String last = sound.lines().toList().getLast();
    for (int at : new int[] {0, 30, 63, 65, 100}) {
      char digit = last.charAt(at) == '1' ? '2' : '1';
      String wrong = last.substring(0, at) + digit + last.substring(at + 1);
      Files.writeString(mark, sound.replace(last, wrong));
      assertRefused("authority.key.used is corrupt: it has the line \"" + wrong, last);
    }
    Files.writeString(mark, sound);
    startAndStop();
  }

  @Test
  void rejectsMissingMarkerUntilRestored() throws Exception {
    startAndStop();
    String last = Files.readAllLines(mark).getLast();
    Files.delete(mark);
    assertRefused("authority.key.used has no entry for this key", last);
    Files.writeString(mark, last);
    startAndStop();
  }

  @Test
  void corruptMarkerStillShowsThatKeyHasVoted() throws Exception {
    startAndStop();
    String last = Files.readAllLines(mark).getLast();
    Files.writeString(mark, (last.startsWith("1") ? "2" : "1") + last.substring(1) + "\n");
    Files.move(folder.config.data(), elsewhere);
    assertRefused("this key has voted", "is new");
  }

  private void assertRefused(String... parts) throws Exception {
    OperatorException refused = assertThrows(OperatorException.class, folder::start);
    String message = String.valueOf(refused.getMessage());
    for (String part : parts) {
      assertTrue(message.contains(part), message);
    }
    assertFalse(message.contains("an older copy"), message);
  }

  /**
   * Returns a configuration that refers to the key through a symbolic link in another directory.
   */
  private AuthorityConfig linked(String name) throws Exception {
    Path link = Files.createDirectory(temporary.resolve(name)).resolve("linked.key");
    return folder.withKey(Files.createSymbolicLink(link, folder.config.key()));
  }

  private static Path besideLink(AuthorityConfig config) {
    return config.key().resolveSibling("linked.key.used");
  }

  private static void startAndStop(AuthorityConfig config) throws Exception {
    Authority authority = AuthorityFixture.start(config);
    assertEquals(AuthorityState.VOTING, authority.state());
    assertTrue(authority.stop());
  }

  private void assertRefusedOnNewData(AuthorityConfig config, Path marker) throws Exception {
    Files.move(config.data(), elsewhere);
    OperatorException refused =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(config));
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.startsWith("this key has voted according to " + marker + ", but"), message);
    assertFalse(Files.exists(config.data()));
    Files.move(elsewhere, config.data());
  }

  @Test
  void allLinksToKeyShareOneMarker() throws Exception {
    AuthorityConfig first = linked("first");
    startAndStop(first);
    assertFalse(Files.exists(besideLink(first)));
    assertTrue(isMarked(mark, folder.authorityKey));
    AuthorityConfig second = linked("second");
    assertRefusedOnNewData(second, mark);
    startAndStop(second);
    startAndStop(first);
  }

  @Test
  void usesMarkerBesideLinkUntilKeyMarkerIsNewer() throws Exception {
    AuthorityConfig config = linked("first");
    startAndStop(config);
    Files.move(mark, besideLink(config));
    assertRefusedOnNewData(config, besideLink(config));
    startAndStop(config);
    startAndStop(config);
    assertRefusedOnNewData(linked("second"), mark);
    assertRefusedOnNewData(config, mark);
  }

  @Test
  void rejectsDivergentMarkers() throws Exception {
    AuthorityConfig config = linked("first");
    startAndStop(config);
    Files.writeString(
        besideLink(config), folder.authorityKey.publicKey() + " " + UUID.randomUUID() + "\n");
    Map<String, ByteBuffer> before = DirectoryContents.of(config.data());
    OperatorException refused =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(config));
    String message = String.valueOf(refused.getMessage());
    assertTrue(
        message.startsWith(
            "this key has voted with two copies of its data, according to %s and %s"
                .formatted(mark, besideLink(config))),
        message);
    assertEquals(before, DirectoryContents.of(config.data()));
  }

  @Test
  void unwritableMarkerPreventsTheStart() throws Exception {
    Path keyFolder = Files.createDirectory(temporary.resolve("keys"));
    AuthorityConfig config = folder.withKey(keyFolder.resolve("a.key"));
    Files.writeString(config.key(), KeyDocument.write(folder.authorityKey));
    AuthorityFixture.permit(config.key(), "rw-------");
    // A link into a missing directory reads as a missing file and cannot be created.
    Files.createSymbolicLink(
        keyFolder.resolve("a.key.used"), temporary.resolve("missing").resolve("mark"));
    String message =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(config)).getMessage();
    assertTrue(
        String.valueOf(message).startsWith("cannot write " + config.key() + ".used"), message);

    Files.createDirectory(temporary.resolve("missing"));
    startAndStop(config);
  }
}
