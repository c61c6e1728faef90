package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.contract.WithdrawalRequest.NewAccount;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations on cards for commands and the web nodes of version 1.0. The caller names a person
 * whom they have authenticated.
 */
@Request.Api("desk")
public sealed interface DeskCardRequest {
  /**
   * Finds a card by one of {@code card}, {@code serial} and {@code recipient}, and checks a {@code
   * pin} and a {@code stubCode}. With {@code withoutBalance}, it needs no quorum. A typed card that
   * has never had money is unknown.
   *
   * <p>Refusals: {@code UNKNOWN_CARD}, {@code WRONG_STUB_CODE}, {@code STUB_CODE_LOCKED}.
   */
  @Request.Internal
  record Card(
      @Nullable String card,
      @Nullable String serial,
      @Nullable String recipient,
      @Nullable String pin,
      @Nullable String stubCode,
      @Nullable Boolean withoutBalance)
      implements Request<DeskCard>, DeskCardRequest {
    public Card {
      if (Stream.of(card, serial, recipient).filter(Objects::nonNull).count() != 1) {
        throw new IllegalArgumentException("give exactly one of card, serial and recipient");
      }
    }
  }

  /** Describes a card that may be topped up. */
  @Request.Internal
  record CardAddress(String serial) implements Request<DeskCard>, DeskCardRequest {}

  /**
   * Sets a PIN of 4 to 8 digits. An empty one removes it.
   *
   * <p>Refusals: {@code CARD_REPLACED}, {@code KEY_REUSED}.
   */
  @Request.Internal
  record CardPin(@HexKey String key, String serial, String pin)
      implements Request<DeskCard>, DeskCardRequest {}

  /**
   * Blocks a card.
   *
   * <p>Refusals: {@code CARD_REPLACED}, {@code KEY_REUSED}.
   */
  @Request.Internal
  record CardBlock(@HexKey String key, String serial)
      implements Request<DeskCard>, DeskCardRequest {}

  /**
   * Ends a card's block.
   *
   * <p>Refusals: {@code CARD_REPLACED}, {@code KEY_REUSED}.
   */
  @Request.Internal
  record CardUnblock(@HexKey String key, String serial)
      implements Request<DeskCard>, DeskCardRequest {}

  /**
   * The two cards are the idempotency key. The reply describes the new card, without its balance if
   * the quorum is lost afterwards. The limit is 20 replacements in a row.
   *
   * <p>Refusals: {@code CARD_REPLACED}, {@code CARD_IN_USE}, {@code CARD_KIND}, {@code TOO_MANY}.
   */
  @Request.Internal
  record CardReplace(String serial, String newCard) implements Request<DeskCard>, DeskCardRequest {}

  /**
   * Moves a card's balance to a wallet.
   *
   * <p>Refusals: {@code CARD_EMPTY}, {@code NOT_A_VISITOR}, {@code KEY_REUSED}.
   */
  @Request.Internal
  record CardMove(@HexKey String key, String serial, PublicKey address)
      implements Request<MovedBalance>, DeskCardRequest {}

  /**
   * The sequence number is the idempotency key, so two cashiers who have read the same balance
   * withdraw it once. The recipient has the form {@code cash:HASH}. The reply comes once that
   * number is used, and the desk then claims the withdrawal.
   *
   * <p>Refusals: {@code INSUFFICIENT_BALANCE}.
   */
  @Request.Internal
  record CardWithdraw(
      String serial, @Decimal long sequenceNumber, @Decimal long units, String recipient)
      implements Request<Request.Done>, DeskCardRequest {
    public CardWithdraw {
      SiteJson.requirePositive("units", units);
      // Only the desk pays such a withdrawal, and it names no person.
      if (!recipient.matches("cash:[0-9a-f]{32}")) {
        throw new IllegalArgumentException("recipient must be cash: and 32 hexadecimal digits");
      }
    }
  }

  /** What a card's holder may do without a login. */
  @Request.Api("till")
  sealed interface Holder extends DeskCardRequest {
    /**
     * An {@code attempt} that has been refused stays refused, as that of a till does.
     *
     * <p>Refusals: {@code WRONG_STUB_CODE}, {@code STUB_CODE_LOCKED}, {@code CARD_EMPTY}, {@code
     * NOT_A_VISITOR}, {@code KEY_REUSED}.
     */
    @Request.Internal
    record CardMove(
        @HexKey String key,
        String card,
        String stubCode,
        @Nullable String pin,
        PublicKey address,
        @HexKey @Nullable String attempt)
        implements Request<MovedBalance>, Holder {}

    /**
     * Withdraws the whole balance to a bank account, once for its key.
     *
     * <p>Refusals: {@code WRONG_STUB_CODE}, {@code STUB_CODE_LOCKED}, {@code CARD_EMPTY}, {@code
     * BAD_RECIPIENT}, {@code NO_BANK_ACCOUNT}, {@code PAYOUT_VOIDED}.
     *
     * @param recipient an IBAN and a name, as a wallet writes them
     */
    @Request.Internal
    record CardPayout(
        @HexKey String key,
        String card,
        String stubCode,
        @Nullable String pin,
        String recipient,
        @HexKey String attempt)
        implements Request<MovedBalance>, Holder {}

    /**
     * Leaves the whole balance to the organiser, once for its key.
     *
     * <p>Refusals: {@code WRONG_STUB_CODE}, {@code STUB_CODE_LOCKED}, {@code CARD_EMPTY}, {@code
     * PAYOUT_VOIDED}, {@code NOT_FINALIZED}.
     */
    @Request.Internal
    record CardDonate(
        @HexKey String key,
        String card,
        String stubCode,
        @Nullable String pin,
        @HexKey String attempt)
        implements Request<MovedBalance>, Holder {}

    /**
     * Sends a withdrawal whose transfer has come back to another account.
     *
     * <p>Refusals: {@code WRONG_STUB_CODE}, {@code STUB_CODE_LOCKED}, {@code UNKNOWN_PAYOUT},
     * {@code NOT_RETURNED}, {@code BAD_RECIPIENT}, {@code NO_BANK_ACCOUNT}, {@code
     * RESTORE_UNCONFIRMED}.
     */
    @Request.Internal
    record CardRedirect(String card, String stubCode, @Nullable String pin, NewAccount to)
        implements Request<Request.Done>, Holder {}
  }

  /**
   * A card. Its balance and the number of its next order need a quorum.
   *
   * @param recipientName if it was found by its recipient
   */
  record DeskCard(
      String serial,
      TillRequest.CardState state,
      boolean hasPin,
      String address,
      String token,
      @Nullable String replacedBy,
      @Nullable String recipientName,
      @Decimal @Nullable Long balanceUnits,
      @Decimal @Nullable Long sequenceNumber) {}

  record MovedBalance(@Decimal long units, boolean repeated) {}
}
