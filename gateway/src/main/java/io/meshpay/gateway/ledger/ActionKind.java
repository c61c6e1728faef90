package io.meshpay.gateway.ledger;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of row in the {@link ActionTable}, each with the formats of its key and its details.
 * The formats and the constants' names are stored, and docs/spec/formats.md explains them.
 *
 * <p>Each field in braces takes one value, except that {@code uuid} is random. An enum is written
 * in camel case, a list with the kind's separator, and a flag as the field's name if it is set.
 */
public enum ActionKind {
  OPEN_SITE("open-site", "{site}"),
  SET_BANK_ACCOUNT("{key}", "{json}"),
  SET_CLOCK("{uuid}", "{millis}"),
  END_SALES("{key}", "returns-continue"),
  RESUME_SALES("{key}", ""),
  END_RETURNS("{key}", ""),
  RESUME_RETURNS("{key}", ""),
  RESTORE("{uuid}", ""),
  CONFIRM_RESTORE("{key}", ""),
  REVOKE_LOGIN("revoke-login:{login}", "{name}"),
  VOUCHERS("vouchers:{batch}", "{batch}: {count} × {amount}"),
  ADD_STALL("{key}", "{changes}"),
  EDIT_STALL("{key}", "{changes}"),
  REQUEST_PAYEE("{key}", "{changes}"),
  CANCEL_PAYEE("{key}", "{changes}"),
  CONFIRM_PAYEE("{key}", "{changes}"),
  REMOVE_STALL("{uuid}", ""),
  REVOKE_STALL("{key}", ""),
  RECOVER_STALL("{uuid}", ""),
  ADD_TERMINAL("{key}", "{name}"),
  REVOKE_TERMINAL("{key}", "{name}"),
  EDIT_PRICES("prices:{stall}:{revision}", "{json}"),
  SOLD_OUT("{uuid}", "{products}", "\n"),
  TILL_REPORTED("till-reported:{restore}:{till}", "{name}"),
  WRONG_PIN("{secret}/{uuid}", ""),
  REFUND("{order}", "{deposits}"),
  REFUND_ITEMS("refund-items:{order}:{index}", "{json}"),
  AUTO_REFUND("{order}", "{payment}"),
  SETTLE("settle:{key}:{stall}", "#{period}"),
  SETTLE_SHARES("{uuid}", "{period} {json}", " "),
  PAY_CASH("pay-cash:{stall}:{number}", "#{period}"),
  REGISTER_CARD("register-card:{serial}", "{nonce}"),
  BLOCK_CARD("{key}", ""),
  UNBLOCK_CARD("{key}", ""),
  SET_CARD_PIN("{key}", ""),
  CLEAR_CARD_PIN("{key}", ""),
  ISSUE_CARD("{uuid}", "{predecessor}"),
  REPLACE_CARD("{uuid}", "{successor}"),
  WRONG_CARD_PIN("{secret}/{uuid}", ""),
  WRONG_STUB_CODE("{secret}/{uuid}", ""),
  MOVE_CARD("move-card:{serial}:{key}", ""),
  PAY_OUT_CARD("pay-out-card:{serial}:{key}", ""),
  DONATE_CARD("donate-card:{serial}:{key}", ""),
  WITHDRAW_CARD("withdraw-card:{serial}:{number}:{units}:{recipient}", ""),
  FUND_CREW("fund-crew:{key}", "{ranges}", ", "),
  EMPTY_CREW("empty-crew:{key}", "{range}"),
  ADD_CASHIER("add-cashier:{key}", ""),
  LIMIT_CASHIER("limit-cashier:{key}", ""),
  REVOKE_CASHIER("revoke-cashier:{key}", ""),
  MOVE_CASH("move-cash:{key}", "{direction}"),
  COUNT_DRAWER("count-drawer:{key}", ""),
  REPLAY_DESK("{key}", ""),
  PAYOUT_RESERVED("payout:{uuid}", "#{withdrawal}"),
  PAYOUT_RECORDED("payout:{uuid}", "#{withdrawal}"),
  PAY_WITHDRAWAL("pay-withdrawal:{account}:{number}", "{method}"),
  REDIRECT_PAYOUT("redirect-payout:{account}:{number}:{attempt}", "{recipient}"),
  HOLD_RELEASE("hold-release:{key}", "#{withdrawal}"),
  HOLD_PAID("hold-paid:{key}", "#{withdrawal}"),
  CLOSE_CREDIT("close-credit:{gateway}/{number}", "{account}"),
  REISSUE_CREDIT("reissue-credit:{gateway}/{number}", "{account}"),
  BOOK_UNCLAIMED("book-unclaimed:{key}", ""),
  REVERSE_UNCLAIMED("book-unclaimed:{key}", ""),
  BANK_FILE("bank-file:{key}", "{order}"),
  BANK_PAID("bank-paid:{order}", "{order}"),
  BANK_REJECTED("bank-rejected:{order}:{withdrawal}", "{order}"),
  TRANSFER_FAILED("transfer-failed:{uuid}", "{transfer}"),
  TRANSFER_PAID("transfer-paid:{uuid}", "{transfer}"),
  IMPORT_STATEMENT("{uuid}", ""),
  BOOK_ENTRIES("book-entries:{uuid}", "{choice}"),
  UNDO_BOOKING("undo-booking:{uuid}", "{choice}"),
  MOVE_TO_BANK("move-to-bank:{key}", "{source}"),
  MOVE_FROM_BANK("move-to-bank:{key}", "{source}"),
  COUNT_SAFE("count-safe:{key}", "{own} {expected}", " "),
  WRITE_OFF("write-off:{key}", "{holding} {surplus} {reason}", " "),
  UNDO_WRITE_OFF("undo-write-off:{key}", "{reason}"),
  /** An action that a web node of version 1.0 has recorded under any other name. */
  OTHER("{action}:{key}", "{text}");

