package io.meshpay.gateway.list;

import io.meshpay.protocol.committee.Token;
import java.text.Normalizer;
import java.util.Currency;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The signs and names of a currency, from the JDK's CLDR data for the countries that use it. */
final class CurrencySigns {
  /** Each code, and the usual spellings that the JDK lacks. None may also mean a subunit. */
  private static final String OTHERS =
      """
      AED Dh Dhs درهم; AFN Af Afs; ALL L lek; AMD դր դրամ; AUD AU$; AWG ƒ; AZN man manat; BAM KM КМ;
      BDT Tk taka টাকা; BGN лв lv лева; BRL reais; BYN руб р; CAD C$ Can$; CHF Fr SFr Franken francs;
      CNY 元 RMB yuan; COP COL$; CZK Kc korun; DKK Dkr kroner; DOP $; DZD دج; EGP E£ £ LE جنيه; ETB birr ብር;
      EUR euros евро ευρώ; FJD FJ$; GBP pounds; GEL ლ lari ლარი; GHS ₵ GH¢ cedis; HKD $ 元; HUF forint;
      IDR rupiah; ILS NIS שח; INR Rs ₨ रु रू rupees; IQD ID دينار; IRR ﷼; ISK Ikr; JOD JD دينار;
      JPY ¥ 円 yen; KES Sh Shs Kshs; KGS ⃀ сом som; KHR riel; KPW ₩; KRW 원 won; KWD KD دينار; KZT тг тенге теңге;
      LBP LL L£; LKR Rs; MAD ⴷⵎ Dh Dhs درهم; MDL lei; MKD ден den; MMK Ks kyat; MNT төг; MVR ރ; MXN Mex$ pesos;
      MZN MT; NGN N naira; NOK Nkr kroner; NPR Rs NRs रु रू; PHP P pesos; PLN zl złotych; PYG ₲; QAR QR ﷼;
      RON lei; RSD дин din; RUB руб р; RWF FRw; SAR SR ﷼ ريال; SEK Skr kronor; SGD S$; SYP £ S£;
      THB บาท baht; TJS смн; TRY TL lira; TWD 元 NT NTD; TZS Sh Shs Tshs; UAH грн hrn гривень;
      UGX Sh Shs Ushs; USD US$ dollars; UZS сум сўм som; VES Bs; VND đ VNĐ đồng; XAF CFA F; XOF CFA F;
      ZAR rand; ZMW ZK\
      """;

  private static final Set<String> COUNTRIES =
      Locale.getISOCountries(Locale.IsoCountryCode.PART1_ALPHA2);
  private static final Map<String, Set<String>> BY_CODE = new ConcurrentHashMap<>();

  private CurrencySigns() {}

  /** Returns whether a unit stands for the token. Case, spaces and periods do not matter. */
  static boolean denotes(String unit, Token token) {
    return fold(unit).equals(token.symbol())
        || BY_CODE.computeIfAbsent(token.symbol(), CurrencySigns::load).contains(fold(unit));
  }

  private static Set<String> load(String code) {
    Set<String> signs = new HashSet<>();
    Stream.of(OTHERS.split(";\\s"))
        .filter(each -> each.startsWith(code + " "))
        .forEach(each -> signs.addAll(List.of(each.split(" "))));
    for (Locale locale : Locale.getAvailableLocales()) {
      Currency currency =
          COUNTRIES.contains(locale.getCountry()) ? Currency.getInstance(locale) : null;
      if (currency != null && currency.getCurrencyCode().equals(code)) {
        for (Locale language : List.of(locale, Locale.ROOT, Locale.ENGLISH)) {
          signs.add(currency.getSymbol(language));
          signs.add(currency.getDisplayName(language));
        }
      }
    }
    return signs.stream()
        .map(CurrencySigns::fold)
        .filter(each -> !each.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  private static String fold(String unit) {
    return Normalizer.normalize(unit, Normalizer.Form.NFKC)
        .replaceAll("[.\\s\\p{Cf}]", "")
        .toUpperCase(Locale.ROOT);
  }
}
