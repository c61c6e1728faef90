package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BankLine.References;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the booked entries of one camt report into bank lines, and classifies each line as a
 * top-up, payout, reversal, batch, unassigned credit or other debit.
 */
final class BankEntryParser {
  /** Placeholders that banks put in a mandatory reference field when there is no reference. */
  private static final Set<String> NO_REFERENCES =
      Set.of("NOTPROVIDED", "NOTAVAILABLE", "NONREF", "NOREF", "");

  /** ISO 20022 bank transaction codes: reversal due to payment return or cancellation request. */
  private static final Set<String> REVERSAL_CODES = Set.of("RRTN", "RPCR");

  private static final int DATE_CHARACTERS = "2026-12-21".length();
  private static final int HASH_DIGITS = 32;

  /** The length of a name in ISO 20022 (Max140Text). */
  private static final int NAME_MAX = 140;

  private record Classification(Kind kind, String subject, String remark) {}

  private final Committee committee;
  private final Format format;
  private final String account;
  private int lines;
  private int debits;

  BankEntryParser(Committee committee, Format format, String account) {
    this.committee = committee;
    this.format = format;
    this.account = account;
  }

  /**
   * Returns the lines of an entry, without the id of their report, which is known only at its end.
   *
   * @throws IllegalArgumentException if the entry is malformed
   */
  List<ImportedBankLine> read(XmlElement entry, String location) {
    BigDecimal booked = EntryAmounts.parse(entry.text("Amt"));
    if (!Set.of("CRDT", "DBIT").contains(entry.text("CdtDbtInd"))) {
      throw new IllegalArgumentException("it is marked as neither a credit nor a debit");
    }
    List<XmlElement> payments = EntryAmounts.details(entry, "TxDtls");
    List<BigDecimal> amounts;
    try {
      amounts = EntryAmounts.split(entry, payments);
    } catch (IllegalArgumentException incomplete) {
      Kind kind = isRelevantBatch(entry, payments) ? Kind.BATCH : Kind.DEBIT;
      Classification batch = new Classification(kind, "", FailureText.describe(incomplete));
      return List.of(movement(location, entry, entry, booked, batch, ""));
    }
    boolean isOneOfMany = amounts.size() > 1;
    List<ImportedBankLine> movements = new ArrayList<>();
    for (int i = 0; i < amounts.size(); i++) {
      XmlElement details = payments.isEmpty() ? entry : payments.get(i);
      BigDecimal amount = amounts.get(i);
      String legacyId = legacyId(entry, details, amount, isOneOfMany);
      // The text of a batch entry does not belong to any one of its transactions.
      String text = text(entry, details, !isOneOfMany);
      if (amount.signum() != 0) {
        Classification classification = classification(entry, details, amount, text);
        String own = isOneOfMany ? location + "." + (i + 1) : location;
        movements.add(movement(own, entry, details, amount, classification, legacyId));
      }
    }
    return List.copyOf(movements);
  }

  private static boolean isRelevantBatch(XmlElement entry, List<XmlElement> payments) {
    return EntryAmounts.isCredit(entry, entry)
        || isReversal(entry, entry)
        || EntryAmounts.details(entry, "Btch").stream()
            .anyMatch(each -> each.text("PmtInfId", "MsgId").startsWith("MP-"))
        || payments.stream()
            .anyMatch(each ->
                isReversal(entry, each)
                    || !PayoutEndToEndId.hashIn(each.text("Refs/EndToEndId")).isEmpty());
  }

  private static boolean isReversal(XmlElement entry, XmlElement details) {
    return Set.of("true", "1").contains(entry.text("RvslInd"))
        || !details.all("RtrInf").isEmpty()
        || Stream.of(entry, details)
            .anyMatch(each -> REVERSAL_CODES.contains(each.text("BkTxCd/Domn/Fmly/SubFmlyCd")));
  }

