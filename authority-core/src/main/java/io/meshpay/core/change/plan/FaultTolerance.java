package io.meshpay.core.change.plan;

import io.meshpay.protocol.committee.Committee;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How many authorities of a committee may fail, whichever they are.
 *
 * @param faults the number of failures that always leaves a quorum
 * @param indispensable the members whose failure alone stops payments
 * @param soleQuorum the member that is a quorum by itself although it has peers, if any
 */
public record FaultTolerance(
    int members, int faults, List<String> indispensable, @Nullable String soleQuorum) {

  /** Copies the list. */
  public FaultTolerance {
    indispensable = List.copyOf(indispensable);
  }

  public static FaultTolerance of(Committee committee) {
    return of(
        committee.members().stream()
            .map(each -> Map.entry(each.name(), each.votingPower()))
            .toList());
  }

  /** Returns the tolerance of the committee that a valid plan creates. */
  public static FaultTolerance of(ChangePlan plan) {
    return of(
        plan.members().stream().map(each -> Map.entry(each.name(), each.votingPower())).toList());
  }

  private static FaultTolerance of(List<Map.Entry<String, Long>> powers) {
    long total = powers.stream().mapToLong(Map.Entry::getValue).sum();
    long faultyMax = (total - 1) / 3;
    List<Map.Entry<String, Long>> heaviestFirst =
        powers.stream().sorted(Map.Entry.<String, Long>comparingByValue().reversed()).toList();
    int faults = 0;
    for (long left = faultyMax; heaviestFirst.get(faults).getValue() <= left; faults++) {
      left -= heaviestFirst.get(faults).getValue();
    }
    Map.Entry<String, Long> heaviest = heaviestFirst.getFirst();
    return new FaultTolerance(
        powers.size(),
        faults,
        powers.stream().filter(each -> each.getValue() > faultyMax).map(Map.Entry::getKey).toList(),
        powers.size() > 1 && heaviest.getValue() >= total - faultyMax ? heaviest.getKey() : null);
  }

  /** States the tolerance before and after a change that leads to this one. */
  public String describeAfter(FaultTolerance before) {
    return "Faulty authorities that the committee tolerates: %d of %d now, %d of %d after the change."
        .formatted(before.faults, before.members, faults, members);
  }

  /** Returns what an operator should know before approving a change that leads to this one. */
  public List<String> warningsAfter(FaultTolerance before) {
    List<String> warnings = new ArrayList<>();
    if (faults == 0 && before.members + members > 2) {
      warnings.add(
          ("the next committee tolerates no fault: if %s%s is lost, payments stop, and no change"
                  + " can repair that. Keep at least four authorities, each with less than a third"
                  + " of the voting power")
              .formatted(
                  indispensable.size() > 1 ? "any of " : "", String.join(", ", indispensable)));
    } else if (faults < before.faults) {
      warnings.add(
          "the next committee tolerates fewer faulty authorities: %d instead of %d"
              .formatted(faults, before.faults));
    }
    if (soleQuorum != null) {
      warnings.add(
          soleQuorum
              + " will be a quorum by itself: with its key alone, anyone can certify conflicting"
              + " payments and change the committee");
    }
    return warnings;
  }
}
