package io.meshpay.gateway.bank;

import java.util.List;

/** Builds camt bank statement files for tests. All dates are in August 2026. */
public final class CamtFixtures {
  public static final String ACCOUNT = "DE89370400440532013000";
  public static final String RETURN = "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>";

  private CamtFixtures() {}

  /** A camt.052, camt.053 or camt.054. All files have the same ids, as they do at some banks. */
  public static String file(int type, String... entries) {
    List<String> names =
        switch (type) {
          case 52 -> List.of("BkToCstmrAcctRpt", "Rpt");
          case 53 -> List.of("BkToCstmrStmt", "Stmt");
          default -> List.of("BkToCstmrDbtCdtNtfctn", "Ntfctn");
        };
    return """
    <Document><%1$s><GrpHdr><MsgId>1</MsgId></GrpHdr>
    <%2$s><Id>1</Id><Acct><Id><IBAN>%3$s</IBAN></Id></Acct>%4$s</%2$s></%1$s></Document>\
    """
        .formatted(names.get(0), names.get(1), ACCOUNT, String.join("", entries));
  }

  public static String credit(int day, int amount, String reference, String... transactions) {
    return """
    <Ntry><Amt Ccy="USD">%d.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts>
    <BookgDt><Dt>2026-08-%02d</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef>
    <NtryDtls>%s</NtryDtls></Ntry>\
    """
        .formatted(amount, day, reference, String.join("", transactions));
  }

  public static String debit(int day, int amount, String reference, String... transactions) {
    return credit(day, amount, reference, transactions).replace("CRDT", "DBIT");
  }

  public static String reversed(String entry) {
    return entry.replace("<Sts>", "<RvslInd>true</RvslInd><Sts>");
  }

  public static String transaction(String text, String... more) {
    return "<TxDtls>%s<RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls>"
        .formatted(String.join("", more), text);
  }

  public static String amount(int amount) {
    return "<Amt Ccy=\"USD\">" + amount + "</Amt>";
  }

  public static String endToEndId(String id) {
    return "<Refs><EndToEndId>" + id + "</EndToEndId></Refs>";
  }

  public static String bankReference(String reference) {
    return "<Refs><AcctSvcrRef>" + reference + "</AcctSvcrRef></Refs>";
  }
}
