package io.meshpay.core.data;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@link DataLossGuard} reads, writes and locks the marker beside a key. */
final class KeyMarkerTest {
  private static final PublicKey KEY = TestCommittee.key(1).publicKey();
  private static final Path KEY_FILE = Path.of("/keys/a.key");
  private static final Path MARKER = Path.of("/keys/a.key.used");
  private static final Path LINK = Path.of("/links/a.key");
  private static final Path BESIDE_LINK = Path.of("/links/a.key.used");
  private static final Path DATA = Path.of("/data");
  private static final String OLD = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa";
  private static final String NEXT = "bbbbbbbb-bbbb-bbbb-bbbb-bbbbbbbbbbbb";

  private final SimulatedDiskTree disk = new SimulatedDiskTree(Seed.splittable());
  private final DataMarkerFiles markers = new DataMarkerFiles(disk, DATA, true);

  /** The methods of the disk that a guard has called. */
  private final List<String> calls = new ArrayList<>();

  /** Returns a guard on whose disk the named methods fail. */
  private DataLossGuard guard(Path keyFile, String... failing) {
    disk.link(LINK, KEY_FILE);
    InvocationHandler handler =
        (_, method, arguments) -> {
          calls.add(method.getName());
          if (List.of(failing).contains(method.getName())) {
            throw new IOException("injected");
          }
          try {
            return method.invoke(disk, arguments);
          } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
          }
        };
    Class<?>[] types = {DiskTree.class};
    DiskTree spy = (DiskTree) Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
    return new DataLossGuard(spy, keyFile, KEY, () -> UUID.fromString(NEXT));
  }

  private static String line(String id) {
    return KEY + " " + id + "\n";
  }

  private String marker() throws IOException {
    return new String(disk.read(MARKER), StandardCharsets.UTF_8);
  }

  private static String refusal(Executable check) {
    return String.valueOf(assertThrows(DataRefusedException.class, check).getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "KEY", "KEY\n"})
  void firstIdFollowsOneLineWithOnlyTheKey(String before) throws IOException {
    disk.replace(MARKER, before.replace("KEY", KEY.toString()));
    DataLossGuard guard = guard(KEY_FILE);
    guard.requireNewest(DATA);
    guard.recordNextId(markers);
    assertEquals(KEY + "\n" + line(NEXT), marker());
    assertEquals(List.of(NEXT), markers.ids());
  }

  @Test
  void dataKeepsThePreviousIdAndDropsTheOthers() throws IOException {
    disk.replace(MARKER, line(OLD));
    markers.writeIds(List.of("damage", OLD));
    DataLossGuard guard = guard(KEY_FILE);
    guard.requireNewest(DATA);
    guard.recordNextId(markers);
    assertEquals(line(OLD) + line(NEXT), marker());
    assertEquals(List.of(OLD, NEXT), markers.ids());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 63, 65, 100})
  void tornFirstLineIsNoEvidenceOfAVote(int length) throws IOException {
    disk.replace(MARKER, line(OLD).substring(0, length));
    assertDoesNotThrow(() -> guard(KEY_FILE).requireDataIfVoted(true, DATA));
  }

  @Test
  void corruptLineCountsUntilAValidLineFollows() throws IOException {
    markers.writeIds(List.of(OLD));
    String corrupt = line(OLD.replace('a', 'x'));
    disk.replace(MARKER, line(OLD) + corrupt);
    assertTrue(refusal(() -> guard(KEY_FILE).requireNewest(DATA)).contains("is corrupt"));
    disk.replace(MARKER, corrupt + line(OLD));
    guard(KEY_FILE).requireNewest(DATA);
  }

  @Test
  void truncatedMarkerMayExplainAnOlderCopy() throws IOException {
    markers.writeIds(List.of(NEXT));
    disk.replace(MARKER, line(OLD) + KEY + " b");
    String message = refusal(() -> guard(KEY_FILE).requireNewest(DATA));
    assertTrue(message.contains("Or a file was damaged. Only if this data has all votes"), message);
  }

  @Test
  void unreadableMarkerIsRefused() throws IOException {
    disk.replace(MARKER, line(OLD));
    String message = refusal(() -> guard(KEY_FILE, "read").requireDataIfVoted(true, DATA));
    assertTrue(message.startsWith(MARKER + " cannot be read"), message);
  }

  /** Closing a second descriptor of the marker would release the lock. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lockedMarkerIsNotReopenedEvenThroughALink(boolean isLinked) throws IOException {
    disk.replace(BESIDE_LINK, KEY + "\n");
    disk.link(BESIDE_LINK, MARKER);
    try (DataLossGuard guard = guard(isLinked ? LINK : KEY_FILE)) {
      guard.lock();
      guard.recordNextId(markers);
    }
    assertEquals(KEY + "\n" + line(NEXT), marker());
    assertFalse(calls.contains("read"));
    assertEquals(isLinked, calls.contains("isSameFile"));
    assertFalse(disk.isLocked(MARKER));
  }

  @Test
  void missingMarkerIsNeitherProbedNorCompared() throws IOException {
    DataLossGuard guard = guard(LINK);
    guard.requireUnlocked();
    guard.requireDataIfVoted(true, DATA);
    disk.replace(BESIDE_LINK, line(OLD));
    assertTrue(refusal(() -> guard.requireDataIfVoted(true, DATA)).contains(BESIDE_LINK + ","));
    assertFalse(calls.contains("isLocked"));
    assertFalse(calls.contains("isSameFile"));
  }

  @Test
  void tornLinesDoNotDecideWhichMarkerIsNewer() throws IOException {
    disk.replace(BESIDE_LINK, line(OLD) + KEY + " c");
    disk.replace(MARKER, line(OLD) + line(NEXT));
    markers.writeIds(List.of(OLD));
    String message = refusal(() -> guard(LINK).requireNewest(DATA));
    assertTrue(message.contains("has voted since, according to " + MARKER), message);
  }

  @Test
  void newerMarkerBesideTheLinkIsCopiedBeforeTheNextIdIsAdded() throws IOException {
    disk.replace(MARKER, KEY + "\n");
    disk.replace(BESIDE_LINK, KEY + "\n" + line(OLD));
    markers.writeIds(List.of(OLD));
    guard(LINK).recordNextId(markers);
    assertEquals(KEY + "\n" + line(OLD) + line(NEXT), marker());
  }

  @Test
  void markerThatCannotBeLockedIsRefused() throws IOException {
    disk.replace(MARKER, "");
    try (DataLossGuard guard = guard(KEY_FILE, "tryLock", "isLocked")) {
      assertTrue(refusal(guard::requireUnlocked).startsWith("cannot write " + MARKER));
      assertTrue(refusal(guard::lock).startsWith("cannot write " + MARKER));
      assertTrue(refusal(() -> guard.recordNextId(markers)).startsWith("cannot record in"));
    }
    assertEquals(List.of(), markers.ids());
  }
}
