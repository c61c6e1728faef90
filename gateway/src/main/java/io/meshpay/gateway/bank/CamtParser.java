package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SafeXml;
import io.meshpay.gateway.document.StatementFiles;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.text.SavedText;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/**
 * Parses bank statements in the camt.052, camt.053 and camt.054 formats, of any version. The three
 * messages share the structure of an entry (ISO 20022 message definition report, Bank-to-Customer
 * Cash Management). The XML is parsed directly because the pw-iso20022 library is 54 MB.
 */
final class CamtParser {
  private static final Map<String, Format> REPORTS =
      Map.of("Stmt", Format.STATEMENT, "Rpt", Format.INTRADAY, "Ntfctn", Format.NOTIFICATION);

  /** Version 1 appends "V01" to these names. */
  private static final List<String> MESSAGES =
      List.of("BkToCstmrStmt", "BkToCstmrAcctRpt", "BkToCstmrDbtCdtNtfctn");

  private static final int HASH_DIGITS = 32;

  final Committee committee;

  /** The booked transactions, in the order of the files. */
  final List<ImportedBankLine> movements = new ArrayList<>();

  /** The entries that could not be parsed, each with its position and the reason. */
  final List<String> problems = new ArrayList<>();

  final List<BankLineRepository.Balances> balances = new ArrayList<>();
  final Set<String> accounts = new TreeSet<>();

  /** The number of entries that are pending or only for information. */
  int pending;

  private int payments;
  private int entries;

  CamtParser(Committee committee) {
    this.committee = committee;
  }

  /**
   * Parses a file and adds its entries to those of earlier files.
   *
   * @throws IllegalArgumentException if the file is not a bank statement; the message says why
   */
  void read(byte[] file, EncodingChoice encoding) {
    try {
      XMLStreamReader in = SafeXml.reader(file, encoding);
      boolean isCamt = false;
      String messageId = "";
      while (in.hasNext()) {
        if (SafeXml.next(in) == XMLStreamReader.START_ELEMENT) {
          String name = in.getLocalName();
          Format format = REPORTS.get(name);
          isCamt |= MESSAGES.stream().anyMatch(name::startsWith);
          if (name.equals("CstmrPmtStsRpt")) {
            throw new IllegalArgumentException(
                "it is the bank's status report on an order (pain.002), which is not read. Mark each transfer that it rejects as failed, and "
                    + StatementFiles.REMEDY);
          } else if (name.equals("GrpHdr")) {
            messageId = XmlElement.read(in).text("MsgId");
          } else if (isCamt && format != null) {
            new Report(format).read(messageId, in);
          }
        }
      }
      if (!isCamt) {
        throw new IllegalArgumentException(
            "it is XML, but not a bank statement (camt.052, camt.053 or camt.054)");
      }
    } catch (XMLStreamException e) {
      throw new IllegalArgumentException(SafeXml.describe(e), e);
    }
  }

  /** Converts each entry as it is read, because the tree of a long report would fill the heap. */
  private final class Report {
    private final Format format;
    private final StringBuilder contents = new StringBuilder();
    private @Nullable BankEntryParser reader;
    private boolean hasEntries;

    Report(Format format) {
      this.format = format;
    }

    void read(String messageId, XMLStreamReader in) throws XMLStreamException {
      int problemsBefore = problems.size();
      int firstMovement = movements.size();
      XmlElement report = XmlElement.read(in, this::keeps);
      // Banks reuse the ids of messages and reports, so the contents are part of the identity.
      StringBuilder head = new StringBuilder(messageId);
      new XmlElement(report.name(), report.text(), report.currency(), List.of())
          .appendContents(head);
      String id = ShortHash.of(contents.insert(0, head).toString(), HASH_DIGITS);
      String account = account(report.all("Acct"));
      accounts.add(account.toUpperCase(Locale.ROOT));
      BankEntryParser rest = new BankEntryParser(committee, format, account);
      report.all("Ntry").forEach(each -> readEntry(rest, each));
      List<ImportedBankLine> own = movements.subList(firstMovement, movements.size());
      own.replaceAll(each -> each.in(id));
      List<BankLine> lines = own.stream().map(ImportedBankLine::line).toList();
      readBalances(
          id,
          account.toUpperCase(Locale.ROOT),
          format,
          report,
          problems.size() == problemsBefore ? lines : null);
    }

