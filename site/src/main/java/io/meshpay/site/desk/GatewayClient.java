package io.meshpay.site.desk;

import io.meshpay.client.command.Output;
import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A blocking client for what a desk's node and its commands ask of the gateway ({@code
 * docs/reference/gateway-api.yaml}). Thread-safe.
 */
public final class GatewayClient implements AutoCloseable {
  private static final Duration SLOW_TIMEOUT = Duration.ofMinutes(1);

  private final GatewayConnection connection;

  private GatewayClient(GatewayConnection connection) {
    this.connection = connection;
  }

  /** Reads the API token and the certificate. Does not contact the gateway. */
  public static GatewayClient open(WebConfig.Gateway settings) throws OperatorException {
    return new GatewayClient(GatewayConnection.open(settings));
  }

  /** Returns the connection, which closes with this client. */
  public GatewayConnection connection() {
    return connection;
  }

  /** Calls an operation that the gateway never refuses. */
  @SuppressWarnings("unchecked") // The request's declaration names the class of its reply.
  public <R> R call(Request<R> request) throws GatewayException {
    Operation operation = new Operation(request.getClass());
    try {
      Reply reply =
          connection.call(
              operation.path(),
              "desk",
              SiteJson.write(request),
              operation.isQuery() ? GatewayConnection.TIMEOUT : SLOW_TIMEOUT);
      if (reply.status() != 200) {
        throw connection.unexpected(reply);
      }
      return (R) SiteJson.read(new String(reply.body(), StandardCharsets.UTF_8), operation.reply());
    } catch (IOException e) {
      throw new GatewayException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Returns the secret of a batch of vouchers; null if the gateway has no site secret. */
  public @Nullable String voucherSecret(DeskNodeRequest.Vouchers request)
      throws GatewayException, SiteRefusal {
    try {
      Reply reply =
          connection.post(new Operation(request.getClass()).path(), SiteJson.write(request));
      return switch (reply.status()) {
        case 200 -> reply.json().path("secret").asString();
        case 404 -> null;
        case 409 ->
            throw new SiteRefusal(
                reply.json().path("code").asString(""), reply.json().path("message").asString(""));
        default -> throw connection.unexpected(reply);
      };
    } catch (IOException e) {
      throw new GatewayException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Books a voucher's credit once per {@code id}, and returns whether it is new. */
  public boolean fundVoucher(String id, String address, Token token, long amount)
      throws GatewayException, SiteRefusal {
    // The gateway tells the channel from this id, and one of version 1.0 would refuse the field.
    ObjectNode body =
        Output.object()
            .put("id", id)
            .put("address", address)
            .put("amount", token.format(amount))
            .put("token", token.symbol())
            .put("name", "voucher");
    try {
      Reply reply = connection.post("/credits", body.toString());
      return switch (reply.status()) {
        case 200, 201 -> reply.status() == 201;
        case 400, 409 ->
            throw new SiteRefusal("CREDIT_REJECTED", reply.json().path("error").asString(""));
        default -> throw connection.unexpected(reply);
      };
    } catch (IOException e) {
      throw new GatewayException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
