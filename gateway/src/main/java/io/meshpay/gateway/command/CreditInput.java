package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.TokenOption;
import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.FileKind;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.document.StatementFiles;
import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.document.ZipExtractor;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.gateway.list.MissingHeaderException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parsed input of {@code gateway credit}: either a list of credits or a bank statement.
 *
 * @param credits the credits of a list; a statement's credits are known only after reconciliation
 *     with the ledger
 * @param token the list's token; for a statement, the token used to display the total if nothing is
 *     credited
 * @param statement the bank statement; null for a list
 */
record CreditInput(CreditList credits, Token token, @Nullable BankStatement statement) {
  /** Creates the input for a list of credits. */
  static CreditInput list(CreditList credits, Token token) {
    return new CreditInput(credits, token, null);
  }

  boolean isStatement() {
    return statement != null;
  }

  /** Reads files with the options of one command. */
  record Parser(
      SheetChoice sheet, EncodingChoice encoding, Committee committee, TokenOption token) {
    /**
     * Detects the type of a file and parses it.
     *
     * @throws IllegalArgumentException if the file type is unsupported; the message says what to do
     */
    CreditInput read(byte[] file) throws CommandFailure, IOException {
      try {
        return switch (FileKind.of(file)) {
          case ARCHIVE -> unpacked(ZipExtractor.unpack(file));
          case XML -> statement(List.of(file));
          case TEXT -> csv(file);
          case OLD_EXCEL ->
              throw new IllegalArgumentException(
                  "it is in a legacy Excel format or is password-protected; save it as an"
                      + " Excel workbook (.xlsx) without a password");
          case PDF -> throw new IllegalArgumentException("it is a PDF; " + StatementFiles.REMEDY);
        };
      } catch (MissingHeaderException e) {
        throw new IllegalArgumentException(
            e.getMessage() + ". If it is a bank's file, " + StatementFiles.REMEDY, e);
      }
    }

    private CreditInput csv(byte[] file) throws CommandFailure, IOException {
      sheet.requireNone();
      Token named = token.of(committee);
      CreditList credits;
      try {
        credits = CreditList.read(encoding.decode(file), named);
      } catch (IllegalArgumentException e) {
        StatementFiles.requireNoBankText(file);
        throw e;
      }
      if (credits.lines().isEmpty()) {
        StatementFiles.requireNoBankText(file);
      }
      return list(credits, named);
    }

    private CreditInput unpacked(Map<String, byte[]> files) throws CommandFailure, IOException {
      if (XlsxWorkbook.isWorkbook(files)) {
        Token named = token.of(committee);
        return list(CreditList.read(new XlsxWorkbook(files, sheet), named), named);
      }
      if (XlsxWorkbook.isOfficeFile(files)) {
        throw new IllegalArgumentException(
            "it is in an unsupported office format; save it as an Excel workbook (.xlsx)"
                + " or as CSV");
      }
      return statement(StatementFiles.in(files));
    }

    private CreditInput statement(Collection<byte[]> files) {
      sheet.requireNone();
      return new CreditInput(
          new CreditList(List.of(), List.of()),
          committee.tokens().getFirst(),
          BankStatement.read(files, encoding, committee));
    }
  }
}
