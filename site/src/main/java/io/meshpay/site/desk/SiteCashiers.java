package io.meshpay.site.desk;

import io.meshpay.protocol.committee.Token;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.DeskNodeRequest;
import java.util.List;

/**
 * Writes the cashiers of {@code site.toml} for the desk's node. The node never changes this file,
 * so an installation may replace it; the gateway merges it with later changes.
 */
public final class SiteCashiers {
  public static final String FILE = "site-cashiers.json";

  /** A cashier, with the most that they may top up in any 24 hours. */
  public record Login(String name, long limitUnits, String code) {}

  private SiteCashiers() {}

  /** Returns whether a cashier can have this name. */
  public static boolean isName(String name) {
    return DeskNodeRequest.CASHIER_NAME.matcher(name).matches();
  }

  /** Returns the file's text, which has only the hashes of the codes. */
  public static String json(Token token, List<Login> logins) {
    return CashierFile.json(
        token,
        logins.stream()
            .map(
                each ->
                    new DeskNodeRequest.CashierLogin(
                        each.name, token.symbol(), each.limitUnits, LoginCodes.hash(each.code)))
            .toList());
  }
}