  private static final Pattern FIELD = Pattern.compile("\\{(\\w+)}");
  private static final Pattern WORD_START = Pattern.compile("_(.)");
  private static final Map<String, ActionKind> BY_TEXT =
      Stream.of(values()).collect(Collectors.toMap(ActionKind::text, each -> each));

  final String keyFormat;
  final String detailsFormat;
  final String separator;

  /** The key of {@link #PAY_WITHDRAWAL}, which ends with the count of earlier attempts, if any. */
  public record PayoutKey(String account, long number, long earlier) {
    public static PayoutKey of(SiteAction action) {
      String[] parts = (action.key() + ":0").split(":", -1);
      return new PayoutKey(parts[1], Long.parseLong(parts[2]), Long.parseLong(parts[3]));
    }

    public String text() {
      return PAY_WITHDRAWAL.key(account, number) + (earlier == 0 ? "" : ":" + earlier);
    }
  }

  ActionKind(String keyFormat, String detailsFormat, String... separator) {
    this.keyFormat = keyFormat;
    this.detailsFormat = detailsFormat;
    this.separator = String.join("", separator);
  }

  static ActionKind of(String text) {
    return BY_TEXT.getOrDefault(text, OTHER);
  }

  /** Returns its name in the table and in the console, such as {@code add-stall}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String key(Object... values) {
    return fill(keyFormat, values);
  }

  /** Returns what the keys have in common that differ only in their last field. */
  public String keyPrefix(Object... values) {
    return fill(keyFormat.substring(0, keyFormat.lastIndexOf('{')), values);
  }

  String details(Object... values) {
    return fill(detailsFormat, values);
  }

  private String fill(String format, Object... values) {
    Deque<Object> unused = new ArrayDeque<>(List.of(values));
    String text =
        FIELD
            .matcher(format)
            .replaceAll(field -> Matcher.quoteReplacement(next(field.group(1), unused)));
    if (!unused.isEmpty()) {
      throw new IllegalStateException(this + " has too many values for \"" + format + "\"");
    }
    return text;
  }

  private String next(String field, Deque<Object> unused) {
    return switch (field.equals("uuid") ? UUID.randomUUID() : unused.remove()) {
      case Boolean isSet -> isSet ? field : "";
      case List<?> list ->
          list.stream().map(String::valueOf).collect(Collectors.joining(separator));
      case Enum<?> choice ->
          WORD_START
              .matcher(choice.name().toLowerCase(Locale.ROOT))
              .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
      case Object value -> value.toString();
    };
  }
}
