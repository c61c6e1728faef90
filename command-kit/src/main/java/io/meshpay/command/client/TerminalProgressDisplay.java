package io.meshpay.command.client;

import io.meshpay.client.flow.Progress;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.command.ProgressReporter;

/** Shows the progress of a committee request on the terminal's status line. */
record TerminalProgressDisplay(ProgressReporter line) implements ClientCalls.ProgressDisplay {
  @Override
  public void show(Progress progress) {
    if (progress.step() != Progress.Step.NOTHING) {
      line.update(progress.describe());
    }
  }

  @Override
  public void clear() {
    line.clear();
  }
}
