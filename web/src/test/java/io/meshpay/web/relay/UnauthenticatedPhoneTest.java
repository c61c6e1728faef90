package io.meshpay.web.relay;

import static io.meshpay.web.relay.RouterRig.GATEWAY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.SecurityDocument;
import io.meshpay.web.relay.RouterRig.Received;
import io.meshpay.web.relay.RouterRig.TestPhone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Sends every kind of message from a phone that has proven no account, and compares the outcome
 * with the list in docs/reference/exposure.md. A new message type fails here until that list has
 * it.
 */
final class UnauthenticatedPhoneTest {
  private static final long SEED = Seed.printed();
  private static final List<String> NEVER = List.of("never", "never");

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type)
        : Arrays.stream(type.getPermittedSubclasses()).flatMap(UnauthenticatedPhoneTest::recordsOf);
  }

  private static String nameOf(Class<?> type) {
    return type.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
  }

  private static List<Message> examples() throws IOException {
    List<Message> examples = new ArrayList<>();
    Path golden = SecurityDocument.ROOT.resolve("protocol/src/test/resources/golden");
    try (Stream<Path> files = Files.list(golden)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".hex")).sorted().toList()) {
        String digits = Files.readString(file).replaceAll("\\s", "");
        examples.add(RouterRig.decode(HexFormat.of().parseHex(digits)));
      }
    }
    return examples;
  }

  @Test
  void theListHasEveryMessageThatIsNotAResponse() throws IOException {
    Set<String> names =
        Stream.concat(
                recordsOf(Message.class)
                    .filter(type -> !Message.Response.class.isAssignableFrom(type)),
                recordsOf(ReadMessage.class).filter(type -> !nameOf(type).endsWith("_RESPONSE")))
            .map(UnauthenticatedPhoneTest::nameOf)
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(names, SecurityDocument.table("Relay messages").keySet());
  }

  @Test
  void everyMessageIsTreatedAsListed() throws IOException {
    Map<String, List<String>> listed = SecurityDocument.table("Relay messages");
    List<Message> examples = examples();
    assertEquals(
        recordsOf(Message.class).collect(Collectors.toSet()),
        examples.stream().map(Message::getClass).collect(Collectors.toSet()),
        "every message needs a golden file");
    for (Message message : examples) {
      String name = nameOf(message.getClass());
      List<String> row = message instanceof Message.Response ? NEVER : listed.get(name);
      assertNotNull(row, name);
      assertEquals(
          row.subList(0, 2), List.of(treatment(0, message), treatment(GATEWAY, message)), name);
    }
  }

  private static String treatment(int node, Message message) {
    RouterRig rig = RouterRig.withOwnerReads(SEED);
    TestPhone stranger = rig.phone();
    stranger.request(node, message);
    List<Received> immediate = stranger.take();
    if (rig.forwarded() > 0) {
      assertEquals(List.of(), immediate);
      // The most revealing refusal that a node can send.
      Message.Request request = (Message.Request) message;
      ErrorMessage conflict =
          new ErrorMessage(
              request.requestId(),
              ErrorCode.CONFLICTING_ORDER,
              request.templateId(),
              7,
              RouterRig.COMMITTEE.withdrawal(TestCommittee.key(1), 5, 0));
      rig.router.onResponse(node, MessageCodec.encode(conflict));
      assertEquals(RouterRig.withheld(request, ErrorCode.CONFLICTING_ORDER), stranger.takeOne());
      return "signed";
    }
    assertEquals(0, rig.router.status().longPolls());
    assertEquals(1, immediate.size());
    if (immediate.getFirst().message() instanceof LinkResponse) {
      return "web node";
    }
    ErrorMessage refusal = assertInstanceOf(ErrorMessage.class, immediate.getFirst().message());
    assertEquals(ErrorCode.UNSUPPORTED, refusal.code());
    assertTrue(refusal.detail() == 0 || refusal.detail() == ReadMessage.WITHHELD);
    return refusal.detail() == 0 ? "never" : "owner";
  }
}
