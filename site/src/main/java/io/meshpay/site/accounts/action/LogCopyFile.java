package io.meshpay.site.accounts.action;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.file.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The {@link LogCopy} in an append-only file beside the gateway's wallet.
 *
 * <p>Each line is a checksum, the number of its kind and JSON, separated by spaces.
 */
public record LogCopyFile(Path file) implements LogCopy {
  public static LogCopyFile beside(Path gatewayWallet) {
    Path wallet = DurableFiles.target(gatewayWallet);
    return new LogCopyFile(
        wallet.resolveSibling(
            String.valueOf(wallet.getFileName()).replace(".wallet", "") + ".site-log"));
  }

  private static String prefix(Kind kind) {
    return (kind.ordinal() + 1) + " ";
  }

  /** Damaged lines are skipped; the ledger still has them. */
  @Override
  public void read(Kind kind, Consumer<String> reader) throws IOException {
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
        if (Stream.of(Kind.values()).map(LogCopyFile::prefix).noneMatch(content::startsWith)) {
          throw new IOException(file + " was written by a newer version; upgrade MeshPay");
        }
        if (content.startsWith(prefix(kind))) {
          reader.accept(content.substring(prefix(kind).length()));
        }
      }
    }
  }

  @Override
  public void append(Kind kind, List<String> entries) throws IOException {
    if (entries.isEmpty()) {
      return;
    }
    StringBuilder lines = new StringBuilder();
    for (String each : entries) {
      // The line break comes first, so that a torn line does not spoil the next one.
      lines.append('\n').append(withChecksum(prefix(kind) + each));
    }
    PrivateFiles.append(file, lines.toString());
  }

  private static String withChecksum(String content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.getBytes(StandardCharsets.UTF_8));
    return "%08x %s".formatted(checksum.getValue(), content);
  }
}
