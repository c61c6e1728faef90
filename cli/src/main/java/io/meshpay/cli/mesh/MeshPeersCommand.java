package io.meshpay.cli.mesh;

import io.meshpay.command.Output;
import io.meshpay.mesh.wifi.MeshInterface;
import io.meshpay.mesh.wifi.MeshNeighbour;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay mesh peers}: lists the direct radio neighbours. */
@Command(
    name = "peers",
    description = "List the radios in direct range of this one.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "A radio that was switched off stays listed for a long time, so check when it was"
          + " last heard. The metric is the cost of sending one frame to that radio, in units"
          + " of 10.24 µs of airtime."
    })
final class MeshPeersCommand extends KernelMeshCommand {
  @Override
  void show(MeshInterface mesh, ObjectNode json, Output output) throws IOException {
    ArrayNode peers = json.putArray("peers");
    List<String> lines = new ArrayList<>();
    lines.add(
        "%-17s  %-15s  %9s  %7s  %7s".formatted("radio", "link", "heard", "signal", "metric"));
    for (MeshNeighbour each :
        mesh.neighbours().stream().sorted(Comparator.comparing(MeshNeighbour::mac)).toList()) {
      peers
          .addObject()
          .put("mac", each.mac().toString())
          .put("link", each.link().text())
          .put("inactiveMillis", each.inactiveMillis())
          .put("signalDbm", each.signalDbm())
          .put("metric", each.metric())
          .put("sentPackets", each.sentPackets())
          .put("failedPackets", each.failedPackets());
      lines.add(
          "%-17s  %-15s  %6.1f s  %3d dBm  %7s"
              .formatted(
                  each.mac(),
                  each.link().text(),
                  each.inactiveMillis() / 1e3,
                  each.signalDbm(),
                  each.link() == MeshNeighbour.LinkState.ESTABLISHED ? each.metric() : "-"));
    }
    if (peers.isEmpty()) {
      lines.set(0, mesh.name() + " has no other radio of its mesh in range.");
    }
    output.result(json, lines.toArray(String[]::new));
  }
}
