package io.meshpay.simulator.replica;

import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.PipelineRuntime;
import io.meshpay.pipeline.PipelineState;
import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.pipeline.driver.StagePlan;
import io.meshpay.pipeline.driver.SteppingDriver;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The production pipeline, recovered from a simulated disk. The caller runs its stages one step at
 * a time on a single thread.
 */
public record SteppedPipeline(
    Pipeline pipeline, SteppingDriver driver, Ledger ledger, Journal journal) {
  private static final PipelineTimings UNTIMED = new PipelineTimings(() -> 0, false);

  /** Recovers the state from storage and starts the pipeline. */
  public static SteppedPipeline open(
      SimulatedAuthorityStorage storage,
      AuthorityIdentity self,
      SignatureVerifier verifier,
      PipelineLimits limits,
      LongSupplier epochMicros,
      FailureListeners listeners)
      throws IOException {
    return open(storage, self, verifier, limits, epochMicros, listeners, LocalCommit::new);
  }

  /** Starts a pipeline that commits through another port than its local journal. */
  public static SteppedPipeline open(
      SimulatedAuthorityStorage storage,
      AuthorityIdentity self,
      SignatureVerifier verifier,
      PipelineLimits limits,
      LongSupplier epochMicros,
      FailureListeners listeners,
      Function<Journal, CommitPort> ports)
      throws IOException {
    Journal journal = storage.openJournal(limits.messageBytesMax());
    Ledger ledger = storage.rebuild(journal.position()).ledger();
    List<SteppingDriver> drivers = new ArrayList<>();
    Pipeline pipeline =
        new Pipeline(
            self,
            verifier,
            new PipelineState(
                ledger, journal, new AccountView(storage.tokens()), ports.apply(journal)),
            limits,
            new PipelineRuntime(epochMicros, UNTIMED, line -> drive(line, drivers)),
            listeners);
    pipeline.start();
    return new SteppedPipeline(pipeline, drivers.getFirst(), ledger, journal);
  }

  private static SteppingDriver drive(StagePlan line, List<SteppingDriver> drivers) {
    SteppingDriver driver = new SteppingDriver(line);
    drivers.add(driver);
    return driver;
  }
}
