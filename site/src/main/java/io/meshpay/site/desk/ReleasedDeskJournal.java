package io.meshpay.site.desk;

import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the journal in which a web node of version 1.0 kept its desk: a header line, and then one
 * line with a checksum and JSON for each state of an operation.
 */
final class ReleasedDeskJournal {
  static final String FILE = "desk.journal";

  private static final Logger LOG = LoggerFactory.getLogger(ReleasedDeskJournal.class);
  private static final String FORMAT = "meshpay-desk-journal 1 ";
  private static final int CHECKSUM_DIGITS = 8;

  private ReleasedDeskJournal() {}

  /**
   * Returns the last state of each operation, in the order in which they began. A damaged line is
   * skipped, because the ledger has its money.
   */
  static List<DeskEntry> read(Path file, Committee committee) throws IOException {
    String text;
    try (FileChannel channel = FileChannel.open(file)) {
      if (channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) == null) {
        throw new IOException(
            file + " is in use by a web node of version 1.0; stop or restart that node");
      }
      text = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
    } catch (NoSuchFileException _) {
      return List.of();
    }
    String header = FORMAT + committee.ledgerId().toHex() + "\n";
    if (!text.startsWith(header) && !header.startsWith(text)) {
      throw new IOException(
          "cannot use %s: %s. Restore it from a backup, or move it aside"
              .formatted(
                  file,
                  text.startsWith(FORMAT)
                      ? "it belongs to another committee"
                      : "it is not a desk journal of version 1"));
    }
    Map<String, DeskEntry> entries = new LinkedHashMap<>();
    String[] lines = text.split("\n", -1);
    // The text after the last line break is a torn write, or empty.
    for (int i = 1; i < lines.length - 1; i++) {
      DeskEntry entry = parse(lines[i]);
      if (entry == null) {
        LOG.error(
            "line {} of {} is damaged and is skipped, so a drawer may lack that operation",
            i + 1,
            file);
      } else {
        entries.put(entry.key(), entry);
      }
    }
    return List.copyOf(entries.values());
  }

  private static @Nullable DeskEntry parse(String line) {
    String json = line.substring(Math.min(line.length(), CHECKSUM_DIGITS + 1));
    CRC32C checksum = new CRC32C();
    checksum.update(json.getBytes(StandardCharsets.UTF_8));
    try {
      return line.startsWith(HexFormat.of().toHexDigits((int) checksum.getValue()) + " ")
          ? SiteJson.read(json, DeskEntry.class)
          : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }
}
