package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExternalSorterTest {
  private final Random random = Seed.random();

  @TempDir Path folder;

  private record Item(long key, int number) {}

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private List<Item> drain() throws IOException {
    List<Item> items = new ArrayList<>();
    new ExternalSorter(folder)
        .drainTo((key, record) -> items.add(new Item(key, ByteBuffer.wrap(record).getInt())));
    return items;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  @Test
  void sortsStablyAcrossRestartsWithFewFiles() throws IOException {
    List<Item> items =
        IntStream.range(0, 600).mapToObj(number -> new Item(random.nextInt(50), number)).toList();
    ExternalSorter sorter = new ExternalSorter(folder);
    for (int next = 0; next < items.size(); ) {
      sorter.add(items.get(next).key(), bytes(next++));
      if (next % 8 == 0) {
        sorter.checkpoint(bytes(next));
      } else if (next > 8 && random.nextInt(20) == 0) {
        Files.writeString(folder.resolve("run-" + Long.MAX_VALUE), "from an interrupted merge");
        sorter = new ExternalSorter(folder);
        next = ByteBuffer.wrap(sorter.position()).getInt();
      }
    }
    assertEquals(items.stream().sorted(Comparator.comparingLong(Item::key)).toList(), drain());
    assertEquals(600 * Integer.BYTES, sorter.bytes());
    int runs = 600 / 8;
    assertEquals(1 + runs / ExternalSorter.FAN_IN + runs % ExternalSorter.FAN_IN, files().size());
  }

  @Test
  void reportsEveryDamagedByteAndMissingRun() throws IOException {
    ExternalSorter sorter = new ExternalSorter(folder);
    sorter.add(3, bytes(1));
    sorter.add(2, bytes(2));
    sorter.checkpoint(bytes(2));
    for (Path file : files()) {
      byte[] intact = Files.readAllBytes(file);
      for (int offset = 0; offset < intact.length; offset++) {
        byte[] damaged = intact.clone();
        damaged[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        Files.write(file, damaged);
        assertThrows(ExternalSorter.DamagedException.class, this::drain);
      }
      Files.write(file, intact);
    }
    assertEquals(List.of(new Item(2, 2), new Item(3, 1)), drain());
    Files.delete(files().getLast());
    assertThrows(ExternalSorter.DamagedException.class, this::drain);
  }
}
