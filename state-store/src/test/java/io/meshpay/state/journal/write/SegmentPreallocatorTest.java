package io.meshpay.state.journal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.state.disk.Disk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SegmentPreallocatorTest {
  private final List<Object> evicted = new ArrayList<>();

  /** Records evictions and refuses everything else, so that no segment of this size is written. */
  private final Disk disk =
      (Disk)
          Proxy.newProxyInstance(
              Disk.class.getClassLoader(),
              new Class<?>[] {Disk.class},
              (_, method, arguments) ->
                  switch (method.getName()) {
                    case "evict" -> evicted.add(arguments[0]);
                    case "exists" -> false;
                    default -> throw new IOException("No space left on device");
                  });

  @ParameterizedTest
  @CsvSource({"32, ''", "64, a", "128, a b c", "1024, a b c d"})
  void evictsTheOldestSegmentsButNeverTheNewest(int megabytes, String expected) {
    SegmentPreallocator spare = new SegmentPreallocator(disk, Runnable::run, megabytes << 20);
    List.of("a", "b", "c", "d", "e").forEach(spare::onEnded);
    spare.prepare();
    assertEquals(expected, String.join(" ", evicted.stream().map(Object::toString).toList()));
  }
}
