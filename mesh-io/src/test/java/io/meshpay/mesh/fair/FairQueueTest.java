package io.meshpay.mesh.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
  private final FairQueue<String> queue = new FairQueue<>(60, 2);

  private long flood(IntFunction<Sender> sender) {
    return IntStream.range(0, 1_000).filter(i -> queue.offer(sender.apply(i), "flood")).count();
  }

  private List<String> next(int items) {
    return Stream.generate(() -> Objects.requireNonNull(queue.poll())).limit(items).toList();
  }

  @Test
  void oneFlowGetsAThirdAndDelaysOthersByOneItem() {
    assertEquals(20, flood(_ -> new Sender("a", 1)));
    assertEquals(980, queue.refused());
    assertTrue(queue.offer(new Sender("a", 2), "same source"));
    assertTrue(queue.offer(Sender.of("b"), "other source"));
    assertEquals(List.of("flood", "other source", "same source", "flood"), next(4));
  }

  @Test
  void oneSourceGetsHalfHoweverManyFlowsItOpens() {
    assertEquals(30, flood(i -> new Sender("a", i)));
    assertTrue(queue.offer(Sender.of("b"), "other source"));
    assertEquals(List.of("flood", "other source"), next(2));
  }

  @Test
  void eachMemberKeepsItsReserveWhenClientsHaveFilledTheQueue() {
    assertEquals(60, flood(Sender::of));
    assertTrue(queue.offerReserved(1, "one"));
    assertTrue(queue.offerReserved(1, "one"));
    assertFalse(queue.offerReserved(1, "one"));
    assertTrue(queue.offerReserved(2, "two"));
    assertEquals(List.of("one", "flood", "two", "flood", "one", "flood"), next(6));
  }

  @Test
  void everyAdmittedItemLeavesOnceAndInTheOrderOfItsFlow() {
    record Item(Sender sender, int number) {}
    Random random = Seed.random();
    FairQueue<Item> items = new FairQueue<>(32, 0);
    Map<Sender, Queue<Item>> expected = new HashMap<>();
    for (int i = 0; i < 20_000 || items.size() > 0; i++) {
      Item item = new Item(new Sender(random.nextInt(6), random.nextInt(3)), i);
      if (i < 20_000 && random.nextInt(3) > 0) {
        if (items.offer(item.sender(), item)) {
          expected.computeIfAbsent(item.sender(), _ -> new ArrayDeque<>()).add(item);
        }
      } else if (items.size() > 0) {
        Item polled = Objects.requireNonNull(items.poll());
        assertEquals(Objects.requireNonNull(expected.get(polled.sender())).remove(), polled);
      }
      assertTrue(items.size() <= 32);
    }
    assertNull(items.poll());
    assertTrue(expected.values().stream().allMatch(Queue::isEmpty));
  }
}
