package io.meshpay.site.accounts.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Payees;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.contract.StallRequest.PendingPayee;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A stall with a custodial account: the gateway keeps its key. A stall is never deleted, because
 * money can reach its address at any time.
 *
 * <pre>
 * OPEN -leaves the plan-> REMOVED -returns to it-> OPEN
 * OPEN or REMOVED -an organiser closes it-> REVOKED
 * RECOVERED -an organiser enters its settings-> OPEN
 * </pre>
 *
 * <p>Its id and address never change. It can be paid out in every status but RECOVERED.
 *
 * @param planned its settings in the plan that was imported last, which tell an edit of the plan
 *     from an edit in the console; for a stall outside the plan, its first settings
 * @param terminals including the revoked ones
 * @param pendingPayee see {@code PayeeChanges}
 */
public record CustodialStall(
    String id,
    String address,
    Status status,
    StallSettings settings,
    StallSettings planned,
    List<Terminal> terminals,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PendingPayee pendingPayee) {
  /** The maximum number of a stall's tills that are not revoked. */
  public static final int TERMINALS_MAX = 50;

  private static final String ADDED_PREFIX = "added-";
  private static final Pattern ADDED_ID = Pattern.compile(ADDED_PREFIX + "([1-9][0-9]{0,8})");

  /** Only an open stall has a published name and working tills. */
  public enum Status {
    OPEN,
    /** The plan no longer has the stall. It reopens if it returns to the plan. */
    REMOVED,
    /** An organiser has closed the stall for good. */
    REVOKED,
    /** Only the account was found after a restore. Its fee and payee are unknown. */
    RECOVERED
  }

  /**
   * A till's login.
   *
   * @param inPlan false if the console added it
   */
  public record Terminal(
      String name, String loginHash, String pinHash, boolean inPlan, boolean revoked) {
    private static final int ID_DIGITS = 16;

    public String id() {
      return loginHash.substring(0, ID_DIGITS);
    }

    public Terminal revoke() {
      return new Terminal(name, loginHash, pinHash, inPlan, true);
    }
  }

  public CustodialStall {
    terminals = List.copyOf(terminals);
  }

  public static CustodialStall create(
      CustodialKeys keys, String id, Status status, StallSettings settings) {
    return new CustodialStall(
        id, Address.format(keys.stallAccount(id)), status, settings, settings, List.of(), null);
  }

  /** Stalls from the console are numbered, so that a restore can search for their accounts. */
  public static String addedId(int number) {
    return ADDED_PREFIX + number;
  }

  /** The inverse of {@link #addedId}; 0 for any other id. */
  public static int addedNumber(String id) {
    Matcher added = ADDED_ID.matcher(id);
    return added.matches() ? Integer.parseInt(added.group(1)) : 0;
  }

  public PublicKey account() {
    return Address.parse(address);
  }

  /** Describes the stall to the sales index. */
  public StallAccount forSales() {
    return new StallAccount(id, name(), account());
  }

  public String name() {
    return settings.name();
  }

  /**
   * Returns who is paid for its withdrawals. No desk pays its cash, which is not of the form {@code
   * cash:HASH}.
   */
  public Payees.Payee payee() {
    return settings.paysCash()
        ? new Payees.Payee(
            id, Channel.SAFE, "cash from the safe for stall " + id, pendingPayee != null)
        : new Payees.Payee(id, Channel.BANK, settings.recipient(), pendingPayee != null);
  }

  public CustodialStall with(Status other) {
    return new CustodialStall(id, address, other, settings, planned, terminals, pendingPayee);
  }

  public CustodialStall with(StallSettings other) {
    return new CustodialStall(id, address, status, other, planned, terminals, pendingPayee);
  }

  /** Replaces the terminal that has the same login, or adds it. */
  public CustodialStall with(Terminal terminal) {
    List<Terminal> all = new ArrayList<>(terminals);
    all.replaceAll(each -> each.loginHash().equals(terminal.loginHash()) ? terminal : each);
    if (!all.contains(terminal)) {
      all.add(terminal);
    }
    return new CustodialStall(id, address, status, settings, planned, all, pendingPayee);
  }

  public CustodialStall withPending(@Nullable PendingPayee other) {
    return new CustodialStall(id, address, status, settings, planned, terminals, other);
  }

  /** Returns the settings that a confirmation of the pending payee would give. */
  public StallSettings requestedSettings() {
    return pendingPayee == null
        ? settings
        : settings.withPayee(pendingPayee.payeeName(), pendingPayee.iban());
  }

  /** A new payee in the plan needs no confirmation, and replaces a pending one. */
  public CustodialStall withPlan(StallSettings next) {
    return new CustodialStall(
        id,
        address,
        status,
        settings.merge(planned, next),
        next,
        terminals,
        planned.hasPayeeOf(next) ? pendingPayee : null);
  }
}
