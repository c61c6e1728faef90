package io.meshpay.site.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.meshpay.client.request.QrCode;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.print.CardSheet;
import io.meshpay.site.setup.build.CardIssuer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs cards for variable-data printing: a CSV file, a QR image for each row, and instructions.
 */
final class CardExport {
  private CardExport() {}

  static byte[] zip(CardIssuer issuer, List<CardCode> cards) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.putNextEntry(new ZipEntry("README.txt"));
      zip.write(instructions(issuer.event(), cards.size()).getBytes(UTF_8));
      zip.putNextEntry(new ZipEntry("cards.csv"));
      zip.write(row("number", "link", "stub_code", "qr_image"));
      for (CardCode card : cards) {
        // The spaces keep a spreadsheet from reading a number, and dropping its leading zeros.
        zip.write(
            row(
                CardSheet.grouped(card.serial()),
                card.link(issuer.url()),
                CardSheet.grouped(card.stubCode()),
                imageOf(card)));
      }
      for (CardCode card : cards) {
        zip.putNextEntry(new ZipEntry(imageOf(card)));
        QrCode.of(card.link(issuer.url())).writePng(zip);
      }
    }
    return bytes.toByteArray();
  }

  private static String instructions(String event, int count) {
    return """
    %s: %s payment cards or wristbands

    THESE FILES ARE MONEY. Anyone who has a copy can take what is later put on the cards.
    Show them to nobody, and use no online QR generator. Produce each row exactly once.
    After delivery, destroy all misprints, and delete every copy of the files.

    The columns of cards.csv, all of which are text:

    number     Print it on the card and on its stub.
    link       The content of the card's QR code, or of an NFC tag's NDEF URI record.
               Do not print it as text.
    stub_code  Print it ONLY on the stub: a part to tear off, or a slip that comes with the
               wristband. Holders need both parts for a refund from home.
    qr_image   The QR code as a picture. Print it black on white, flat, with its white border,
               and 30 mm wide if there is room.

    Send the organiser one sample to try at a till before you produce the rest.
    """
        .formatted(event, count);
  }

  private static String imageOf(CardCode card) {
    return "qr/" + card.serial() + ".png";
  }

  /** No cell can contain a character that RFC 4180 quotes. */
  private static byte[] row(String... cells) {
    return (String.join(",", cells) + "\r\n").getBytes(UTF_8);
  }
}
