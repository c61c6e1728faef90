package io.meshpay.site.setup.print;

import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.text.Html;

/**
 * A login to cut out and hand to its holder.
 *
 * @param name what {@code site build --new-login} calls it
 * @param pin empty except for a till
 */
public record LoginCard(Page page, String holder, String name, String code, String pin) {
  static final String STYLE =
      """
      h1 { font-size: 16pt; margin: 0 }
      main { display: grid; grid-template-columns: 1fr 1fr; margin-top: 4mm }
      section { break-inside: avoid; border: 1px dashed #555; padding: 3mm; text-align: center; min-width: 0 }
      h2 { font-size: 13pt; margin: 0 }
      p { margin: 1mm 0; font-size: 9pt }
      svg { width: 38mm; display: block; margin: auto; shape-rendering: crispEdges }
      a { color: inherit; font: 6.5pt monospace; text-decoration: none }
      .pin { border-top: 1px dashed #555; margin: 2mm -3mm 0; padding-top: 2mm }
      .pin b { font: bold 13pt monospace }
      """;

  /** The page that a login opens. */
  public enum Page {
    CONSOLE("console", "Console", "Konsole"),
    READ_ONLY_CONSOLE("console", "Console, read-only", "Konsole, nur lesen"),
    DESK("desk", "Cash desk", "Schalter"),
    TILL("till", "Till", "Kasse");

    private final String path;
    private final String english;
    private final String german;

    Page(String path, String english, String german) {
      this.path = path;
      this.english = english;
      this.german = german;
    }
  }

  String html(String url) {
    String link = url + "/" + page.path + "#login=" + code;
    return """
    <section>
    <p><b>%s · <span lang="de">%s</span></b></p>
    <h2>%s</h2>
    %s
    <p><a href="%s">%<s</a></p>
    <p>Scan, then lock away · <span lang="de">Scannen, dann wegschließen</span></p>
    <p><code>%s</code></p>
    %s</section>
    """
        .formatted(
            page.english,
            page.german,
            Html.escape(holder),
            QrCode.of(link).svg(),
            Html.escape(link),
            Html.escape(name),
            pin.isEmpty()
                ? ""
                : "<p class=\"pin\">Refund PIN · <span lang=\"de\">PIN für Erstattungen</span> <b>%s</b></p>\n"
                    .formatted(pin));
  }
}
