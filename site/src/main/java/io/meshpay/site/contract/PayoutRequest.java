package io.meshpay.site.contract;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.KebabCaseStrategy;
import tools.jackson.databind.EnumNamingStrategies.LowerCamelCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/** The console's operations that pay stalls and visitors. */
@Request.Api("console")
public sealed interface PayoutRequest {
  /**
   * Lists each stall's figures, the latest 100 bank orders, and up to 100 manual and 100 held
   * withdrawals.
   */
  @Request.Query
  @Request.Slow
  record Payouts() implements Request<PayoutOverview>, PayoutRequest {}

  @Request.Query
  @Request.Slow
  record Statement(String stall) implements Request<PrintedStatement>, PayoutRequest {}

  /**
   * Settles one stall, or all. A repeated key begins no further period. The reply is {@code
   * complete} if no stall has a problem. A stall with {@code awaitedTills} has the problem {@code
   * TILLS_AWAITED}; settle it later with a new key.
   *
   * @param withoutReports true settles such a stall too, with the deposits and tips that are known
   */
  @Request.Slow
  record Settle(@HexKey String key, @Nullable String stall, @Nullable Boolean withoutReports)
      implements Request<Settlements>, PayoutRequest {}

  /** Grants the payment of a settled period from the safe. */
  @Request.Slow
  record PayCash(@HexKey String key, String stall, long period)
      implements Request<CashPayout>, PayoutRequest {
    public PayCash {
      SiteJson.requireRange("period", period, 1, Integer.MAX_VALUE);
    }
  }

  /**
   * Makes a bank order with a {@code key}, or fetches the file of an {@code order} again.
   *
   * @param again an order whose transfers the bank has rejected, and that the new one replaces
   * @param withdrawals the numbers of those transfers' withdrawals, if the bank has rejected only
   *     some
   * @param later true makes no new order, so that those transfers can be paid in another way
   * @param paymentsMax limits the new order, which holds up sales while it is made
   */
  @Request.Slow
  record BankFile(
      @HexKey @Nullable String key,
      @Nullable String order,
      @Nullable String again,
      @Nullable List<String> withdrawals,
      @Nullable Boolean later,
      @Nullable Integer paymentsMax)
      implements Request<WrittenOrder>, PayoutRequest {
    public BankFile {
      SiteJson.requireRange("paymentsMax", paymentsMax, 1, Integer.MAX_VALUE);
      if (key == null && order == null) {
        throw new IllegalArgumentException("key is required");
      }
      if (withdrawals != null && (again == null || withdrawals.isEmpty())) {
        throw new IllegalArgumentException(
            "withdrawals must name at least one transfer of the order in again");
      }
    }
  }

  /**
   * Enters the account that bank files debit. It applies until {@code site.toml} has another IBAN.
   * Only its name and IBAN must not be empty.
   */
  record SetBankAccount(@HexKey String key, BankAccount account)
      implements Request<Request.Done>, PayoutRequest {}

  /** Lists the transfers of an order that are neither paid nor replaced. */
  @Request.Query
  record BankTransfers(String order) implements Request<OpenTransfers>, PayoutRequest {}

  /** Records a bank order as executed. */
  @Request.Slow
  record BankPaid(String order) implements Request<BankOrderSummary>, PayoutRequest {}

  /**
   * Imports a bank statement, as {@code gateway credit --file} does. A repeat books nothing twice.
   *
   * @param file a camt file or a ZIP of several, in base64
   */
  @Request.Slow
  record ImportStatement(String file) implements Request<ImportedStatement>, PayoutRequest {
    /** The limit on the file. An archive may contain more. */
    public static final int BYTES_MAX = 4 << 20;
  }

  /**
   * Records money that has moved between the bank account and another place of the organiser's. It
   * has gone to the bank, unless {@code reversed} is true.
   */
  record MoveToBank(
      @HexKey String key, BankSource source, @Decimal long units, @Nullable Boolean reversed)
      implements Request<Request.Done>, PayoutRequest {
    public MoveToBank {
      SiteJson.requireRange("units", units, 1, CashierRequest.CASH_UNITS_MAX);
    }
  }

