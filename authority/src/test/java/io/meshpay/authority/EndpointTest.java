package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.protocol.committee.CommitteeJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an authority that is unreachable at its committee endpoint keeps serving and reports a
 * warning.
 */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class EndpointTest {
  private static final Mesh ELSEWHERE = Mesh.on("127.0.0.1", 0);

  @TempDir Path temporary;
  private AuthorityFixture folder;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(Files.createDirectory(temporary.resolve("one")));
  }

  @Test
  void reportsNoWarningAtCorrectEndpoint() throws Exception {
    Authority authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      http.awaitMetric("meshpay_endpoint{answers=\"itself\"} 1.0");
      assertFalse(http.json("/status").has("endpointDoubt"));
    }
    assertTrue(authority.stop());
  }

  @Test
  void keepsVotingAndWarnsAtWrongEndpoint() throws Exception {
    Authority authority = AuthorityFixture.start(folder.with(ELSEWHERE));
    assertDoubt(authority, "nobody", "no response from ");
    assertTrue(authority.stop());
  }

  @Test
  void reportsOtherServerAtEndpointWithoutStopping() throws Exception {
    AuthorityFixture other =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("other")));
    Files.writeString(other.config.committee(), CommitteeJson.write(other.committee(2)));
    Authority there = AuthorityFixture.start(other.with(folder.config.mesh()));
    Authority authority = AuthorityFixture.start(folder.with(ELSEWHERE));
    assertDoubt(authority, "another", "an authority with another key, or of another committee, ");
    assertTrue(authority.stop());
    assertTrue(there.stop());
  }

  private void assertDoubt(Authority authority, String answers, String begin) throws Exception {
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      http.awaitMetric("meshpay_endpoint{answers=\"" + answers + "\"} 1.0");
      String doubt = http.json("/status").path("endpointDoubt").asString();
      assertTrue(doubt.startsWith(begin), doubt);
      assertTrue(doubt.contains(folder.committee.members().getFirst().endpoint() + ", "), doubt);
      assertTrue(
          doubt.endsWith("this authority listens on 127.0.0.1:" + authority.meshPort()), doubt);
      assertEquals(200, http.get("/ready").statusCode());
    }
  }
}
