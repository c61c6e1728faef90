package io.meshpay.core.change.opening;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.protocol.committee.Committee;
import java.util.Comparator;
import java.util.List;

/** The reports from which an opening is derived, each with the pending orders that it names. */
public record ReportQuorum(List<Entry> entries) {
  /** One member's report and pending orders. */
  public record Entry(Report report, PendingList pending) {}

  /** Sorts the entries by member, so that the opening does not depend on their order. */
  public ReportQuorum {
    FieldReader.require(!entries.isEmpty(), "it has no reports");
    entries = entries.stream().sorted(Comparator.comparingInt(e -> e.report.authority())).toList();
  }

  /** Returns the state that the reports name, once they are verified. */
  public BlobId state() {
    return entries.getFirst().report.state();
  }

  public boolean includes(int authority) {
    return entries.stream().anyMatch(entry -> entry.report.authority() == authority);
  }

  /** Checks that a quorum of distinct members signed these lists and one state. */
  public void verify(ChangeSignatures signatures) throws InvalidChangeException {
    if (!hasQuorum(signatures.committee())) {
      throw new InvalidChangeException("the reports are not those of a quorum");
    }
    if (!nameOneState()) {
      throw new InvalidChangeException("the reports name different states");
    }
    int previous = -1;
    for (Entry entry : entries) {
      Report report = entry.report;
      if (report.authority() == previous || !report.isGenuine(signatures)) {
        throw new InvalidChangeException("a report is forged or repeated");
      }
      if (!BlobId.of(entry.pending.toBytes()).equals(report.pending())) {
        throw new InvalidChangeException("a list of pending orders does not match its report");
      }
      previous = report.authority();
    }
  }

  private boolean hasQuorum(Committee committee) {
    return VotingPower.isQuorum(committee, this::includes);
  }

  private boolean nameOneState() {
    return entries.stream().allMatch(entry -> entry.report.state().equals(state()));
  }

  public static ReportQuorum read(FieldReader in) {
    return new ReportQuorum(
        in.list(
            Committee.AUTHORITIES_MAX,
            from -> new Entry(Report.read(from), PendingList.read(from))));
  }

  public void write(FieldWriter out) {
    out.list(
        entries,
        (entry, to) -> {
          entry.report.write(to);
          to.raw(entry.pending.toBytes());
        });
  }
}
