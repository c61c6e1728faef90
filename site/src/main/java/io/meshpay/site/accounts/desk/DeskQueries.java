package io.meshpay.site.accounts.desk;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.CashierRequest.CashWithdrawal;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.PastTopUp;
import io.meshpay.site.contract.CashierRequest.TopUpPolicy;
import io.meshpay.site.contract.DeskCardRequest.DeskCard;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a cashier's page reads. */
record DeskQueries(
    DeskLedger desk, DeskOperations.Host host, CardCounter cards, FormatLevel level) {
  private static final int LISTED_MAX = 20;
  private static final int WITHDRAWALS_MAX = 100_000;
  private static final BigDecimal LARGE_DEFAULT = BigDecimal.valueOf(100);

  /** A top-up that is still missing after this long is left to the gateway's alert. */
  private static final long AWAITED_MILLIS = TimeUnit.DAYS.toMillis(7);

  CashierRequest.Standing standing(String login) throws SiteRefusal, LedgerException {
    CashierLogin cashier = desk.authenticate(login);
    DeskTables tables = desk.tables();
    return desk.atomically(() -> {
      long shift = tables.openShift(cashier.name());
      return new CashierRequest.Standing(
          desk.remainingUnits(cashier),
          0,
          desk.drawers().totals(cashier.name(), cashier.token(), shift),
          List.of(),
          entries(
              tables.notArrived(
                  cashier.name(), desk.site().clock().steadyMillis() - AWAITED_MILLIS, LISTED_MAX)),
          entries(tables.recent(cashier.name(), shift, LISTED_MAX)));
    });
  }

  private static List<DeskEntry> entries(List<DeskRecord> records) {
    return records.stream().map(DeskRecord::entry).toList();
  }

  CashierRequest.VisitorFacts visitor(String login, CashierRequest.Visitor request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = desk.authenticate(login);
    String address = Address.format(request.address());
    // A cash-out must work without a quorum.
    if (!request.secret().isEmpty()) {
      return new CashierRequest.VisitorFacts(
          desk.remainingUnits(cashier),
          withdrawals(cashier, address, pickupRecipient(request.secret()))
              .limit(LISTED_MAX)
              .toList(),
          null,
          null,
          null,
          null,
          null,
          payable(cashier, address, null));
    }
    boolean hasSalesEnded = host.hasSalesEnded();
    Long capUnits = capUnits(request.policy(), cashier);
    return new CashierRequest.VisitorFacts(
        desk.remainingUnits(cashier),
        List.of(),
        hasSalesEnded,
        largeUnits(request.policy(), cashier),
        capUnits == null || hasSalesEnded ? null : roomUnits(request.address(), cashier, capUnits),
        topUps(cashier, address, request.serial()),
        host.hasTerminal() ? true : null,
        null);
  }

  CashierRequest.PastTopUps pastTopUps(String login, CashierRequest.TopUps request)
      throws SiteRefusal, LedgerException {
    return new CashierRequest.PastTopUps(
        topUps(desk.authenticate(login), Address.format(request.address()), request.serial()));
  }

  /** Returns a visitor's newest top-ups by any cashier of this currency. */
  private List<PastTopUp> topUps(CashierLogin cashier, String address, @Nullable String serial)
      throws LedgerException {
    List<PastTopUp> found = new ArrayList<>();
    for (String account : cards.accounts(address, DeskRecord.present(serial))) {
      for (DeskRecord each : desk.tables().ofAddress(account)) {
        DeskEntry topUp = each.entry();
        if (topUp.kind() == EntryKind.TOP_UP
            && topUp.token().equals(cashier.token())
            && found.size() < LISTED_MAX) {
          long correctableUnits = correctableUnits(topUp, address, DeskRecord.present(serial));
          String recipient = CashRecipients.correctionRecipient(topUp.key());
          CashWithdrawal confirmed =
              withdrawals(cashier, address, recipient)
                  .filter(due -> due.status().equals("payable") && due.units() <= correctableUnits)
                  .findFirst()
                  .orElse(null);
          found.add(
              new PastTopUp(
                  topUp,
                  Math.max(0, desk.site().clock().steadyMillis() - each.steadyMillis()),
                  topUp.units() - correctableUnits,
                  recipient,
                  confirmed));
        }
      }
    }
    return found;
  }

  CashierRequest.CardFacts card(String login, CashierRequest.Card request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = desk.authenticate(login);
    DeskCard card = cards.find(cashier, CardHolder.of(request));
    return new CashierRequest.CardFacts(
        card,
        withdrawals(cashier, card.address(), CashRecipients.CARD_RECIPIENT)
            .filter(each -> !Set.of("paid", "voided").contains(each.status()))
            .limit(LISTED_MAX)
            .toList(),
        payable(cashier, card.address(), card.serial()));
  }

  private CashierRequest.Payable payable(
      CashierLogin cashier, String address, @Nullable String serial) throws LedgerException {
    return new CashierRequest.Payable(
        desk.drawers().openUnits(cashier), terminalUnits(address, serial, cashier.token()));
  }

  /** Returns how much of a cash-out the card terminal may refund. */
  long terminalUnits(String address, @Nullable String serial, String token) throws LedgerException {
    // Release 1.1.0 would report a refund on the terminal as a bank transfer.
    if (!host.hasTerminal() || !level.allows(FormatLevel.V1_2)) {
      return 0;
    }
    return netChargedUnits(address, serial, token);
  }

  /** Returns what is left to correct of a top-up to this account, or to a card that it replaces. */
  long correctableUnits(DeskEntry topUp, String address, @Nullable String serial)
      throws LedgerException {
    long units = topUp.units() - desk.tables().correctedUnits(topUp.key());
    return topUp.onTerminal() == null
        ? units
        : Math.min(units, netChargedUnits(address, serial, topUp.token()));
  }

  /** Returns what an account has topped up by bank card, less what has gone back that way. */
  private long netChargedUnits(String address, @Nullable String serial, String token)
      throws LedgerException {
    long units = 0;
    for (String account : cards.accounts(address, serial)) {
      units -= desk.tables().terminalRefundsWithoutEntryUnits(account, token);
      for (DeskRecord each : desk.tables().ofAddress(account)) {
        if (each.channel() == Channel.TERMINAL && each.entry().token().equals(token)) {
          units += each.isPayout() ? -each.entry().units() : each.entry().units();
        }
      }
    }
    return Math.max(0, units);
  }

  /** Without a secret, returns the empty string, which is no withdrawal's recipient. */
  static String pickupRecipient(String secret) {
    return secret.isEmpty() ? "" : CashRecipients.cashRecipient(secret);
  }

  /** Returns the withdrawals to a recipient in the cashier's currency, oldest first. */
  private Stream<CashWithdrawal> withdrawals(CashierLogin cashier, String address, String recipient)
      throws LedgerException {
    List<BookedWithdrawal> listed =
        desk.site().ledger().withdrawals().ofAccount(address, 0, WITHDRAWALS_MAX).stream()
            .filter(each ->
                each.withdrawal().recipient().equals(recipient)
                    && each.withdrawal().token().equals(cashier.token()))
            .toList();
    Map<Long, DeskEntry> handedOut = listed.isEmpty() ? Map.of() : handedOut(address);
    return listed.stream().map(each -> describe(each, handedOut.get(each.withdrawal().number())));
  }

  private static CashWithdrawal describe(BookedWithdrawal booked, @Nullable DeskEntry cashOut) {
    WithdrawalRecord withdrawal = booked.withdrawal();
    if (cashOut != null) {
      return new CashWithdrawal(
          withdrawal.number(), withdrawal.amount(), "paid", cashOut.cashier(), cashOut.atMillis());
    }
    boolean isOrdered = booked.isUnpaid() && !booked.reference().isEmpty();
    return new CashWithdrawal(
        withdrawal.number(),
        withdrawal.amount(),
        isOrdered ? "ordered" : booked.state().text(),
        null,
        booked.paidMillis());
  }

  /**
   * Returns an account's cash-outs by sequence number. A restored ledger may have them before it
   * has their withdrawals.
   */
  Map<Long, DeskEntry> handedOut(String address) throws LedgerException {
    return desk.tables().ofAddress(address).stream()
        .filter(DeskRecord::isPayout)
        .map(DeskRecord::entry)
        .collect(Collectors.toMap(DeskEntry::sequenceNumber, each -> each, (_, older) -> older));
  }

  /**
   * Returns how much an account can take below the cap. A voided withdrawal returns its locked
   * amount, so that counts too.
   */
  long roomUnits(PublicKey account, CashierLogin cashier, long capUnits)
      throws LedgerException, IOException {
    Token token = token(cashier);
    // The ledger comes first, so that a credit that is paid between the two reads is not missed.
    long unpaidUnits =
        CashFlow.unpaidCreditUnits(desk.site().ledger(), Address.format(account), token.symbol());
    if (!(host.calls().query(account) instanceof QueryOutcome.Answered state)) {
      throw new IOException("no quorum has reported the balance; check the network and try again");
    }
    BigInteger holdings =
        state.balances().stream()
            .filter(each -> each.token() == token.id())
            .map(Balance::locked)
            .reduce(state.balance(token.id()), BigInteger::add);
    return BigInteger.valueOf(capUnits - unpaidUnits)
        .subtract(holdings)
        .max(BigInteger.ZERO)
        .min(BigInteger.valueOf(capUnits))
        .longValueExact();
  }

  /** Returns the most that an account may hold after a top-up, or null if there is no cap. */
  @Nullable Long capUnits(@Nullable TopUpPolicy policy, CashierLogin cashier) {
    return policy == null || policy.balanceCap() == null
        ? null
        : units(new BigDecimal(policy.balanceCap()), cashier);
  }

  /** The default is half the cap, or 100 without a cap. */
  private long largeUnits(@Nullable TopUpPolicy policy, CashierLogin cashier) {
    if (policy != null && policy.largeTopUp() != null) {
      return units(new BigDecimal(policy.largeTopUp()), cashier);
    }
    Long capUnits = capUnits(policy, cashier);
    return capUnits == null ? units(LARGE_DEFAULT, cashier) : capUnits / 2;
  }

  private long units(BigDecimal amount, CashierLogin cashier) {
    return amount
        .movePointRight(token(cashier).decimals())
        .min(BigDecimal.valueOf(Long.MAX_VALUE))
        .longValue();
  }

  Token token(CashierLogin cashier) {
    return Objects.requireNonNull(
        host.calls().committee().tokenBySymbol(cashier.token()), cashier.token());
  }
}
