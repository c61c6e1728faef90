package io.meshpay.site.stall;

import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.text.Html;
import java.util.List;
import java.util.stream.Collectors;

/** A stall's name with the code that pays it, for printing. */
public record Sticker(String name, String address) {
  /** Returns an HTML document with one sticker on each page. */
  public static String sheet(String site, String origin, List<Sticker> stickers) {
    return """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <title>%s</title>
    <style>
    body { font: 14pt system-ui, sans-serif; color: #000; background: #fff; text-align: center; }
    section { width: 105mm; margin: 10mm auto; padding: 8mm; border: 1px dashed #777; border-radius: 6mm; }
    section + section { break-before: page; }
    h1 { font-size: 28pt; margin: 2mm 0; overflow-wrap: anywhere; }
    p { margin: 2mm 0; }
    svg { shape-rendering: crispEdges; }
    small { font-size: 10pt; }
    code { font-size: 7pt; }
    </style>
    <main>
    %s</main>
    </html>
    """
        .formatted(
            Html.escape(site),
            stickers.stream().map(each -> each.html(site, origin)).collect(Collectors.joining()));
  }

  String link(String origin) {
    return origin + "/#meshpay:" + address;
  }

  private String html(String site, String origin) {
    return """
    <section>
    <p>%s</p>
    <h1>%s</h1>
    %s
    <p><b>Scan to pay · <span lang="de">Scannen und bezahlen</span></b></p>
    <p><small>Pay only if your phone shows this name as verified.<br>
    <span lang="de">Zahlen Sie nur, wenn Ihr Handy diesen Namen als geprüft anzeigt.</span></small></p>
    <code>%s</code>
    </section>
    """
        .formatted(Html.escape(site), Html.escape(name), QrCode.of(link(origin)).svg(), address);
  }
}
