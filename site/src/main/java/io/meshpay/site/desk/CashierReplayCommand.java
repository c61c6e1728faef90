package io.meshpay.site.desk;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code meshpay web cashier replay}: runs a {@link LedgerReplay} of the whole journal. */
@Command(
    name = "replay",
    description =
        "After \"gateway restore\": repeat the desk's top-ups, and record its cash-outs again. Use it only with the ledger that booked them.")
final class CashierReplayCommand extends DeskSubcommand {
  @Override
  protected int run(WebConfig config, Committee committee, Output output)
      throws CommandFailure, IOException, OperatorException, GatewayException {
    LedgerReplay replay;
    try (GatewayClient gateway = gateway(config)) {
      replay = LedgerReplay.run(gateway, DeskJournal.read(config.directory(), committee));
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Top-ups repeated: " + replay.topUps() + ". Only those that were never paid are credited.");
    lines.add("Cash-outs recorded again: " + replay.cashOuts() + ".");
    lines.addAll(replay.problems());
    output.result(replay.toJson(), lines);
    return replay.problems().isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
  }
}
