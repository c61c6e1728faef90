package io.meshpay.gateway.bank;

import io.meshpay.gateway.bank.LineIndex.Field;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BankLine.References;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Decides from their references whether two bank statement lines describe the same payment.
 *
 * <p>Banks should use the same bank reference (AcctSvcrRef) in all three camt formats. However,
 * some omit it, move it between entry and transaction, or assign a different one. Different bank
 * references therefore suggest that two payments are distinct only if both lines have the same
 * format. Differences in data supplied by the payer prove it, across formats as well.
 */
final class BankLineComparison {
  /** The fields in which lines match unless they {@link #areCertainlyDistinct}. */
  static final List<Field> UNLESS_CERTAINLY_DISTINCT =
      List.of(
          optional(_ -> 0, BankLine::partyAccount),
          optional(_ -> 0, BankLine::subject),
          optional(_ -> 0, BankLineComparison::endToEndId),
          optional(_ -> 0, each -> each.references().uetr()),
          optional(BankLineComparison::formatOf, BankLineComparison::contents));

  /** The fields in which lines match unless they {@link #areDistinct}. */
  static final List<Field> UNLESS_DISTINCT =
      Stream.concat(
              Stream.of(
                  new Field(
                      true,
                      each -> 2 * each.format().ordinal() + (each.isInBatch() ? 1 : 0),
                      each ->
                          each.references().entry().isEmpty()
                              ? List.of()
                              : references(each).subList(0, 2)),
                  optional(BankLineComparison::formatOf, each -> each.references().transaction()),
                  optional(
                      BankLineComparison::formatOf, each -> each.references().transactionId())),
              UNLESS_CERTAINLY_DISTINCT.stream())
          .toList();

  /** The fields in which lines match if they also {@link #shareReference}. */
  static final List<Field> SHARED_REFERENCE = unlessDistinct(false, BankLineComparison::references);

  private BankLineComparison() {}

  /** Returns a field of any format, and then {@link #UNLESS_DISTINCT}. */
  static List<Field> unlessDistinct(boolean isOptional, Function<BankLine, List<String>> values) {
    return Stream.concat(Stream.of(new Field(isOptional, _ -> 0, values)), UNLESS_DISTINCT.stream())
        .toList();
  }

  private static Field optional(ToIntFunction<BankLine> scope, Function<BankLine, String> value) {
    return new Field(true, scope, value.andThen(List::of));
  }

  private static int formatOf(BankLine line) {
    return line.format().ordinal();
  }

  private static List<String> references(BankLine line) {
    References all = line.references();
    return List.of(
        all.entry(), all.transaction(), all.endToEndId(), all.transactionId(), all.uetr());
  }

  /** Whether the lines describe two payments, if the bank keeps the references of a payment. */
  static boolean areDistinct(BankLine one, BankLine other) {
    return areCertainlyDistinct(one, other)
        || (!one.report().equals(other.report())
            && one.format() == other.format()
            && haveOtherBankReferences(one, other));
  }

  /** Whether the lines describe two payments, even if the bank renumbers them in each file. */
  static boolean areCertainlyDistinct(BankLine one, BankLine other) {
    if (one.report().equals(other.report())) {
      return one.ordinal() != other.ordinal();
    }
    References a = one.references();
    References b = other.references();
    return differ(a.uetr(), b.uetr())
        || differ(one.subject(), other.subject())
        || differ(one.partyAccount(), other.partyAccount())
        || differ(endToEndId(one), endToEndId(other))
        || (one.format() == other.format() && differ(contents(one), contents(other)));
  }

  /** In lines that earlier versions stored, that of a payout may be the bank's own. */
  private static String endToEndId(BankLine line) {
    String id = line.references().endToEndId();
    return line.kind() == Kind.PAYOUT ? PayoutEndToEndId.find(id) : id;
  }

  /** Whether bank references at the same level differ, and no other level explains that. */
  static boolean haveOtherBankReferences(BankLine one, BankLine other) {
    References a = one.references();
    References b = other.references();
    if (differ(a.transaction(), b.transaction()) || differ(a.transactionId(), b.transactionId())) {
      return true;
    }
    // A payment may be notified alone first and again as a part of the day's batch.
    boolean isRegrouped =
        one.isInBatch() != other.isInBatch()
            || agree(a.entry(), b.transaction())
            || agree(a.transaction(), b.entry());
    return !isRegrouped && differ(a.entry(), b.entry());
  }

  /** Without bank references, the legacy id is a hash of the payer's name and text. */
  private static String contents(BankLine line) {
    return line.format() == Format.STATEMENT && !hasBankReference(line) ? line.legacyId() : "";
  }

  private static boolean hasBankReference(BankLine line) {
    return !line.references().entry().isEmpty() || !line.references().transaction().isEmpty();
  }

  static boolean shareReference(BankLine one, BankLine other) {
    return shareBankReference(one, other) || shareEndToEndReference(one, other);
  }

  static boolean shareBankReference(BankLine one, BankLine other) {
    References a = one.references();
    References b = other.references();
    return agree(a.entry(), b.entry())
        || agree(a.entry(), b.transaction())
        || agree(a.transaction(), b.entry())
        || agree(a.transaction(), b.transaction());
  }

  /** Whether they share a reference that travels with the payment, and with its return. */
  static boolean shareEndToEndReference(BankLine one, BankLine other) {
    References a = one.references();
    References b = other.references();
    return agree(a.endToEndId(), b.endToEndId())
        || agree(a.transactionId(), b.transactionId())
        || agree(a.uetr(), b.uetr());
  }

  /** One format may name an account by its IBAN and another by its domestic number. */
  static boolean mayShareAccount(BankLine one, BankLine other) {
    return one.account().equals(other.account())
        || isIban(one.account()) != isIban(other.account());
  }

  static boolean isIban(String account) {
    return account.length() > 2 && Character.isLetter(account.charAt(0));
  }

  static boolean agree(String one, String other) {
    return !one.isEmpty() && one.equalsIgnoreCase(other);
  }

  static boolean differ(String one, String other) {
    return !one.isEmpty() && !other.isEmpty() && !one.equalsIgnoreCase(other);
  }
}
