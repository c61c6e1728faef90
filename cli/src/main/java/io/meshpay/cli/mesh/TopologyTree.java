package io.meshpay.cli.mesh;

import static java.util.Objects.requireNonNull;

import io.meshpay.mesh.discovery.MeshPeer;
import io.meshpay.mesh.discovery.MeshTopology;
import io.meshpay.mesh.wifi.MacAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Renders the mesh as a breadth-first spanning tree rooted at this node, for the terminal. Links
 * outside the tree appear as remarks.
 */
final class TopologyTree {
  /**
   * A node in the tree.
   *
   * @param parentEdge the edge from its parent; null for this node and for nodes with no known link
   */
  record Branch(
      MeshPeer peer, int depth, MeshTopology.@Nullable Edge parentEdge, List<Branch> children) {}

  private final MeshTopology map;
  private final Map<MacAddress, Map<MacAddress, MeshTopology.Edge>> edges = new HashMap<>();

  /** In breadth-first order. */
  private final Map<MacAddress, Branch> branches = new LinkedHashMap<>();

  TopologyTree(MeshTopology map) {
    this.map = map;
    for (MeshTopology.Edge edge : map.edges()) {
      edgesOf(edge.one()).put(edge.other(), edge);
      edgesOf(edge.other()).put(edge.one(), edge);
    }
    for (MeshPeer peer : map.peers()) {
      if (!branches.containsKey(peer.mac())) {
        grow(peer);
      }
    }
  }

  private Map<MacAddress, MeshTopology.Edge> edgesOf(MacAddress mac) {
    return edges.computeIfAbsent(mac, _ -> new TreeMap<>());
  }

  private void grow(MeshPeer root) {
    Deque<Branch> open = new ArrayDeque<>(List.of(add(root, 0, null)));
    while (!open.isEmpty()) {
      Branch branch = open.remove();
      for (MeshPeer peer : map.peers()) {
        MeshTopology.Edge edge = edgesOf(branch.peer.mac()).get(peer.mac());
        if (edge != null && !branches.containsKey(peer.mac())) {
          branch.children.add(add(peer, branch.depth + 1, edge));
        }
      }
      open.addAll(branch.children);
    }
  }

  private Branch add(MeshPeer peer, int depth, MeshTopology.@Nullable Edge parentEdge) {
    Branch branch = new Branch(peer, depth, parentEdge, new ArrayList<>());
    branches.put(peer.mac(), branch);
    return branch;
  }

  Collection<Branch> branches() {
    return branches.values();
  }

  String title(MeshPeer peer) {
    if (!peer.equals(map.self())) {
      return peer.title();
    }
    return peer.members().isEmpty() ? "here" : peer.title() + " (here)";
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    branches().stream()
        .filter(branch -> branch.parentEdge == null)
        .forEach(root -> draw(root, "", "", lines));
    return lines;
  }

  private void draw(Branch branch, String lead, String indent, List<String> lines) {
    lines.add(
        "%s%s %s  %s"
            .formatted(lead, title(branch.peer), branch.peer.mac(), remarks(branch))
            .stripTrailing());
    for (int i = 0; i < branch.children.size(); i++) {
      boolean isLast = i == branch.children.size() - 1;
      draw(
          branch.children.get(i),
          indent + (isLast ? "└─ " : "├─ "),
          indent + (isLast ? "   " : "│  "),
          lines);
    }
  }

  private String remarks(Branch branch) {
    List<String> remarks = new ArrayList<>();
    MeshTopology.Edge parentEdge = branch.parentEdge;
    if (parentEdge != null) {
      if (parentEdge.hops() > 1) {
        remarks.add(parentEdge.hops() + " hops further");
      }
      if (parentEdge.signalDbm() != 0) {
        remarks.add(parentEdge.signalDbm() + " dBm");
      }
      if (branch.peer.roundTripMicros() != null) {
        remarks.add(MeshPeerFormatter.roundTrip(branch.peer));
      }
    }
    List<String> crossLinks = new ArrayList<>();
    edgesOf(branch.peer.mac())
        .forEach((mac, edge) -> {
          Branch other = requireNonNull(branches.get(mac));
          if (!edge.equals(branch.parentEdge) && !edge.equals(other.parentEdge)) {
            crossLinks.add(other.peer.members().isEmpty() ? mac.toString() : other.peer.title());
          }
        });
    if (!crossLinks.isEmpty()) {
      remarks.add("also hears " + String.join(", ", crossLinks));
    }
    return String.join("; ", remarks);
  }
}