  /**
   * A payout's EndToEndId proves nothing: its recipient can quote it, and the statement of the
   * receiving account shows it on a credit. Only the bank sets RvslInd, RtrInf and the transaction
   * code.
   */
  boolean isProvenReturn(XmlElement entry, XmlElement details) {
    return isReversal(entry, details);
  }

  private Classification classification(
      XmlElement entry, XmlElement details, BigDecimal amount, String text) {
    boolean isCredit = EntryAmounts.isCredit(entry, details);
    boolean isReversal = isReversal(entry, details);
    String withdrawal = PayoutEndToEndId.find(details.text("Refs/EndToEndId"));
    if (withdrawal.isEmpty() && isCredit == isReversal) {
      // Some banks give the EndToEndId of a payout or its return only in the text.
      withdrawal = PayoutEndToEndId.find(text);
    }
    if (!withdrawal.isEmpty()) {
      return isCredit && !isProvenReturn(entry, details)
          ? new Classification(Kind.UNASSIGNED, "", "")
          : new Classification(Kind.PAYOUT, withdrawal, "");
    }
    if (!isCredit) {
      Set<String> addresses = RemittanceText.addresses(text);
      String address = addresses.size() == 1 ? addresses.iterator().next() : "";
      return isReversal
          ? new Classification(Kind.REVERSAL, address, "")
          : new Classification(Kind.DEBIT, "", "");
    }
    if (isReversal) {
      return new Classification(Kind.UNASSIGNED, "", "");
    }
    try {
      Token token = committee.tokenBySymbol(EntryAmounts.currency(entry));
      if (token == null) {
        throw new IllegalArgumentException(
            "the committee has no token " + EntryAmounts.currency(entry));
      }
      long units = token.parseAmount(amount.stripTrailingZeros().toPlainString());
      String address = RemittanceText.address(text);
      String violation =
          CreditLimits.violation(
              committee, new Credit(Reconciliation.BATCH, address, token.symbol(), units, ""));
      return violation == null
          ? new Classification(Kind.TOP_UP, address, "")
          : new Classification(Kind.UNASSIGNED, "", violation);
    } catch (IllegalArgumentException e) {
      return new Classification(Kind.UNASSIGNED, "", FailureText.describe(e));
    }
  }

  private ImportedBankLine movement(
      String location,
      XmlElement entry,
      XmlElement details,
      BigDecimal amount,
      Classification classification,
      String legacyId) {
    boolean isCredit = EntryAmounts.isCredit(entry, details);
    // A reversal keeps the roles of the original payment, in which the other party was the debtor.
    String role = isCredit || classification.kind() == Kind.REVERSAL ? "Dbtr" : "Cdtr";
    // So may the return of a transfer, whose debtor is then the owner of this account.
    boolean isOwner = BankLineComparison.agree(account, details.text("RltdPties/DbtrAcct/Id/IBAN"));
    String name = name(details, isOwner && isReversal(entry, details) ? "Cdtr" : role);
    boolean isPayout = classification.kind() == Kind.PAYOUT;
    String partyAccount =
        Stream.of("DbtrAcct", "CdtrAcct")
            .map(each -> SavedText.withoutGaps(details.text("RltdPties/" + each + "/Id/IBAN")))
            .filter(each -> !each.isEmpty() && !each.equalsIgnoreCase(account))
            .findFirst()
            .orElse("");
    String text = text(entry, details, true);
    if (!isPayout) {
      text = withOrder(text, entry, details);
    }
    BankLine line =
        new BankLine(
            "",
            classification.kind() == Kind.DEBIT ? --debits : ++lines,
            format,
            classification.kind(),
            isCredit,
            account.toUpperCase(Locale.ROOT),
            day(entry.text("BookgDt/Dt", "BookgDt/DtTm", "ValDt/Dt", "ValDt/DtTm")),
            EntryAmounts.currency(entry),
            amount.stripTrailingZeros(),
            EntryAmounts.parse(entry.text("Amt")).stripTrailingZeros(),
            isPayout ? PayoutEndToEndId.hashIn(classification.subject()) : classification.subject(),
            name.substring(0, Math.min(name.length(), NAME_MAX)),
            partyAccount,
            new References(
                reference(entry.text("AcctSvcrRef")),
                reference(details.text("Refs/AcctSvcrRef")),
                isPayout ? classification.subject() : reference(details.text("Refs/EndToEndId")),
                reference(details.text("Refs/TxId")),
                details.text("Refs/UETR")),
            legacyId,
            new BankLine.Details(
                text.substring(0, Math.min(text.length(), Credit.TEXT_MAX)),
                isCredit ? isProvenReturn(entry, details) : isReversal(entry, details)));
    return new ImportedBankLine(location, line, classification.remark());
  }

