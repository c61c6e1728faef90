package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * A model of the gateway's bank account, for property tests. It shares no code with the gateway.
 * The bank restarts its references every day and writes them differently in each format.
 */
final class ModelBank {
  static final String ACCOUNT = "DE89370400440532013000";

  enum Kind {
    TOP_UP,
    REVERSAL,
    PAYOUT,
    RETURN
  }

  /**
   * A booking. A reversal or return has the text, amount and EndToEndId of its original.
   *
   * @param number its position within the day
   * @param text the address of a top-up, or the recipient of a payout
   */
  record Entry(Kind kind, LocalDate day, int number, long cents, String text, String endToEndId) {}

  /** A camt file and the entries in it. */
  record Report(int type, String xml, List<Entry> entries) {
    @Override
    public String toString() {
      return "camt.0" + type + " " + entries.stream().map(e -> e.day() + "/" + e.number()).toList();
    }
  }

  private record Transfer(String recipient, long cents, String endToEndId) {}

  private enum ReferenceStyle {
    ON_ENTRY,
    OWN_TO_FORMAT,
    ON_TRANSACTION,
    NONE
  }

  private final RandomGenerator random;
  private final List<ReferenceStyle> styles;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Transfer> queued = new ArrayList<>();
  private final List<Transfer> paid = new ArrayList<>();
  private final Set<String> orders = new HashSet<>();
  private LocalDate today = LocalDate.of(2025, 1, 1);
  private int entriesToday;
  private int reports;

  ModelBank(RandomGenerator random) {
    this.random = random;
    ReferenceStyle[] all = ReferenceStyle.values();
    styles = random.ints(3, 0, all.length).mapToObj(each -> all[each]).toList();
  }

  static String decimal(long cents) {
    return BigDecimal.valueOf(cents, 2).toPlainString();
  }

  static long cents(String decimal) {
    return new BigDecimal(decimal).movePointRight(2).longValueExact();
  }

  private Entry book(Kind kind, long cents, String text, String endToEndId) {
    entries.add(new Entry(kind, today, ++entriesToday, cents, text, endToEndId));
    return entries.getLast();
  }

  /** Half of the payments have no EndToEndId, so that some are identical. */
  void receive(String address, long cents) {
    book(Kind.TOP_UP, cents, address, random.nextBoolean() ? "E" + entries.size() : "");
  }

  /** Takes back one of the payments that have an EndToEndId, if there is one. */
  void reverse() {
    List<Entry> candidates =
        entries.stream()
            .filter(each -> each.kind() == Kind.TOP_UP && !each.endToEndId().isEmpty())
            .filter(each -> !isReversed(each, entries))
            .toList();
    if (!candidates.isEmpty()) {
      Entry original = candidates.get(random.nextInt(candidates.size()));
      book(Kind.REVERSAL, original.cents(), original.text(), original.endToEndId());
    }
  }

  static boolean isReversed(Entry topUp, Collection<Entry> among) {
    return among.stream()
        .anyMatch(
            each -> each.kind() == Kind.REVERSAL && each.endToEndId().equals(topUp.endToEndId()));
  }

  /** Returns the amount received for an address, minus reversals. */
  long receivedCents(String address) {
    return entries.stream()
        .filter(each -> each.text().equals(address))
        .mapToLong(each -> each.kind() == Kind.TOP_UP ? each.cents() : -each.cents())
        .sum();
  }

  /** Accepts a pain.001 order, and fails if that would pay a recipient twice. */
  void accept(Path order) throws Exception {
    Element document =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(order.toFile())
            .getDocumentElement();
    orders.add(text(document, "MsgId"));
    NodeList transfers = document.getElementsByTagName("CdtTrfTxInf");
    for (int i = 0; i < transfers.getLength(); i++) {
      Element each = (Element) transfers.item(i);
      String recipient = text(each, "Nm");
      assertFalse(hasPaidOrWillPay(recipient), "the bank is told to pay twice: " + recipient);
      queued.add(new Transfer(recipient, cents(text(each, "InstdAmt")), text(each, "EndToEndId")));
    }
  }

  private static String text(Element parent, String name) {
    return parent.getElementsByTagName(name).item(0).getTextContent();
  }

  boolean hasAccepted(String order) {
    return orders.contains(order);
  }

  boolean hasPaidOrWillPay(String recipient) {
    return queued.stream().anyMatch(each -> each.recipient().equals(recipient))
        || paid.stream().anyMatch(each -> each.recipient().equals(recipient));
  }

