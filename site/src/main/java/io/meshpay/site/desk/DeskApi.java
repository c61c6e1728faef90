package io.meshpay.site.desk;

import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.api.ApiServer.Call;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.Operations;
import io.meshpay.site.forwarding.Forwarder;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.LoginApi;
import io.meshpay.web.config.WebConfig;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The API of the cash desk, {@code /api/desk/*}. The gateway has its rules; the node adds only its
 * settings.
 */
public final class DeskApi {
  private static final int BODY_BYTES_MAX = 1_024;
  private static final Set<String> OPERATIONS = Operations.forwarded("cashier").keySet();

  private DeskApi() {}

  /** Returns the API of a node that forwards it to the desk's. */
  public static LoginApi remote(GatewayConnection desk, MeterRegistry registry) {
    Forwarder forwarder = new Forwarder(desk, "api/desk");
    return new LoginApi("desk", OPERATIONS, BODY_BYTES_MAX, forwarder, Call::body, registry);
  }

  public static LoginApi open(
      WebConfig.Desk settings, DeskFiles files, GatewayConnection gateway, MeterRegistry registry) {
    JsonNode policy =
        SiteJson.toTree(
            new CashierRequest.TopUpPolicy(settings.balanceCap(), settings.largeTopUp()));
    return new LoginApi(
        "desk",
        OPERATIONS,
        BODY_BYTES_MAX,
        new Forwarder(gateway, "cashier"),
        call -> {
          files.handOver();
          return Forwarder.withField(call.body(), "policy", _ -> policy);
        },
        registry);
  }
}
