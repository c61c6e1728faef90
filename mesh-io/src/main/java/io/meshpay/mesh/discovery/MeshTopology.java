package io.meshpay.mesh.discovery;

import io.meshpay.mesh.wifi.MacAddress;
import io.meshpay.mesh.wifi.MeshNeighbour;
import io.meshpay.mesh.wifi.MeshPath;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The topology of a mesh: its nodes and the radio links between them, built from a survey and the
 * signed announcements of committee members.
 *
 * @param peers this machine, followed by the others, nearest first
 * @param edges the known links; a link is unknown if neither of its ends runs MeshPay
 */
public record MeshTopology(boolean isOverlay, List<MeshPeer> peers, List<Edge> edges) {
  /**
   * A connection between two machines.
   *
   * @param hops 1 for a direct radio link; otherwise the intermediate nodes are unknown
   * @param signalDbm the signal strength, or 0 if unknown
   */
  public record Edge(MacAddress one, MacAddress other, int hops, int signalDbm) {}

  /** An authority or gateway at the address in its signed announcement. */
  public record Member(String name, NodeService service, InetAddress address) {
    /**
     * Returns a committee member.
     *
     * @param node the node index: authorities first, then gateways
     */
    public static Member of(Committee committee, int node, Endpoint endpoint) {
      return new Member(
          nameOf(committee, node),
          NodeService.ofMember(committee, node),
          InetAddress.ofLiteral(endpoint.host().replaceAll("%.*", "")));
    }

    public static String nameOf(Committee committee, int node) {
      int authorities = committee.members().size();
      return node < authorities
          ? committee.members().get(node).name()
          : committee.gateways().get(node - authorities).name();
    }
  }

  public static MeshTopology of(MeshSurvey survey, List<Member> members) {
    List<Edge> edges = edges(survey);
    List<MeshPeer> peers = new ArrayList<>();
    peers.add(peer(survey.own(), survey, members));
    Stream.concat(
            edges.stream().flatMap(edge -> Stream.of(edge.one, edge.other)),
            survey.answers().stream().map(MeshTopology::sender))
        .distinct()
        .filter(mac -> !mac.equals(survey.own()))
        .map(mac -> peer(mac, survey, members))
        .sorted(MeshPeer.NEAREST_FIRST)
        .forEach(peers::add);
    return new MeshTopology(survey.isOverlay(), peers, edges);
  }

  /** Returns this machine. */
  public MeshPeer self() {
    return peers.getFirst();
  }

  private static MacAddress sender(MeshSurvey.Reply answer) {
    return new MacAddress(answer.said().mac());
  }

  private static List<Edge> edges(MeshSurvey survey) {
    Graph graph = new Graph();
    survey.neighbours().stream()
        .filter(MeshNeighbour::isConnected)
        .forEach(each -> graph.add(new Edge(survey.own(), each.mac(), 1, each.signalDbm())));
    Set<MacAddress> answered = new HashSet<>();
    for (MeshSurvey.Reply answer : survey.answers()) {
      answered.add(sender(answer));
      if (survey.isOverlay()) {
        graph.add(new Edge(survey.own(), sender(answer), 1, 0));
      }
      answer
          .said()
          .neighbours()
          .forEach(each ->
              graph.add(new Edge(sender(answer), new MacAddress(each.mac()), 1, each.signalDbm())));
    }
    // Kernel routes fill in unreported links. Skip stale routes, which the kernel keeps for
    // minutes.
    for (MeshPath path :
        survey.paths().stream().sorted(Comparator.comparingInt(MeshPath::hops)).toList()) {
      boolean isCurrent = path.isActive() || answered.contains(path.destination());
      if (isCurrent && path.hops() > 1 && !graph.connects(survey.own(), path.destination())) {
        graph.add(new Edge(path.nextHop(), path.destination(), path.hops() - 1, 0));
      }
    }
    return List.copyOf(graph.edges);
  }

  private static MeshPeer peer(MacAddress mac, MeshSurvey survey, List<Member> members) {
    List<MeshSurvey.Reply> answers =
        survey.answers().stream().filter(answer -> sender(answer).equals(mac)).toList();
    List<Member> there =
        members.stream()
            .filter(
                member -> answers.stream().anyMatch(answer -> answer.from().equals(member.address)))
            .toList();
    Set<NodeService> services = EnumSet.noneOf(NodeService.class);
    there.forEach(member -> services.add(member.service));
    // Only these roles are taken from unsigned responses; membership needs a signed announcement.
    Stream.of(NodeService.CARRIER, NodeService.CLIENT)
        .filter(
            service -> answers.stream().anyMatch(answer -> service.isIn(answer.said().services())))
        .forEach(services::add);
    return new MeshPeer(
        mac,
        there.stream().map(Member::name).toList(),
        services,
        answers.stream().mapToInt(answer -> answer.said().carriedPayments()).max().orElse(0),
        survey.paths().stream()
            .filter(path -> path.destination().equals(mac) && path.hops() > 0)
            .findAny()
            .orElse(null),
        survey.neighbours().stream()
            .filter(each -> each.mac().equals(mac) && each.isConnected())
            .findAny()
            .orElse(null),
        answers.stream().map(MeshSurvey.Reply::roundTripMicros).min(Long::compare).orElse(null));
  }

  private static final class Graph {
    final List<Edge> edges = new ArrayList<>();
    private final Map<MacAddress, Set<MacAddress>> ends = new HashMap<>();

    /** Adds an edge. Both ends report it, and the first report wins. */
    void add(Edge edge) {
      if (!edge.one.equals(edge.other) && around(edge.one).add(edge.other)) {
        around(edge.other).add(edge.one);
        edges.add(edge);
      }
    }

    private Set<MacAddress> around(MacAddress mac) {
      return ends.computeIfAbsent(mac, _ -> new HashSet<>());
    }

    boolean connects(MacAddress from, MacAddress to) {
      Set<MacAddress> reached = new HashSet<>(Set.of(from));
      Deque<MacAddress> open = new ArrayDeque<>(reached);
      while (!open.isEmpty()) {
        around(open.remove()).stream().filter(reached::add).forEach(open::add);
      }
      return reached.contains(to);
    }
  }
}
