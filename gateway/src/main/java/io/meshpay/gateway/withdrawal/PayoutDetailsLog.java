package io.meshpay.gateway.withdrawal;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A second copy of the payout details, in an append-only file beside the gateway's wallet. The mesh
 * has only their hashes, so a ledger that is restored from a backup gets them from here.
 *
 * <p>Each line has a payout code and the URL-encoded text. It needs no checksum: a damaged line
 * matches no withdrawal's hash.
 */
public record PayoutDetailsLog(Path file) {
  private static final int PAGE = 1_000;

  /** The log of the gateway with this wallet. */
  public static PayoutDetailsLog beside(Path wallet) {
    Path real = DurableFiles.target(wallet);
    String name = String.valueOf(real.getFileName()).replace(".wallet", "");
    return new PayoutDetailsLog(real.resolveSibling(name + ".payout-details"));
  }

  /** Durably appends the details of a withdrawal that is about to be settled. */
  public void append(PayoutDetails details) throws IOException {
    // The line break comes first, so that a torn line does not spoil the next one.
    String line =
        "\n" + details.code() + " " + URLEncoder.encode(details.text(), StandardCharsets.UTF_8);
    PrivateFiles.append(file, line);
  }

  /** Enters the logged details of the withdrawals for which a ledger has only the hash. */
  public void restoreTo(WithdrawalRepository withdrawals) throws IOException, LedgerException {
    Map<String, String> logged = read();
    for (List<BookedWithdrawal> page = withdrawals.after(0, PAGE);
        !page.isEmpty();
        page = withdrawals.after(page.getLast().id(), PAGE)) {
      for (BookedWithdrawal each : page) {
        String text = logged.get(each.withdrawal().recipient());
        if (text != null && each.withdrawal().lacksDetails()) {
          var _ = withdrawals.addDetails(each.withdrawal().recipient(), SavedText.printable(text));
        }
      }
    }
  }

  private Map<String, String> read() throws IOException {
    Map<String, String> texts = new HashMap<>();
    if (!Files.exists(file)) {
      return texts;
    }
    for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
      int space = line.indexOf(' ');
      try {
        PayoutDetails details =
            new PayoutDetails(
                line.substring(0, Math.max(0, space)),
                URLDecoder.decode(line.substring(space + 1), StandardCharsets.UTF_8));
        texts.put(details.commitment(), details.text());
      } catch (IllegalArgumentException damaged) {
        // The withdrawal is listed as lacking its details, and its payer can supply them.
      }
    }
    return texts;
  }
}
