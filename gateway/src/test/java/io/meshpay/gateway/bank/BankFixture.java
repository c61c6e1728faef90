package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.ACCOUNT;
import static io.meshpay.gateway.bank.CamtFixtures.amount;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.endToEndId;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.Digest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.function.Executable;

/** A ledger in memory, with the steps of its treasurer. */
abstract class BankFixture {
  static final String ANNA = TestBankImporter.address(1);
  static final String BEN = TestBankImporter.address(2);
  static final String OTHER = "DE02120300000000202051";
  static final long NOW = Instant.parse("2026-08-12T12:00:00Z").toEpochMilli();
  static final Token USD = Objects.requireNonNull(TestBankImporter.COMMITTEE.tokenBySymbol("USD"));

  @AutoClose final InMemoryLedger database = new InMemoryLedger(() -> NOW);
  PrimaryLedger ledger = database.open();

  @AfterEach
  void close() {
    ledger.close();
  }

  BankBookings bookings() {
    return new BankBookings(ledger, TestBankImporter.COMMITTEE, ACCOUNT, () -> NOW);
  }

  void read(String... files) throws Exception {
    new TestBankImporter(ledger).read(files);
  }

  static String statement(int from, int opening, int to, int closing, String... entries) {
    String balance =
        "<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp>%s<CdtDbtInd>%s</CdtDbtInd><Dt><Dt>2026-08-%02d</Dt></Dt></Bal>";
    return file(
        53,
        balance.formatted("OPBD", amount(Math.abs(opening)), opening < 0 ? "DBIT" : "CRDT", from),
        balance.formatted("CLBD", amount(Math.abs(closing)), closing < 0 ? "DBIT" : "CRDT", to),
        String.join("", entries));
  }

  static String naming(String transfer, String... more) {
    return transaction("", endToEndId(transfer), String.join("", more));
  }

  static String from(String iban) {
    return "<RltdPties><DbtrAcct><Id><IBAN>" + iban + "</IBAN></Id></DbtrAcct></RltdPties>";
  }

  BankOrders orders() {
    return new BankOrders(ledger, _ -> USD, () -> NOW, ZoneOffset.UTC);
  }

  /** Orders the payout of the one withdrawal, of 25.00, and returns the transfer's id. */
  String order() throws Exception {
    return order(0);
  }

  String order(int sequenceNumber) throws Exception {
    WithdrawalRecord withdrawal =
        new WithdrawalRecord(
            ANNA,
            sequenceNumber,
            "USD",
            2_500,
            "Anna " + OTHER,
            false,
            BEN,
            "signed" + (sequenceNumber == 0 ? "" : sequenceNumber),
            "r");
    ledger.withdrawals().markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal).id());
    Objects.requireNonNull(
        orders()
            .create(
                "%032d".formatted(bookings().transfers().size()),
                "olga",
                new CreditTransfer.Debtor(
                    "Club", ACCOUNT, new DebtorDetails("", "", "", "", "DE"), "")));
    return bookings().transfers().getFirst().id();
  }

  void markExecuted() throws Exception {
    orders().confirm(new BankOrderRepository(ledger).newest(1).getFirst(), "olga");
  }

  boolean isOwed() throws Exception {
    return !orders().next(orders().due()).isEmpty();
  }

  String id(String reference) throws Exception {
    return bookings().list().entries().stream()
        .filter(each -> each.line().reference().equals(reference))
        .findFirst()
        .orElseThrow()
        .id();
  }

  void book(String reference, Choice choice, String subject, int charge, boolean isConfirmed)
      throws Exception {
    book(
        Set.of(id(reference)),
        new BankBooking.Decision(choice, subject, charge * 100L, "olga"),
        isConfirmed);
  }

  void book(Set<String> ids, BankBooking.Decision decision, boolean isConfirmed) throws Exception {
    bookings().withList(list -> book(list, ids, decision, isConfirmed));
  }

  boolean book(
      WaitingList list, Set<String> ids, BankBooking.Decision decision, boolean isConfirmed)
      throws SiteRefusal, LedgerException {
    return ledger
        .transactions()
        .atomically(() -> {
          bookings().book(list, ids, decision, isConfirmed);
          return true;
        });
  }

  void book(String reference, Choice choice) throws Exception {
    book(reference, choice, "", 0, false);
  }

  void split(String reference, String amounts) throws Exception {
    book(reference, Choice.SPLIT, amounts, 0, false);
  }

  String partId(String reference, int number) throws Exception {
    String whole = id(reference);
    return bookings().list().entries().stream()
        .filter(each -> each.whole().id().equals(whole) && each.part() == number)
        .findFirst()
        .orElseThrow()
        .id();
  }

  void bookPart(String reference, int number, Choice choice, String subject, boolean isConfirmed)
      throws Exception {
    book(
        Set.of(partId(reference, number)),
        new BankBooking.Decision(choice, subject, 0, "olga"),
        isConfirmed);
  }

  void undo(String reference) throws Exception {
    bookings().undo(bookings().list(), id(reference), null, "otto");
  }

  void mark(String transfer, boolean hasFailed) throws Exception {
    bookings().mark(transfer, hasFailed, "olga");
  }

  long dollars(String account) throws Exception {
    return ledger.journal().balances("USD").getOrDefault(account, 0L) / 100;
  }

  long credited(String address) throws Exception {
    return new TestBankImporter(ledger).credited(address);
  }

  void assertWaiting(WaitReason... reasons) throws Exception {
    assertEquals(
        List.of(reasons),
        bookings().list().waiting().stream().map(StatementEntry::reason).toList());
  }

  void assertBank(Status status, long dollars) throws Exception {
    BankBalance balance = BankBalance.of(bookings().list(), ledger.journal(), USD);
    assertEquals(status + " " + dollars * 100, balance.status() + " " + balance.ledgerUnits());
  }

  List<Object> state() throws Exception {
    return List.of(
        ledger.journal().after(0, 999),
        bookings().transfers(),
        new BankLineRepository(ledger).bookings());
  }

  void assertRefused(String code, Executable change) throws Exception {
    List<Object> before = state();
    assertEquals(code, assertThrows(SiteRefusal.class, change).code());
    assertEquals(before, state());
  }

  void recordDeposit(Channel source, int dollars) throws Exception {
    ledger
        .journal()
        .postOnce(
            new Posting(
                Posting.Kind.TO_BANK,
                source,
                Channel.BANK.account(),
                source.account(),
                "USD",
                dollars * 100L,
                NOW),
            Digest.sha256(StandardCharsets.UTF_8.encode(source + " " + dollars)));
  }

  static String inBeans(String entry) {
    return entry.replace("USD", "BEANS");
  }

  static String onOtherAccount(String file) {
    return file.replace(ACCOUNT, OTHER);
  }

  /** Returns a credit of 30.00 that lists its two top-ups. */
  static String batch(String reference) {
    return credit(10, 30, reference, transaction(ANNA, amount(10)), transaction(BEN, amount(20)));
  }
}
