package io.meshpay.protocol.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/** Formats exceptions as one-line messages for logs and command output. */
public final class FailureText {
  /**
   * The prefix that Netty's native transports add to the system's message: the call name and errno.
   * See {@code io.netty.channel.unix.Errors}.
   */
  private static final Pattern NATIVE_CALL =
      Pattern.compile("^[\\w ]+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

  /** The remote address that only some Netty transports append to the message. */
  private static final Pattern CONNECTED_TO = Pattern.compile(": [^/ ]*/\\S+$");

  private FailureText() {}

  /**
   * Describes a failure in one line. This is needed because the message of many file exceptions is
   * only the path.
   */
  public static String describe(Throwable thrown) {
    Throwable failure = unwrapped(thrown);
    return switch (failure) {
      case NoSuchFileException missing ->
          "no such file: " + missing.getFile() + directoryHint(missing);
      case AccessDeniedException denied -> "no permission for " + denied.getFile();
      case FileAlreadyExistsException existing -> "already exists: " + existing.getFile();
      case NotDirectoryException file -> "not a directory: " + file.getFile();
      case DirectoryNotEmptyException folder -> "directory is not empty: " + folder.getFile();
      case FileSystemException other when other.getReason() == null -> other.toString();
      case CharacterCodingException _ -> "not UTF-8 text";
      case NoRouteToHostException _ -> "no route to host"; // Netty's instances have no message.
      case ConnectException refused -> unconnected(refused);
      case Error broken ->
          broken.toString(); // The message alone, such as "Java heap space", is not informative
      // enough.
      default -> firstLine(failure);
    };
  }

  /**
   * Returns one line that names a file and says why it cannot be read.
   *
   * @param what the expected kind of file, such as {@code committee}
   */
  public static String unreadable(Path file, String what, IOException failure) {
    return switch (failure) {
      case NoSuchFileException missing ->
          "%s file %s does not exist%s".formatted(what, file, directoryHint(missing));
      case AccessDeniedException denied -> "no permission to read %s file %s".formatted(what, file);
      case CharacterCodingException binary ->
          "%s file %s is not UTF-8 text; save it as UTF-8".formatted(what, file);
      case FileSystemException other when other.getReason() != null ->
          "%s file %s: %s".formatted(what, file, other.getReason());
      default -> "%s file %s cannot be read: %s".formatted(what, file, describe(failure));
    };
  }

  /**
   * HotSpot changes into its {@code hsperfdata} directory at the start, and stays there if the user
   * may not open the one that it came from (perfMemory_posix.cpp, open_directory_secure_cwd).
   */
  private static String directoryHint(NoSuchFileException missing) {
    return Path.of("").toAbsolutePath().toString().contains("/hsperfdata_")
            && !String.valueOf(missing.getFile()).startsWith("/")
        ? " (the user %s may not read the current directory; use sudo without -u, or move the file)"
            .formatted(System.getProperty("user.name"))
        : "";
  }

  private static String firstLine(Throwable failure) {
    String message = failure.getMessage();
    return message == null
        ? failure.toString()
        : NATIVE_CALL.matcher(message.lines().findFirst().orElse("")).replaceFirst("");
  }

  /** Returns a transport-independent message such as "connection refused". */
  private static String unconnected(ConnectException failure) {
    if (failure.getMessage() == null) {
      return "no connection";
    }
    String text = CONNECTED_TO.matcher(firstLine(failure)).replaceFirst("");
    return text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1);
  }

  /** Returns the cause of a wrapper exception, or the exception itself if it is not a wrapper. */
  public static Throwable unwrapped(Throwable thrown) {
    boolean isWrapper =
        thrown instanceof UncheckedIOException
            || thrown instanceof ExecutionException
            || thrown instanceof CompletionException;
    Throwable cause = thrown.getCause();
    return isWrapper && cause != null ? cause : thrown;
  }
}
