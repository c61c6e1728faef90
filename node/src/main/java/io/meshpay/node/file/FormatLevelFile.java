package io.meshpay.node.file;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.FileOwnership;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@link FormatLevel} of an authority's data directory, for all its epochs and shards. Releases
 * up to 1.1.0 have no such file, and ignore it.
 */
public record FormatLevelFile(Path directory) {
  public static final String NAME = "format-level";

  /** The number is written twice, so that a flipped bit cannot yield another level. */
  private static final Pattern FORMAT =
      Pattern.compile("meshpay-format-level ([1-9]\\d{0,8}) \\1\n");

  private Path file() {
    return directory.resolve(NAME);
  }

  public boolean exists() {
    return Files.exists(file());
  }

  /**
   * Returns the stored level, or the oldest if there is none.
   *
   * @throws OperatorException if the file is damaged, or is of a newer release
   */
  public FormatLevel read() throws OperatorException {
    if (!exists()) {
      return FormatLevel.OLDEST;
    }
    Matcher text;
    try {
      text = FORMAT.matcher(Files.readString(file(), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw OperatorException.configuration(
          "cannot read %s: %s; check its owner and its disk"
              .formatted(file(), FailureText.describe(e)));
    }
    if (!text.matches()) {
      throw OperatorException.configuration(
          ("%s is damaged, so it is unknown whether the last upgrade was finalized. Delete the file,"
                  + " and finalize again with the release that last did; see docs/operate/upgrade.md#finalize")
              .formatted(file()));
    }
    FormatLevel level = FormatLevel.of(Integer.parseInt(text.group(1)));
    if (level == null) {
      throw OperatorException.configuration(
          file() + " was finalized by a newer MeshPay version; upgrade MeshPay");
    }
    return level;
  }

  /** Stores a level atomically and durably, unless a higher one is stored. */
  public void raise(FormatLevel level) throws OperatorException, IOException {
    if (!exists() || !read().allows(level)) {
      write(level);
    }
    // An interrupted call may have renamed the file without this fsync.
    DurableFiles.forceFolder(directory);
  }

  /** A draft of its own suits concurrent writers, and follows no link that could redirect root. */
  private void write(FormatLevel level) throws IOException {
    Instant start = Instant.now();
    Path draft = directory.resolve(NAME + "." + UUID.randomUUID() + DurableFiles.DRAFT_SUFFIX);
    String text = "meshpay-format-level %1$s %1$s\n".formatted(level.number());
    try {
      try (FileChannel channel =
          FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        FileOwnership.handBack(directory, start);
        DurableFiles.writeAndForce(channel, StandardCharsets.US_ASCII.encode(text));
      }
      DurableFiles.move(draft, file());
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Gives a copy of the data the same level. */
  public void copyTo(Path other) throws OperatorException, IOException {
    if (exists()) {
      new FormatLevelFile(other).raise(read());
    }
  }
}
