package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.ShiftTotals;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a desk's web node and its commands ask of the gateway on their own behalf. */
@Request.Api("desk")
public sealed interface DeskNodeRequest {
  int CASHIERS_MAX = 1_000;
  Pattern CASHIER_NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,31}");

  /**
   * Hands over the contents of a node's files. Whatever the gateway has had before changes nothing.
   *
   * @param planned all cashiers of the site's plan, if the node has them
   * @param logins those that the node's commands have added or revoked
   * @param entries of a journal of version 1.0, oldest first
   * @param actions of a node's action log of version 1.0
   */
  @Request.Internal
  record Import(
      @Nullable List<CashierLogin> planned,
      List<KeyedLogin> logins,
      List<DeskEntry> entries,
      List<NodeAction> actions)
      implements Request<Request.Done>, DeskNodeRequest {}

  @Request.Internal
  @Request.Query
  record Shifts() implements Request<AllShifts>, DeskNodeRequest {}

  /** Counts the top-ups that only a replay can give back to a restored ledger. */
  @Request.Internal
  @Request.Query
  record Missing() implements Request<MissingTopUps>, DeskNodeRequest {}

  @Request.Internal
  @Request.Slow
  record Replay() implements Request<DrawerRequest.DeskReplay>, DeskNodeRequest {}

  /**
   * Returns the secret from which a batch's keys follow, and enters the batch in the action log.
   *
   * @param batch 16 random hexadecimal digits
   * @param units the value of each voucher
   * @param isKnown whether the batch must exist, so that a mistyped id funds no new one
   */
  @Request.Internal
  record Vouchers(String batch, int count, @Decimal long units, boolean isKnown)
      implements Request<VoucherSecret>, DeskNodeRequest {
    public static final String BATCH = "[0-9a-f]{16}";

    public Vouchers {
      if (!batch.matches(BATCH) || count < 1 || units < 1) {
        throw new IllegalArgumentException("invalid batch of vouchers");
      }
    }
  }

  /** A secret in hexadecimal. */
  record VoucherSecret(String secret) {}

  static void requireName(String name) {
    if (!CASHIER_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid cashier name: expected 1 to 32 letters, digits, dots, hyphens or underscores, starting with a letter or digit");
    }
  }

  /**
   * A cashier's login.
   *
   * @param name identifies the cashier across new logins
   * @param token the only currency that this cashier handles
   * @param limitUnits the most that the cashier may top up in any 24 hours
   * @param codeHash the SHA-256 of the login code, in hexadecimal; empty once the login is revoked
   */
  record CashierLogin(String name, String token, @Decimal long limitUnits, String codeHash) {
    /**
     * Stands for a hash in a login that overrides only the plan's limit, and so ends when the plan
     * drops the name.
     */
    public static final String PLANNED = "site";

    public CashierLogin {
      requireName(name);
    }

    public boolean isRevoked() {
      return codeHash.isEmpty();
    }

    public CashierLogin withHash(String hash) {
      return new CashierLogin(name, token, limitUnits, hash);
    }

    /** Returns the logins of the plan, overridden name by name by the others. */
    public static List<CashierLogin> merge(List<CashierLogin> planned, List<CashierLogin> own) {
      Map<String, CashierLogin> merged = new LinkedHashMap<>();
      planned.forEach(each -> merged.put(each.name(), each));
      for (CashierLogin each : own) {
        CashierLogin plan = merged.get(each.name());
        merged.put(
            each.name(),
            each.codeHash().equals(PLANNED)
                ? each.withHash(plan == null ? "" : plan.codeHash())
                : each);
      }
      return List.copyOf(merged.values());
    }

    /** Refuses this login unless its name is new, or revoked and of the same currency. */
    public void requireAddableTo(List<CashierLogin> known) throws SiteRefusal {
      for (CashierLogin each : known) {
        if (each.name().equals(name) && !each.isRevoked()) {
          throw new SiteRefusal(
              "EXISTS",
              "cashier %s already has a login; for a new link, revoke it and add it again"
                  .formatted(name));
        }
        if (each.name().equals(name) && !each.token().equals(token)) {
          throw new SiteRefusal(
              "EXISTS",
              "the shifts of cashier %s are in %s; use another name for another token"
                  .formatted(name, each.token()));
        }
      }
      if (known.size() >= CASHIERS_MAX
          && known.stream().noneMatch(each -> each.name().equals(name))) {
        throw new SiteRefusal(
            "TOO_MANY",
            "the desk already has %d cashiers; give a revoked name a new login"
                .formatted(known.size()));
      }
    }

    public static CashierLogin named(String name, List<CashierLogin> known) throws SiteRefusal {
      return known.stream()
          .filter(each -> each.name().equals(name))
          .findAny()
          .orElseThrow(() ->
              new SiteRefusal(
                  "UNKNOWN_CASHIER",
                  "there is no cashier "
                      + name
                      + "; see the console or \"meshpay web cashier list\""));
    }
  }

  /**
   * A change of a login. Its key tells it from an earlier one with the same result, and may be
   * empty.
   */
  record KeyedLogin(String key, CashierLogin login) {}

  /** An entry of a node's {@code console-actions.json}. Its {@code units} may be empty. */
  record NodeAction(
      String key,
      @Decimal long atMillis,
      String caller,
      String action,
      String subject,
      String units,
      String details) {}

  record AllShifts(List<CashierShifts> cashiers) {}

  /** A cashier's shifts, oldest first. The last one is open. */
  record CashierShifts(CashierLogin login, List<ShiftTotals> shifts) {}

  record MissingTopUps(int topUps) {}
}
