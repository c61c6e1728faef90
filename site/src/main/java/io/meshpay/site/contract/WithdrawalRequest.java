package io.meshpay.site.contract;

import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.KebabCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/**
 * What a wallet may do with its own withdrawals. Its hexadecimal signature takes the place of a
 * login; see "Payouts at a site" in {@code docs/spec/withdrawals.md}.
 */
@Request.Api("till")
public sealed interface WithdrawalRequest {
  int NUMBERS_MAX = 50;

  /**
   * Reads the progress of the withdrawals with these sequence numbers. It takes up to 50.
   *
   * <p>Refusals: {@code WRONG_PROOF}.
   */
  @Request.Internal
  @Request.Query
  record WalletWithdrawals(PublicKey account, List<Long> numbers, String signature)
      implements Request<Progresses>, WithdrawalRequest {
    public WalletWithdrawals {
      SiteJson.requireRange("the length of numbers", numbers.size(), 1, NUMBERS_MAX);
    }

    /** Returns what the wallet signs. */
    public static Digest subject(List<Long> numbers) {
      return hash(numbers);
    }
  }

  /**
   * Sends a withdrawal whose transfer has come back to another account. A repeat with the same
   * recipient succeeds, and changes nothing.
   *
   * <p>Refusals: {@code WRONG_PROOF}, {@code UNKNOWN_PAYOUT}, {@code NOT_RETURNED}, {@code
   * BAD_RECIPIENT}, {@code NO_BANK_ACCOUNT}, {@code RESTORE_UNCONFIRMED}.
   */
  @Request.Internal
  record WalletRedirect(PublicKey account, NewAccount to, String signature)
      implements Request<Request.Done>, WithdrawalRequest {}

  /**
   * Payout details that only the gateway can read. Their subject is the idempotency key.
   *
   * @param sealed in hexadecimal
   */
  record NewAccount(long number, String failedAttempt, String commitment, String sealed) {
    /** Returns what the details are sealed for, and what a wallet signs. */
    public static Digest subject(long number, String failedAttempt, String commitment) {
      return hash(List.of(number, failedAttempt, commitment));
    }
  }

  @EnumNaming(KebabCaseStrategy.class)
  enum Stage {
    WAITING,
    PAID,
    RETURNED,
    VOIDED,
    UNKNOWN
  }

  /**
   * What has become of a withdrawal. It has no bank details, because web nodes forward it. Its
   * stage is one of these:
   *
   * <p>{@code waiting}: It is not recorded as paid. It may be in a bank file.
   *
   * <p>{@code paid}: The cash is handed out, or the transfer is recorded as executed.
   *
   * <p>{@code returned}: Its latest transfer, which {@code failedAttempt} names, came back or is
   * marked as failed. No bank file has it until the visitor redirects it, possibly to the same
   * account. It can be paid by hand.
   *
   * <p>{@code voided}: The money is back in the account.
   *
   * <p>{@code unknown}: It is on hold, contradicted or not in the ledger, or the ledger is
   * unverified after a start or a restore.
   *
   * @param failedAttempt names the transfer, if it is returned
   */
  record Progress(long number, Stage stage, boolean redirected, @Nullable String failedAttempt) {}

  record Progresses(List<Progress> withdrawals) {}

  private static Digest hash(List<?> fields) {
    String text = fields.stream().map(String::valueOf).collect(Collectors.joining(" "));
    return Digest.sha256(StandardCharsets.UTF_8.encode(text));
  }
}