  /** The id of our bank order may be all that a debit says about itself. */
  private static String withOrder(String text, XmlElement entry, XmlElement details) {
    return Stream.concat(EntryAmounts.details(entry, "Btch").stream(), details.all("Refs").stream())
        .flatMap(each -> Stream.of(each.text("MsgId"), each.text("PmtInfId")))
        .filter(each -> each.startsWith("MP-"))
        .findFirst()
        .map(order -> (order + "\n" + text).strip())
        .orElse(text);
  }

  private static String name(XmlElement details, String role) {
    String party = "RltdPties/" + role;
    String ultimate = "RltdPties/Ultmt" + role;
    return details.text(party + "/Nm", party + "/Pty/Nm", ultimate + "/Nm", ultimate + "/Pty/Nm");
  }

  private static String text(XmlElement entry, XmlElement details, boolean hasEntryText) {
    return Stream.concat(
            Stream.of("RmtInf/Ustrd", "RmtInf/Strd/AddtlRmtInf", "AddtlTxInf")
                .flatMap(path -> details.all(path).stream()),
            hasEntryText ? entry.all("AddtlNtryInf").stream() : Stream.empty())
        .map(XmlElement::text)
        .collect(Collectors.joining("\n"));
  }

  /** The day as the bank writes it, in its own time zone. The booking date is optional. */
  static @Nullable LocalDate day(String dateTime) {
    String date = date(dateTime);
    try {
      return date.isEmpty() ? null : LocalDate.parse(date);
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "its date \"%s\" is not of the form 2026-12-21".formatted(date), e);
    }
  }

  private static String date(String dateTime) {
    return dateTime.substring(0, Math.min(DATE_CHARACTERS, dateTime.length()));
  }

  private static String reference(String text) {
    String plain = SavedText.withoutGaps(text).toUpperCase(Locale.ROOT);
    return NO_REFERENCES.contains(plain) || plain.matches("0+") ? "" : text;
  }

  /**
   * The id under which earlier versions credited a transaction, without the " #2" that they added
   * if a statement repeated it. It must never change.
   */
  private String legacyId(
      XmlElement entry, XmlElement details, BigDecimal amount, boolean isOneOfMany) {
    String ofEntry = reference(entry.text("AcctSvcrRef"));
    String ofPayment = reference(details.text("Refs/AcctSvcrRef"));
    String id = ofEntry.isEmpty() || (isOneOfMany && !ofPayment.isEmpty()) ? ofPayment : ofEntry;
    if (id.isEmpty()) {
      String others =
          reference(details.text("Refs/EndToEndId"))
              + name(details, "Dbtr")
              + text(entry, details, true);
      String all =
          String.join(
              "\n",
              amount.stripTrailingZeros().toPlainString(),
              entry.text("CdtDbtInd"),
              details.text("Refs/TxId"),
              SavedText.withoutGaps(others));
      id = date(entry.text("BookgDt/Dt", "BookgDt/DtTm")) + " " + ShortHash.of(all, HASH_DIGITS);
    }
    return account + " " + id;
  }
}
