package io.meshpay.site.desk;

import io.meshpay.protocol.committee.Token;
import io.meshpay.site.api.LoginCodes;
import java.util.List;

/**
 * Writes the cashiers of {@code site.toml} for the desk's node. The node never changes this file,
 * so an installation may replace it; {@link CashierFile} merges it with the node's own changes.
 */
public final class SiteCashiers {
  public static final String FILE = "site-cashiers.json";

  /** A cashier, with the most that they may top up in any 24 hours. */
  public record Login(String name, long limitUnits, String code) {}

  private SiteCashiers() {}

  /** Returns whether a cashier can have this name. */
  public static boolean isName(String name) {
    return Cashier.NAME.matcher(name).matches();
  }

  /** Returns the file's text, which has only the hashes of the codes. */
  public static String json(Token token, List<Login> logins) {
    return CashierFile.json(
        logins.stream()
            .map(each -> new Cashier(each.name, token, each.limitUnits, LoginCodes.hash(each.code)))
            .toList());
  }
}