  /**
   * Grants the payment of a visitor's withdrawal that neither a desk nor a bank file will pay.
   *
   * @param method from the safe, or by a transfer that the organiser makes by hand
   * @param proof the secret of the pickup code or the serial of the card, if it has one
   */
  @Request.Slow
  record PayWithdrawal(
      @HexKey String key, String account, long number, PayoutMethod method, @Nullable String proof)
      implements Request<PaidWithdrawal>, PayoutRequest {}

  /**
   * A restore changes the ledger's ids, so this names the account and its sequence number. A
   * repeated key changes nothing. If the withdrawal is on hold even so, as after another restore,
   * it is refused with {@code STILL_HELD}. One that a cashier is known to have paid, or to have put
   * back on its account, is refused with {@code PAID_AT_DESK}.
   */
  @Request.Slow
  record HoldRelease(@HexKey String key, String account, long number)
      implements Request<HeldWithdrawal>, PayoutRequest {}

  /**
   * Records a held withdrawal as paid. A repeat is treated as for {@code hold-release}.
   *
   * @param onTerminal true if the desk has refunded it on the card terminal instead of paying cash
   */
  @Request.Slow
  record HoldPaid(@HexKey String key, String account, long number, @Nullable Boolean onTerminal)
      implements Request<HeldWithdrawal>, PayoutRequest {}

  @Request.Query
  @Request.Slow
  record FinalReport() implements Request<EventReport>, PayoutRequest {}

  /** What heads a printed document. */
  record Heading(String event, String organiser, long atMillis, Currency token) {}

  record Currency(String symbol, int decimals) {}

  @EnumNaming(KebabCaseStrategy.class)
  enum PayoutMethod {
    BANK,
    CASH
  }

  @EnumNaming(KebabCaseStrategy.class)
  enum PayoutStatus {
    OPEN,
    PENDING,
    PAYABLE,
    ORDERED,
    PAID,
    HELD,
    CONTRADICTED,
    VOIDED
  }

  /**
   * Everything that a stall took between two payouts.
   *
   * @param depositsUnits the cup deposits that go to the site; negative if it reimburses the stall
   * @param paidBy who handed out the cash, if it was paid from the safe
   */
  record Period(
      long period,
      @Decimal long salesUnits,
      @Decimal long refundsUnits,
      @Decimal long depositsUnits,
      @Decimal long feeUnits,
      @Decimal long payoutUnits,
      PayoutStatus status,
      PayoutMethod method,
      String payee,
      @Nullable String withdrawal,
      @Nullable Long settledMillis,
      @Nullable Long paidMillis,
      @Nullable String order,
      @Nullable String paidBy) {}

  /**
   * A stall's totals.
   *
   * @param unsettledDepositsUnits what it owes the site but lacks; negative for returns beyond its
   *     limit
   * @param next the open period, as it would be settled now
   * @param awaitedTills those that have not reported their sales since a restore or the end of
   *     sales; absent if there are none
   */
  record StallFigures(
      String stall,
      String name,
      int feeBasisPoints,
      @Decimal long salesUnits,
      @Decimal long refundsUnits,
      @Decimal long depositsUnits,
      @Decimal long feeUnits,
      @Decimal long payoutUnits,
      @Decimal long balanceUnits,
      @Decimal long unsettledDepositsUnits,
      List<Period> periods,
      Period next,
      @Nullable List<String> awaitedTills) {}

  record PrintedStatement(
      @JsonUnwrapped Heading heading,
      @JsonUnwrapped StallFigures figures,
      SalesRequest.ItemTotals items) {}

  /** What has become of one of several stalls. A {@code problem} is in English. */
  record StallResult(
      String stall,
      String name,
      @Nullable Period settled,
      @Nullable String problemCode,
      @Nullable String problem) {}

  record Settlements(List<StallResult> stalls, boolean complete) {}

  record CashPayout(@JsonUnwrapped Period paid, boolean repeat) {}

  /**
   * The state of all payouts.
   *
   * @param forBank what the next bank order would contain
   * @param manual what no bank order can pay
   * @param hasTerminal true if the desk takes bank cards, and otherwise absent
   */
  record PayoutOverview(
      @JsonUnwrapped Heading heading,
      List<StallFigures> stalls,
      List<StallResult> unreadable,
      List<HeldWithdrawal> held,
      List<BankOrderSummary> bankOrders,
      BankTotal forBank,
      List<ManualPayment> manual,
      BankAccount account,
      @Nullable Boolean hasTerminal) {}

