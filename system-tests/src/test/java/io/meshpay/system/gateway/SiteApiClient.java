package io.meshpay.system.gateway;

import io.meshpay.site.accounts.custody.CustodialKeys;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls the HTTP API of a gateway that holds the site of {@link HeldSiteFixture}. */
final class SiteApiClient implements AutoCloseable {
  private static final String API_TOKEN = "t".repeat(32);

  private final int port;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run).build();

  SiteApiClient(int port) {
    this.port = port;
  }

  /** Gives the committee's first gateway that site, and returns its configuration file. */
  static Path configure(CommitteeFixture committee, String secret) throws IOException {
    Path config = committee.files().gatewayConfig(1);
    writePrivately(config.resolveSibling("site.secret"), secret);
    writePrivately(config.resolveSibling("token"), API_TOKEN);
    Files.writeString(
        config.resolveSibling("plan.json"),
        HeldSiteFixture.plan(CustodialKeys.parse(secret)).toJson());
    return Files.writeString(
        config,
        """
        wallet = "gateway.wallet"
        committee = "%s"
        [http]
        tokenFile = "token"
        [site]
        plan = "plan.json"
        secretFile = "site.secret"
        """
            .formatted(committee.files().committee()));
  }

  private static void writePrivately(Path file, String text) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(file, text), PosixFilePermissions.fromString("rw-------"));
  }

  /** Repeats a request while its outcome is unknown, as a till does. */
  JsonNode post(String path, String caller, Map<String, ?> body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .headers("Authorization", "Bearer " + API_TOKEN, "X-Caller", caller)
            .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)))
            .build();
    List<HttpResponse<String>> responses = new ArrayList<>();
    Await.until(
        () ->
            responses.add(http.send(request, HttpResponse.BodyHandlers.ofString()))
                && responses.getLast().statusCode() != 503,
        () -> responses.getLast().body());
    return JsonMapper.shared().readTree(responses.getLast().body());
  }

  @Override
  public void close() {
    http.close();
  }
}
