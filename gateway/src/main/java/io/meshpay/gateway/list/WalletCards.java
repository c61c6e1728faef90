package io.meshpay.gateway.list;

import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.text.Html;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;

/** Renders a printable HTML page of wallet cards, each with a name, an address and its QR code. */
public final class WalletCards {
  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html>
      <head>
      <meta charset="utf-8">
      <title>Wallets</title>
      <style>
      body { font: 10pt sans-serif; margin: 0; }
      div { display: inline-block; box-sizing: border-box; width: 85mm; height: 54mm; padding: 4mm;
        border: 1px dotted #999; vertical-align: top; overflow: hidden; break-inside: avoid; }
      svg { float: right; width: 36mm; height: 36mm; }
      p { margin: 0 0 2mm; font-size: 13pt; }
      code { font-size: 7pt; overflow-wrap: anywhere; }
      </style>
      </head>
      <body>\
      """;

  private WalletCards() {}

  /**
   * The contents of a card.
   *
   * @param name may be empty
   */
  public record Card(String name, String address) {}

  /** Writes the page. */
  public static void write(List<Card> cards, Writer to) throws IOException {
    PrintWriter out = new PrintWriter(to);
    out.println(HEAD);
    for (Card card : cards) {
      out.println("<div>" + QrCode.of(card.address()).svg());
      out.println("<p>" + Html.escape(card.name()) + "</p>");
      out.println("<code>" + Html.escape(card.address()) + "</code></div>");
    }
    out.println("</body>\n</html>");
    if (out.checkError()) {
      throw new IOException("cannot write the wallet cards");
    }
  }
}
