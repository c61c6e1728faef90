package io.meshpay.state.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.state.rules.AccountStoreChecksum;
import io.meshpay.state.rules.LedgerState;
import io.meshpay.state.rules.TestOrder;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ChronicleAccountStoreTest extends AccountStoreContract {
  private static final DirectBuffer ACCOUNT = TestOrder.buffer(TestOrder.account(1));

  @TempDir Path folder;
  private int files;

  @Override
  AccountStore open(long entriesMax) throws IOException {
    return ChronicleAccountStore.open(newFile(), entriesMax);
  }

  private File newFile() {
    return folder.resolve("accounts-" + files++ + ".map").toFile();
  }

  @Test
  void retainsEntriesAfterReopening() throws IOException {
    File file = newFile();
    Map<String, String> held;
    try (ChronicleAccountStore store = ChronicleAccountStore.open(file, 100)) {
      assertEquals(0, store.entries());
      AccountRecord record = new AccountRecord();
      for (int i = 0; i < 150; i++) {
        record.reset(i);
        record.nextSequenceNumber(i * 7L);
        store.store(TestOrder.buffer(TestOrder.account(i)), 0, 0, record);
      }
      held = LedgerState.dump(store);
    }
    try (ChronicleAccountStore store = ChronicleAccountStore.open(file, 100)) {
      assertEquals(150, store.entries());
      assertEquals(100, store.entriesMax());
      assertEquals(held, LedgerState.dump(store));
    }
  }

  /** The later rounds outgrow the file's first part, and reopen a file that has grown. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void withoutWritebackTheFileChangesOnlyAtClose() throws IOException {
    File file = newFile();
    AccountStore expected = new HeapAccountStore(5_000);
    for (int entries : new int[] {1_000, 12_000, 20_000}) {
      try (AccountStore store = ChronicleAccountStore.openWithoutWriteback(file, 5_000)) {
        byte[] before = Files.readAllBytes(file.toPath());
        AccountRecord record = new AccountRecord();
        for (int i = 0; i < entries; i++) {
          record.nextSequenceNumber(entries + i);
          store.store(ACCOUNT, 0, i, record);
          expected.store(ACCOUNT, 0, i, record);
          if (i == 999) {
            assertArrayEquals(before, Files.readAllBytes(file.toPath()));
          }
        }
      }
      try (AccountStore store = ChronicleAccountStore.open(file, 5_000)) {
        assertEquals(entries, store.entries());
        assertEquals(AccountStoreChecksum.of(expected), AccountStoreChecksum.of(store));
        AccountRecord last = new AccountRecord();
        assertTrue(store.load(ACCOUNT, 0, entries - 1, last));
        assertEquals(2L * entries - 1, last.nextSequenceNumber());
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void discardingSavesNothingAndUnlocksTheFile() throws IOException {
    File file = newFile();
    AccountStore store =
        new WriteBackAccountStore(ChronicleAccountStore.openWithoutWriteback(file, 5_000), 16);
    for (int i = 0; i < 100; i++) {
      store.store(ACCOUNT, 0, i, new AccountRecord());
    }
    store.discard();
    try (AccountStore reopened = ChronicleAccountStore.open(file, 5_000)) {
      assertEquals(0, reopened.entries());
    }
  }

  /** The file and its checksum were produced by release 0.0.1. */
  @Test
  void opensAFileOfTheFirstRelease() throws IOException {
    File file = newFile();
    InputStream packed =
        Objects.requireNonNull(getClass().getResourceAsStream("/released/0.0.1/accounts.map.gz"));
    try (InputStream bytes = new GZIPInputStream(packed)) {
      Files.copy(bytes, file.toPath());
    }
    try (ChronicleAccountStore store = ChronicleAccountStore.open(file, 1000)) {
      assertEquals(0x77fb4c7675516b5cL, AccountStoreChecksum.of(store));
    }
  }

  @Test
  void reportsNewerFileVersion() throws IOException {
    File file = newFile();
    try (ChronicleAccountStore store = ChronicleAccountStore.open(file, 100)) {
      AccountRecord description = new AccountRecord();
      description.buffer().putInt(0, 2, ByteOrder.LITTLE_ENDIAN);
      store.store(new UnsafeBuffer(new byte[32]), 0, -1, description);
    }
    String message = refusal(file, 100);
    assertTrue(message.contains("was made by a newer MeshPay"), message);
  }

  @Test
  void reportsOriginalEntriesMaxOnMismatch() throws IOException {
    File file = newFile();
    ChronicleAccountStore.open(file, 100).close();
    String message = refusal(file, 200);
    assertTrue(message.contains("made for at most 100 entries, but 200 are configured"), message);
    ChronicleAccountStore.open(file, 100).close();
  }

  @Test
  void refusesAFileThatIsInUseInThisProcess() throws IOException {
    File file = newFile();
    try (ChronicleAccountStore store = ChronicleAccountStore.open(file, 100)) {
      store.store(ACCOUNT, 0, 0, new AccountRecord());
      String message = refusal(file, 100);
      assertTrue(message.contains("is in use"), message);
      assertTrue(store.load(ACCOUNT, 0, 0, new AccountRecord()));
    }
    ChronicleAccountStore.open(file, 100).close();
  }

  @Test
  void refusesAFileThatIsInUseByAnotherProcess() throws IOException, InterruptedException {
    File file = newFile();
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                LockHolder.class.getName(),
                file.getPath())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertEquals('!', other.getInputStream().read());
      String message = refusal(file, 100);
      assertTrue(message.contains("is in use"), message);
    } finally {
      other.destroyForcibly().waitFor();
    }
    ChronicleAccountStore.open(file, 100).close();
  }

  /** Holds a file's lock until it is killed. */
  static final class LockHolder {
    private LockHolder() {}

    public static void main(String[] arguments) throws IOException {
      try (StoreFileLock lock = StoreFileLock.of(new File(arguments[0]))) {
        System.out.print(lock.isHeld() ? "!" : "?");
        System.out.flush();
        while (System.in.read() >= 0) {
          // Waits for the end of the input.
        }
      }
    }
  }

  @Test
  void rejectsNonMapFileImmediately() throws IOException {
    for (String content : new String[] {"x", "garbage", "garbage".repeat(1000)}) {
      File file = newFile();
      Files.writeString(file.toPath(), content);
      assertTrue(refusal(file, 100).contains("is not an account map"));
      assertEquals(content, Files.readString(file.toPath()));
    }
    File zeros = newFile();
    Files.write(zeros.toPath(), new byte[5000]);
    assertTrue(refusal(zeros, 100).contains("is not an account map"));
    assertTrue(refusal(folder.toFile(), 100).contains("is not an account map"));
  }

  @Test
  void rejectsTruncatedMapOrCorruptHeader() throws IOException {
    File file = newFile();
    ChronicleAccountStore.open(file, 1000).close();
    byte[] bytes = Files.readAllBytes(file.toPath());
    Files.write(file.toPath(), java.util.Arrays.copyOf(bytes, bytes.length / 2));
    assertTrue(refusal(file, 1000).contains("cannot be opened as an account map"));
    bytes[100] ^= 1;
    Files.write(file.toPath(), bytes);
    assertTrue(refusal(file, 1000).contains("cannot be opened as an account map"));
  }

  @Test
  void rejectsMissingDirectory() {
    File file = folder.resolve("none").resolve("accounts.map").toFile();
    assertThrows(IOException.class, () -> ChronicleAccountStore.open(file, 100));
  }

  @Test
  void refusesAnEntriesMaxOutOfRange() {
    for (long entriesMax : new long[] {0, -1, ChronicleAccountStore.ENTRIES_MAX_LIMIT + 1}) {
      File file = newFile();
      assertThrows(
          IllegalArgumentException.class, () -> ChronicleAccountStore.open(file, entriesMax));
      assertFalse(file.exists());
    }
  }

  /**
   * Otherwise every start would spend seconds compiling it; see {@code .mvn/ChronicleClasses.java}.
   */
  @Test
  void buildPrecompilesChronicleMapGeneratedClass() {
    String name = "/net/openhft/chronicle/hash/VanillaGlobalMutableState$$Native.class";
    assertNotNull(ChronicleAccountStore.class.getResource(name));
  }

  private static String refusal(File file, long entriesMax) {
    IOException e =
        assertThrows(IOException.class, () -> ChronicleAccountStore.open(file, entriesMax));
    String message = String.valueOf(e.getMessage());
    assertTrue(message.contains(file.getPath()), message);
    return message;
  }
}
