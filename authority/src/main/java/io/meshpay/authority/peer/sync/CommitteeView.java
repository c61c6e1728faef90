package io.meshpay.authority.peer.sync;

import java.util.List;

/**
 * An immutable snapshot of an authority's contact with the other committee members.
 *
 * @param unheard members from which no recent heartbeat has arrived
 * @param unreachable members that send heartbeats but do not accept connections
 * @param rolledBack members whose journal is shorter than they once reported
 * @param historyGap members that have deleted history which this authority is missing; empty unless
 *     they have so much voting power that at least one of them must be honest
 * @param certificatesFetched the number of certificates fetched by catch-up since startup
 */
public record CommitteeView(
    ContactState contact,
    List<String> unheard,
    List<String> unreachable,
    List<String> rolledBack,
    List<String> historyGap,
    long certificatesFetched) {
  /** The view before the first heartbeats. */
  public static final CommitteeView NONE =
      new CommitteeView(ContactState.PARTITIONED, List.of(), 0);

  public CommitteeView {
    unheard = List.copyOf(unheard);
    unreachable = List.copyOf(unreachable);
    rolledBack = List.copyOf(rolledBack);
    historyGap = List.copyOf(historyGap);
  }

  /** Creates a view with no fault other than silent members. */
  public CommitteeView(ContactState contact, List<String> unheard, long certificatesFetched) {
    this(contact, unheard, List.of(), List.of(), List.of(), certificatesFetched);
  }

  /** Returns the view of an authority that has lost data, and therefore never catches up. */
  public CommitteeView withoutCatchUp() {
    return contact != ContactState.RECOVERING
        ? this
        : new CommitteeView(
            ContactState.DEGRADED,
            unheard,
            unreachable,
            rolledBack,
            historyGap,
            certificatesFetched);
  }

  /** Returns a human-readable description of the contact state and its causes. */
  public String describeContact() {
    String summary =
        switch (contact) {
          case CONNECTED -> "connected to all members and in sync";
          case DEGRADED -> "degraded: in contact with a quorum, but not in sync with every member";
          case RECOVERING -> "catching up: withdrawals are refused until it is in sync";
          case PARTITIONED ->
              "partitioned: no heartbeats from a quorum, so withdrawals are refused";
        };
    return summary
        + clause("; no heartbeat from %s", unheard)
        + clause(
            "; receives heartbeats but cannot connect to %s (if this lasts, check the endpoint in the"
                + " committee file and the firewall)",
            unreachable)
        + clause(
            "; missing history that was deleted by %s (to transfer their state, run `meshpay"
                + " committee change` with a plan without options)",
            historyGap);
  }

  private static String clause(String format, List<String> names) {
    return names.isEmpty() ? "" : format.formatted(String.join(", ", names));
  }
}
