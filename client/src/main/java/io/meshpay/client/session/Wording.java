package io.meshpay.client.session;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.Reception;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats amounts, payments and rejections for messages to users. */
public final class Wording {
  static final String UNFREEZE_DISABLED =
      "this committee has not enabled unfreezing. Ask its operator to run"
          + " \"meshpay committee change\", which enables it, and then unfreeze the"
          + " account";

  private static final String UNFREEZE_COMMAND = "meshpay wallet unfreeze";
  private static final Pattern RESUME = Pattern.compile("( wallet )resume");

  private Wording() {}

  /** Formats an amount with its symbol, such as {@code 12.50 USD}. */
  public static String amount(Committee committee, int tokenId, BigInteger units) {
    Token token = committee.token(tokenId);
    return token == null
        ? units + " units of the unknown token " + Integer.toUnsignedLong(tokenId)
        : token.format(units) + " " + token.symbol();
  }

  /** Formats a 64-bit amount with its symbol. */
  public static String amount(Committee committee, int tokenId, long units) {
    return amount(committee, tokenId, BigInteger.valueOf(units));
  }

  /** Formats a payment, such as {@code 12.50 USD to mp1…}. */
  public static String payment(Committee committee, TransferOrder order) {
    return payment(committee, (Order) order);
  }

  /** Formats the amount and recipient of any order. */
  public static String payment(Committee committee, Order order) {
    return amount(committee, order.token(), order.amount()) + " to " + recipient(order);
  }

  /** Formats an order's recipient. */
  public static String recipient(Order order) {
    return switch (order) {
      case TransferOrder transfer -> Address.format(transfer.recipient());
      case DepositOrder deposit -> Address.format(deposit.recipient());
      case ThawOrder _ -> "the payees of the conflicting payments";
      case WithdrawalOrder withdrawal -> SavedText.printable(withdrawal.externalRecipient());
    };
  }

  /** Formats an order's recipient, with the payout details of a withdrawal if they are known. */
  public static String recipient(Order order, PaymentReferences known) {
    return order instanceof WithdrawalOrder withdrawal
        ? SavedText.printable(known.recipient(withdrawal))
        : recipient(order);
  }

  /** Formats several payments. */
  public static String payments(Committee committee, List<? extends Order> orders) {
    return String.join("; ", orders.stream().map(order -> payment(committee, order)).toList());
  }

  /** Explains why an account is frozen and what its owner can do. */
  public static String frozen(Committee committee, QueryOutcome.Answered account) {
    return frozen(committee, account, UNFREEZE_COMMAND);
  }

  /** Like {@link #frozen(Committee, QueryOutcome.Answered)}, with the exact command to run. */
  public static String frozen(
      Committee committee, QueryOutcome.Answered account, String unfreezeCommand) {
    List<Order> rivals =
        account.pendingOrders().stream()
            .filter(order -> order.sequenceNumber() == account.nextSequenceNumber())
            .toList();
    // Orders that were carried over from an earlier epoch may not all be listed.
    boolean areKnown = rivals.size() > 1;
    return "this account is frozen: "
        + (areKnown ? rivals.size() : "several")
        + " payments were signed with sequence number "
        + account.nextSequenceNumber()
        + " by copies of this wallet"
        + (areKnown ? " (" + payments(committee, rivals) + ")" : "")
        + ", and the authorities' votes are split between these payments, so none"
        + " can complete. The account keeps its balance and still receives"
        + " payments, but cannot pay until it is unfrozen, which pays each distinct payment and cancels any withdrawal among them. "
        + (committee.requiresEpochs() ? "Run: " : "However, " + UNFREEZE_DISABLED + " with: ")
        + unfreezeCommand;
  }

  /** Returns whether authorities refuse an order with this code until the account is unfrozen. */
  static boolean isOfFrozenAccount(ErrorCode code) {
    return code == ErrorCode.SEVERAL_CARRIED || code == ErrorCode.THAW_PENDING;
  }

  /** Returns a code's advice without its final period, for use within a longer message. */
  static String advice(ErrorCode code) {
    return code.advice().replaceFirst("\\.$", "");
  }

  /** Derives the command that unfreezes the account from the one that resumes its payments. */
  static String unfreezeCommand(String resumeCommand) {
    Matcher resume = RESUME.matcher(resumeCommand);
    if (resume.find()) {
      return resume.replaceFirst("$1unfreeze");
    }
    return resumeCommand.startsWith("MeshPay.") ? "MeshPay.unfreeze" : UNFREEZE_COMMAND;
  }

  /** Derives the command that cancels a withdrawal from the one that resumes it. */
  static String cancelCommand(String resumeCommand) {
    Matcher resume = RESUME.matcher(resumeCommand);
    return resume.find() ? resume.replaceFirst("$1withdraw --cancel") : "MeshPay.cancelWithdrawal";
  }

