package io.meshpay.command.client;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientLoops;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.net.ReachabilityProbe;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The health of one authority, as {@code committee status} and {@code site check} show it.
 *
 * @param isAnswering whether it sent a signed response to a client query
 * @param readiness its answer to a readiness poll on the same port
 * @param status its {@code /status} document; a missing node if that could not be read
 */
public record AuthorityHealthReport(
    AuthorityMember member, boolean isAnswering, Readiness readiness, JsonNode status) {
  /** Fields of {@code /status} that are present only while something is wrong. */
  private static final List<String> WARNINGS =
      List.of("journalDamage", "endpointDoubt", "clockDoubt");

  private static final long CHECK_MILLIS = 20;

  /** Asks every authority over its own port. The reports have no status page. */
  public static List<AuthorityHealthReport> survey(
      Committee committee, ClientOptions options, FlowSettings settings)
      throws NoTransportException {
    try (ClientLoops loops = ClientLoops.open(options, 1);
        ReadinessPoller poller =
            new ReadinessPoller(
                committee,
                ReadinessPoller.Self.NONE,
                loops.loops().getFirst().network(),
                options.meshKeys(),
                options.interfaceName())) {
      Set<Integer> answering = ReachabilityProbe.probe(committee, options, settings);
      long deadline =
          System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ReadinessPoller.TIMEOUT_MILLIS);
      while (!answering.stream().map(poller.view().members()::get).allMatch(Readiness::isKnown)
          && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
      }
      List<Readiness> answers = poller.view().members();
      return IntStream.range(0, answers.size())
          .mapToObj(each ->
              new AuthorityHealthReport(
                  committee.members().get(each),
                  answering.contains(each),
                  answers.get(each),
                  MissingNode.getInstance()))
          .toList();
    }
  }

  public AuthorityHealthReport withStatus(JsonNode page) {
    return new AuthorityHealthReport(member, isAnswering, readiness, page);
  }

  /**
   * Returns its state, which is VOTING only if no source says otherwise; empty if it is unknown.
   */
  public String state() {
    String paged = field("state");
    return paged.isEmpty() || (paged.equals("VOTING") && readiness.isKnown())
        ? readiness.state()
        : paged;
  }

  /** Returns its contact with the other members; empty if it is unknown. */
  public String contact() {
    return status.isMissingNode() ? readiness.contact() : field("contact");
  }

  /** Returns whether the authority counts towards a payment quorum. An unknown state does not. */
  public boolean canVote() {
    return isAnswering && state().equals("VOTING");
  }

  /** Describes the known problems; empty if there are none. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (state().isEmpty()) {
      return List.of(
          isAnswering ? "answers queries, but does not say whether it votes" : "does not answer");
    }
    if (!isAnswering) {
      problems.add("runs, but does not answer clients at this endpoint");
    }
    if (readiness.equals(Readiness.ONE_WAY)) {
      problems.add("the link to it works in one direction only");
    } else if (!state().equals("VOTING")) {
      problems.add("not voting: " + (field("reason").isEmpty() ? state() : field("reason")));
    }
    if (status.isMissingNode() && readiness.hasWarnings()) {
      problems.add("has warnings on its status page");
    }
    String contact = contact();
    if (!contact.isEmpty() && !contact.equals("CONNECTED")) {
      String word = contact.equals("RECOVERING") ? "catching up" : contact.toLowerCase(Locale.ROOT);
      String reason = field("contactReason").replaceFirst("^" + word + ": ", "");
      problems.add(reason.isEmpty() ? word : word + ": " + reason);
    }
    WARNINGS.stream().map(this::field).filter(text -> !text.isEmpty()).forEach(problems::add);
    status
        .path("rolledBack")
        .forEach(name -> problems.add("reports that " + name.asString("") + " has lost data"));
    status
        .path("deletionHeldBy")
        .forEach(name ->
            problems.add(
                "keeps old journal segments until " + name.asString("") + " confirms them"));
    return List.copyOf(problems);
  }

  public String field(String name) {
    return status.path(name).asString("");
  }
}
