package io.meshpay.gateway.ledger;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers which credits each list held when it last paid, as a hash of their keys. A batch may
 * also hold other files, single credits and lines whose removal was confirmed, so its credits alone
 * do not show that a list has only grown. The rows are in {@code site_file}, as those of {@link
 * CreditIds} are. Losing one costs only a confirmation.
 */
public record ImportedLists(PrimaryLedger ledger) {
  private static final String WITH_HASH =
      " FROM site_file WHERE (path LIKE 'credit-lists/%' AND content = ?)";

  /** Returns whether these are exactly the keys of a list that has not grown since. */
  public boolean has(List<String> keys) throws LedgerException {
    return !ledger
        .transactions()
        .query("SELECT 1" + WITH_HASH, _ -> true, (Object) hash(keys.stream()))
        .isEmpty();
  }

  /**
   * Replaces a list's earlier version, which has the same source or exactly its credited lines.
   * Call it in the transaction that books the list.
   *
   * @param source identifies the batch, the file and the sheet
   */
  public void record(String source, List<CreditBooking> list) throws LedgerException {
    if (list.stream().anyMatch(CreditBooking::isNew)) {
      String path = "credit-lists/" + CreditOrderId.of(source);
      TransactionRunner transactions = ledger.transactions();
      transactions.update(
          "DELETE" + WITH_HASH + " OR path = ?",
          hash(list.stream().filter(each -> !each.isNew()).map(each -> each.credit().requestId())),
          path);
      transactions.update(
          "INSERT INTO site_file VALUES (?, ?) ON CONFLICT DO NOTHING",
          path,
          hash(list.stream().map(each -> each.credit().requestId())));
    }
  }

  private static byte[] hash(Stream<String> keys) {
    String text = keys.sorted().collect(Collectors.joining("\n"));
    return CreditOrderId.of(text).toString().getBytes(StandardCharsets.US_ASCII);
  }
}
