package io.meshpay.simulator.event;

import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends requests to the gateway as pages do, in the JSON of {@code docs/reference/site-api.md}. It
 * repeats each until it has a reply, and checks that no copy of a change gets another outcome.
 */
final class SiteClient {
  /** These say nothing about an earlier copy of the request. */
  private static final Set<String> LATER_REFUSALS =
      Set.of(SiteRefusal.UNAUTHORIZED, "ORDER_CLOSED", "STILL_HELD");

  /** The fields in which all replies to one request agree. */
  private static final List<JsonPointer> FACTS =
      Stream.of("/units", "/payoutUnits", "/atMillis", "/order/order", "/paymentOrderId", "/code")
          .map(JsonPointer::compile)
          .toList();

  /** A request, and who sends it. */
  record Call(String who, String caller, String path, ObjectNode body) {
    /**
     * Takes pairs of a name and a value. A {@code Long} becomes a decimal string, and a null is
     * left out.
     */
    static Call of(String who, String caller, String path, @Nullable Object... fields) {
      return new Call(who, caller, path, object(fields));
    }

    /** Returns a request of an organiser. */
    static Call console(String who, String name, @Nullable Object... fields) {
      return of(who, who, "/console/" + name, fields);
    }
  }

  /** What a caller has learnt. The refusal is empty after a success. */
  record Reply(String refusal, JsonNode body) {
    static Reply refused(String code) {
      return new Reply(code, MissingNode.getInstance());
    }

    boolean isDone() {
      return refusal.isEmpty();
    }

    /** Returns the body of a reply that has no reason to be a refusal. */
    JsonNode required() {
      if (!isDone()) {
        throw Invariant.PAID_IN_FULL.violation("a valid request is refused with " + refusal);
      }
      return body;
    }
  }

  private final EventWorld world;
  private final SplittableRandom random;
  private final List<Runnable> heldCopies = new ArrayList<>();
  private final List<CompletableFuture<?>> copies = new ArrayList<>();

  SiteClient(EventWorld world) {
    this.world = world;
    random = world.random("requests");
  }

  static ObjectNode object(@Nullable Object... fields) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < fields.length; i += 2) {
      String name = String.valueOf(fields[i]);
      switch (fields[i + 1]) {
        case null -> {}
        case Integer number -> json.put(name, number);
        case Boolean flag -> json.put(name, flag);
        case JsonNode nested -> json.set(name, nested);
        case PublicKey account -> json.put(name, Address.format(account));
        case List<?> list -> {
          ArrayNode array = json.putArray(name);
          list.forEach(each ->
              array.add(each instanceof JsonNode node ? node : array.stringNode(each.toString())));
        }
        case Object other -> json.put(name, other.toString());
      }
    }
    return json;
  }

  static long units(JsonNode json, String field) {
    return Long.parseLong(json.required(field).asString());
  }

  /** Returns a new idempotency key. */
  String key() {
    return HexFormat.of().toHexDigits(random.nextLong())
        + HexFormat.of().toHexDigits(random.nextLong());
  }

  /** Sends a request that has no idempotency key. */
  Reply query(Call call) {
    Reply reply = send(call);
    while (reply == null) {
      backOff();
      reply = send(call);
    }
    return reply;
  }

  /** Sends a request that must fail. The audit shows whether it has moved money even so. */
  void requireRefused(Call call) {
    if (query(call).isDone()) {
      throw Invariant.REPLY_STAYS_TRUE.violation(
          "%s %s is accepted".formatted(call.path(), call.body()));
    }
  }

  /** Sends an organiser's request with a new idempotency key. */
  Reply changeInConsole(String who, String operation, @Nullable Object... fields) {
    Call call = Call.console(who, operation, fields);
    call.body().put("key", key());
    return change(call);
  }

  Reply change(Call call) {
    return change(call, call);
  }

  /**
   * Sends a request with an idempotency key, and perhaps copies of it, at once or much later.
   *
   * @param inquiry asks for the outcome of the request, and prevents it if it has none
   */
  Reply change(Call call, Call inquiry) {
    CompletableFuture<Reply> seen = new CompletableFuture<>();
    Runnable copy = () -> sendCopy(call, seen);
    if (world.strikes(Fault.REPETITION, 8, random)) {
      copies.add(world.threads.startAfter(random.nextLong(3_000), copy));
    }
    Reply reply = world.strikes(Fault.LOSS, 12, random) ? null : send(call);
    if (reply == null || world.strikes(Fault.LOSS, 12, random)) {
      backOff();
      reply = query(random.nextBoolean() ? call : inquiry);
    }
    seen.complete(reply);
    if (world.strikes(Fault.REPETITION, reply.isDone() ? 8 : 2, random)) {
      if (random.nextBoolean()) {
        heldCopies.add(copy);
      } else {
        copies.add(
            world.threads.startAfter(SeededRandom.logUniform(1_000, 2_000_000, random), copy));
      }
    }
    return reply;
  }

  /** Delivers the copies that the network has held back, and waits for all copies. */
  void deliverCopies() {
    heldCopies.forEach(each -> copies.add(world.threads.start(each)));
    heldCopies.clear();
    List.copyOf(copies).forEach(world.threads::await);
  }

  private void sendCopy(Call call, CompletableFuture<Reply> seen) {
    Reply reply = send(new Call("copy", call.caller(), call.path(), call.body()));
    world.threads.await(seen);
    Reply first = seen.resultNow();
    if (reply == null
        || LATER_REFUSALS.contains(reply.refusal())
        || LATER_REFUSALS.contains(first.refusal())) {
      return;
    }
    if (reply.isDone() != first.isDone()
        || FACTS.stream().anyMatch(each -> !reply.body().at(each).equals(first.body().at(each)))) {
      throw Invariant.REPLY_STAYS_TRUE.violation(
          "%s got %s for %s %s, but a copy gets %s"
              .formatted(call.who(), first, call.path(), call.body(), reply));
    }
  }

  /** The gateway's background work goes on while a caller waits. */
  void backOff() {
    world.gateway.wake();
    world.threads.sleep(SeededRandom.logUniform(10_000, 5_000_000, random));
  }

  /** Returns null if the outcome is unknown. */
  private @Nullable Reply send(Call call) {
    world.onRequest();
    world.log(call.who(), "-> %s %s", call.path(), call.body());
    Reply reply = world.gateway.call(call);
    if (reply != null) {
      world.log(call.who(), "<- %s %s%s", call.path(), reply.refusal(), reply.body());
      world.scheduler.mixIntoDigest(reply.refusal().hashCode());
    }
    return reply != null && reply.body().path("status").asString("").equals("none")
        ? Reply.refused("NONE")
        : reply;
  }
}
