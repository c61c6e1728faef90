package io.meshpay.cli.mesh;

import io.meshpay.client.command.Output;
import io.meshpay.mesh.wifi.MeshInterface;
import io.meshpay.mesh.wifi.MeshNeighbour;
import io.meshpay.mesh.wifi.MeshParameter;
import io.meshpay.mesh.wifi.MeshPath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay mesh status}: shows an interface's mesh membership and parameters. */
@Command(
    name = "status",
    description =
        "Show whether an interface is in a mesh, its number of peers, and its parameters.")
final class MeshStatusCommand extends KernelMeshCommand {
  @Override
  void show(MeshInterface mesh, ObjectNode json, Output output) throws IOException {
    List<MeshNeighbour> neighbours = mesh.neighbours();
    long peers = neighbours.stream().filter(MeshNeighbour::isConnected).count();
    long paths = mesh.paths().stream().filter(MeshPath::isActive).count();
    Map<MeshParameter, Integer> parameters = mesh.parameters();
    long unauthenticated =
        neighbours.stream().filter(MeshNeighbour::isAwaitingAuthentication).count();
    ObjectNode set =
        json.put("peers", peers)
            .put("unauthenticated", unauthenticated)
            .put("paths", paths)
            .putObject("parameters");
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s is in an IEEE 802.11s mesh. Peers: %d, paths in use: %d."
            .formatted(mesh.name(), peers, paths));
    if (unauthenticated > 0) {
      lines.add(
          "Unauthenticated radios: %d; \"mesh peers\" lists them.".formatted(unauthenticated));
    }
    parameters.forEach((parameter, value) -> {
      set.put(parameter.text(), value);
      lines.add("  %-20s %6d".formatted(parameter.text(), value));
    });
    output.result(json, lines);
  }
}
