package io.meshpay.cli.mesh;

import io.meshpay.mesh.discovery.NodeService;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay mesh authorities}: lists the reachable authorities and checks for a quorum. */
@Command(
    name = "authorities",
    description = "Show which authorities are reachable, and whether they form a quorum.",
    footer = {"", "Exit codes: 0 a quorum is reachable, 3 no quorum is reachable."})
final class MeshAuthoritiesCommand extends MeshSurveyCommand {
  @Override
  Set<NodeService> queriedServices() {
    return Set.of(NodeService.AUTHORITY);
  }

  @Override
  List<String> show(SurveyResult found, ObjectNode json) {
    Committee committee = found.committee();
    List<String> lines =
        MeshPeerFormatter.members(found, committee.members().size(), json.putArray("authorities"));
    List<String> answered =
        found.map().peers().stream().flatMap(peer -> peer.members().stream()).toList();
    long power =
        committee.members().stream()
            .filter(member -> answered.contains(member.name()))
            .mapToLong(AuthorityMember::votingPower)
            .sum();
    json.put("powerInReach", power).put("quorum", committee.quorum());
    lines.add(
        "%d of %d votes are reachable; a payment needs %d."
            .formatted(power, committee.totalPower(), committee.quorum()));
    if (power < committee.quorum()) {
      exitCode = ExitCode.NO_QUORUM;
      lines.add("You can still pay by store-and-forward: see carry --help");
    }
    return lines;
  }
}
