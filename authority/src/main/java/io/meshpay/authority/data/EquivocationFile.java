package io.meshpay.authority.data;

import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores equivocation proofs in a text file, one per line: the detection time and both orders, each
 * as its kind followed by its wire encoding. Payments do not depend on the file; if it is missing
 * or corrupt, peers gossip the proofs again.
 */
public final class EquivocationFile {
  private static final Logger LOG = LoggerFactory.getLogger(EquivocationFile.class);
  private static final String FILE = "equivocations";
  private static final Pattern LINE = Pattern.compile("([0-9]{1,18}) ([0-9a-f]+) ([0-9a-f]+)");

  private final Path file;
  private final TextFileWriter writer;

  public EquivocationFile(Path folder) {
    this(folder, TextFileWriter.LOCAL);
  }

  public EquivocationFile(Path folder, TextFileWriter writer) {
    this.writer = writer;
    file = folder.resolve(FILE);
  }

  /** Returns the stored proofs. The caller verifies that the orders are signed and conflict. */
  public List<Equivocation> read() throws IOException {
    List<Equivocation> proofs = new ArrayList<>();
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        Matcher matcher = LINE.matcher(line);
        if (matcher.matches()) {
          Order first = order(matcher.group(2));
          Order second = order(matcher.group(3));
          if (first != null && second != null) {
            proofs.add(
                new Equivocation(
                    Equivocation.Pair.of(first, second), Long.parseLong(matcher.group(1))));
          }
        }
      }
    }
    return proofs;
  }

  /** Returns the stored proofs, or an empty list if the file is unreadable. */
  public List<Equivocation> readIfPossible() {
    try {
      return read();
    } catch (IOException e) {
      LOG.info("cannot read {}: {}", file, FailureText.describe(e));
      return List.of();
    }
  }

  private static @Nullable Order order(String hex) {
    if (hex.length() % 2 != 0) {
      return null;
    }
    byte[] bytes = HexFormat.of().parseHex(hex);
    for (OrderKind kind : List.of(OrderKind.TRANSFER, OrderKind.WITHDRAWAL, OrderKind.DEPOSIT)) {
      if (bytes[0] == kind.value() && bytes.length == 1 + Order.bytes(kind)) {
        try {
          return Order.read(kind, new UnsafeBuffer(bytes), 1);
        } catch (IllegalArgumentException malformed) {
          return null;
        }
      }
    }
    return null;
  }

  /** Replaces the file with these proofs. */
  public void write(List<Equivocation> proofs) {
    StringBuilder lines = new StringBuilder();
    for (Equivocation proof : proofs) {
      lines
          .append(proof.foundMicros())
          .append(' ')
          .append(hex(proof.orders().first()))
          .append(' ')
          .append(hex(proof.orders().second()))
          .append('\n');
    }
    try {
      writer.replace(file, lines.toString());
    } catch (IOException e) {
      LOG.info("cannot write {}: {}", file, FailureText.describe(e));
    }
  }

  private static String hex(Order order) {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits((byte) order.kind().value()) + hex.formatHex(order.toBytes());
  }
}
