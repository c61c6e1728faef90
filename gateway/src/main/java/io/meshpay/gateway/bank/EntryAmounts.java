package io.meshpay.gateway.bank;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Splits the amount of a bank statement entry among the entry's transactions. */
final class EntryAmounts {
  private static final Pattern AMOUNT =
      Pattern.compile("\\+?([0-9]{1,18}(\\.[0-9]{0,17})?|\\.[0-9]{1,17})");

  private EntryAmounts() {}

  static BigDecimal parse(String text) {
    if (!AMOUNT.matcher(text).matches()) {
      throw new IllegalArgumentException("\"" + text + "\" is not a valid amount");
    }
    return new BigDecimal(text);
  }

  /** The elements below NtryDtls, which version 1 has directly below the entry. */
  static List<XmlElement> details(XmlElement entry, String path) {
    return entry.all(entry.all("NtryDtls").isEmpty() ? path : "NtryDtls/" + path);
  }

  static String currency(XmlElement entry) {
    return entry.all("Amt").getFirst().currency();
  }

  static boolean isCredit(XmlElement entry, XmlElement details) {
    String ofPayment = details.text("CdtDbtInd");
    return (ofPayment.isEmpty() ? entry.text("CdtDbtInd") : ofPayment).equals("CRDT");
  }

  /**
   * The amount of each transaction, or the entry's amount if it lists none.
   *
   * @throws IllegalArgumentException if the transactions do not account for the whole entry
   */
  static List<BigDecimal> split(XmlElement entry, List<XmlElement> payments) {
    BigDecimal booked = parse(entry.text("Amt"));
    BigDecimal count =
        details(entry, "Btch/NbOfTxs").stream()
            .map(each -> parse(each.text()))
            .reduce(BigDecimal.ZERO, BigDecimal::add);
    if (count.compareTo(BigDecimal.ONE) > 0 && count.intValue() != payments.size()) {
      throw new IllegalArgumentException(
          "%s payments were booked as one, and not all are in the statement"
              .formatted(count.toPlainString()));
    }
    boolean isOpenBatch = count.signum() == 0 && !details(entry, "Btch").isEmpty();
    if (payments.isEmpty()) {
      if (isOpenBatch) {
        throw new IllegalArgumentException("it is a batch whose payments are not listed");
      }
      return List.of(booked);
    }
    if (payments.size() == 1 && isWholeEntry(entry, payments.getFirst(), booked, isOpenBatch)) {
      return List.of(booked);
    }
    BigDecimal sum = BigDecimal.ZERO;
    List<BigDecimal> amounts = new ArrayList<>();
    for (XmlElement each : payments) {
      BigDecimal amount = amountOf(entry, each);
      if (amount == null) {
        throw new IllegalArgumentException("some of its payments have no amount");
      }
      amounts.add(amount);
      sum =
          isCredit(entry, each) == isCredit(entry, entry) ? sum.add(amount) : sum.subtract(amount);
    }
    if (sum.compareTo(booked) != 0) {
      throw new IllegalArgumentException(
          "its payments total %s, but %s was booked"
              .formatted(sum.toPlainString(), entry.text("Amt")));
    }
    return List.copyOf(amounts);
  }

  /** A single transaction may differ from its entry by charges or a currency conversion. */
  private static boolean isWholeEntry(
      XmlElement entry, XmlElement details, BigDecimal booked, boolean isOpenBatch) {
    BigDecimal own = amountOf(entry, details);
    if (!isCredit(entry, entry)) {
      return own == null || !isOpenBatch;
    }
    return !isOpenBatch && (own == null || own.compareTo(booked) >= 0);
  }

  /** The transaction's amount in the currency of the entry; null if it states none. */
  private static @Nullable BigDecimal amountOf(XmlElement entry, XmlElement details) {
    return Stream.of("Amt", "AmtDtls/TxAmt/Amt", "AmtDtls/CntrValAmt/Amt", "AmtDtls/InstdAmt/Amt")
        .flatMap(path -> details.all(path).stream())
        .filter(each -> each.currency().equals(currency(entry)))
        .findFirst()
        .map(each -> parse(each.text()))
        .orElse(null);
  }
}
