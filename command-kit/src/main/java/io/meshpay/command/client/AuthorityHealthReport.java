package io.meshpay.command.client;

import io.meshpay.protocol.committee.AuthorityMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * The health of one authority, as {@code committee status} and {@code site check} show it.
 *
 * @param isAnswering whether it sent a signed response to a client query
 * @param status its {@code /status} document; a missing node if that could not be read
 */
public record AuthorityHealthReport(AuthorityMember member, boolean isAnswering, JsonNode status) {
  /** Fields of {@code /status} that are present only while something is wrong. */
  private static final List<String> WARNINGS =
      List.of("journalDamage", "endpointDoubt", "clockDoubt");

  /** Returns whether the authority counts towards a payment quorum, as far as is known. */
  public boolean canVote() {
    return isAnswering && (status.isMissingNode() || field("state").equals("VOTING"));
  }

  /** Describes the known problems; empty if there are none. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (!isAnswering) {
      problems.add(
          status.isMissingNode()
              ? "does not answer"
              : "runs, but does not answer clients at this endpoint");
    }
    if (status.isMissingNode()) {
      return problems;
    }
    if (!field("state").equals("VOTING")) {
      problems.add("not voting: " + field("reason"));
    }
    String contact = field("contact");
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
        .forEach(
            name ->
                problems.add(
                    "keeps old journal segments until " + name.asString("") + " confirms them"));
    return problems;
  }

  public String field(String name) {
    return status.path(name).asString("");
  }
}
