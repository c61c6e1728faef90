package io.meshpay.site.accounts.custody;

import io.meshpay.protocol.file.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A second copy of the action log, in an append-only file beside the gateway's wallet. A ledger
 * that is restored from a backup gets its later stalls, revocations, refunds and card blocks from
 * here.
 *
 * <p>Each line is a checksum, the format's version and an action in JSON, separated by spaces.
 */
record ActionLogCopy(Path file) {
  private static final String VERSION = "1 ";

  /** Reads the actions in the file. Damaged lines are skipped; the ledger supplies them again. */
  void read(Consumer<SiteAction> reader) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    // Unlike Files.newBufferedReader, this replaces malformed bytes instead of failing.
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String content = line.substring(line.indexOf(' ') + 1);
        if (!line.equals(withChecksum(content)) || content.isEmpty()) {
          continue;
        }
        if (!content.startsWith(VERSION)) {
          throw new IOException(file + " was written by a newer version; upgrade MeshPay");
        }
        reader.accept(
            CustodyJson.MAPPER.readValue(content.substring(VERSION.length()), SiteAction.class));
      }
    }
  }

  /** Durably appends actions. */
  void append(List<SiteAction> actions) throws IOException {
    if (actions.isEmpty()) {
      return;
    }
    StringBuilder lines = new StringBuilder();
    for (SiteAction each : actions) {
      // The line break comes first, so that a torn line does not spoil the next one.
      lines
          .append('\n')
          .append(withChecksum(VERSION + CustodyJson.MAPPER.writeValueAsString(each)));
    }
    boolean isNew = !Files.exists(file);
    try (FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      DurableFiles.writeAndForce(
          channel, ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.UTF_8)));
    }
    if (isNew) {
      DurableFiles.forceFolderOf(file);
    }
  }

  private static String withChecksum(String content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.getBytes(StandardCharsets.UTF_8));
    return "%08x %s".formatted(checksum.getValue(), content);
  }
}
