package io.meshpay.simulator.replica;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.PipelineRuntime;
import io.meshpay.pipeline.PipelineState;
import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.driver.StagePlan;
import io.meshpay.pipeline.driver.SteppingDriver;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.QuotaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The production pipeline. The caller runs its stages one step at a time on a single thread. */
public record SteppedPipeline(Pipeline pipeline, SteppingDriver driver, OpenedStorage state)
    implements Lifecycle.Voter {
  private static final PipelineTimings UNTIMED = new PipelineTimings(() -> 0, false);

  /** Starts a pipeline, which does not vote yet, with the default account quotas. */
  public static SteppedPipeline open(
      OpenedStorage state,
      AuthorityIdentity self,
      SignatureVerifier verifier,
      PipelineLimits limits,
      LongSupplier epochMicros,
      FailureListeners listeners,
      Function<Journal, CommitPort> ports) {
    AuthorityConfig.Limits defaults = AuthorityConfig.Limits.DEFAULT;
    QuotaSettings quotas =
        QuotaSettings.of(
            defaults.accountsMax(),
            defaults.sharedOrdersPerSecond(),
            state.ledger().shard().count());
    // The smallest table of buckets, and a fixed salt, keep a run cheap and repeatable.
    state.ledger().limiter().enforce(quotas, 0, epochMicros, () -> 0);
    Journal journal = state.journal();
    List<SteppingDriver> drivers = new ArrayList<>();
    Pipeline pipeline =
        new Pipeline(
            self,
            verifier,
            new PipelineState(
                state.ledger(), journal, new AccountView(state.tokens()), ports.apply(journal)),
            limits,
            new PipelineRuntime(epochMicros, UNTIMED, line -> drive(line, drivers)),
            listeners);
    pipeline.start();
    return new SteppedPipeline(pipeline, drivers.getFirst(), state);
  }

  public Ledger ledger() {
    return state.ledger();
  }

  public Journal journal() {
    return state.journal();
  }

  @Override
  public void setVoting(boolean isVoting) {
    pipeline.setVoting(isVoting);
  }

  @Override
  public void stopEpoch() {
    var _ = pipeline.stopEpoch(() -> {});
  }

  private static SteppingDriver drive(StagePlan line, List<SteppingDriver> drivers) {
    SteppingDriver driver = new SteppingDriver(line);
    drivers.add(driver);
    return driver;
  }
}
