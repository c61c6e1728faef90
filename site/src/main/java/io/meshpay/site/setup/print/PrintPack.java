package io.meshpay.site.setup.print;

import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.Html;
import io.meshpay.site.print.Poster;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.stall.Sticker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Everything that an organiser prints, as self-contained HTML files for A4 or Letter paper.
 *
 * @param addresses returns the address of the stall with an id
 */
public record PrintPack(
    SiteFile site, String url, UnaryOperator<String> addresses, List<LoginCard> cards) {

  /** Returns the text of each file by its name. */
  public Map<String, String> files() {
    String event = site.event().name();
    Map<String, String> files = new LinkedHashMap<>();
    files.put(
        "poster.html",
        new Poster(
                event,
                url,
                site.web().wifiName(),
                null,
                site.web().tls() == null,
                site.refunds(),
                site.event().logo())
            .html());
    files.put(
        "stickers.html",
        Sticker.sheet(
            event,
            url,
            site.stalls().stream()
                .map(stall -> new Sticker(stall.name(), addresses.apply(stall.id())))
                .toList()));
    files.put("logins.html", logins());
    files.put("stall-guide.html", guide("Stall keepers", Guides.STALL));
    files.put("cashier-guide.html", guide("Cashiers", Guides.CASHIER));
    return files;
  }

  private String logins() {
    return page(
        "Logins",
        LoginCard.STYLE,
        """
        <h1>%s</h1>
        <p><b>Secret.</b> Cut the cards apart, and give each only to its holder. Wi-Fi: <b>%s</b><br>
        <span lang="de"><b>Geheim.</b> Karten ausschneiden und nur der jeweiligen Person geben. WLAN: <b>%<s</b></span></p>
        <main>
        %s</main>
        """
            .formatted(
                Html.escape(site.event().name()),
                Html.escape(site.web().wifiName()),
                cards.stream().map(card -> card.html(url)).collect(Collectors.joining())));
  }

  private String guide(String title, String template) {
    Token token = site.event().token();
    // A whole amount reads the same in both languages.
    String cap = token.format(site.event().balanceCapUnits()).replaceFirst("\\.0+$", "");
    return page(
        title,
        Guides.STYLE,
        template.formatted(
            Html.escape(site.event().name()),
            Html.escape(site.web().wifiName()),
            cap + " " + token.symbol()));
  }

  private static String page(String title, String style, String body) {
    return """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <title>%s</title>
    <style>
    @page { margin: 12mm }
    body { font: 11pt/1.3 system-ui, sans-serif; color: #000; background: #fff; max-width: 186mm; margin: auto; overflow-wrap: anywhere }
    %s</style>
    %s</html>
    """
        .formatted(title, style, body);
  }
}
