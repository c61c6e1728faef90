package io.meshpay.site.setup.build;

import io.meshpay.site.setup.build.SiteBuild.AuthorityChange;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.plan.Mistakes;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.witness.WitnessGroup;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The machines that have had the role "authority", as stored in {@code keys/authorities.json} from
 * the first change on. A build cannot know which changes the committee has made, so a machine keeps
 * its authority's number for ever: undoing an edit restores the earlier bundles, and no number, and
 * so no key, passes to another machine.
 *
 * @param builds the authority machines of the first build, and of each build that has changed them
 */
record AuthorityHistory(List<List<String>> builds) {
  AuthorityHistory {
    builds = builds.stream().map(List::copyOf).toList();
  }

  static AuthorityHistory first(BuildRecord record) {
    return new AuthorityHistory(List.of(record.authorities()));
  }

  /** Returns the number in the name of a machine's authority. */
  int numberOf(String machine) {
    return builds.stream().flatMap(List::stream).distinct().toList().indexOf(machine) + 1;
  }

  /**
   * Returns how an edited site differs from the last build; null if it has the same authorities.
   *
   * @param mistakes receives the reason if one committee change cannot make the edit safely
   */
  @Nullable AuthorityChange changeFor(SiteFile site, Mistakes mistakes) {
    List<String> last = builds.getLast();
    List<String> next = site.namesWith(Role.AUTHORITY);
    List<String> added = next.stream().filter(each -> !last.contains(each)).toList();
    List<String> removed = last.stream().filter(each -> !next.contains(each)).toList();
    if (added.isEmpty() && removed.isEmpty()) {
      return null;
    }
    boolean isReturn = builds.stream().map(Set::copyOf).anyMatch(Set.copyOf(next)::equals);
    String problem = null;
    if (added.size() > 1 || removed.size() > 1) {
      problem =
          "a build can add, remove or move only one authority; make one of these changes, and finish it before the next";
    } else if (last.size() == WitnessGroup.MEMBERS_MIN && added.isEmpty() && !isReturn) {
      // The growth to four may not have been made yet. If it has, the machines refuse the return.
      problem =
          "the ledger's log needs four authority machines; give the role to another machine too";
    } else if (Collections.disjoint(next, builds.getFirst())) {
      problem =
          "new machines find the committee through its first members; keep the role on one of %s, and use \"meshpay site replace\" if that machine is lost"
              .formatted(String.join(", ", builds.getFirst()));
    }
    if (problem != null) {
      mistakes.add(
          site.places().apply("machine"),
          "%s. The last build had the role \"authority\" on %s.%s"
              .formatted(problem, String.join(", ", last), BuildRecord.START_OVER));
    }
    return new AuthorityChange(
        added.isEmpty() ? null : added.getFirst(),
        removed.isEmpty() ? null : removed.getFirst(),
        isReturn);
  }

  AuthorityHistory followedBy(SiteFile site) {
    return new AuthorityHistory(
        Stream.concat(builds.stream(), Stream.of(site.namesWith(Role.AUTHORITY))).toList());
  }
}
