package io.meshpay.authority.peer;

import java.util.List;

/**
 * What an authority knows of the others, at one moment.
 *
 * @param unheard the names of those that it doesn't hear
 * @param unreachable members that it hears but cannot connect to
 * @param rolledBack members whose journal is shorter than they once reported
 * @param historyGap members that have deleted history which this authority lacks; empty unless they
 *     include an honest one
 * @param retrieved how many certificates it has fetched from them since its start
 */
public record CommitteeView(
    Contact contact,
    List<String> unheard,
    List<String> unreachable,
    List<String> rolledBack,
    List<String> historyGap,
    long retrieved) {
  /** Before the first heartbeats. */
  public static final CommitteeView NONE = new CommitteeView(Contact.PARTITIONED, List.of(), 0);

  public CommitteeView {
    unheard = List.copyOf(unheard);
    unreachable = List.copyOf(unreachable);
    rolledBack = List.copyOf(rolledBack);
    historyGap = List.copyOf(historyGap);
  }

  /** A view with no fault other than unheard members. */
  public CommitteeView(Contact contact, List<String> unheard, long retrieved) {
    this(contact, unheard, List.of(), List.of(), List.of(), retrieved);
  }

  /** The contact and its causes, for people. */
  public String describeContact() {
    String summary =
        switch (contact) {
          case CONNECTED -> "connected to all members and in sync";
          case DEGRADED -> "degraded: in contact with a quorum, but not in sync with every member";
          case RECOVERING -> "catching up: withdrawals are refused until it is in sync";
          case PARTITIONED -> "partitioned: it hears no quorum, so withdrawals are refused";
        };
    return summary
        + clause("; no heartbeat from %s", unheard)
        + clause(
            "; it hears but cannot connect to %s (check the endpoint in the committee file and the"
                + " firewall)",
            unreachable)
        + clause("; it lacks history that was deleted by %s", historyGap);
  }

  private static String clause(String format, List<String> names) {
    return names.isEmpty() ? "" : format.formatted(String.join(", ", names));
  }
}