  /** The organiser's account. What is not known is empty. */
  record BankAccount(
      String name, String iban, String bic, String street, String postcode, String town) {}

  record BankTotal(int payments, @Decimal long units) {}

  /**
   * A withdrawal that no bank order can pay.
   *
   * @param proof what {@link PayWithdrawal} needs; absent if that cannot pay it
   */
  record ManualPayment(
      String withdrawal,
      String to,
      @Decimal long units,
      String status,
      String reason,
      String account,
      long number,
      @Nullable Proof proof) {}

  /** What shows that a withdrawal is a visitor's own. */
  @EnumNaming(KebabCaseStrategy.class)
  enum Proof {
    PICKUP,
    CARD,

    /** The withdrawal names its recipient. */
    RECIPIENT
  }

  /** With {@code repeat}, an earlier request has granted the payment. */
  record PaidWithdrawal(
      @Decimal long units, PayoutMethod method, long paidMillis, boolean repeat) {}

  @EnumNaming(KebabCaseStrategy.class)
  enum BankSource {
    SAFE,
    TERMINAL
  }

  /**
   * What a statement has changed.
   *
   * @param units the sum of the new top-ups
   * @param returned the transfers that have come back, and are owed again
   * @param problems all that needs attention, in English: {@code waiting}, {@code otherAccounts}
   *     and {@code warnings}
   * @param waiting how many entries of all statements wait for the treasurer
   */
  record ImportedStatement(
      int topUps,
      @Decimal long units,
      int paid,
      List<ReturnedTransfer> returned,
      List<String> problems,
      List<String> notes,
      int waiting,
      List<String> otherAccounts,
      List<String> warnings) {}

  record ReturnedTransfer(String withdrawal, String to, @Decimal long units) {}

  /**
   * A withdrawal that is or was on hold. A visitor's has an empty {@code stallName}.
   *
   * @param signedMillis when it was signed, by the payer's clock
   */
  record HeldWithdrawal(
      String withdrawal,
      String account,
      long number,
      String stallName,
      String to,
      @Decimal long units,
      PayoutStatus status,
      @Nullable PayoutMethod method,
      @Nullable Long signedMillis) {}

  record BankOrderSummary(
      String order,
      long createdMillis,
      String createdBy,
      int payments,
      @Decimal long units,
      int openPayments) {}

  /** Both are absent if there was nothing to pay. */
  record WrittenOrder(@Nullable BankOrderSummary order, @Nullable TextFile file) {}

  record TextFile(String fileName, String mediaType, String text) {}

  record OpenTransfers(List<OpenTransfer> transfers) {}

  record OpenTransfer(String withdrawal, String endToEndId, String to, @Decimal long units) {}

  /**
   * The final report. Its figures add up unless there are {@code problems}.
   *
   * @param stallDepositsUnits the cup deposits that settling will move from the stalls to the fees
   * @param closing the counted differences, and what the organiser should hold after them
   */
  record EventReport(
      @JsonUnwrapped Heading heading,
      SalesRequest.MoneyStatus moneyStatus,
      List<ReportSection> sections,
      List<StallFigures> stalls,
      @Decimal long stallDepositsUnits,
      List<ReportSection> closing,
      BankRequest.Balance bank,
      List<String> problems,
      List<String> notes,
      List<ReportCheck> checks,
      TextFile file) {}

  /**
   * A comparison of the ledger with something outside it.
   *
   * @param text what was found, and the next step, in English
   * @param problem whether the report cannot be balanced until this agrees
   */
  record ReportCheck(String id, String label, CheckResult result, String text, boolean problem) {}

  @EnumNaming(LowerCamelCaseStrategy.class)
  enum CheckResult {
    AGREES,
    DIFFERS,
    NOT_CHECKED
  }

  record ReportSection(String id, String label, @Decimal long units, List<ReportRow> rows) {
    public static ReportSection of(String id, String label, ReportRow... rows) {
      return new ReportSection(
          id, label, Stream.of(rows).mapToLong(ReportRow::units).sum(), List.of(rows));
    }
  }

  record ReportRow(String id, String label, @Decimal long units) {}
}
