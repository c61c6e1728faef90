package io.meshpay.site.accounts.action;

import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.CustodialStall.Terminal;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.plan.OrganiserAccount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a site's stalls and switches: the result of replaying its action log.
 *
 * @param stalls every stall that the site has ever had, oldest first
 * @param isRestoreUnconfirmed whether changes may have been lost in a restore, and no organiser has
 *     checked the tills and payees since
 * @param lastAddedNumber the highest {@linkplain CustodialStall#addedId number} that a stall may
 *     have
 * @param restores how often the ledger has been restored, or found to be rolled back
 * @param enteredAccount the bank account that an organiser has last entered in the console
 */
public record SiteState(
    List<CustodialStall> stalls,
    boolean hasSalesEnded,
    boolean isRestoreUnconfirmed,
    int lastAddedNumber,
    int restores,
    @Nullable OrganiserAccount enteredAccount,
    ReturnRules returns) {
  /**
   * A restore skips this many numbers. A lost stall that has not sold yet leaves no trace on the
   * mesh, but its sticker exists, so no other stall may get its account.
   */
  public static final int NUMBERS_SKIPPED = 25;

  static final SiteState EMPTY =
      new SiteState(List.of(), false, false, 0, 0, null, ReturnRules.EMPTY);

  /** A terminal together with its stall. */
  public record Till(CustodialStall stall, Terminal terminal) {
    /** Returns its name in the action log. */
    public String caller() {
      return stall.name() + ", " + terminal.name();
    }

    /**
     * Returns the key of one attempt at a payment, or null if the request names none.
     *
     * @param fields the operation's name and arguments
     */
    public Requests.@Nullable Key attempt(@Nullable String attempt, Object... fields) {
      return attempt == null
          ? null
          : Requests.Key.of("attempt:" + stall.id() + ":" + attempt, caller(), fields);
    }
  }

  SiteState after(List<SiteAction> actions) {
    Map<String, CustodialStall> byId = new LinkedHashMap<>();
    stalls.forEach(each -> byId.put(each.id(), each));
    boolean ended = hasSalesEnded;
    boolean unconfirmed = isRestoreUnconfirmed;
    int lastNumber = lastAddedNumber;
    int restored = restores;
    OrganiserAccount account = enteredAccount;
    ReturnRules rules = returns;
    for (SiteAction each : actions) {
      CustodialStall stall = ActionLog.stallAfter(each);
      rules = rules.after(each);
      if (stall != null) {
        byId.put(each.stallId(), stall);
        rules = rules.with(stall);
        lastNumber = Math.max(lastNumber, CustodialStall.addedNumber(each.stallId()));
      }
      switch (each.kind()) {
        case END_SALES -> ended = true;
        case RESUME_SALES -> ended = false;
        case SET_BANK_ACCOUNT ->
            account = CustodyJson.MAPPER.readValue(each.details(), OrganiserAccount.class);
        case CONFIRM_RESTORE -> unconfirmed = false;
        case RESTORE -> {
          unconfirmed = true;
          restored++;
          lastNumber += NUMBERS_SKIPPED;
        }
        default -> {}
      }
    }
    return new SiteState(
        List.copyOf(byId.values()), ended, unconfirmed, lastNumber, restored, account, rules);
  }

  /** Refuses with {@code RESTORE_UNCONFIRMED} until an organiser has confirmed the last restore. */
  public void requireRestoreConfirmed() throws SiteRefusal {
    if (isRestoreUnconfirmed) {
      throw new SiteRefusal(
          "RESTORE_UNCONFIRMED",
          "the gateway was restored from a backup, so revocations, blocked cards, limits and payees"
              + " may be out of date. An organiser must check them in the console and confirm the"
              + " restore");
    }
  }

  /** Returns the stall with this id, or null. */
  public @Nullable CustodialStall find(String stallId) {
    return stalls.stream().filter(each -> each.id().equals(stallId)).findFirst().orElse(null);
  }

  /** Returns the stall with this id, or refuses with {@code UNKNOWN_STALL}. */
  public CustodialStall stall(String stallId) throws SiteRefusal {
    CustodialStall stall = find(stallId);
    if (stall == null) {
      throw new SiteRefusal("UNKNOWN_STALL", "this site has no stall with that id");
    }
    return stall;
  }

  /** Returns the stall that has this account, or null. */
  public @Nullable CustodialStall stallOf(PublicKey account) {
    String address = Address.format(account);
    return stalls.stream().filter(each -> each.address().equals(address)).findFirst().orElse(null);
  }

  /** Returns another open stall that payers could not tell from this one, or null. */
  public @Nullable CustodialStall namesake(CustodialStall stall) {
    return stalls.stream()
        .filter(
            each -> each.status() == CustodialStall.Status.OPEN && !each.id().equals(stall.id()))
        .filter(each -> each.name().equalsIgnoreCase(stall.name()))
        .findFirst()
        .orElse(null);
  }

  public @Nullable Till till(Predicate<Terminal> filter) {
    return stalls.stream()
        .flatMap(stall -> stall.terminals().stream().filter(filter).map(t -> new Till(stall, t)))
        .findFirst()
        .orElse(null);
  }
}
