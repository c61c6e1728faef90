package io.meshpay.client.net;

import io.meshpay.client.flow.Flow;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * When which flow is to be woken. An entry isn't moved when its flow finds something later, or
 * ends: it is looked at when its time has come. So an answered payment costs one entry, however
 * many messages it took.
 */
final class WakeQueue {
  /** Empty once it counts no more: the collector would copy all of an ended flow for seconds. */
  static final class Entry {
    private final long atMicros;
    private @Nullable ActiveFlow flow;

    private Entry(long atMicros, ActiveFlow flow) {
      this.atMicros = atMicros;
      this.flow = flow;
    }
  }

  private final PriorityQueue<Entry> entries =
      new PriorityQueue<>(Comparator.comparingLong(entry -> entry.atMicros));

  /** Sees to it that the flow comes out of {@link #poll} when it is due. */
  void schedule(ActiveFlow flow) {
    long due = dueMicros(flow);
    if (due < (flow.wake == null ? Flow.NEVER : flow.wake.atMicros)) {
      cancel(flow);
      flow.wake = new Entry(due, flow);
      entries.add(flow.wake);
    }
  }

  /** Lets go of a flow. */
  void cancel(ActiveFlow flow) {
    if (flow.wake != null) {
      flow.wake.flow = null;
      flow.wake = null;
    }
  }

  /** When the next flow is due; {@link Flow#NEVER} if there is none. */
  long nextMicros() {
    for (Entry first = entries.peek(); first != null; first = entries.peek()) {
      if (first.flow != null && dueMicros(first.flow) <= first.atMicros) {
        return first.atMicros;
      }
      ActiveFlow flow = removeFirst();
      if (flow != null) {
        schedule(flow);
      }
    }
    return Flow.NEVER;
  }

  /** A flow whose time has come; null if there is none. */
  @Nullable ActiveFlow poll(long nowMicros) {
    while (!entries.isEmpty() && entries.element().atMicros <= nowMicros) {
      ActiveFlow flow = removeFirst();
      if (flow != null) {
        if (dueMicros(flow) <= nowMicros) {
          return flow;
        }
        schedule(flow);
      }
    }
    return null;
  }

  private @Nullable ActiveFlow removeFirst() {
    ActiveFlow flow = entries.remove().flow;
    if (flow != null) {
      cancel(flow);
    }
    return flow;
  }

  private static long dueMicros(ActiveFlow flow) {
    return flow.isEnded() ? Flow.NEVER : flow.wakeAtMicros();
  }
}