  void executeOrders() {
    queued.forEach(each -> book(Kind.PAYOUT, each.cents(), each.recipient(), each.endToEndId()));
    paid.addAll(queued);
    queued.clear();
  }

  /**
   * A payout that is returned again gets a later booking day; see "Limits of bank files" in
   * docs/reference/bank-files.md.
   */
  void returnPayout() {
    if (!paid.isEmpty()) {
      Transfer back = paid.remove(random.nextInt(paid.size()));
      if (entries.stream()
          .filter(each -> each.kind() == Kind.RETURN && each.day().equals(today))
          .anyMatch(each -> each.text().equals(back.recipient()))) {
        closeDay();
      }
      book(Kind.RETURN, back.cents(), back.recipient(), back.endToEndId());
    }
  }

  void assertPaidOnce(String recipient, long cents) {
    assertEquals(
        List.of(cents),
        paid.stream()
            .filter(each -> each.recipient().equals(recipient))
            .map(Transfer::cents)
            .toList(),
        "payouts to " + recipient);
  }

  void closeDay() {
    today = today.plusDays(1);
    entriesToday = 0;
  }

  /** Closes the day and returns a camt.053 of the whole history. */
  Report fullStatement() {
    closeDay();
    return report(53, entries);
  }

  /**
   * A notification, an intraday report or a statement of several days, mostly of recent entries.
   */
  Report randomReport() {
    int last = entries.size() - 1 - random.nextInt(Math.min(entries.size(), random.nextInt(1, 12)));
    LocalDate day = entries.get(last).day();
    int type = random.nextInt(52, day.equals(today) ? 54 : 55);
    if (type == 52) {
      return report(
          52, entries.subList(0, last + 1).stream().filter(e -> e.day().equals(day)).toList());
    }
    if (type == 53) {
      return report(54, entries.subList(Math.max(0, last - random.nextInt(2)), last + 1));
    }
    LocalDate first = day.minusDays(random.nextInt(3));
    return report(
        53,
        entries.stream().filter(e -> !e.day().isBefore(first) && !e.day().isAfter(day)).toList());
  }

  private Report report(int type, List<Entry> shown) {
    List<String> names =
        switch (type) {
          case 52 -> List.of("BkToCstmrAcctRpt", "Rpt");
          case 53 -> List.of("BkToCstmrStmt", "Stmt");
          default -> List.of("BkToCstmrDbtCdtNtfctn", "Ntfctn");
        };
    String xml =
        """
        <Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.0%1$d.001.08"><%2$s>
        <GrpHdr><MsgId>M%4$d</MsgId></GrpHdr>
        <%3$s><Id>R%4$d</Id><Acct><Id><IBAN>%5$s</IBAN></Id></Acct>
        %6$s</%3$s></%2$s></Document>
        """
            .formatted(
                type,
                names.get(0),
                names.get(1),
                ++reports,
                ACCOUNT,
                shown.stream().map(each -> xml(type, each)).collect(Collectors.joining()));
    return new Report(type, xml, List.copyOf(shown));
  }

  private String xml(int type, Entry entry) {
    ReferenceStyle style = styles.get(type - 52);
    String reference = (style == ReferenceStyle.OWN_TO_FORMAT ? type + "-" : "N") + entry.number();
    String element = "<AcctSvcrRef>" + reference + "</AcctSvcrRef>";
    Kind kind = entry.kind();
    return """
    <Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>%s</CdtDbtInd>%s<Sts><Cd>BOOK</Cd></Sts>
    <BookgDt><Dt>%s</Dt></BookgDt>%s<NtryDtls><TxDtls><Refs>%s<EndToEndId>%s</EndToEndId></Refs>
    <RmtInf><Ustrd>%s</Ustrd></RmtInf>%s</TxDtls></NtryDtls></Ntry>
    """
        .formatted(
            decimal(entry.cents()),
            kind == Kind.TOP_UP || kind == Kind.RETURN ? "CRDT" : "DBIT",
            kind == Kind.REVERSAL ? "<RvslInd>true</RvslInd>" : "",
            entry.day(),
            style == ReferenceStyle.ON_ENTRY || style == ReferenceStyle.OWN_TO_FORMAT
                ? element
                : "",
            style == ReferenceStyle.ON_TRANSACTION ? element : "",
            entry.endToEndId().isEmpty() ? "NOTPROVIDED" : entry.endToEndId(),
            entry.text(),
            kind == Kind.RETURN ? "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>" : "");
  }

  @Override
  public String toString() {
    return styles + entries.stream().map(each -> "\n" + each).collect(Collectors.joining());
  }
}
