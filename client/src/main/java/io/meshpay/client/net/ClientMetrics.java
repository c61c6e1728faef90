package io.meshpay.client.net;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.PaymentTimes;
import io.meshpay.protocol.error.ErrorCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Publishes Micrometer metrics for one client, or totals for all clients of a process. The metrics
 * reveal nothing about accounts.
 *
 * <p>Recording a payment in a timer costs a few atomic additions, which may contend with clients on
 * other event loops. That cost is small compared with the several signatures that a client verifies
 * for each payment.
 */
public final class ClientMetrics {
  /** From 100 µs to 10 s in steps of 1, 2 and 5. */
  private static final Duration[] BOUNDS =
      LongStream.of(100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000)
          .flatMap(decade -> LongStream.of(decade, 2 * decade, 5 * decade))
          .filter(micros -> micros <= TimeUnit.SECONDS.toMicros(10))
          .mapToObj(micros -> Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)))
          .toArray(Duration[]::new);

  private enum Ending {
    CONFIRMED,
    CERTIFIED,
    REFUSED,
    NO_QUORUM
  }

  private final ClientCounters counters = new ClientCounters();
  private final Map<Ending, Counter> endings = new EnumMap<>(Ending.class);
  private final Map<ErrorCode, Counter> refusals = new EnumMap<>(ErrorCode.class);
  private final Timer payments;
  private final Timer orders;

  /** Registers the metrics. Only one instance can be registered per registry. */
  public ClientMetrics(MeterRegistry registry) {
    for (Ending ending : Ending.values()) {
      endings.put(
          ending,
          Counter.builder("meshpay.client.payments")
              .description("Payments whose outcome was reported, by outcome.")
              .tag("outcome", ending.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    for (ErrorCode code : ErrorCode.values()) {
      refusals.put(
          code,
          Counter.builder("meshpay.client.refusals")
              .description("Payments rejected by the committee, by error code.")
              .tag("code", code.name())
              .register(registry));
    }
    payments =
        timer(
            registry,
            "meshpay.client.payment",
            "Time from sending an order to a quorum of acknowledgements.");
    orders =
        timer(
            registry,
            "meshpay.client.order",
            "Time from sending an order to a quorum of votes, for confirmed payments.");
    count(
        registry, "connects", "Connections established to authorities.", ClientCounters::connected);
    count(
        registry,
        "malformed",
        "Malformed or unexpected frames received from authorities.",
        ClientCounters::malformed);
    count(
        registry,
        "unasked",
        "Responses that match no request in flight: late, duplicate or forged.",
        ClientCounters::unasked);
    count(
        registry,
        "unsent",
        "Requests dropped because the authority was not connected.",
        ClientCounters::unsent);
    count(
        registry,
        "held.back",
        "Retries suppressed because the authority's retry budget was exhausted.",
        ClientCounters::heldBack);
    count(
        registry,
        "refused.flows",
        "Payments and queries rejected because too many were in flight.",
        ClientCounters::refusedFlows);
    Gauge.builder("meshpay.client.flows", counters::flows)
        .description("Payments and queries in flight.")
        .register(registry);
  }

  private static Timer timer(MeterRegistry registry, String name, String help) {
    return Timer.builder(name).description(help).serviceLevelObjectives(BOUNDS).register(registry);
  }

  private void count(
      MeterRegistry registry, String name, String help, ToDoubleFunction<ClientCounters> value) {
    // Micrometer 1.17.2 holds the object weakly, so the function captures it.
    FunctionCounter.builder("meshpay.client." + name, counters, _ -> value.applyAsDouble(counters))
        .description(help)
        .register(registry);
  }

  /** Returns the counters shared by the clients. */
  public ClientCounters counters() {
    return counters;
  }

  /** Records a payment's outcome. Called on a client's event loop. */
  void ended(PaymentOutcome outcome) {
    switch (outcome) {
      case PaymentOutcome.Confirmed confirmed -> {
        count(Ending.CONFIRMED);
        PaymentTimes times = confirmed.times();
        payments.record(times.paymentMicros(), TimeUnit.MICROSECONDS);
        orders.record(times.orderMicros(), TimeUnit.MICROSECONDS);
      }
      case PaymentOutcome.Certified _ -> count(Ending.CERTIFIED);
      case PaymentOutcome.Refused refused -> {
        count(Ending.REFUSED);
        Counter ofCode = refusals.get(refused.code());
        if (ofCode != null) {
          ofCode.increment();
        }
      }
      case PaymentOutcome.NoQuorum _ -> count(Ending.NO_QUORUM);
    }
  }

  private void count(Ending ending) {
    Counter counter = endings.get(ending);
    if (counter != null) {
      counter.increment();
    }
  }
}
