package io.meshpay.authority.data;

import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists catch-up progress across restarts. The file has one line per peer: the peer's key, and
 * the position up to which this authority has applied the peer's journal. The positions are only an
 * optimisation; if they are missing or stale, catch-up compares more of the journal after a
 * restart.
 *
 * <p>For each peer, the file also holds the signed heartbeat that reported the peer's highest
 * journal position. If that peer later loses data, the heartbeat proves the loss to it. Readers
 * ignore lines that they do not understand.
 */
public final class CatchUpCheckpointFile {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUpCheckpointFile.class);
  private static final String FILE = "peers";
  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) ([0-9]{1,18})");
  private static final Pattern HEARTBEAT = Pattern.compile("heartbeat ((?:[0-9a-f]{2}){1,256})");

  private final Path file;
  private final TextFileWriter writer;

  public CatchUpCheckpointFile(Path folder) {
    this(folder, TextFileWriter.LOCAL);
  }

  public CatchUpCheckpointFile(Path folder, TextFileWriter writer) {
    this.writer = writer;
    file = folder.resolve(FILE);
  }

  /** Returns the stored positions by peer key. */
  public Map<PublicKey, Long> read() {
    Map<PublicKey, Long> positions = new HashMap<>();
    for (Matcher matcher : linesMatching(LINE)) {
      positions.put(PublicKey.fromHex(matcher.group(1)), Long.parseLong(matcher.group(2)));
    }
    return positions;
  }

  /** Returns the stored heartbeats. The caller verifies their signatures. */
  public List<Heartbeat> readHeartbeats() {
    List<Heartbeat> heartbeats = new ArrayList<>();
    for (Matcher matcher : linesMatching(HEARTBEAT)) {
      byte[] bytes = HexFormat.of().parseHex(matcher.group(1));
      try {
        if (MessageCodec.decode(new UnsafeBuffer(bytes), 0, bytes.length)
            instanceof Heartbeat beat) {
          heartbeats.add(beat);
        }
      } catch (MalformedMessageException e) {
        LOG.info("ignoring a corrupt heartbeat in {}", file);
      }
    }
    return heartbeats;
  }

  private List<Matcher> linesMatching(Pattern pattern) {
    if (!Files.exists(file)) {
      return List.of();
    }
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
          .map(pattern::matcher)
          .filter(Matcher::matches)
          .toList();
    } catch (IOException e) {
      LOG.info("cannot read {}: {}", file, FailureText.describe(e));
      return List.of();
    }
  }

  /** Replaces the file with these positions. */
  public void write(Map<PublicKey, Long> positions) {
    write(positions, List.of());
  }

  /** Replaces the file with these positions and heartbeats. */
  public void write(Map<PublicKey, Long> positions, List<Heartbeat> heartbeats) {
    StringBuilder lines = new StringBuilder();
    for (Heartbeat beat : heartbeats) {
      lines
          .append("heartbeat ")
          .append(HexFormat.of().formatHex(MessageCodec.encode(beat)))
          .append('\n');
    }
    positions.forEach(
        (key, position) -> lines.append(key.toHex()).append(' ').append(position).append('\n'));
    try {
      writer.replace(file, lines.toString());
    } catch (IOException e) {
      LOG.info("cannot write {}: {}", file, FailureText.describe(e));
    }
  }
}
