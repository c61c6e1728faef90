package io.meshpay.gateway.list;

import io.meshpay.gateway.document.XlsxWorkbook.Content;
import java.text.Normalizer;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A column of an imported credit or payee list, with its recognized titles in English, German,
 * French, Spanish and Italian.
 */
enum ListColumn {
  AMOUNT("amount,value,sum,betrag,summe,montant,somme,importe,monto,suma,valor,importo,somma"),
  ADDRESS(
      "address,account,wallet,wallet address,meshpay address,adresse,konto,wallet adresse,"
          + "walletadresse,meshpay adresse,compte,portefeuille,adresse du portefeuille,direccion,"
          + "cuenta,monedero,cartera,direccion del monedero,indirizzo,conto,portafoglio,"
          + "indirizzo del portafoglio"),
  NAME("name,visitor,guest,besucher,gast,nom,visiteur,nombre,visitante,nome,visitatore"),
  ID("id,reference,number,referenz,nummer,referencia,riferimento"),
  CURRENCY("currency,token,unit,wahrung,waehrung,einheit,devise,monnaie,moneda,divisa,valuta"),

  // The columns of a StallList.
  STALL("stall,stall name,stand,standname,stand name,name des stands,vendor,booth"),
  STALL_ID("id,stall id,stand id,kennung"),
  FEE("fee,feepercent,fee percent,commission,gebuhr,gebuehr,provision,umsatzbeteiligung"),
  PAYEE("payee,account holder,holder,kontoinhaber,kontoinhaberin,empfanger,empfaenger"),
  IBAN("iban,bank account,bankverbindung"),
  TILLS("tills,terminals,number of tills,kassen,anzahl kassen"),
  REFUND_LIMIT("refund limit,refundlimit,erstattungslimit,stornolimit"),
  RETURN_LIMIT("return limit,returnlimit,pfandlimit"),
  TOWN("town,payee town,wohnort"),
  PRODUCT("product,product name,item,article,produkt,produktname,artikel,bezeichnung"),
  PRICE("price,unit price,preis,einzelpreis,verkaufspreis"),
  DEPOSIT("deposit,cup deposit,pfand,becherpfand"),
  CATEGORY("category,product group,kategorie,warengruppe"),
  COLOUR("colour,color,farbe"),

  // A column of a RecipientList.
  GIVEN_NAME("first name,given name,vorname,prenom");

  /** A title with a unit: "Amount (EUR)", "Betrag in €", "Importo EUR". */
  private static final Pattern WITH_UNIT =
      Pattern.compile(
          "(\\p{L}++)\\s*+(?:(?:in|en)\\s++)?(?:[(\\[](?:(?:in|en)\\s)?(.+)[)\\]]|([A-Z]{3}|\\p{Sc}|(?i:euros?|cents?)))");

  /** A bilingual list has these beside an English or German title, which then counts alone. */
  private static final Map<ListColumn, Set<String>> SECOND_TITLES =
      Map.of(
          PRODUCT, Set.of("produit", "producto", "prodotto"),
          PRICE, Set.of("prix", "precio", "prezzo"));

  private final List<String> titles;

  ListColumn(String titles) {
    this.titles = List.of(titles.split(","));
  }

  List<String> titles() {
    return titles;
  }

  Content content() {
    return switch (this) {
      case AMOUNT, PRICE, DEPOSIT, REFUND_LIMIT, RETURN_LIMIT -> Content.AMOUNT;
      case ID -> Content.ID;
      default -> Content.OTHER;
    };
  }

  /** Whether it decides only how a till's button looks, so that no list is refused for it. */
  boolean isAppearance() {
    return this == CATEGORY || this == COLOUR;
  }

  boolean hasTitle(String title) {
    return titles.contains(fold(title))
        || SECOND_TITLES.getOrDefault(this, Set.of()).contains(fold(title));
  }

  /** Returns whether a title, with or without a unit, yields to another title of its column. */
  static boolean isSecondTitle(String title) {
    String word = fold(title).replaceFirst("(?s)\\P{L}.*", "");
    return SECOND_TITLES.values().stream().anyMatch(each -> each.contains(word));
  }

  /** The column of a credit or payee list with this title; null if the title is unknown. */
  static @Nullable ListColumn titled(String title) {
    for (ListColumn column : EnumSet.range(AMOUNT, CURRENCY)) {
      if (column.hasTitle(title)) {
        return column;
      }
    }
    return unit(title).isEmpty() ? null : AMOUNT;
  }

  /** The unit in the title of an amount column; empty if it has none. */
  static String unit(String title) {
    Matcher parts = WITH_UNIT.matcher(title.strip());
    if (!parts.matches() || !AMOUNT.titles.contains(fold(parts.group(1)))) {
      return "";
    }
    return (parts.group(2) != null ? parts.group(2) : parts.group(3)).strip();
  }

  /** Lower-case words without accents or punctuation, separated by single spaces. */
  static String fold(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFD)
        .replaceAll("\\p{M}", "")
        .toLowerCase(Locale.ROOT)
        .replaceAll("[‘’]", "'")
        .replaceAll("[\\h\\s_.:\\p{Pd}]+", " ")
        .strip();
  }
}
