package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.simulator.event.SiteClient.Call;
import tools.jackson.databind.JsonNode;

/** The treasurer's counts of the safe, and write-offs. */
record Holdings(EventWorld world) {
  /** The model's safe is negative where the organiser has added cash. */
  void countSafe() {
    long units = world.count.held.getOrDefault(Channel.SAFE.account(), 0L);
    long ownUnits = Math.max(0, -units);
    var _ =
        world
            .site
            .changeInConsole(
                Treasurer.NAME, "count-safe", "units", units + ownUnits, "ownUnits", ownUnits)
            .required();
  }

  /** Gives up the remainder at the terminal's provider, whose deposits the model chooses freely. */
  void closeTerminal() {
    long units =
        world.count.held.getOrDefault(Channel.TERMINAL.account(), 0L)
            + world.cashiers.stream().mapToLong(Cashier::terminalUnits).sum();
    if (units != 0) {
      writeOff("terminal", units);
      world.count.add(Channel.TERMINAL.account(), -units);
      world.count.add(Posting.WRITE_OFFS, units);
    }
  }

  void writeOffAll() {
    Call list = Call.console(Treasurer.NAME, "write-offs");
    for (JsonNode each : world.site.query(list).required().required("open")) {
      writeOff(each.required("holding").asString(), units(each, "units"));
    }
  }

  private void writeOff(String holding, long units) {
    Object[] fields = {
      "holding", holding, "units", Math.abs(units), "surplus", units < 0, "reason", "not found"
    };
    var _ = world.site.changeInConsole(Treasurer.NAME, "write-off", fields).required();
  }
}
