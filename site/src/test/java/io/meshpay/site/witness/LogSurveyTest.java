package io.meshpay.site.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.replication.LogPresence;
import io.meshpay.node.http.StatusClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

final class LogSurveyTest {
  @ParameterizedTest
  @CsvSource({
    "empty empty empty silent, ABSENT",
    "1.0.0 1.0.0 empty 1.1.0, ABSENT",
    "empty empty empty copy, POSSIBLE",
    "silent silent silent copy, POSSIBLE",
    "empty empty silent silent, POSSIBLE",
    "1.1.0 1.1.0 1.1.0 1.1.0, POSSIBLE",
    "silent silent silent silent, POSSIBLE"
  })
  void onlyAMajorityWithoutCopiesShowsThatThereIsNoLog(String machines, LogPresence expected) {
    List<JsonNode> pages = Stream.of(machines.split(" ")).map(LogSurveyTest::page).toList();

    assertEquals(expected, LogSurvey.judge(pages));
  }

  private static JsonNode page(String machine) {
    ObjectNode page = JsonNodeFactory.instance.objectNode();
    return switch (machine) {
      case "silent" -> StatusClient.Page.NONE.json();
      case "empty", "copy" -> page.put("hasLedgerLog", machine.equals("copy"));
      default -> page.put("version", machine);
    };
  }
}
