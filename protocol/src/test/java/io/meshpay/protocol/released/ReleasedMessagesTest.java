package io.meshpay.protocol.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.message.MessageCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the golden files to a copy of what was released: they could be written anew with another
 * layout, and all tests that compare with them alone would be content.
 */
final class ReleasedMessagesTest {
  private static final Path RESOURCES =
      Path.of(System.getProperty("meshpay.root", "..")).resolve("protocol/src/test/resources");
  private static final Path RELEASED = RESOURCES.resolve("released");

  /** The recorded files of all versions, as {@code VERSION/messages/NAME}. */
  static List<String> files() throws IOException {
    try (Stream<Path> files = Files.walk(RELEASED)) {
      List<String> names =
          files
              .map(file -> RELEASED.relativize(file).toString())
              .filter(name -> name.contains("/messages/"))
              .sorted()
              .toList();
      assertFalse(names.isEmpty());
      return names;
    }
  }

  static List<String> messages() throws IOException {
    return files().stream().filter(name -> name.endsWith(".hex")).toList();
  }

  @ParameterizedTest
  @MethodSource("files")
  void theGoldenFileIsAsItWasReleased(String name) throws IOException {
    assertEquals(
        Files.readString(RELEASED.resolve(name)),
        Files.readString(RESOURCES.resolve("golden").resolve(Path.of(name).getFileName())),
        "released clients would no longer be understood: bring the golden file back");
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aReleasedMessageIsReadAndWrittenAsBefore(String name) throws Exception {
    String digits = Files.readString(RELEASED.resolve(name)).replaceAll("\\s", "");
    byte[] bytes = HexFormat.of().parseHex(digits);
    byte[] again = MessageCodec.encode(MessageCodec.decode(Buffers.of(bytes), 0, bytes.length));
    assertEquals(digits, HexFormat.of().formatHex(again));
  }
}
