package io.meshpay.cli.mesh;

import static java.util.Objects.requireNonNull;

import io.meshpay.mesh.discovery.MeshPeer;
import io.meshpay.mesh.discovery.MeshTopology;
import io.meshpay.mesh.discovery.NodeService;
import io.meshpay.mesh.wifi.MacAddress;
import io.meshpay.protocol.text.Html;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Renders the mesh topology as SVG, with this node on the left and one column per level of the
 * tree.
 */
final class TopologySvg {
  private static final int COLUMN_PIXELS = 190;
  private static final int ROW_PIXELS = 84;

  private record Point(int x, int y) {}

  private TopologySvg() {}

  static String svg(MeshTopology map, TopologyTree tree) {
    Map<Integer, List<TopologyTree.Branch>> columns =
        tree.branches().stream().collect(Collectors.groupingBy(TopologyTree.Branch::depth));
    int rows = columns.values().stream().mapToInt(List::size).max().orElseThrow();
    Map<MacAddress, Point> points = new HashMap<>();
    columns.forEach((depth, column) -> {
      int top = (rows - column.size() + 1) * ROW_PIXELS / 2;
      for (int row = 0; row < column.size(); row++) {
        points.put(
            column.get(row).peer().mac(),
            new Point(depth * COLUMN_PIXELS + COLUMN_PIXELS / 2, top + row * ROW_PIXELS));
      }
    });
    StringBuilder drawn = new StringBuilder();
    for (MeshTopology.Edge edge : map.edges()) {
      drawn.append(
          line(
              edge,
              requireNonNull(points.get(edge.one())),
              requireNonNull(points.get(edge.other()))));
    }
    for (MeshPeer peer : map.peers()) {
      drawn.append(node(peer, tree.title(peer), requireNonNull(points.get(peer.mac()))));
    }
    return """
    <svg xmlns="http://www.w3.org/2000/svg" width="%s" height="%s" text-anchor="middle">
    <title>Mesh topology</title>
    <style>
    path { fill: none; stroke: #8a94a0; stroke-width: 1.5 }
    text { font: 12px sans-serif; fill: #1c2430; stroke: #fff; stroke-width: 4; paint-order: stroke }
    circle { fill: #8a94a0 } .authority { fill: #1667c9 } .gateway { fill: #c76a00 }
    .carrier, .client { fill: #1f8a4c } .far { stroke-dasharray: 5 }
    </style>
    <rect width="100%%" height="100%%" fill="#fff"/>
    %s</svg>
    """
        .formatted(columns.size() * COLUMN_PIXELS, rows * ROW_PIXELS + ROW_PIXELS / 4, drawn);
  }

  private static String line(MeshTopology.Edge edge, Point from, Point to) {
    // Curve an edge within a column, so that it does not cross the nodes in between.
    int bend = from.x == to.x ? Math.min(COLUMN_PIXELS, Math.abs(from.y - to.y) * 2 / 3) : 0;
    Point middle = new Point((from.x + to.x) / 2 + bend, (from.y + to.y) / 2);
    String path =
        "<path class=\"%s\" d=\"M%s %s Q%s %s %s %s\"/>\n"
            .formatted(
                edge.hops() > 1 ? "far" : "near", from.x, from.y, middle.x, middle.y, to.x, to.y);
    return edge.hops() > 1 ? path + text(middle, -6, edge.hops() + " hops") : path;
  }

  private static String node(MeshPeer peer, String title, Point point) {
    String kind = peer.services().stream().findFirst().map(NodeService::text).orElse("relay");
    return "<circle class=\"%s\" cx=\"%s\" cy=\"%s\" r=\"11\"/>\n".formatted(kind, point.x, point.y)
        + text(point, 26, title)
        + text(point, 40, peer.mac().toString());
  }

  private static String text(Point point, int belowPixels, String text) {
    return "<text x=\"%s\" y=\"%s\">%s</text>\n"
        .formatted(point.x, point.y + belowPixels, Html.escape(text));
  }
}
