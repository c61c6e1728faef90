package io.meshpay.authority.status;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line whenever this authority's connectivity or synchronisation with the other members
 * changes. The state is sampled periodically, so a flapping link cannot flood the log. Not
 * thread-safe.
 */
public final class ContactLog {
  public static final long PERIOD_MILLIS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(ContactLog.class);

  private final String name;
  private String logged = "";
  private List<String> rolledBack = List.of();

  public ContactLog(String name) {
    this.name = name;
  }

  /** Logs what has changed since the previous sample. */
  public void sample(CommitteeView view) {
    for (String member : view.rolledBack()) {
      if (!rolledBack.contains(member)) {
        LOG.error(
            "{} reports a shorter journal than before: it has lost data and must not vote. See"
                + " \"When an authority's data is lost\" in docs/operate/recovery.md",
            member);
      }
    }
    rolledBack = view.rolledBack();
    String contact = view.describeContact();
    if (contact.equals(logged)) {
      return;
    }
    logged = contact;
    if (!view.historyGap().isEmpty()) {
      LOG.error(
          "{} is {}. See \"A gap in the history\" in docs/operate/recovery.md", name, contact);
    } else if (view.contact() == ContactState.CONNECTED) {
      LOG.info("{} is {}", name, contact);
    } else {
      LOG.warn("{} is {}", name, contact);
    }
  }
}
