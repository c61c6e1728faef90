package io.meshpay.cli.mesh;

import io.meshpay.mesh.discovery.MeshPeer;
import io.meshpay.mesh.discovery.MeshTopology;
import io.meshpay.mesh.discovery.NodeService;
import io.meshpay.mesh.wifi.MeshNeighbour;
import io.meshpay.mesh.wifi.MeshPath;
import io.meshpay.protocol.committee.Endpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats mesh nodes as table rows and JSON for the {@code mesh} commands. */
final class MeshPeerFormatter {
  private static final String ROW = "%-16s  %-17s  %4s  %6s  %10s  %s";

  private MeshPeerFormatter() {}

  /**
   * Returns the table heading.
   *
   * @param last the heading of the command-specific last column
   */
  static String heading(String last) {
    return ROW.formatted("node", "address", "hops", "metric", "round trip", last);
  }

  static String row(String title, MeshPeer peer, Object last) {
    MeshPath path = peer.path();
    return ROW.formatted(
        title,
        peer.mac(),
        path == null ? "-" : path.hops(),
        path == null ? "-" : path.metric(),
        roundTrip(peer),
        last);
  }

  static String roundTrip(MeshPeer peer) {
    Long micros = peer.roundTripMicros();
    return micros == null ? "-" : String.format(Locale.ROOT, "%.1f ms", micros / 1e3);
  }

  static String services(MeshPeer peer) {
    return peer.services().stream().map(NodeService::text).collect(Collectors.joining(", "));
  }

  /** Adds a node's fields to the JSON object, omitting unknown values. */
  static ObjectNode put(ObjectNode json, MeshPeer peer) {
    json.put("name", peer.title()).put("mac", peer.mac().toString());
    peer.services().stream().map(NodeService::text).forEach(json.putArray("services")::add);
    if (peer.services().contains(NodeService.CARRIER)) {
      json.put("carriedPayments", peer.carriedPayments());
    }
    MeshPath path = peer.path();
    if (path != null) {
      json.put("hops", path.hops()).put("metric", path.metric());
    }
    MeshNeighbour heard = peer.neighbour();
    if (heard != null) {
      json.put("signalDbm", heard.signalDbm()).put("inactiveMillis", heard.inactiveMillis());
    }
    Long micros = peer.roundTripMicros();
    if (micros != null) {
      json.put("roundTripMicros", micros);
    }
    return json;
  }

  /**
   * Lists the first {@code count} committee members: those that responded, nearest first, and then
   * the rest.
   */
  static List<String> members(MeshSurveyCommand.SurveyResult found, int count, ArrayNode json) {
    Map<String, Integer> remaining = new LinkedHashMap<>();
    IntStream.range(0, count)
        .forEach(node -> remaining.put(MeshTopology.Member.nameOf(found.committee(), node), node));
    List<String> lines = new ArrayList<>(List.of(heading("services")));
    for (MeshPeer peer : found.map().peers()) {
      for (String name : peer.members()) {
        Integer node = remaining.remove(name);
        if (node != null) {
          putMember(put(json.addObject(), peer), name, found.announced().get(node));
          lines.add(row(name, peer, services(peer)));
        }
      }
    }
    remaining.forEach((name, node) -> {
      Endpoint endpoint = found.announced().get(node);
      putMember(json.addObject(), name, endpoint);
      lines.add(
          "%-16s  %s"
              .formatted(
                  name,
                  endpoint == null
                      ? "no announcement received"
                      : "announced, but does not respond"));
    });
    return lines;
  }

  private static void putMember(ObjectNode json, String name, @Nullable Endpoint endpoint) {
    json.put("name", name).put("isFound", endpoint != null);
    if (endpoint != null) {
      json.put("endpoint", endpoint.toString());
    }
  }
}
