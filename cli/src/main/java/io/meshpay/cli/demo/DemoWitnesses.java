package io.meshpay.cli.demo;

import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.site.witness.LogWitness;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The witnesses of the demo's four machines, which run in the demo's own process to save memory.
 */
final class DemoWitnesses implements AutoCloseable {
  private static final long CLOSE_MILLIS = 5_000;

  private final ShutdownSteps shutdown = new ShutdownSteps();

  void start(Path data) throws IOException {
    WitnessGroup group = Objects.requireNonNull(WitnessGroup.read(data));
    for (WitnessGroup.Member each : group.members()) {
      LogWitness witness = new LogWitness(data, group, each);
      shutdown.add(each.machine(), _ -> witness.close());
    }
  }

  @Override
  public void close() {
    var _ = shutdown.close(CLOSE_MILLIS);
  }
}
