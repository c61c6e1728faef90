package io.meshpay.system.event;

import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** The organiser's bank. It executes every payment order that it gets, even twice. */
public final class EventBank {
  static final String ORGANISER_IBAN = iban(1);
  private static final long OPENING_CENTS = 100_000_000;

  final Map<String, Long> paidByIban = new TreeMap<>();
  private final StringBuilder entries = new StringBuilder();
  private String lastId = "";
  private String lastIban = "";
  private String account = ORGANISER_IBAN;
  private long balanceCents = OPENING_CENTS;
  private long lastCents;

  /** Returns a German IBAN, with the check digits of ISO 13616. */
  static String iban(int account) {
    String bban = "37040044%010d".formatted(account);
    int check = 98 - new BigInteger(bban + "131400").mod(BigInteger.valueOf(97)).intValue();
    return "DE%02d%s".formatted(check, bban);
  }

  /** Executes a pain.001 document. */
  public void execute(String order) throws Exception {
    NodeList transfers =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(order)))
            .getElementsByTagName("CdtTrfTxInf");
    for (int i = 0; i < transfers.getLength(); i++) {
      Element each = (Element) transfers.item(i);
      String amount = text(each, "InstdAmt");
      long cents = new BigDecimal(amount).movePointRight(2).longValueExact();
      paidByIban.merge(text(each, "IBAN"), cents, Long::sum);
      lastId = text(each, "EndToEndId");
      lastIban = text(each, "IBAN");
      account = text((Element) each.getParentNode(), "IBAN");
      balanceCents -= cents;
      lastCents = cents;
      entries.append(
          """
          <Ntry><Amt Ccy="EUR">%s</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts>
          <BookgDt><Dt>2026-07-20</Dt></BookgDt>
          <NtryDtls><TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs></TxDtls></NtryDtls></Ntry>
          """
              .formatted(amount, text(each, "EndToEndId")));
    }
  }

  /** Books the return of the last transfer. */
  void returnLastTransfer() {
    paidByIban.merge(lastIban, -lastCents, Long::sum);
    balanceCents += lastCents;
    entries.append(
        """
        <Ntry><Amt Ccy="EUR">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts>
        <BookgDt><Dt>2026-07-20</Dt></BookgDt><NtryDtls><TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs>
        <RtrInf><Rsn><Cd>AC06</Cd></Rsn></RtrInf></TxDtls></NtryDtls></Ntry>
        """
            .formatted(BigDecimal.valueOf(lastCents, 2), lastId));
  }

  /** Books money that comes in without any reference. */
  void receive(long cents) {
    balanceCents += cents;
    entries.append("<Ntry>%s<Sts><Cd>BOOK</Cd></Sts></Ntry>".formatted(credit(cents)));
  }

  private static String credit(long cents) {
    return "<Amt Ccy=\"EUR\">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd>"
        .formatted(BigDecimal.valueOf(cents, 2));
  }

  private static String balance(String code, long cents) {
    return "<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp>%s<Dt><Dt>2026-07-20</Dt></Dt></Bal>"
        .formatted(code, credit(cents));
  }

  private static String text(Element parent, String name) {
    return parent.getElementsByTagName(name).item(0).getTextContent();
  }

  /** Returns a camt.053 statement of all payments. */
  public String statement() {
    return """
    <Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt>
    <GrpHdr><MsgId>1</MsgId></GrpHdr>
    <Stmt><Id>1</Id><Acct><Id><IBAN>%s</IBAN></Id></Acct>%s</Stmt></BkToCstmrStmt></Document>
    """
        .formatted(
            account, balance("OPBD", OPENING_CENTS) + balance("CLBD", balanceCents) + entries);
  }
}
