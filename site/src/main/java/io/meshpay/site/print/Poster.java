package io.meshpay.site.print;

import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.text.Html;
import io.meshpay.site.contract.TillRequest;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A one-page poster in English and German, with one QR code for the Wi-Fi and one for the wallet.
 * Visitors scan both with the camera app, because a captive portal's window cannot keep a key.
 *
 * @param site the site's name
 * @param password null for an open network
 */
public record Poster(
    String site,
    String url,
    String ssid,
    @Nullable String password,
    boolean isDemo,
    TillRequest.RefundTerms refunds,
    @Nullable Logo logo) {
  private static final String STYLE =
      """
      @page { margin: 12mm }
      body { font: 12pt/1.3 system-ui, sans-serif; color: #000; background: #fff; max-width: 186mm; margin: auto; overflow-wrap: anywhere }
      header, section { text-align: center }
      h1 { display: flex; justify-content: center; align-items: center; gap: 5mm; font-size: 30pt; line-height: 1.1; margin: 0 0 3mm }
      h2 { font-size: 18pt; margin: 0 }
      header p { font-size: 20pt; margin: 0 }
      main, footer { display: grid; grid-template-columns: 1fr 1fr; gap: 6mm; margin-top: 4mm }
      section p { font-size: 14pt; margin: 0 }
      svg { width: 56mm; shape-rendering: crispEdges }
      .logo { flex: none; width: 45mm; height: 22mm }
      code { font-size: 15pt; font-weight: bold; white-space: pre-wrap }
      footer { border-top: 1mm solid; padding-top: 4mm }
      footer { row-gap: 2mm; font-size: 10pt }
      footer p { margin: 0 }
      address { grid-column: 1 / -1; font-style: normal; text-align: center }
      ul { margin: 0; padding-left: 5mm }
      li { margin-bottom: 2mm }
      .demo { border: 1mm solid; font-weight: bold; margin-top: 3mm }
      """;

  private static final String ADVICE =
      """
      <ul>
      <li>This Wi-Fi has no internet. If your phone asks, choose to <b>stay connected</b>. On Android, choose <b>“Don’t ask again”</b> or <b>“Always connect”</b>, or it will not reconnect.</li>
      <li><b>The page does not open?</b> Turn on flight mode, then turn Wi-Fi back on. Turn off VPN and private DNS.</li>
      <li>Scan with the camera app and use your <b>usual browser</b>. A private tab forgets your wallet.</li>
      <li><b>Save your recovery card</b> when you top up. Without it, money on a lost phone is gone.</li>
      </ul>
      <ul lang="de">
      <li>Dieses WLAN hat kein Internet. Wenn Ihr Handy fragt: <b>Verbindung beibehalten</b>. Bei Android <b>„Nicht mehr fragen“</b> oder <b>„Immer verbinden“</b> wählen, sonst verbindet es sich nicht wieder.</li>
      <li><b>Die Seite lädt nicht?</b> Flugmodus einschalten, dann WLAN wieder an. VPN und privates DNS ausschalten.</li>
      <li>Scannen Sie mit der Kamera-App und nutzen Sie Ihren <b>normalen Browser</b>. Ein privater Tab vergisst Ihr Wallet.</li>
      <li><b>Speichern Sie die Sicherungskarte</b> nach dem Aufladen. Sonst ist mit dem Handy auch das Geld weg.</li>
      </ul>
      """;

  public String html() {
    return """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <title>%1$s</title>
    <style>
    %2$s</style>%12$s
    <header>
    <h1>%11$s%1$s</h1>
    <p>Pay with your phone · <span lang="de">Mit dem Handy bezahlen</span></p>
    %3$s
    </header>
    <main>
    <section>
    <h2>1. Join the Wi-Fi</h2><p lang="de">Mit dem WLAN verbinden</p>
    %4$s
    <p><code>%5$s</code></p>
    %6$s
    </section>
    <section>
    <h2>2. Open your wallet</h2><p lang="de">Wallet öffnen</p>
    %7$s
    <p><code>%8$s</code></p>
    </section>
    </main>
    <footer>
    %9$s%10$s</footer>
    </html>
    """
        .formatted(
            Html.escape(site),
            STYLE,
            isDemo
                ? "<p class=\"demo\">Demo: no real money · <span lang=\"de\">kein echtes Geld</span></p>"
                : "",
            svg(wifiCode()),
            Html.escape(ssid),
            password == null
                ? ""
                : "<p>Password · <span lang=\"de\">Passwort</span><br><code>%s</code></p>"
                    .formatted(Html.escape(password)),
            svg(url + "/"),
            Html.escape(url),
            ADVICE,
            refundAdvice(),
            logo == null ? "" : Logo.ELEMENT,
            logo == null ? "" : logo.definition());
  }

  private String refundAdvice() {
    String deadline = refunds.deadline();
    String details =
        Stream.of(refunds.contact(), refunds.terms())
            .filter(each -> !each.isEmpty())
            .map(Html::escape)
            .collect(Collectors.joining(" · "));
    return """
    <p><b>Money left?</b> Choose “Withdraw” in your wallet, or take your card to the cash desk.%s</p>
    <p lang="de"><b>Geld übrig?</b> Wählen Sie im Wallet „Auszahlen“ oder gehen Sie mit Ihrer Karte zum Schalter.%s</p>
    %s\
    """
        .formatted(
            deadline.isEmpty()
                ? ""
                : " For a bank transfer afterwards, open your wallet or scan your card <b>by "
                    + Language.of("en").date(deadline)
                    + "</b>. A card needs its stub.",
            deadline.isEmpty()
                ? ""
                : " Für eine Überweisung öffnen Sie danach <b>bis zum "
                    + Language.of("de").date(deadline)
                    + "</b> Ihr Wallet oder scannen Sie Ihre Karte. Dazu brauchen Sie deren Abschnitt.",
            details.isEmpty()
                ? ""
                : "<address>Contact and terms · <span lang=\"de\">Kontakt und Bedingungen</span>: <b>"
                    + details
                    + "</b></address>\n");
  }

  /** Returns the text of the Wi-Fi code, in the format of ZXing's WifiResultParser. */
  String wifiCode() {
    return password == null
        ? "WIFI:T:nopass;S:%s;;".formatted(escape(ssid))
        : "WIFI:T:WPA;S:%s;P:%s;;".formatted(escape(ssid), escape(password));
  }

  private static String escape(String field) {
    return field.replaceAll("[\\\\;,:\"]", "\\\\$0");
  }

  /** ZXing's Encoder writes ISO 8859-1, so this passes it one character for each UTF-8 byte. */
  private static String svg(String text) {
    return QrCode.of(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))
        .svg();
  }
}
