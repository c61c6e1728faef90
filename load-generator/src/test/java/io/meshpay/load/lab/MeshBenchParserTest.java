package io.meshpay.load.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class MeshBenchParserTest {
  @TempDir private Path folder;

  private JsonNode report(String... figures) throws IOException {
    Files.write(folder.resolve("figures"), List.of(figures));
    return JsonMapper.shared()
        .readTree(new MeshBenchReport(MeshBenchParser.read(folder), true).json());
  }

  @Test
  void trafficPerPaymentExcludesIdleTraffic() throws IOException {
    Files.writeString(
        folder.resolve("on-4.json"),
        """
        {"payments": 60, "check": {"acknowledged": 100},
         "latencyMicros": {"payment": {"percentiles": {"95.0": 42500}}}}\
        """);
    JsonNode row =
        report("air idle 0 0 500 50000 10", "air on-4 500 50000 2900 750000 20").at("/payments/0");
    assertEquals(4, row.path("hops").asInt());
    assertEquals(14.0, row.path("frames").asDouble());
    assertEquals(6_000, row.path("bytes").asInt());
    assertEquals(42.5, row.path("p95Millis").asDouble());
  }

  @Test
  void eachRelayFailureIsMeasuredByItsSlowestPayment() throws IOException {
    Files.writeString(
        folder.resolve("healing-8.json"),
        """
        {"dropped": 1, "errors": {"NO_QUORUM": 2}, "latencyMicros": {"payment": {"max": 9000}},
         "seconds": [{"second": 2, "max": 8000}, {"second": 6, "max": 9000},
                     {"second": 7, "max": 1000}, {"second": 12, "max": 2000}]}\
        """);
    JsonNode row = report("healing 8 3").at("/healing/0");
    assertEquals(2.0, row.path("medianMillis").asDouble());
    assertEquals(3, row.path("failed").asInt());
  }
}
