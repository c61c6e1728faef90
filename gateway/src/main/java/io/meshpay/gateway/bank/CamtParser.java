package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.SafeXml;
import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.text.SavedText;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  private final Committee committee;
  private final List<ImportedBankLine> movements = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private int entries;
  private int pending;

  CamtParser(Committee committee) {
    this.committee = committee;
  }

  /** The booked transactions that concern a gateway, in the order of the files. */
  List<ImportedBankLine> movements() {
    return movements;
  }

  /** Returns the entries that could not be parsed, each with its position and the reason. */
  List<String> problems() {
    return problems;
  }

  /** The number of entries that are pending or only for information. */
  int pending() {
    return pending;
  }

  /**
   * Parses a file and adds its entries to those of earlier files.
   *
   * @param encoding null to use the encoding that the file declares
   * @throws IllegalArgumentException if the file is not a bank statement; the message says why
   */
  void read(byte[] file, @Nullable Charset encoding) {
    try {
      XMLStreamReader in = SafeXml.reader(file, encoding);
      boolean isCamt = false;
      String messageId = "";
      while (in.hasNext()) {
        if (SafeXml.next(in) == XMLStreamReader.START_ELEMENT) {
          String name = in.getLocalName();
          Format format = REPORTS.get(name);
          isCamt |= MESSAGES.stream().anyMatch(name::startsWith);
          if (name.equals("GrpHdr")) {
            messageId = XmlElement.read(in).text("MsgId");
          } else if (isCamt && format != null) {
            readReport(format, messageId, XmlElement.read(in));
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

  private void readReport(Format format, String messageId, XmlElement report) {
    // Banks reuse the ids of messages and reports, so the contents are part of the identity.
    StringBuilder contents = new StringBuilder(messageId);
    report.appendContents(contents);
    BankEntryParser reader =
        new BankEntryParser(
            committee,
            ShortHash.of(contents.toString(), HASH_DIGITS),
            format,
            SavedText.withoutGaps(
                report.text(
                    "Acct/Id/IBAN", "Acct/Id/Othr/Id", "Acct/Id/BBAN", "Acct/Id/PrtryAcct/Id")));
    for (XmlElement entry : report.all("Ntry")) {
      String location = "entry " + ++entries;
      // Up to version 6 the status element is the code itself; from version 7 it contains a code
      // element.
      String status = entry.text("Sts/Cd", "Sts/Prtry", "Sts");
      try {
        switch (status) {
          case "BOOK" -> movements.addAll(reader.read(entry, location));
          case "PDNG", "INFO", "FUTR" -> pending++;
          default ->
              throw new IllegalArgumentException(
                  "its status \"%s\" is unknown; ask the bank for a camt.053".formatted(status));
        }
      } catch (IllegalArgumentException e) {
        problems.add(location + ": " + e.getMessage());
      }
      if (movements.size() + problems.size() > CreditList.LINES_MAX) {
        throw new IllegalArgumentException(
            "it has more than " + CreditList.LINES_MAX + " payments");
      }
    }
  }
}