  /** Explains why a receipt failed verification. */
  public static String invalid(Committee committee, Certificate certificate, ErrorCode code) {
    if (certificate instanceof ThawCertificate) {
      return "it is the certificate of an unfreeze, which is no proof of payment; ask"
          + " the payer for the payment's own receipt";
    }
    Order order = certificate.order();
    return switch (code) {
      case WRONG_EPOCH ->
          ("it claims to be from epoch %d, which this committee file (epoch %d) does"
                  + " not cover, and no authority has supplied that epoch. Check the network,"
                  + " or get the newest committee file")
              .formatted(certificate.epoch(), committee.epoch());
      case UNKNOWN_TOKEN -> "it uses a token that the committee does not have";
      case INVALID_AMOUNT ->
          amount(committee, order.token(), order.amount())
              + " is not a valid amount, regardless of the signatures";
      case SEQUENCE_ALREADY_USED -> order.sequenceNumber() + " is not a valid sequence number";
      default -> "it is corrupt, or from another committee";
    };
  }

  /** Explains that a valid receipt of an earlier epoch does not suffice for a new sale. */
  public static String earlierEpoch(Committee committee, Certificate certificate) {
    return ("this receipt is valid for epoch %d, but the committee is now in epoch"
            + " %d, and retired keys may have leaked. Before you accept it as a new"
            + " payment, check it online with \"wallet receive\"")
        .formatted(certificate.epoch(), committee.epoch());
  }

  /** Explains that a receipt is not for the expected amount. */
  public static String wrongAmount(Committee committee, Order paid, int tokenId, long units) {
    return ("the receipt is for %s, not %s, and was not accepted; ask for the right receipt, or"
            + " refund this payment")
        .formatted(
            amount(committee, paid.token(), paid.amount()), amount(committee, tokenId, units));
  }

  /** Explains that a receipt was already redeemed. */
  static String alreadyReceived(Committee committee, Certificate receipt, Reception reception) {
    Order order = receipt.order();
    Long first = reception.firstMicros();
    return "this receipt of "
        + amount(committee, order.token(), order.amount())
        + " from "
        + Address.format(order.payer())
        + " was received before"
        + (first == null ? "" : ", at " + time(first))
        + (reception.sale().isEmpty() ? "" : ", for " + reception.sale())
        + "; it cannot be used again";
  }

  /**
   * Explains why authorities rejected an order.
   *
   * @param nowMicros the local time, in microseconds since 1970
   * @param resumeCommand the command that completes the payment
   */
  static String refusal(
      Committee committee,
      Order order,
      ErrorCode code,
      long detail,
      long nowMicros,
      String resumeCommand) {
    return switch (code) {
      case INSUFFICIENT_BALANCE ->
          "the account has " + amount(committee, order.token(), detail) + " available";
      case CONFLICTING_ORDER ->
          "a copy of this wallet has signed another payment with the same sequence number";
      case SEQUENCE_TOO_HIGH ->
          "authorities needed for a quorum have not yet executed this account's payment"
              + " with sequence number "
              + detail
              + ". This wallet does not hold that payment's receipt, and no authority that"
              + " holds it responded. Try again later, or get the receipt from the copy of"
              + " the wallet that made the payment";
      case TIMESTAMP_IN_FUTURE ->
          describeClockSkew(order.timestampMicros(), detail, nowMicros) + resumeCommand;
      case UNKNOWN_GATEWAY ->
          "this wallet belongs to a gateway that the committee has revoked, so it"
              + " cannot pay; use another gateway";
      case BAD_SIGNATURE, WRONG_EPOCH ->
          "the authorities belong to a different committee than the one in this"
              + " committee file; use their committee file";
      default -> advice(code);
    };
  }

  /**
   * Explains which clock is wrong when authorities reject an order's timestamp as being in the
   * future.
   */
  private static String describeClockSkew(long signedMicros, long latestMicros, long nowMicros) {
    if (signedMicros > nowMicros) {
      return ("this machine's clock was ahead when the payment was signed: it read %s."
              + " Authorities that reject future timestamps will accept the payment once their"
              + " clocks reach that time; then run: ")
          .formatted(time(signedMicros));
    }
    return ("the authorities' clocks are behind this machine's: they accept payments signed up"
            + " to %s, and the local time is %s. Correct the wrong clock, and run: ")
        .formatted(time(latestMicros), time(nowMicros));
  }

  /** Returns a time truncated to whole seconds, for display. */
  public static Instant time(long epochMicros) {
    return Instant.EPOCH.plus(epochMicros, ChronoUnit.MICROS).truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Returns why a withdrawal must not be signed if its recipient has a mistyped IBAN, and otherwise
   * null.
   */
  public static @Nullable String invalidIban(String recipient) {
    String iban = IbanCheck.findInvalid(recipient);
    return iban == null
        ? null
        : iban
            + " is not a valid IBAN: its check digits or its length are wrong. Nothing was"
            + " signed; correct it and try again";
  }

  /** Returns why a payee must not be paid if it is a revoked gateway, and otherwise null. */
  public static @Nullable String revokedPayee(Committee committee, PublicKey payee) {
    int gateway = committee.issuers().indexOf(payee);
    return gateway >= 0 && committee.isRetired(gateway)
        ? ("cannot pay %s: the committee has revoked this gateway, so the money could never leave"
                + " its account. Nothing was signed; ask the operator for another address")
            .formatted(committee.gateways().get(gateway).name())
        : null;
  }
}
