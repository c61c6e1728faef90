package io.meshpay.cli.mesh;

import io.meshpay.mesh.discovery.MeshPeer;
import java.util.List;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay mesh discover}: lists the MeshPay nodes on the mesh. */
@Command(
    name = "discover",
    description = {
      "List the authorities, gateways, store-and-forward nodes and clients on the mesh,"
          + " nearest first.",
      "Authorities and gateways sign their address announcements; all other information"
          + " is unverified."
    })
final class MeshDiscoverCommand extends MeshSurveyCommand {
  @Override
  List<String> show(SurveyResult found, ObjectNode json) {
    int members = found.committee().members().size() + found.committee().gateways().size();
    List<String> lines = MeshPeerFormatter.members(found, members, json.putArray("nodes"));
    ArrayNode others = json.putArray("others");
    for (MeshPeer peer : found.map().peers()) {
      if (peer.members().isEmpty() && !peer.services().isEmpty()) {
        MeshPeerFormatter.put(others.addObject(), peer);
        lines.add(MeshPeerFormatter.row(peer.title(), peer, MeshPeerFormatter.services(peer)));
      }
    }
    return lines;
  }
}
