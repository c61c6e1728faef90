package io.meshpay.committee.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.command.Output;
import io.meshpay.client.net.NewestCommittee;
import io.meshpay.command.Table;
import io.meshpay.command.client.AuthorityHealthReport;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.http.StatusClient.Credentials;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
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
      "Show which authorities would vote, and whether the committee can pay.",
      "Each authority is asked over its own port, and one whose state is unknown does not count."
          + " Reasons come from its status page, if reachable: as its authority.toml says if its"
          + " directory is next to the committee file, otherwise at the endpoint's port + 1."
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

  @Option(
      names = "--from",
      paramLabel = "URL",
      description =
          "Show one member's view instead, from its status port, such as http://127.0.0.1:7401.")
  private @Nullable URI from;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the status token for --from (default: the token of the mesh key).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description =
          "PEM file with the certificates to trust for --from, instead of the public roots.")
  private @Nullable Path caFile;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, InterruptedException, OperatorException {
    if (from != null) {
      Committee committee = committeeOption.read();
      return report(committee, viewOf(from, committee), output);
    }
    if (tokenFile != null || caFile != null) {
      throw usageError("--token-file and --ca-file need --from");
    }
    Committee committee =
        NewestCommittee.fetch(committeeOption.read(), network.clientOptions(), FOLLOW_MILLIS);
    List<AuthorityHealthReport> members = survey(committee);
    Path meshKey = MeshKeyFile.beside(committeeOption.file());
    if (MeshKeyFile.isAbsent(meshKey)
        && members.stream().noneMatch(AuthorityHealthReport::isAnswering)) {
      output.warn(
          "the mesh key " + meshKey + " is missing; get it from an operator of the committee");
    }
    return report(committee, members, output);
  }

  private List<AuthorityHealthReport> viewOf(URI member, Committee committee)
      throws CommandFailure, InterruptedException, OperatorException {
    if (member.getHost() == null || !String.valueOf(member.getScheme()).matches("https?")) {
      throw usageError("invalid --from: expected an http or https URL");
    }
    Credentials credentials =
        new Credentials(
                tokenFile == null ? null : StatusAccess.readToken(tokenFile),
                caFile == null ? null : TlsIdentity.trusting(caFile))
            .orTokenBeside(committeeOption.file());
    JsonNode page;
    try (StatusClient client =
        new StatusClient(member.getScheme() + "://" + member.getRawAuthority(), credentials)) {
      page = client.status(Duration.of(network.flowSettings().deadlineMicros(), ChronoUnit.MICROS));
    } catch (IOException e) {
      throw CommandFailure.noQuorum(
          "cannot read the status of %s: %s; check that it runs, --token-file and --ca-file"
              .formatted(member, FailureText.describe(e)));
    }
    if (page.path("members").isEmpty()) {
      throw CommandFailure.noQuorum(
          member
              + " has no view of the committee: it is not a running member, or it runs 1.0.0 or earlier; omit --from");
    }
    if (!page.path("committeeId").asString("").equals(committee.id().toHex())) {
      throw CommandFailure.usage(
          member + " belongs to another committee or epoch; use its committee file");
    }
    return IntStream.range(0, committee.members().size())
        .mapToObj(index -> seenIn(page, index, committee.members().get(index)))
        .toList();
  }

  private static AuthorityHealthReport seenIn(JsonNode page, int index, AuthorityMember member) {
    JsonNode seen = page.path("members").path(index);
    Readiness answer;
    try {
      answer =
          seen.path("view").asString("").equals("ONE_WAY")
              ? Readiness.ONE_WAY
              : new Readiness(
                  seen.path("state").asString(""),
                  seen.path("contact").asString(""),
                  seen.has("warnings"));
    } catch (IllegalArgumentException malformed) {
      answer = Readiness.UNKNOWN;
    }
    boolean isOwn = page.path("authorityIndex").asInt(-1) == index;
    return new AuthorityHealthReport(
        member, answer.isKnown(), answer, isOwn ? page : Page.NONE.json());
  }

  private List<AuthorityHealthReport> survey(Committee committee)
      throws CommandFailure, IOException {
    List<CompletableFuture<JsonNode>> pages = new ArrayList<>();
    for (AuthorityMember member : committee.members()) {
      pages.add(statusPage(committee, pages.size(), member));
    }
    List<AuthorityHealthReport> members =
        AuthorityHealthReport.survey(committee, network.clientOptions(), network.flowSettings());
    return IntStream.range(0, pages.size())
        .mapToObj(i -> members.get(i).withStatus(pages.get(i).join()))
        .toList();
  }

  private CompletableFuture<JsonNode> statusPage(
      Committee committee, int index, AuthorityMember member) {
    Path config = committeeOption.file().resolveSibling(member.name()).resolve("authority.toml");
    Credentials ofMesh = Credentials.NONE.orTokenBeside(committeeOption.file());
    try {
      if (Files.exists(config)) {
        AuthorityConfig.Http http = AuthorityConfig.read(config).http();
        // After a replacement, a stranger may have this name. Only a pinned certificate proves
        // otherwise.
        boolean isOwn = http.access().tls() != null || isOnLoopback(committee, index);
        return statusPage(
            committee,
            index,
            http.port(),
            http.access().scheme(),
            isOwn ? http.access().credentials().orTokenBeside(committeeOption.file()) : ofMesh);
      }
    } catch (OperatorException _) {
      // The files belong to another user, and the page only adds details.
    }
    return statusPage(committee, index, member.endpoint().port() + 1, "http", ofMesh);
  }

  private static boolean isOnLoopback(Committee committee, int index) {
    return Stream.concat(
            Stream.of(committee.members().get(index).endpoint()),
            committee.machines(index).stream())
        .allMatch(each -> each.host().equals(InetAddress.getLoopbackAddress().getHostAddress()));
  }

  /**
   * Fetches an authority's status page. Completes with a missing node if no machine serves the page
   * of this authority.
   *
   * @param httpPort the HTTP port at the authority's endpoint; a cluster's machines are also asked
   *     at their client port + 1
   */
  static CompletableFuture<JsonNode> statusPage(
      Committee committee, int authority, int httpPort, String scheme, Credentials credentials) {
    AuthorityMember member = committee.members().get(authority);
    Set<String> origins = new LinkedHashSet<>();
    if (!member.endpoint().isAnywhere()) {
      origins.add(StatusClient.origin(scheme, member.endpoint().host(), httpPort));
    }
    committee
        .machines(authority)
        .forEach(each -> origins.add(StatusClient.origin(scheme, each.host(), each.port() + 1)));
    return StatusClient.pollAll(List.copyOf(origins), credentials, PAGE_TIMEOUT)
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
      putUnlessEmpty(entry, "state", each.state());
      putUnlessEmpty(entry, "contact", each.contact());
      putUnlessEmpty(entry, "version", each.field("version"));
      each.problems().forEach(entry.putArray("problems")::add);
      table.row(
          each.member().name(),
          each.member().endpoint(),
          each.problems().isEmpty() ? "voting, in sync" : String.join("; ", each.problems()));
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

  private static void putUnlessEmpty(ObjectNode json, String field, String text) {
    if (!text.isEmpty()) {
      json.put(field, text);
    }
  }
}