    /** Keeps the entries only if the account does not precede them, as the schema demands. */
    private boolean keeps(XmlElement child) {
      child.appendContents(contents);
      if (!hasEntries && reader == null && child.name().equals("Acct")) {
        reader = new BankEntryParser(committee, format, account(List.of(child)));
      }
      hasEntries |= child.name().equals("Ntry");
      if (reader != null && child.name().equals("Ntry")) {
        readEntry(reader, child);
        return false;
      }
      return true;
    }
  }

  private static String account(List<XmlElement> accounts) {
    return accounts.isEmpty()
        ? ""
        : SavedText.withoutGaps(
            accounts.getFirst().text("Id/IBAN", "Id/Othr/Id", "Id/BBAN", "Id/PrtryAcct/Id"));
  }

  private void readEntry(BankEntryParser reader, XmlElement entry) {
    String location = "entry " + ++entries;
    // Up to version 6 the status element is the code itself; from version 7 it contains a code
    // element.
    String status = entry.text("Sts/Cd", "Sts/Prtry", "Sts");
    try {
      switch (status) {
        case "BOOK" -> {
          for (ImportedBankLine each : reader.read(entry, location)) {
            movements.add(each);
            payments += each.line().kind() == BankLine.Kind.DEBIT ? 0 : 1;
          }
        }
        case "PDNG", "INFO", "FUTR" -> pending++;
        default ->
            throw new IllegalArgumentException(
                "its status \"%s\" is unknown; ask the bank for a camt.053".formatted(status));
      }
    } catch (IllegalArgumentException e) {
      problems.add(location + ": " + e.getMessage());
    }
    if (payments + problems.size() > CreditList.LINES_MAX) {
      throw new IllegalArgumentException("it has more than " + CreditList.LINES_MAX + " payments");
    }
  }

  /**
   * The closing booked balance (CLBD) is the opening one (OPBD, or PRCD for the previous day's
   * close) plus all booked entries; see ExternalBalanceType1Code of ISO 20022. The pages of a long
   * statement have interim ones (ITBD) between them. The entries give a balance that is missing,
   * and the opening one of an intraday report, which may list only the entries since the last.
   *
   * @param lines null if some entries are unreadable
   */
  private void readBalances(
      String id, String account, Format format, XmlElement report, @Nullable List<BankLine> lines) {
    List<XmlElement> booked =
        Stream.of("OPBD", "PRCD", "ITBD", "CLBD")
            .flatMap(code ->
                report.all("Bal").stream()
                    .filter(each -> each.text("Tp/CdOrPrtry/Cd", "Tp/Cd").equals(code)))
            .toList();
    boolean hasBoth = booked.size() > 1 && format == Format.STATEMENT;
    if (booked.isEmpty() || (!hasBoth && lines == null)) {
      return;
    }
    try {
      BigDecimal opening = signedAmount(booked.getFirst());
      BigDecimal closing = signedAmount(booked.getLast());
      LocalDate from = BankEntryParser.day(booked.getFirst().text("Dt/Dt", "Dt/DtTm"));
      LocalDate to = BankEntryParser.day(booked.getLast().text("Dt/Dt", "Dt/DtTm"));
      String currency = EntryAmounts.currency(booked.getLast());
      if (from == null || to == null) {
        return;
      }
      if (!hasBoth) {
        List<BankLine> own =
            Objects.requireNonNull(lines).stream()
                .filter(each -> each.currency().equals(currency))
                .toList();
        BigDecimal sum =
            own.stream().map(BankLine::signedAmount).reduce(BigDecimal.ZERO, BigDecimal::add);
        Stream<LocalDate> days =
            Stream.concat(Stream.of(to), own.stream().map(BankLine::day).filter(Objects::nonNull));
        if (booked.getLast().text("Tp/CdOrPrtry/Cd", "Tp/Cd").matches("OPBD|PRCD")) {
          closing = opening.add(sum);
          to = Collections.max(days.toList());
        } else {
          opening = closing.subtract(sum);
          from = Collections.min(days.toList());
        }
      }
      balances.add(
          new BankLineRepository.Balances(id, account, currency, from, opening, to, closing));
    } catch (IllegalArgumentException _) {
      // The entries count all the same, and the balance is reported as unknown.
    }
  }

  private static BigDecimal signedAmount(XmlElement balance) {
    BigDecimal amount = EntryAmounts.parse(balance.text("Amt"));
    return balance.text("CdtDbtInd").equals("DBIT") ? amount.negate() : amount;
  }
}
