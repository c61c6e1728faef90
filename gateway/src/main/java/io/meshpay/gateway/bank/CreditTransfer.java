package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.protocol.committee.Token;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.jspecify.annotations.Nullable;

/**
 * A payment order that instructs a bank to pay out withdrawals: CustomerCreditTransferInitiation,
 * pain.001.001.09 (ISO 20022 message definition report, Payments Initiation).
 *
 * <p>It contains only what the SEPA guidelines allow (EPC132-08, SCT Customer-to-PSP), so its text
 * uses only characters that all banks accept. The XML is written directly because the pw-iso20022
 * library is 54 MB.
 *
 * @param id the order's message id, at most 31 characters
 */
public record CreditTransfer(String id, Debtor debtor, LocalDateTime time, List<Payment> payments) {
  private static final String NAMESPACE = "urn:iso:std:iso:20022:tech:xsd:pain.001.001.09";

  private static final String EURO = "EUR";
  private static final DateTimeFormatter SECOND = DateTimeFormatter.ofPattern("yyMMddHHmmss");

  /** The ISO 20022 placeholder for a mandatory value that is unknown. */
  private static final String UNKNOWN = "NOTPROVIDED";

  /**
   * The account that the payments are debited from.
   *
   * @param event what the transfers are for; empty if it is unknown
   */
  public record Debtor(String name, String iban, DebtorDetails details, String event) {
    /**
     * Transliterates the name.
     *
     * @throws IllegalArgumentException if no bank would accept it
     */
    public Debtor {
      name = SepaText.name(name);
      if (name.isEmpty()) {
        throw new IllegalArgumentException("the name has no letters or digits");
      }
      try {
        event = SepaText.name(event);
      } catch (IllegalArgumentException _) {
        event = ""; // The recipients still see the debtor's name.
      }
    }

    /** Creates a debtor without an address. Within SEPA, the BIC may be null. */
    public Debtor(String name, String iban, @Nullable String bic) {
      this(name, iban, new DebtorDetails(Objects.requireNonNullElse(bic, ""), "", "", "", ""), "");
    }

    /** Returns whether its bank follows the Swiss Payment Standards. */
    public boolean isSwiss() {
      return isSwiss(iban);
    }

    private static boolean isSwiss(String iban) {
      return iban.startsWith("CH") || iban.startsWith("LI");
    }

    /** Returns whether the bank of this account may want addresses for transfers in a currency. */
    public static boolean needsAddresses(String iban, String currency) {
      return !iban.isEmpty() && (isSwiss(iban) || !currency.equals(EURO));
    }
  }

  /**
   * A withdrawal that a bank can pay.
   *
   * @param number that of the attempt, for the EndToEndId
   */
  public record Payment(
      BookedWithdrawal withdrawal,
      BankRecipient to,
      BigDecimal amount,
      String currency,
      long number) {
    private static final BigDecimal AMOUNT_MAX = new BigDecimal("999999999.99");

    /** Why a withdrawal must be paid manually; null if an order can contain it. */
    public static @Nullable String obstacle(BookedWithdrawal withdrawal, @Nullable Token token) {
      try {
        var _ = of(withdrawal, token);
        return null;
      } catch (IllegalArgumentException manual) {
        return manual.getMessage();
      }
    }

    /**
     * Creates the bank payment for a withdrawal that has no {@link #obstacle}.
     *
     * @param token null if the committee does not have the withdrawal's token
     */
    static Payment of(BookedWithdrawal withdrawal, @Nullable Token token) {
      BankRecipient to =
          BankRecipient.payable(
              withdrawal.withdrawal().recipient(), withdrawal.withdrawal().token());
      Currency currency = token == null ? null : currency(token.symbol());
      if (token == null || currency == null) {
        throw new IllegalArgumentException("the token is not an ISO 4217 currency");
      }

      BigDecimal amount =
          BigDecimal.valueOf(withdrawal.withdrawal().amount(), token.decimals())
              .stripTrailingZeros();
      int decimals = currency.getDefaultFractionDigits();
      if (amount.scale() > decimals) {
        throw new IllegalArgumentException("the amount has more decimals than the currency");
      }
      if (amount.compareTo(AMOUNT_MAX) > 0) {
        throw new IllegalArgumentException("the amount is above " + AMOUNT_MAX);
      }

      return new Payment(
          withdrawal, to, amount.setScale(decimals), token.symbol(), withdrawal.id());
    }

    Payment withNumber(long other) {
      return new Payment(withdrawal, to, amount, currency, other);
    }

    private static @Nullable Currency currency(String symbol) {
      return Currency.getAvailableCurrencies().stream()
          .filter(each -> each.getCurrencyCode().equals(symbol))
          .filter(each -> each.getDefaultFractionDigits() >= 0)
          .findFirst()
          .orElse(null);
    }
  }

  /** Returns the message id for an order of at least one payment. */
  public static String newId(LocalDateTime time, List<Payment> payments) {
    return "MP-" + SECOND.format(time) + "-" + payments.getFirst().withdrawal().id();
  }

