package io.meshpay.core.change.member;

import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.epoch.EpochState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The stopped ledger. It is exported again only if something has been executed since. */
final class ClosingLedger {
  private final ChangeLedger ledger;
  private final List<Consumer<ChangeLedger.@Nullable Export>> waiting = new ArrayList<>();
  private ChangeLedger.@Nullable Export export;
  private @Nullable EpochState reported;
  private boolean isStopped;

  /** Counts the starts and ends of executions, which invalidate an export that is in progress. */
  private long version;

  ClosingLedger(ChangeLedger ledger) {
    this.ledger = ledger;
  }

  void stop() {
    if (!isStopped) {
      isStopped = true;
      ledger.stop();
    }
  }

  void execute(List<Message.Request> requests, Runnable done) {
    if (requests.isEmpty()) {
      done.run();
      return;
    }
    outdate();
    ledger.execute(
        requests,
        () -> {
          outdate();
          done.run();
        });
  }

  private void outdate() {
    version++;
    export = null;
    reported = null;
  }

  /** Passes the current export to {@code done}, or null if the ledger has failed. */
  void export(Consumer<ChangeLedger.@Nullable Export> done) {
    if (export != null) {
      done.accept(export);
      return;
    }
    waiting.add(done);
    if (waiting.size() == 1) {
      startExport();
    }
  }

  private void startExport() {
    long exportedVersion = version;
    ledger.export(result -> {
      if (exportedVersion != version) {
        startExport();
        return;
      }
      export = result;
      var callbacks = List.copyOf(waiting);
      waiting.clear();
      callbacks.forEach(callback -> callback.accept(result));
    });
  }

  /** Remembers the amended state of the latest report. */
  void setReported(EpochState state) {
    reported = state;
  }

  /** Returns the state with this hash if it is in memory. */
  @Nullable EpochState find(Digest hash) {
    if (reported != null && reported.hash().equals(hash)) {
      return reported;
    }
    return export != null && export.state().hash().equals(hash) ? export.state() : null;
  }
}
