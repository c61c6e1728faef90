package io.meshpay.committee.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogTailTest {
  @TempDir Path folder;

  @Test
  void returnsLastLinesOrWholeShortLog() throws IOException {
    Path log = Files.write(folder.resolve("log"), List.of("first", "second", "third"));
    assertEquals("second%nthird".formatted(), LogTail.of(log, 2));
    assertEquals("first%nsecond%nthird".formatted(), LogTail.of(log, 4));
  }

  @Test
  void describesMissingLog() {
    Path gone = folder.resolve("gone");
    assertEquals("(no such file: " + gone + ")", LogTail.of(gone, 2));
  }
}
