package io.meshpay.authority.command;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.FormatGate;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Keeps an authority from voting on a data directory whose copy continues on another machine. */
public final class HandedOverData {
  /** The text tells this marker from that of a real backup, whose copy must stay a backup. */
  private static final byte[] MARKER =
      "This data continues on another machine, and must never vote here.\n"
          .getBytes(StandardCharsets.UTF_8);

  private HandedOverData() {}

  /** Marks every epoch of a stopped authority as a backup. */
  public static void forbidVotes(Path data) throws IOException {
    List<Path> epochs = new ArrayList<>(List.of(data));
    if (Files.isDirectory(data.resolve(EpochDirectories.EPOCHS))) {
      try (Stream<Path> later = Files.list(data.resolve(EpochDirectories.EPOCHS))) {
        later.filter(Files::isDirectory).forEach(epochs::add);
      }
    }
    for (Path epoch : epochs) {
      if (!DataDirectory.isBackup(epoch)) {
        DurableFiles.replace(epoch.resolve(DataDirectory.BACKUP), MARKER);
      }
    }
  }

  /** Returns the format level of a stopped authority's data. */
  public static FormatLevel formatLevel(Path data) throws OperatorException {
    try (FormatGate gate = new FormatGate(data)) {
      return gate.level();
    }
  }

  /** Returns whether {@link #forbidVotes} has written this file, which the copy must leave out. */
  public static boolean isMarker(Path file) throws IOException {
    return file.endsWith(DataDirectory.BACKUP) && Arrays.equals(Files.readAllBytes(file), MARKER);
  }
}
