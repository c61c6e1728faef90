package io.meshpay.load.target;

import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.sbe.BatchResponseDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Finds out which of a load thread's connections may carry a batch of a whole corpus block. A
 * connection carries none until the target has answered an empty batch, the probe, on it.
 *
 * <p>The target's limit shrinks and grows with the number of connections from this address, so a
 * connection whose limit is too low is probed again. An ERROR in response to a probe is final.
 */
final class BatchSupport {
  private enum State {
    UNASKED,
    /** The probe is unanswered, or was refused. */
    ASKED,
    LIMITED,
    ACCEPTING
  }

  private final RequestOutbox outbox;
  private final State[] states;
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final BatchResponseDecoder decoder = new BatchResponseDecoder();
  private int accepting;
  private int lastProbed;

  BatchSupport(RequestOutbox outbox) {
    this.outbox = outbox;
    states = new State[outbox.connections()];
    Arrays.fill(states, State.UNASKED);
  }

  boolean isAnyAccepting() {
    return accepting > 0;
  }

  boolean accepts(int connection) {
    return states[connection] == State.ACCEPTING && !outbox.isLost(connection);
  }

  /** Probes all connections at first, and later one per call, which does not add to the load. */
  void probe(BatchRequestWriter writer) {
    lastProbed = (lastProbed + 1) % states.length;
    if (states[lastProbed] == State.UNASKED) {
      for (int connection = 0; connection < states.length; connection++) {
        probe(connection, writer);
      }
    } else if (states[lastProbed] == State.LIMITED) {
      probe(lastProbed, writer);
    }
  }

  private void probe(int connection, BatchRequestWriter writer) {
    states[connection] = State.ASKED;
    if (!outbox.isLost(connection)) {
      writer.sendProbe(connection);
    }
  }

  /** Applies a response if it answers a probe, and returns whether it does. */
  boolean onResponse(int connection, DirectBuffer response, int length) {
    if (states[connection] != State.ASKED
        || length < ResponseValidator.REQUEST_ID_OFFSET + Long.BYTES
        || response.getLong(ResponseValidator.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN)
            != LoadRequestId.PROBE) {
      return false;
    }
    if (BatchShape.check(response, 0, length) == BatchResponseDecoder.TEMPLATE_ID) {
      if (decoder.wrapAndApplyHeader(response, 0, header).ordersMax() >= CorpusCursor.LEAF_COUNT) {
        states[connection] = State.ACCEPTING;
        accepting++;
      } else {
        states[connection] = State.LIMITED;
      }
    }
    return true;
  }

  /** Notes that the target has declined a batch. */
  void onDeclined(int connection) {
    if (states[connection] == State.ACCEPTING) {
      states[connection] = State.LIMITED;
      accepting--;
    }
  }
}
