package io.meshpay.site.accounts.access;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The blocks, PINs and replacements of a site's cards.
 *
 * <pre>
 * active -block-> blocked -unblock-> active
 * active or blocked -replace-> replaced
 * </pre>
 *
 * <ul>
 *   <li>A card that the action log does not mention is active, and has no PIN.
 *   <li>Of the blank cards with one serial, only the first that is {@linkplain #register
 *       registered} is accepted afterwards.
 *   <li>A replaced card is blocked for good. It has one successor, which takes over its PIN.
 *   <li>A crew card is never {@link #cashable}, and replaces only a crew card.
 *   <li>No card is {@link #usable} between a restore and its confirmation, because a block may be
 *       lost.
 *   <li>Each change is an entry of the action log with the whole card, so it survives a restore as
 *       a stall's does.
 * </ul>
 *
 * <p>Nothing is kept in memory, and nothing needs a quorum. Thread-safe.
 */
public record CardRegistry(CustodialKeys keys, ActionLog actions) {
  /** Bounds the accounts that are searched for a card's money. */
  private static final int PREDECESSORS_MAX = 20;

  private static final Pattern PIN = Pattern.compile("([0-9]{4,8})?");

  /** What the mesh shows about the card that is to replace another. */
  public enum Candidate {
    UNUSED,
    /** It has received the other card's balance, in a replacement that a restore has lost. */
    FORMER_SUCCESSOR,
    IN_USE
  }

  /** Returns the card with these scanned digits, or refuses as {@link #verify} does. */
  public CustodialCard scanned(String digits) throws SiteRefusal, LedgerException {
    return card(verify(digits).serial());
  }

  /**
   * Verifies scanned digits. Refuses with {@code CARD_MISREAD}, or with {@code UNKNOWN_CARD} if the
   * site has not issued them or has registered another card with their serial.
   */
  public CardCode verify(String digits) throws SiteRefusal, LedgerException {
    CardCode code = CardCode.parse(keys, digits);
    var _ = isRegistered(code);
    return code;
  }

  /** Refuses if another card has the serial. */
  private boolean isRegistered(CardCode code) throws SiteRefusal, LedgerException {
    String registered = nonce(code.serial());
    if (!registered.isEmpty() && !registered.equals(code.nonce())) {
      throw new SiteRefusal(
          "UNKNOWN_CARD",
          "another card with this number is in use; destroy this one, and take another");
    }
    return !registered.isEmpty();
  }

  /**
   * Like {@link #verify}, and gives the serial to this card for good. Call it in the transaction
   * that moves money to or from a scanned card.
   */
  public CardCode register(String digits) throws SiteRefusal, LedgerException {
    CardCode code = CardCode.parse(keys, digits);
    if (isRegistered(code) || !code.hasNonce()) {
      return code;
    }
    return actions.atomically(() -> {
      String key = ActionKind.REGISTER_CARD.key(code.serial());
      String subject = SiteAction.cardSubject(code.serial());
      actions.record(key, SiteAction.GATEWAY, ActionKind.REGISTER_CARD, subject, 0, code.nonce());
      return verify(digits);
    });
  }

  /** Returns the nonce that is registered for a serial, or an empty string. */
  public String nonce(String serial) throws LedgerException {
    String key = ActionKind.REGISTER_CARD.key(serial);
    SiteAction action = CardCode.of(keys, serial).hasNonce() ? actions.find(key) : null;
    return action == null ? "" : action.details();
  }

  /** Returns the card with this serial; see {@link CardCode#of}. */
  public CustodialCard card(String serial) throws LedgerException {
    return actions.card(CardCode.of(keys, serial).serial());
  }

  /** Returns the card that now stands for a serial, after all replacements. */
  public CustodialCard current(String serial) throws LedgerException {
    CustodialCard card = card(serial);
    for (int step = 0; card.isReplaced() && step < PREDECESSORS_MAX; step++) {
      card = card(card.successor());
    }
    return card;
  }

  /** Returns the cards that this one has replaced, newest first. */
  public List<CustodialCard> predecessors(CustodialCard card) throws LedgerException {
    List<CustodialCard> found = new ArrayList<>();
    for (CustodialCard later = card;
        !later.predecessor().isEmpty() && found.size() < PREDECESSORS_MAX; ) {
      CustodialCard earlier = card(later.predecessor());
      if (!earlier.successor().equals(later.serial())) {
        break;
      }
      found.add(earlier);
      later = earlier;
    }
    return found;
  }

  /** Returns the accounts of a card and of its {@link #predecessors}. */
  public List<PublicKey> accounts(CustodialCard card) throws LedgerException {
    return Stream.concat(Stream.of(card), predecessors(card).stream())
        .map(each -> account(each.serial()))
        .toList();
  }

  public PublicKey account(String serial) {
    return CardCode.of(keys, serial).account();
  }

  /** Registers a scanned card that may be given money, and returns its account. */
  public PublicKey payee(String digits) throws SiteRefusal, LedgerException {
    var _ = usable(verify(digits).serial());
    return register(digits).account();
  }

  /** Returns a card, provided that it is not blocked and that no restore can have lost a block. */
  public CustodialCard usable(String serial) throws SiteRefusal, LedgerException {
    CustodialCard card = card(serial);
    if (card.blocked()) {
      throw new SiteRefusal("CARD_BLOCKED", "this card is blocked; ask at the desk");
    }
    actions.state().requireRestoreConfirmed();
    return card;
  }

  /** Returns a {@link #usable} card, provided that the money on it is its holder's own. */
  public CustodialCard cashable(String serial) throws SiteRefusal, LedgerException {
    CustodialCard card = usable(serial);
    if (CardCode.isCrew(card.serial())) {
      throw new SiteRefusal(
          "CREW_CARD", "a crew card only pays at stalls; use an ordinary card for your own money");
    }
    return card;
  }

  /** Blocks or unblocks a card, unless the action with this key is recorded. */
  public CustodialCard setBlocked(String key, String caller, String serial, boolean blocked)
      throws SiteRefusal, LedgerException {
    return change(
        key,
        caller,
        blocked ? ActionKind.BLOCK_CARD : ActionKind.UNBLOCK_CARD,
        serial,
        old ->
            new CustodialCard(
                old.serial(), blocked, old.pinHash(), old.predecessor(), old.successor()));
  }

  /**
   * Sets a card's PIN, unless the action with this key is recorded.
   *
   * @param pin empty to remove it
   */
  public CustodialCard setPin(String key, String caller, String serial, String pin)
      throws SiteRefusal, LedgerException {
    if (!PIN.matcher(pin).matches()) {
      throw new IllegalArgumentException("invalid PIN: expected 4 to 8 digits");
    }
    String hash = pin.isEmpty() ? "" : pinHash(CardCode.of(keys, serial).paddedSerial(), pin);
    return change(
        key,
        caller,
        pin.isEmpty() ? ActionKind.CLEAR_CARD_PIN : ActionKind.SET_CARD_PIN,
        serial,
        old ->
            new CustodialCard(
                old.serial(), old.blocked(), hash, old.predecessor(), old.successor()));
  }

  private CustodialCard change(
      String key, String caller, ActionKind kind, String serial, UnaryOperator<CustodialCard> edit)
      throws SiteRefusal, LedgerException {
    return actions.atomically(() -> {
      CustodialCard old = card(serial);
      SiteAction earlier = actions.find(key);
      if (earlier != null) {
        if (earlier.kind() != kind || !earlier.stallId().equals(old.subject())) {
          throw SiteRefusal.keyReused();
        }
        return old;
      }
      if (kind == ActionKind.BLOCK_CARD && old.blocked()) {
        return old;
      }
      requireNotReplaced(old);
      CustodialCard changed = edit.apply(old);
      actions.change(key, caller, kind, changed);
      return changed;
    });
  }

  /**
   * Blocks a card for good, and gives its PIN and the right to its money to another one. Repeating
   * it changes nothing.
   */
  public void replace(String caller, String serial, String newDigits, Candidate candidate)
      throws SiteRefusal, LedgerException {
    var _ =
        actions.atomically(() -> {
          SiteState state = actions.refresh();
          CustodialCard old = card(serial);
          CustodialCard next = card(register(newDigits).serial());
          if (old.successor().equals(next.serial())) {
            return false;
          }
          requireNotReplaced(old);
          if (CardCode.isCrew(old.serial()) != CardCode.isCrew(next.serial())) {
            throw new SiteRefusal(
                "CARD_KIND",
                "replace a crew card with a spare crew card, and any other card with a blank one");
          }
          if (candidate != Candidate.FORMER_SUCCESSOR) {
            state.requireRestoreConfirmed();
          }
          if (candidate == Candidate.IN_USE
              || next.blocked()
              || next.serial().equals(old.serial())
              || !predecessors(next).isEmpty()) {
            throw new SiteRefusal("CARD_IN_USE", "the new card has been used; take a blank one");
          }
          if (predecessors(old).size() == PREDECESSORS_MAX) {
            throw new SiteRefusal(
                "TOO_MANY",
                "this card has been replaced %d times; unblock it and move its money to a new card"
                    .formatted(PREDECESSORS_MAX));
          }
          actions.change(
              ActionLog.randomKey(),
              caller,
              ActionKind.ISSUE_CARD,
              new CustodialCard(next.serial(), false, old.pinHash(), old.serial(), ""),
              old.serial());
          actions.change(
              ActionLog.randomKey(),
              caller,
              ActionKind.REPLACE_CARD,
              new CustodialCard(
                  old.serial(), true, old.pinHash(), old.predecessor(), next.serial()),
              next.serial());
          return true;
        });
  }

  private static void requireNotReplaced(CustodialCard card) throws SiteRefusal {
    if (card.isReplaced()) {
      throw new SiteRefusal(
          "CARD_REPLACED", "this card has been replaced; use card " + card.successor());
    }
  }

  /** Checks a card's PIN, if it has one. An empty PIN is not counted as a guess. */
  public void checkPin(CustodialCard card, String caller, String pin)
      throws SiteRefusal, LedgerException {
    if (!card.hasPin()) {
      return;
    }
    if (pin.isEmpty()) {
      throw new SiteRefusal("PIN_REQUIRED", "this card needs its PIN");
    }
    String salt = card.pinHash().substring(0, CardCode.SERIAL_DIGITS);
    guess(GuessLimit.CARD_PIN, card, caller, CardCode.isSame(card.pinHash(), pinHash(salt, pin)));
  }

  /** Checks the code on a card's stub, in which spaces are ignored. */
  public void checkStubCode(CustodialCard card, String caller, String code)
      throws SiteRefusal, LedgerException {
    CardCode expected = CardCode.of(keys, card.serial()).withNonce(nonce(card.serial()));
    guess(GuessLimit.STUB_CODE, card, caller, expected.isStubCode(code.replace(" ", "")));
  }

  /** Only guesses since the PIN was last set count. Setting it needs proof, unlike blocking. */
  private void guess(GuessLimit limit, CustodialCard card, String caller, boolean isRight)
      throws SiteRefusal, LedgerException {
    SiteAction change = actions.table().last(card.subject(), ActionKind.SET_CARD_PIN);
    limit.check(actions, card.subject(), change == null ? "blank" : change.key(), caller, isRight);
  }

  /** The hash starts with its salt, so that a replacement can take it over. */
  private String pinHash(String salt, String pin) {
    return salt + keys.pinHash(salt, pin);
  }

  /** Records that money is about to leave a card other than at a till. */
  public void record(String key, String caller, ActionKind kind, String serial, long units)
      throws LedgerException {
    actions.record(key, caller, kind, SiteAction.cardSubject(serial), units);
  }
}
