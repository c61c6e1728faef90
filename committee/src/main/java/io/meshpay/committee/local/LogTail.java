package io.meshpay.committee.local;

import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the end of a process's log, for error messages that explain why it exited. */
public final class LogTail {
  private LogTail() {}

  /** Returns the last lines of a log, or the reason why it cannot be read. */
  public static String of(Path log, int linesMax) {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join(
          System.lineSeparator(),
          lines.subList(Math.max(0, lines.size() - linesMax), lines.size()));
    } catch (IOException e) {
      return "(" + FailureText.describe(e) + ")";
    }
  }
}
