package io.meshpay.load.target;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.TestCorpus;
import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadRecorder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which connections carry orders that are due at the same time. */
final class SharedConnectionsTest {
  private static final int TOGETHER = 16;

  @TempDir private Path folder;

  /**
   * An outbox that records the connections written to.
   *
   * @param frames the connection of each frame
   */
  private record Written(int connections, List<Integer> frames) implements RequestOutbox {
    @Override
    public boolean isLost(int connection) {
      return false;
    }

    @Override
    public MutableDirectBuffer reserve(int connection, int bytes) {
      frames.add(connection);
      return new UnsafeBuffer(new byte[bytes]);
    }
  }

  /** Returns the connection of each order that starts immediately. */
  private List<Integer> ordersOver(int connections) throws Exception {
    TestCorpus made =
        TestCorpus.write(folder.resolve("c" + connections), 1, 64, TestCorpus.UNIFORM);
    Written written = new Written(connections, new ArrayList<>());
    try (Corpus corpus = Corpus.open(made.file(), made.committee());
        SampledSignatureVerifier samples = new SampledSignatureVerifier(made.committee(), 0)) {
      LoadRecorder recorder = new LoadRecorder(CorpusWorkload.ROUNDS);
      LoadModel model = new LoadModel.Closed(TOGETHER);
      CorpusWorkload payments =
          new CorpusWorkload(
              corpus,
              new AccountProgress(TestCorpus.ACCOUNTS, 1),
              new CorpusWorkload.Share(0, 1),
              TOGETHER,
              written,
              null,
              samples,
              SideTraffic.NONE,
              recorder,
              work -> new LoadEngine(model, work, recorder, 0, 1));
      payments.engine().pump(0);
    }
    assertTrue(written.frames().size() > 1, "several accounts pay");
    return written.frames();
  }

  @Test
  void fewConnectionsAreSharedToBatchWrites() throws Exception {
    assertEquals(1, Set.copyOf(ordersOver(TOGETHER)).size());
  }

  @Test
  void manyConnectionsAreUsedRoundRobin() throws Exception {
    List<Integer> orders = ordersOver(5_000);
    assertEquals(orders.size(), Set.copyOf(orders).size());
  }
}
