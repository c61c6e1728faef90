package io.meshpay.gateway.list;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.Output;
import io.meshpay.gateway.list.ListDifference.Item;
import io.meshpay.gateway.list.ListDifference.Kind;
import io.meshpay.protocol.committee.Token;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

final class ListDifferenceTest {
  private static final Item NEW = new Item(Kind.NEW, "Al", 5);
  private static final Item MISSING = new Item(Kind.MISSING, "Bo", 6);
  private static final ListDifference DOUBTFUL =
      new ListDifference("a", List.of(NEW, MISSING), true);

  private final ObjectNode json = Output.object();

  private List<String> print(ListDifference difference, boolean isJson) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    difference.print(new Output(out, out, isJson), new Token(1, "EUR", 0), json);
    return text.toString().lines().toList();
  }

  @Test
  void onlyItsOwnCodeConfirmsADoubtfulDifference() {
    assertNull(new ListDifference("a", List.of(NEW), false).question(null));
    assertTrue(
        requireNonNull(DOUBTFUL.question(null))
            .matches("A new line .* --confirm 1-new-1-missing-\\w+"));
    assertNull(DOUBTFUL.question(new ListDifference("a", List.of(MISSING, NEW), true).code()));
    for (ListDifference other :
        List.of(
            new ListDifference("b", DOUBTFUL.items(), true),
            new ListDifference("a", List.of(new Item(Kind.NEW, "Al", 50), MISSING), true))) {
      assertTrue(requireNonNull(DOUBTFUL.question(other.code())).contains("another difference"));
    }
  }

  @Test
  void everyLineThatIsToBeConfirmedIsPrinted() {
    List<Item> many = Collections.nCopies(12, MISSING);

    assertEquals(13, print(new ListDifference("a", many, true), false).size());
    assertEquals(
        "  missing: 2 more, which --json lists",
        print(new ListDifference("a", many, false), false).getLast());
    assertEquals(List.of(), print(new ListDifference("a", List.of(NEW), false), false));
    assertFalse(json.path("difference").has("confirm"));
  }

  @Test
  void jsonHasTheLinesAndTheCode() {
    assertEquals(List.of(), print(DOUBTFUL, true));

    assertEquals("Bo", json.at("/difference/missing/0/recipient").asString());
    assertEquals(DOUBTFUL.code(), json.at("/difference/confirm").asString());
  }
}
