package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.testing.TestCommittee;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Reads bank files into a ledger as {@code gateway credit} does, without paying on the mesh. */
public record TestBankImporter(PrimaryLedger ledger) {
  /** The number of the gateway's {@link #address}. */
  static final int GATEWAY = 60_000;

  static final Committee COMMITTEE =
      TestCommittee.of(1, 1, 1, 1).withGateways(TestCommittee.key(GATEWAY).publicKey()).committee();

  public static String address(int person) {
    return Address.format(TestCommittee.key(person).publicKey());
  }

  /** Stops before the credits are booked, like a command that is killed. */
  public Reconciliation reconcile(boolean isDryRun, String... files) throws LedgerException {
    List<byte[]> bytes =
        Stream.of(files).map(each -> each.getBytes(StandardCharsets.UTF_8)).toList();
    return BankStatement.read(bytes, EncodingChoice.NONE, COMMITTEE).reconcile(ledger, isDryRun);
  }

  public Reconciliation read(String... files) throws LedgerException {
    Reconciliation result = reconcile(false, files);
    ledger.book(
        result.credits().lines().stream()
            .map(each ->
                new Credit(
                    Reconciliation.BATCH + ": " + each.id(),
                    each.address(),
                    each.token(),
                    each.amount(),
                    each.name()))
            .toList(),
        Channel.BANK);
    return result;
  }

  /** Reads files, and returns the problems as lines. */
  public String problems(String... files) throws LedgerException {
    return String.join("\n", read(files).credits().problems());
  }

  /** The whole dollars that are booked for an address. */
  public long credited(String address) throws LedgerException {
    return ledger.after(0, Integer.MAX_VALUE).stream()
            .map(BookedCredit::credit)
            .filter(each -> each.account().equals(address))
            .mapToLong(Credit::amount)
            .sum()
        / 100;
  }
}
