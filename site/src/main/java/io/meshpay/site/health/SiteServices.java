package io.meshpay.site.health;

import io.meshpay.client.command.Output;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.api.JsonFields;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The contents of {@code services.json}: which service runs on which machine of a site.
 *
 * @param testSeed the key of the account that makes test payments, in hexadecimal. It holds one
 *     smallest unit from the genesis, so it is in none of the gateway's totals. Null except on the
 *     desk's machine.
 */
public record SiteServices(List<Service> services, @Nullable String testSeed) {
  public static final String FILE = "services.json";
  private static final int VERSION = 1;
  private static final int SERVICES_MAX = 1_000;

  /** Longer than the desk's node waits for its gateway. */
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(4);

  /** What a service does. */
  public enum Role {
    AUTHORITY,
    GATEWAY,
    /** The web node that also serves the cash desk and the console. */
    DESK,
    WEB;

    /** Returns its name in JSON. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A process on a machine.
   *
   * @param name its directory; for an authority or a gateway, also its name in the committee
   * @param status the origin of its status pages
   */
  public record Service(String machine, Role role, String name, URI status) {
    public Service {
      if (!"http".equals(status.getScheme()) || status.getHost() == null) {
        throw new IllegalArgumentException("the status address " + status + " is not an http URL");
      }
    }
  }

  public SiteServices {
    services = List.copyOf(services);
    if (services.size() > SERVICES_MAX) {
      throw new IllegalArgumentException("a site has at most " + SERVICES_MAX + " services");
    }
    if (testSeed != null && !testSeed.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException("invalid test seed: expected 64 hexadecimal digits");
    }
  }

  /** Returns the account that needs a genesis balance of one smallest unit. */
  public static PublicKey testAccount(String testSeed) {
    return key(testSeed).publicKey();
  }

  public @Nullable SigningKey testKey() {
    return testSeed == null ? null : key(testSeed);
  }

  private static SigningKey key(String seed) {
    return SigningKey.fromSeed(HexFormat.of().parseHex(seed));
  }

  /**
   * Fetches the status page of each service, all at once. A gateway serves its page only on its own
   * machine, so the desk's page includes it.
   *
   * @param ownPage the desk's page if this is its node; otherwise null
   */
  public static Map<Service, Page> statusPages(
      List<Service> services,
      StatusClient.Credentials credentials,
      @Nullable CompletableFuture<? extends JsonNode> ownPage) {
    List<Service> polled = new ArrayList<>(services);
    polled.removeIf(
        each -> each.role() == Role.GATEWAY || (each.role() == Role.DESK && ownPage != null));
    List<String> origins = polled.stream().map(each -> each.status().toString()).toList();
    List<Page> answers = StatusClient.pollAll(origins, credentials, PAGE_TIMEOUT).join();
    Map<Service, Page> pages = new LinkedHashMap<>();
    for (Service each : services) {
      if (each.role() == Role.DESK && ownPage != null) {
        pages.put(each, new Page(ownPage.join(), 0L));
      } else {
        pages.put(each, polled.contains(each) ? answers.get(polled.indexOf(each)) : Page.NONE);
      }
    }
    return pages;
  }

  public static SiteServices read(Path file) throws IOException {
    List<Service> services = new ArrayList<>();
    StringBuilder testSeed = new StringBuilder();
    try (Reader reader = Files.newBufferedReader(file)) {
      StrictJson.read(
          reader,
          json ->
              Map.of(
                  "version", () -> JsonFields.requireVersion(json, VERSION),
                  "services", () -> json.array(() -> services.add(service(json)))),
          json -> Map.of("testSeed", () -> testSeed.append(json.text())));
      return new SiteServices(services, testSeed.isEmpty() ? null : testSeed.toString());
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; install this machine's bundle again".formatted(file, e.getMessage()),
          e);
    }
  }

  private static Service service(StrictJson json) {
    JsonFields fields = JsonFields.read(json, "machine", "role", "name", "status");
    return new Service(
        fields.text("machine"),
        Role.valueOf(fields.text("role").toUpperCase(Locale.ROOT)),
        fields.text("name"),
        URI.create(fields.text("status")));
  }

  /** Returns the file's text. */
  public String toJson() {
    ObjectNode json = Output.object().put("version", VERSION);
    if (testSeed != null) {
      json.put("testSeed", testSeed);
    }
    ArrayNode list = json.putArray("services");
    for (Service each : services) {
      list.addObject()
          .put("machine", each.machine())
          .put("role", each.role().text())
          .put("name", each.name())
          .put("status", each.status().toString());
    }
    return json.toPrettyString() + "\n";
  }
}
