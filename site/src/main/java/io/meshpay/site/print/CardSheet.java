package io.meshpay.site.print;

import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.text.Html;
import io.meshpay.site.contract.TillRequest;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders cards as a self-contained HTML page. Ten pieces of 86 by 51 mm fit on A4 and on Letter
 * paper; a payment card and its stub are two.
 */
public final class CardSheet {
  private static final String HEAD =
      """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <title>Cards</title>
      <style>
      @page { margin: 10mm }
      body { margin: 0 auto; width: 172mm; font: 7.5pt/1.2 system-ui, sans-serif; color: #000; background: #fff }
      article { display: inline-flex; vertical-align: top; break-inside: avoid }
      section { display: flex; align-items: center; box-sizing: border-box; width: 86mm; min-height: 51mm;
        padding: 1mm 3mm; border: 0.2mm dashed #777 }
      section + section { border-left-style: dotted; padding-left: 5mm }
      figure { flex: none; width: 38mm; margin: 0 0 0 -2mm; text-align: center; overflow-wrap: anywhere }
      svg { display: block; shape-rendering: crispEdges }
      .logo { width: 32mm; height: 8mm; margin: auto }
      .logo + svg { width: 35mm; margin: auto }
      div { flex: 1; min-width: 0; overflow-wrap: anywhere }
      p { margin: 0.8mm 0 }
      h1 { margin: 0.8mm 0; font-size: 9pt }
      code { font: bold 10pt monospace }
      small, .refunds { font-size: 6pt }
      </style>
      """;

  private final String site;
  private final List<Language> languages;
  private final @Nullable Logo logo;

  CardSheet(String site, List<Language> languages, @Nullable Logo logo) {
    this.site = site;
    this.languages = languages;
    this.logo = logo;
  }

  public CardSheet withLogo(@Nullable Logo shown) {
    return new CardSheet(site, languages, shown);
  }

  /** Returns a page with the cards that the other methods have rendered. */
  public String page(List<String> cards) {
    // White space between two cards would push the second one into the next row.
    return HEAD + (logo == null ? "" : logo.definition()) + String.join("", cards) + "\n</html>\n";
  }

  /**
   * Renders a payment card with its stub.
   *
   * @param recipient who gets it, or empty. Stalls see the card, so only the stub names them.
   */
  public String paymentCard(
      String link,
      String serial,
      String stubCode,
      String recipient,
      TillRequest.RefundTerms refunds) {
    String stub =
        heading(recipient)
            + texts("stub", "stubHelp")
            + labelled("serial", serial)
            + labelled("stubCode", stubCode)
            + refundNotice(refunds);
    return withStub(link, serial, texts("card", "cardHelp", "cardSecret"), stub);
  }

  /** Renders a crew card with its stub, which promises no money back. */
  public String crewCard(String link, String serial, String stubCode) {
    String stub =
        texts("stub", "stubHelp", "crewRefund")
            + labelled("serial", serial)
            + labelled("crewCode", stubCode);
    return withStub(link, serial, texts("crewCard", "cardHelp", "crewSecret"), stub);
  }

  private String withStub(String link, String serial, String body, String stub) {
    return "<article>%s<section><div>%s</div></section></article>"
        .formatted(front(link, code(serial), body), stub);
  }

  private String refundNotice(TillRequest.RefundTerms refunds) {
    Stream<String> help =
        languages.stream()
            .map(each ->
                "<bdi %s>%s</bdi>"
                    .formatted(attributes(each), Html.escape(each.refundHelp(refunds.deadline()))));
    Stream<String> details =
        Stream.of(refunds.contact(), refunds.terms())
            .filter(each -> !each.isEmpty())
            .map(each -> "<bdi>" + Html.escape(each) + "</bdi>");
    return Stream.concat(help, details)
        .collect(Collectors.joining(" · ", "<p class=\"refunds\">", "</p>"));
  }

  /** Renders a voucher; {@code label} tells it from the others of its batch. */
  public String voucher(String link, String value, String label) {
    return single(link, code(value), texts("voucherHelp") + note(label));
  }

  /** Renders the recovery card of a wallet; {@code label} says whose it is. */
  public String recoveryCard(String link, String label) {
    return single(link, note(label), texts("recoveryCard", "recoveryHelp", "recoverySecret"));
  }

  private String single(String link, String caption, String body) {
    return "<article>" + front(link, caption, body) + "</article>";
  }

  private String front(String link, String caption, String body) {
    return "<section><figure>%s%s%s</figure>\n<div>%s%s</div></section>"
        .formatted(
            logo == null ? "" : Logo.ELEMENT, QrCode.of(link).svg(), caption, heading(site), body);
  }

  /** Returns a paragraph for each language, with the first text in bold. */
  private String texts(String boldKey, String... keys) {
    StringBuilder html = new StringBuilder();
    for (Language language : languages) {
      html.append("<p %s><b>%s</b><br>".formatted(attributes(language), text(language, boldKey)));
      for (String key : keys) {
        html.append(text(language, key)).append(' ');
      }
      if (language.machineTranslated()) {
        html.append("<small>(%s)</small>".formatted(text(language, "machineTranslated")));
      }
      html.append("</p>");
    }
    return html.toString();
  }

  private String labelled(String key, String digits) {
    return languages.stream()
            .map(each -> "<bdi %s>%s</bdi>".formatted(attributes(each), text(each, key)))
            .collect(Collectors.joining(" · ", "<p>", "</p>"))
        + code(digits);
  }

  private static String attributes(Language language) {
    return "lang=\"%s\" dir=\"%s\"".formatted(language.tag(), language.direction());
  }

  private static String text(Language language, String key) {
    return Html.escape(language.text(key));
  }

  private static String heading(String text) {
    return text.isEmpty() ? "" : "<h1 dir=\"auto\">" + Html.escape(text) + "</h1>";
  }

  private static String note(String text) {
    return "<p dir=\"auto\"><b>" + Html.escape(text) + "</b></p>";
  }

  private static String code(String text) {
    return "<code>" + Html.escape(text.matches("\\d+") ? grouped(text) : text) + "</code>";
  }

  /** Puts a number into groups of four digits, which are easier to read out. */
  public static String grouped(String digits) {
    return digits.replaceAll("\\d{4}(?=\\d)", "$0 ");
  }
}
