package io.meshpay.web.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.run.OperatorException;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WebConfigTest {
  private static final String REQUIRED =
      "name = \"Fête \\\"1\\\"\"\ncommittee = '../committee.json'\n";
  private static final String EVERYTHING =
      """
      url = 'HTTPS://Pay.Example.org:443/'
      http = {host = '::', port = 443}
      tls = {certificate = 'chain.pem', key = '/etc/key.pem'}
      status = {host = '10.0.0.1', port = 1}
      mesh = {transport = 'nio', interface = 'mesh0', key = 'other.key'}
      limits = {connectionsMax = 4, connectionsPerAddressMax = 3, requestsInFlightMax = 2, requestsPerSecond = 1}
      privacy = {reads = 'owner'}
      gateway = {url = 'https://10.0.0.1:7501', tokenFile = 'till', certificate = 'g.pem'}
      desk = {gateway = 'http://[::1]:7500', tokenFile = 'token', balanceCap = '150.00', largeTopUp = '50'}
      console = {services = 'services.json', backupStatus = '../backup-status.json'}
      """;

  private static WebConfig parse(String toml) throws OperatorException {
    return WebToml.parse(toml, Path.of("/srv/web-1"), "web.toml", EnvironmentSettings.NONE);
  }

  @Test
  void deskPinsItsOwnCertificateOnlyWithHttps() throws Exception {
    String desk =
        "desk = {gateway = 'https://gateway:7501', tokenFile = 'token', certificate = 'gateway.pem'}";
    WebConfig config = parse(REQUIRED + desk);

    assertEquals(
        Path.of("/srv/web-1/gateway.pem"),
        Objects.requireNonNull(config.deskGateway()).certificate());
    assertEquals(config, parse(config.toToml()));
    assertThrows(OperatorException.class, () -> parse(REQUIRED + desk.replace("https", "http")));
  }

  @Test
  void normalizesTheUrlToTheOriginThatBrowsersSend() throws Exception {
    assertEquals("https://pay.example.org", parse(REQUIRED + EVERYTHING).origin());
    assertEquals("http://127.0.0.1:7600", parse(REQUIRED).origin());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        EVERYTHING,
        "http.host = '::1'",
        "http.forwardedFor = true",
        "url = 'https://pay.example.org'\nhttp = {host = '::', trustedProxies = '10.0.0.0/8 ::1'}",
        "refundsOnly = true",
        "url = 'https://pay.example.org'",
        "demo = true\nhttp.host = '0.0.0.0'\nurl = 'http://pay.lan'"
      })
  void readsWhatItWrites(String settings) throws Exception {
    WebConfig config = parse(REQUIRED + settings);
    assertEquals(config, parse(config.toToml()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          http.host = '0.0.0.0'                 | would serve plain HTTP
          http.host = '::'                      | would serve plain HTTP
          http.host = '127.0.0.1.example.org'   | would serve plain HTTP
          url = 'http://pay.example.org'        | would serve plain HTTP
          tls = {certificate = 'a', key = 'b'}  | requires an https url
          tls.certificate = 'a'                 | tls.key is missing
          url = 'https://pay.example.org/pay'   | without a path
          url = 'https://pay.example.org:70000' | a port from 1 to 65535
          desk.balanceCap = '150'               | desk.gateway is missing
          desk.balanceCap = '0.00'              | a positive amount
          desk.tokenFile = 'token'              | desk.gateway is missing
          desk.gateway = 'http://127.0.0.1:1'   | desk.tokenFile is missing
          desk.gateway = 'http://10.0.0.1:7500' | must be an https URL
          gateway.url = 'http://10.0.0.1:7500'  | must be an https URL
          gateway.certificate = 'g.pem'         | gateway.url is missing
          gateway = {url = 'https://10.0.0.1', tokenFile = 't'} | gateway.certificate is missing
          privacy.reads = 'private'             | "owner" or "public"
          limits.connectionsMax = 0             | from 1 to
          limits.conectionsMax = 1              | did you mean limits.connectionsMax?
          """)
  void refusesWithAReason(String settings, String reason) {
    OperatorException refusal =
        assertThrows(OperatorException.class, () -> parse(REQUIRED + settings));
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal.getMessage());
  }

  @Test
  void aDamagedFileIsRefusedOrStillSafe() {
    Random random = Seed.random();
    String alphabet = "'\"[]{}=.,:/#%@_-\n a0é";
    for (int round = 0; round < 2_000 * Seed.ROUNDS; round++) {
      StringBuilder toml = new StringBuilder(REQUIRED + EVERYTHING);
      for (int edit = random.nextInt(3); edit >= 0; edit--) {
        toml.setCharAt(
            random.nextInt(toml.length()), alphabet.charAt(random.nextInt(alphabet.length())));
      }
      try {
        WebConfig config = parse(toml.toString());
        assertTrue(config.tls() != null || Loopback.includes(config.http().host()), toml::toString);
      } catch (OperatorException e) {
        assertTrue(String.valueOf(e.getMessage()).startsWith("web.toml"), e::getMessage);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ingress", "10.0.0.0/33", "10.0.0.0/", "0.0.0.0/0", "::1, ::/0"})
  void refusesProxiesThatAreMalformedOrEverybody(String networks) {
    String settings = REQUIRED + "http.trustedProxies = '%s'".formatted(networks);
    String message = assertThrows(OperatorException.class, () -> parse(settings)).getMessage();
    assertTrue(String.valueOf(message).contains("CIDR blocks"), message);
  }

  @Test
  void remoteProxiesNeedAnHttpsUrl() {
    String settings = REQUIRED + "http = {host = '0.0.0.0', trustedProxies = '10.0.0.0/8'}";
    String message = assertThrows(OperatorException.class, () -> parse(settings)).getMessage();
    assertTrue(String.valueOf(message).contains("would serve plain HTTP"), message);
  }

  @Test
  void trustsForwardedAddressesOnlyOnRequestAndOnLoopback() throws Exception {
    assertFalse(parse(REQUIRED).proxies().isPresent());
    String exposed = REQUIRED + "demo = true\nhttp = {host = '0.0.0.0', forwardedFor = true}";
    String message = assertThrows(OperatorException.class, () -> parse(exposed)).getMessage();
    assertTrue(String.valueOf(message).contains("requires a loopback http.host"), message);
  }
}
