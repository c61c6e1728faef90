package io.meshpay.site.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.Output;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class NodeActionLogTest {
  @TempDir private Path directory;
  private long nowMillis = 1;

  private NodeActionLog log() {
    return new NodeActionLog(directory, () -> Instant.ofEpochMilli(nowMillis));
  }

  private ObjectNode page(ConsoleOperation gateway, String before) throws Exception {
    String body = Output.object().put("before", before).toString();
    return new MergedActions(gateway).call(new ConsoleRequest("actions", "organiser", body, log()));
  }

  @Test
  void pagesListEveryEntryOnceWhateverTheClocksSay() throws Exception {
    SplittableRandom random = Seed.splittable();
    List<ObjectNode> remote = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 3 * MergedActions.PAGE_ENTRIES_MAX; i++) {
      nowMillis = random.nextInt(20);
      expected.add("entry-" + i);
      if (random.nextInt(4) == 0) {
        log().record("key-" + i, "organiser", "move-cash", "entry-" + i, 5L, "float");
      } else {
        remote.addFirst(
            Output.object().put("id", i).put("atMillis", nowMillis).put("subject", "entry-" + i));
      }
    }
    ConsoleOperation gateway =
        request -> {
          JsonNode body = JsonMapper.shared().readTree(request.body());
          ObjectNode response = Output.object();
          remote.stream()
              .filter(each -> each.path("id").asLong() < body.path("before").asLong(Long.MAX_VALUE))
              .limit(body.path("limit").asLong())
              .forEach(response.putArray("actions")::add);
          return response;
        };

    List<String> listed = new ArrayList<>();
    String before = "";
    do {
      ObjectNode page = page(gateway, before);
      assertEquals(MergedActions.PAGE_ENTRIES_MAX, page.path("actions").size());
      listed.addAll(page.findValuesAsString("subject"));
      before = page.path("next").asString("");
    } while (!before.isEmpty());
    assertEquals(expected.stream().sorted().toList(), listed.stream().sorted().toList());
    assertThrows(ApiRefusal.class, () -> page(gateway, "-1/0"));
  }

  @Test
  void repeatIsRecordedOnceAndListedWithoutTheGateway() throws Exception {
    log().record("key", "organiser", "revoke-cashier", "cashier-1", null, "");
    log().record("key", "organiser", "revoke-cashier", "cashier-1", null, "");
    ObjectNode page =
        page(
            _ -> {
              throw new IOException("the gateway is down");
            },
            "");
    assertEquals(List.of("cashier-1"), page.findValuesAsString("subject"));
    assertFalse(page.path("complete").asBoolean());
  }

  @Test
  void fullLogIsArchived() throws Exception {
    ObjectNode full = Output.object().put("version", 1);
    IntStream.range(0, NodeActionLog.ENTRIES_MAX)
        .mapToObj(i -> new NodeActionLog.Entry("key-" + i, 0, "a", "b", "c", "", "").toJson())
        .forEach(full.putArray("actions")::add);
    Files.writeString(directory.resolve(NodeActionLog.FILE), full.toString());
    log().record("new", "organiser", "revoke-cashier", "cashier-1", null, "");
    assertEquals(1, log().read().size());
    assertEquals(full, JsonMapper.shared().readTree(directory.resolve("console-actions-1.json")));
  }

  @Test
  void damagedOrNewerLogIsRefusedAndKept() throws Exception {
    log().record("key", "organiser", "move-cash", "cashier-1", 5L, "float");
    Path file = directory.resolve(NodeActionLog.FILE);
    String whole = Files.readString(file).strip();
    List<String> texts = new ArrayList<>(List.of(whole.replace(": 1,", ": 2,")));
    IntStream.range(0, whole.length()).forEach(length -> texts.add(whole.substring(0, length)));
    for (String text : texts) {
      Files.writeString(file, text);
      IOException refusal =
          assertThrows(
              IOException.class, () -> log().record("other", "a", "b", "c", null, ""), text);
      assertTrue(String.valueOf(refusal.getMessage()).contains("move it aside"));
      assertEquals(text, Files.readString(file));
    }
  }
}
