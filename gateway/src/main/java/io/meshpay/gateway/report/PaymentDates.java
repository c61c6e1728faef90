package io.meshpay.gateway.report;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.order.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Gives every payment one permanent date, so that it is in exactly one daily report.
 *
 * <p>Authorities do not record when they executed a payment, and its timestamp comes from the
 * payer. The timestamp is therefore believed only if it is possible: after the previous report of
 * the payee, which did not have the payment, and not in the future. Any other payment is counted in
 * the day being reported. A file keeps the dates, so that a repeated report agrees with the first.
 */
public final class PaymentDates {
  private static final String HEADER = "meshpay-takings 1\n";
  private static final int CHECKSUM_CHARACTERS = 9;

  private final Path file;
  private final long nowMicros;
  private final Map<String, Long> firstTopUpMicros;

  /** By order digest, the payment's date; by payee's address, the time of its last report. */
  private final Map<String, Long> recordedMicros = new TreeMap<>();

  private PaymentDates(Path file, long nowMicros, Map<String, Long> firstTopUpMicros) {
    this.file = file;
    this.nowMicros = nowMicros;
    this.firstTopUpMicros = firstTopUpMicros;
  }

  /**
   * Reads the dates of earlier reports, if there are any.
   *
   * @param firstTopUpMicros by address, when an account was first topped up. In a payee's first
   *     report, this is the earliest date of that account's payments.
   */
  public static PaymentDates read(Path file, long nowMicros, Map<String, Long> firstTopUpMicros)
      throws IOException {
    PaymentDates dates = new PaymentDates(file, nowMicros, firstTopUpMicros);
    if (Files.exists(file)) {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      String body = text.substring(0, Math.max(0, text.length() - CHECKSUM_CHARACTERS));
      if (!body.startsWith(HEADER) || !text.equals(withChecksum(body))) {
        throw new IOException(
            file
                + " is damaged or from a later version. Restore it, or delete it and repeat the"
                + " reports of all days, because payments may then move to other days");
      }
      body.lines()
          .skip(1)
          .map(line -> line.split(" "))
          .forEach(words -> dates.recordedMicros.put(words[0], Long.valueOf(words[1])));
    }
    return dates;
  }

  /**
   * Returns the date of a payment in a payee's history, in epoch microseconds.
   *
   * @param dayStartMicros the start of the day being reported
   */
  long date(String payee, Order order, long dayStartMicros) {
    Long reported = recordedMicros.get(payee);
    return recordedMicros.computeIfAbsent(
        order.digest().toHex(),
        _ -> {
          // An order without a time has the timestamp 0.
          long earliest =
              reported != null
                  ? reported
                  : firstTopUpMicros.getOrDefault(Address.format(order.payer()), 1L);
          long claimed = order.timestampMicros();
          boolean isPossible = claimed >= earliest && claimed <= nowMicros;
          return isPossible ? claimed : Math.min(nowMicros, Math.max(earliest, dayStartMicros));
        });
  }

  /** Records that every payment that a payee has received so far has a date. */
  void markReported(String payee) {
    recordedMicros.put(payee, nowMicros);
  }

  /** Stores the dates. Call it before showing a report that depends on them. */
  public void save() throws IOException {
    StringBuilder body = new StringBuilder(HEADER);
    recordedMicros.forEach((key, micros) -> body.append(key + " " + micros + "\n"));
    DurableFiles.replace(file, withChecksum(body.toString()));
  }

  private static String withChecksum(String body) {
    CRC32C checksum = new CRC32C();
    checksum.update(body.getBytes(StandardCharsets.ISO_8859_1));
    return body + "%08x\n".formatted(checksum.getValue());
  }
}
