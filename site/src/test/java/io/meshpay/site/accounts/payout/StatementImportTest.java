package io.meshpay.site.accounts.payout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.contract.PayoutRequest.ImportStatement;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

final class StatementImportTest extends SiteFixture {
  private static final String STATEMENT =
      """
      <Document><BkToCstmrStmt><Stmt><Ntry><Amt Ccy="USD">5</Amt><CdtDbtInd>DBIT</CdtDbtInd>
      <Sts>BOOK</Sts></Ntry></Stmt></BkToCstmrStmt></Document>\
      """;

  /** Imports a file, and returns how many imports the action log has then. */
  private int loggedAfter(byte[] file) throws Exception {
    StatementImport importer = new StatementImport(custody());
    var request = new ImportStatement(Base64.getEncoder().encodeToString(file));
    var _ = importer.book(ORGANISER, importer.parse(request));
    return custody().actions().table().all("", ActionKind.IMPORT_STATEMENT).size();
  }

  @Test
  void logsAnImportWithNewLinesAndTheFirstAfterARestore() throws Exception {
    byte[] file = STATEMENT.getBytes(StandardCharsets.UTF_8);
    assertEquals(1, loggedAfter(file));
    assertEquals(1, loggedAfter(file));
    custody().actions().suspectRollback();
    assertEquals(2, loggedAfter(file));
    assertEquals(2, loggedAfter(file));
  }

  @Test
  void anArchiveMayContainMoreThanTheLargestUpload() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      out.putNextEntry(new ZipEntry("statement.xml"));
      out.write(
          (STATEMENT + " ".repeat(ImportStatement.BYTES_MAX)).getBytes(StandardCharsets.UTF_8));
    }
    assertEquals(1, loggedAfter(bytes.toByteArray()));
  }
}
