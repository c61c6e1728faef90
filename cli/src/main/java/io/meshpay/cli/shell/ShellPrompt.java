package io.meshpay.cli.shell;

import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/**
 * The interactive front end of {@code meshpay shell}, using JLine for line editing, history,
 * completion and colours.
 */
final class ShellPrompt {
  private static final String PROMPT = "meshpay> ";

  private ShellPrompt() {}

  static void run(ShellSession session) throws IOException {
    try (Terminal terminal = TerminalBuilder.builder().system(true).dumb(true).build()) {
      // Ctrl-C interrupts the running command. Wallets tolerate that as they do a crash.
      Thread commands = Thread.currentThread();
      terminal.handle(Terminal.Signal.INT, _ -> commands.interrupt());
      LineReader reader = reader(terminal, session);
      terminal.writer().println("Type help to list the commands, Tab to complete, exit to quit.");
      int exitCode = ExitCode.DONE;
      while (!session.isEnded()) {
        boolean _ = Thread.interrupted();
        try {
          exitCode = session.run(reader.readLine(prompt(terminal, exitCode)));
        } catch (UserInterruptException lineCancelled) {
          exitCode = ExitCode.DONE;
        } catch (EndOfFileException end) {
          return;
        }
      }
    }
  }

  private static LineReader reader(Terminal terminal, ShellSession session) {
    LineReader reader =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .completer((_, line, candidates) ->
                session
                    .completions(line.words().subList(0, line.wordIndex()))
                    .forEach(word -> candidates.add(new Candidate(word))))
            // Disable history expansion, so that a "!" in an argument cannot repeat an earlier
            // payment.
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .build();
    try {
      reader.setVariable(LineReader.HISTORY_FILE, historyFile());
    } catch (IOException e) {
      terminal
          .writer()
          .println("meshpay: cannot save the command history: " + FailureText.describe(e));
    }
    return reader;
  }

  /**
   * Returns the history file, located as the XDG Base Directory Specification prescribes. Its
   * directory is owner-only, because the history reveals payees.
   */
  private static Path historyFile() throws IOException {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    String state = System.getenv().getOrDefault("XDG_STATE_HOME", "");
    Path folder = Path.of(state.isEmpty() ? home + "/.local/state" : state, "meshpay");
    return Files.createDirectories(
            folder,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))
        .resolve("history");
  }

  /** Returns the prompt: red after a failure, and uncoloured if NO_COLOR is set. */
  private static String prompt(Terminal terminal, int exitCode) {
    int colour = exitCode == ExitCode.DONE ? AttributedStyle.GREEN : AttributedStyle.RED;
    return System.getenv().getOrDefault("NO_COLOR", "").isEmpty()
        ? new AttributedString(PROMPT, AttributedStyle.BOLD.foreground(colour)).toAnsi(terminal)
        : PROMPT;
  }
}
