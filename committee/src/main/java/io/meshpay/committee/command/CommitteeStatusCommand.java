package io.meshpay.committee.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.net.NewestCommittee;
import io.meshpay.client.net.ReachabilityProbe;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.command.Table;
import io.meshpay.command.client.AuthorityHealthReport;
import io.meshpay.command.client.CommitteeOption;
import io.meshpay.command.client.NetworkOptions;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay committee status}: reports each authority's health and whether a quorum is
 * available.
 */
@Command(
    name = "status",
    description = {
      "Show which authorities respond, and whether the committee has a quorum.",
      "Each authority is queried as a wallet would query it. Details come from its HTTP"
          + " status page, if reachable. The HTTP port is read from the authority's"
          + " authority.toml if its directory is next to the committee file; otherwise the"
          + " endpoint's port + 1 is used. Every machine of a cluster is asked, and one that votes"
          + " is shown."
    },
    footer = {
      "",
      "Exit codes: 0 healthy, 1 degraded but with a quorum, 2 usage error, 3 no quorum."
    })
final class CommitteeStatusCommand extends JsonCommand {
  /** The columns of a table of authorities: name, endpoint and state. */
  static final String MEMBER_LAYOUT = "%-14s %-21s %s";

  private static final long FOLLOW_MILLIS = 2_000;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(3);

  @Mixin CommitteeOption committeeOption;
  @Mixin NetworkOptions network;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    Committee committee =
        NewestCommittee.fetch(committeeOption.read(), network.clientOptions(), FOLLOW_MILLIS);
    return report(committee, survey(committee), output);
  }

  private List<AuthorityHealthReport> survey(Committee committee)
      throws CommandFailure, IOException {
    List<CompletableFuture<JsonNode>> pages = new ArrayList<>();
    for (AuthorityMember member : committee.members()) {
      pages.add(statusPage(committee, pages.size(), httpPort(member)));
    }
    Set<Integer> answering =
        ReachabilityProbe.probe(committee, network.clientOptions(), network.flowSettings());
    List<AuthorityHealthReport> members = new ArrayList<>();
    for (int i = 0; i < pages.size(); i++) {
      members.add(
          new AuthorityHealthReport(
              committee.members().get(i), answering.contains(i), pages.get(i).join()));
    }
    return members;
  }

  /**
   * Fetches an authority's status page. Completes with a missing node if no machine serves the page
   * of this authority.
   *
   * @param httpPort the HTTP port at the authority's endpoint; a cluster's machines are also asked
   *     at their client port + 1
   */
  static CompletableFuture<JsonNode> statusPage(Committee committee, int authority, int httpPort) {
    AuthorityMember member = committee.members().get(authority);
    Set<String> origins = new LinkedHashSet<>();
    if (!member.endpoint().isAnywhere()) {
      origins.add(origin(member.endpoint(), httpPort));
    }
    committee.machines(authority).forEach(each -> origins.add(origin(each, each.port() + 1)));
    return StatusClient.pollAll(List.copyOf(origins), PAGE_TIMEOUT)
        .thenApply(pages -> choose(pages, committee.id().toHex(), member.name()));
  }

  /** A machine that is starting or cut off says nothing about a cluster that votes without it. */
  private static JsonNode choose(List<Page> pages, String committeeId, String name) {
    return pages.stream()
        .map(Page::json)
        .filter(page -> page.path("committeeId").asString("").equals(committeeId))
        .filter(page -> page.path("name").asString("").equals(name))
        .max(Comparator.comparing(page -> page.path("state").asString("").equals("VOTING")))
        .orElse(Page.NONE.json());
  }

  /**
   * Builds text instead of an {@link Endpoint}, because port 65535 + 1 must only fail to connect.
   */
  private static String origin(Endpoint endpoint, int port) {
    String text = endpoint.toString();
    return "http://" + text.substring(0, text.lastIndexOf(':') + 1) + port;
  }

  private int httpPort(AuthorityMember member) {
    Path config = committeeOption.file().resolveSibling(member.name()).resolve("authority.toml");
    int port = member.endpoint().port() + 1;
    try {
      return Files.exists(config) ? AuthorityConfig.read(config).http().port() : port;
    } catch (OperatorException unreadable) {
      return port;
    }
  }

  private static int report(
      Committee committee, List<AuthorityHealthReport> members, Output output) {
    ObjectNode json = Output.object();
    Table table = new Table(MEMBER_LAYOUT);
    long power =
        members.stream()
            .filter(AuthorityHealthReport::canVote)
            .mapToLong(each -> each.member().votingPower())
            .sum();
    boolean hasQuorum = power >= committee.quorum();
    boolean isHealthy = members.stream().allMatch(each -> each.problems().isEmpty());
    json.put("status", !hasQuorum ? "no_quorum" : isHealthy ? "healthy" : "degraded");
    json.put("votingPower", Long.toString(power));
    json.put("totalPower", Long.toString(committee.totalPower()));
    json.put("quorum", Long.toString(committee.quorum()));
    ArrayNode authorities = json.putArray("authorities");
    for (AuthorityHealthReport each : members) {
      ObjectNode entry = authorities.addObject();
      entry.put("name", each.member().name()).put("endpoint", each.member().endpoint().toString());
      entry.put("answers", each.isAnswering());
      List.of("state", "contact", "version").stream()
          .filter(name -> !each.field(name).isEmpty())
          .forEach(name -> entry.put(name, each.field(name)));
      each.problems().forEach(entry.putArray("problems")::add);
      String fine =
          each.status().isMissingNode()
              ? "answers (its status page is not reachable from here)"
              : "voting, in sync";
      table.row(
          each.member().name(),
          each.member().endpoint(),
          each.problems().isEmpty() ? fine : String.join("; ", each.problems()));
    }
    List<String> lines = table.lines();
    lines.add(
        "%s: voting power %d of %d is available, and a quorum is %d."
            .formatted(
                !hasQuorum
                    ? "No quorum, payments cannot complete"
                    : isHealthy ? "Healthy" : "Degraded",
                power,
                committee.totalPower(),
                committee.quorum()));
    output.printableResult(json, lines);
    return !hasQuorum ? ExitCode.NO_QUORUM : isHealthy ? ExitCode.DONE : ExitCode.REFUSED;
  }
}
