package io.meshpay.cli.demo;

import io.meshpay.protocol.committee.Token;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.setup.build.Logins;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.setup.plan.TrialSite;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives the demo's page its logins, and lets it stop and start authorities. Every request needs the
 * secret from the demo's link. A check of the origin would not do: another site can point its own
 * name at this machine, and with {@code --host} other machines can connect.
 */
final class DemoApi {
  static final String PREFIX = "/demo/api/";

  private static final Pattern SWITCH =
      Pattern.compile("(start|stop)/([1-" + TrialSite.AUTHORITIES + "])");

  /** The wallet gets this amount, or enough for this many of the dearest product. */
  private static final String TOP_UP = "100";

  private static final int TOP_UP_PRODUCTS = 5;

  private final String secret = LoginCodes.newCode();
  private final DemoAuthorities authorities;
  private final ObjectNode settings = JsonMapper.shared().createObjectNode();

  DemoApi(SiteFile site, int exampleSales, Logins logins, DemoAuthorities authorities) {
    this.authorities = authorities;
    settings
        .put("cashier", logins.cashier(TrialSite.CASHIER).code())
        .put("organiser", logins.organiser(TrialSite.ORGANISER).code())
        .put("exampleSales", exampleSales)
        .put("topUpUnits", Long.toString(topUpUnits(site)));
    ArrayNode tills = settings.putArray("tills");
    for (SiteFile.StallEntry stall : site.stalls()) {
      if (stall.tills() > 0) {
        Logins.Credential till = logins.till(stall.id(), 1);
        tills
            .addObject()
            .put("stall", stall.name())
            .put("code", till.code())
            .put("pin", till.pin());
      }
    }
  }

  private static long topUpUnits(SiteFile site) {
    Token token = site.event().token();
    long units =
        site.stalls().stream()
            .flatMap(stall -> stall.products().stream())
            .mapToLong(each -> TOP_UP_PRODUCTS * (each.priceUnits() + each.depositUnits()))
            .reduce(token.parseAmount(TOP_UP), Math::max);
    return Math.min(units, site.event().balanceCapUnits());
  }

  String secret() {
    return secret;
  }

  void serve(Vertx vertx, HttpServerRequest request) {
    // Comparing the hashes takes a time that says nothing about the secret.
    String given = LoginCodes.hash(String.valueOf(request.getHeader("Authorization")));
    if (!given.equals(LoginCodes.hash("Bearer " + secret))) {
      DemoServer.refuse(request, 401, "Open the link that the demo has printed.");
      return;
    }
    String name = String.valueOf(request.path()).substring(PREFIX.length());
    Matcher change = SWITCH.matcher(name);
    Callable<JsonNode> answer;
    if (name.equals("settings")) {
      answer = () -> settings;
    } else if (name.equals("authorities")) {
      answer = authorities::status;
    } else if (change.matches()) {
      answer =
          () -> {
            authorities.setRunning(
                Integer.parseInt(change.group(2)) - 1, change.group(1).equals("start"));
            return authorities.status();
          };
    } else {
      DemoServer.refuse(request, 404, "The demo has no such operation.");
      return;
    }
    vertx
        .executeBlocking(answer, /* ordered= */ false)
        .onSuccess(json -> {
          var _ =
              request.response().putHeader("Content-Type", "application/json").end(json.toString());
        })
        .onFailure(cause -> DemoServer.refuse(request, 500, String.valueOf(cause.getMessage())));
  }
}