  /** Serializes the order as a pain.001 XML file. */
  public byte[] write() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      XMLStreamWriter out =
          XMLOutputFactory.newDefaultFactory()
              .createXMLStreamWriter(bytes, StandardCharsets.UTF_8.name());
      out.writeStartDocument(StandardCharsets.UTF_8.name(), "1.0");
      out.writeStartElement("Document");
      out.writeDefaultNamespace(NAMESPACE);
      out.writeStartElement("CstmrCdtTrfInitn");
      writeHeader(out);
      for (var each : byCurrency().entrySet()) {
        writeGroup(out, each.getKey(), each.getValue());
      }
      out.writeEndDocument();
      out.close();
    } catch (XMLStreamException e) {
      throw new IllegalStateException("cannot write the payment order to an in-memory buffer", e);
    }
    return bytes.toByteArray();
  }

  private Map<String, List<Payment>> byCurrency() {
    return payments.stream()
        .collect(Collectors.groupingBy(Payment::currency, TreeMap::new, Collectors.toList()));
  }

  private void writeHeader(XMLStreamWriter out) throws XMLStreamException {
    out.writeStartElement("GrpHdr");
    write(out, "MsgId", id);
    write(
        out,
        "CreDtTm",
        DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time.truncatedTo(ChronoUnit.SECONDS)));
    writeSums(out, payments);
    write(out, "InitgPty/Nm", debtor.name());
    out.writeEndElement();
  }

  private static void writeSums(XMLStreamWriter out, List<Payment> payments)
      throws XMLStreamException {
    write(out, "NbOfTxs", Integer.toString(payments.size()));
    write(out, "CtrlSum", sum(payments));
  }

  private static String sum(List<Payment> payments) {
    return payments.stream()
        .map(Payment::amount)
        .reduce(BigDecimal.ZERO, BigDecimal::add)
        .toPlainString();
  }

  /**
   * Returns the control sum, which banks display for verification: the total of all amounts,
   * regardless of currency.
   */
  public String sum() {
    return sum(payments);
  }

  private void writeGroup(XMLStreamWriter out, String currency, List<Payment> group)
      throws XMLStreamException {
    boolean isSepa = currency.equals(EURO) && BankRecipient.isInSepa(debtor.iban());
    out.writeStartElement("PmtInf");
    write(out, "PmtInfId", id + "-" + currency);
    write(out, "PmtMtd", "TRF");
    // Without batch booking, each payment appears in the bank statement with its own EndToEndId.
    write(out, "BtchBookg", "false");
    writeSums(out, group);
    if (isSepa) {
      write(out, "PmtTpInf/SvcLvl/Cd", "SEPA");
    }
    write(out, "ReqdExctnDt/Dt", time.toLocalDate().toString());
    writeDebtor(out);
    write(out, "DbtrAcct/Id/IBAN", debtor.iban());
    writeDebtorAgent(out);
    if (isSepa) {
      write(out, "ChrgBr", "SLEV");
    }
    for (Payment each : group) {
      writePayment(out, each);
    }
    out.writeEndElement();
  }

  private void writeDebtor(XMLStreamWriter out) throws XMLStreamException {
    DebtorDetails details = debtor.details();
    out.writeStartElement("Dbtr");
    write(out, "Nm", debtor.name());
    if (!details.town().isEmpty()) {
      out.writeStartElement("PstlAdr");
      if (!details.street().isEmpty()) {
        write(out, "StrtNm", details.street());
      }
      if (!details.postcode().isEmpty()) {
        write(out, "PstCd", details.postcode());
      }
      write(out, "TwnNm", details.town());
      write(out, "Ctry", details.country());
      out.writeEndElement();
    }
    out.writeEndElement();
  }

  /**
   * SIX's schema pain.001.001.09.ch.03 has no placeholder for the debtor's bank. It accepts the
   * bank clearing number, which is the five digits after a Swiss IBAN's check digits.
   */
  private void writeDebtorAgent(XMLStreamWriter out) throws XMLStreamException {
    out.writeStartElement("DbtrAgt");
    out.writeStartElement("FinInstnId");
    if (!debtor.details().bic().isEmpty()) {
      write(out, "BICFI", debtor.details().bic());
    } else if (debtor.isSwiss()) {
      out.writeStartElement("ClrSysMmbId");
      write(out, "ClrSysId/Cd", "CHBCC");
      write(out, "MmbId", debtor.iban().substring(4, 9));
      out.writeEndElement();
    } else {
      write(out, "Othr/Id", UNKNOWN);
    }
    out.writeEndElement();
    out.writeEndElement();
  }

  private void writePayment(XMLStreamWriter out, Payment payment) throws XMLStreamException {
    String name = payment.to().name();
    out.writeStartElement("CdtTrfTxInf");
    write(
        out,
        "PmtId/EndToEndId",
        PayoutEndToEndId.of(payment.withdrawal().withdrawal(), payment.number()));
    out.writeStartElement("Amt");
    out.writeStartElement("InstdAmt");
    out.writeAttribute("Ccy", payment.currency());
    out.writeCharacters(payment.amount().toPlainString());
    out.writeEndElement();
    out.writeEndElement();
    out.writeStartElement("Cdtr");
    write(out, "Nm", name.isEmpty() ? UNKNOWN : name);
    if (!payment.to().town().isEmpty()) {
      out.writeStartElement("PstlAdr");
      write(out, "TwnNm", payment.to().townName());
      write(out, "Ctry", payment.to().country());
      out.writeEndElement();
    }
    out.writeEndElement();
    write(out, "CdtrAcct/Id/IBAN", payment.to().iban());
    String event = debtor.event().isEmpty() ? "" : debtor.event() + ", ";
    write(out, "RmtInf/Ustrd", event + "MeshPay withdrawal " + payment.withdrawal().id());
    out.writeEndElement();
  }

  /**
   * Writes the nested elements of a slash-separated path, with the text in the innermost element.
   */
  private static void write(XMLStreamWriter out, String path, String text)
      throws XMLStreamException {
    String[] names = path.split("/");
    for (String name : names) {
      out.writeStartElement(name);
    }
    out.writeCharacters(text);
    for (int i = 0; i < names.length; i++) {
      out.writeEndElement();
    }
  }
}
