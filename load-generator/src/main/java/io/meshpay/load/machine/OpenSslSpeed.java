package io.meshpay.load.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * V, the Ed25519 verifications per second that {@code openssl speed} reports for one core. Unlike
 * {@link VerificationSpeed}, it does not depend on the version of MeshPay or Java.
 *
 * @param perSecond 0 if it is unknown
 * @param failure why the measurement failed; empty if it succeeded or was not attempted
 */
public record OpenSslSpeed(long perSecond, String failure) {
  public static final OpenSslSpeed NOT_MEASURED = new OpenSslSpeed(0, "");

  /** Signs for one second, then verifies for one. */
  private static final List<String> COMMAND =
      List.of("openssl", "speed", "-seconds", "1", "ed25519");

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int OUTPUT_BYTES_MAX = 1 << 16;

  /**
   * The result row as OpenSSL 3.0 prints it, with the columns sign, verify, sign/s and verify/s:
   * {@code 253 bits EdDSA (Ed25519) 0.0001s 0.0002s 18219.8 6646.8}.
   */
  private static final Pattern ROW =
      Pattern.compile(
          "\\(Ed25519\\) +[0-9.]+s +[0-9.]+s +[0-9.]+ +([1-9][0-9]{0,8}\\.[0-9]+) *$",
          Pattern.MULTILINE);

  public boolean isKnown() {
    return perSecond > 0;
  }

  /** Runs {@code openssl} for about two seconds. A failure is part of the result. */
  public static OpenSslSpeed measure() throws InterruptedException {
    return measure(COMMAND, TIMEOUT);
  }

  static OpenSslSpeed measure(List<String> command, Duration timeout) throws InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    } catch (IOException missing) {
      return new OpenSslSpeed(0, "cannot run openssl; install it, or add it to PATH");
    }
    try (InputStream output = process.getInputStream()) {
      if (!process.waitFor(timeout)) {
        return failed("did not finish within " + timeout.toSeconds() + " s");
      }
      if (process.exitValue() != 0) {
        return failed("exited with code " + process.exitValue());
      }
      return parse(new String(output.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.US_ASCII));
    } catch (IOException unreadable) {
      return failed("printed output that could not be read");
    } finally {
      process.destroyForcibly();
    }
  }

  static OpenSslSpeed parse(String output) {
    Matcher row = ROW.matcher(output);
    return row.find()
        ? new OpenSslSpeed(Math.round(Double.parseDouble(row.group(1))), "")
        : failed("printed no verification rate");
  }

  private static OpenSslSpeed failed(String what) {
    return new OpenSslSpeed(
        0, "`%s` %s; run it yourself to see why".formatted(String.join(" ", COMMAND), what));
  }
}
