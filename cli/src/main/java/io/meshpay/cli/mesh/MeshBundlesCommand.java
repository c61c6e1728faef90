package io.meshpay.cli.mesh;

import io.meshpay.mesh.discovery.MeshPeer;
import io.meshpay.mesh.discovery.NodeService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay mesh bundles}: lists the store-and-forward (DTN) nodes and the number of payments
 * that each holds.
 */
@Command(
    name = "bundles",
    description = "Show the store-and-forward nodes and how many payments each holds.")
final class MeshBundlesCommand extends MeshSurveyCommand {
  @Override
  Set<NodeService> queriedServices() {
    return Set.of(NodeService.CARRIER);
  }

  @Override
  List<String> show(SurveyResult found, ObjectNode json) {
    ArrayNode carriers = json.putArray("carriers");
    List<String> lines = new ArrayList<>(List.of(MeshPeerFormatter.heading("payments")));
    for (MeshPeer peer : found.map().peers()) {
      if (peer.services().contains(NodeService.CARRIER)) {
        MeshPeerFormatter.put(carriers.addObject(), peer);
        lines.add(MeshPeerFormatter.row(peer.title(), peer, peer.carriedPayments()));
      }
    }
    return carriers.isEmpty() ? List.of("No store-and-forward node is reachable.") : lines;
  }
}
