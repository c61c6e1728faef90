package io.meshpay.site.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.replication.LogPresence;
import io.meshpay.node.http.StatusClient;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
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
    "empty empty empty silent, ABSENT, ABSENT",
    "1.0.0 1.0.0 empty 1.1.0, ABSENT, ABSENT",
    "empty empty empty copy, POSSIBLE, POSSIBLE",
    "silent silent silent copy, POSSIBLE, POSSIBLE",
    "empty empty silent silent, POSSIBLE, UNSEEN_AT_TRIAL",
    "1.1.0 1.1.0 1.1.0 1.1.0, POSSIBLE, UNSEEN_AT_TRIAL",
    "silent silent silent silent, POSSIBLE, UNSEEN_AT_TRIAL"
  })
  void onlyAMajorityWithoutCopiesShowsThatThereIsNoLog(
      String machines, LogPresence onNetwork, LogPresence onLoopback) {
    List<JsonNode> pages = Stream.of(machines.split(" ")).map(LogSurveyTest::page).toList();

    assertEquals(onNetwork, LogSurvey.judge(pages, Link.CABLE));
    assertEquals(onNetwork, LogSurvey.judge(pages, Link.MESH));
    assertEquals(onLoopback, LogSurvey.judge(pages, Link.LOOPBACK));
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
