package io.meshpay.site.setup.build;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.plan.Mistakes;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.setup.plan.SiteFile.MachineEntry;
import io.meshpay.site.setup.plan.SiteFile.StallEntry;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What earlier builds have decided, as stored in {@code keys/build.json}. Later builds must agree.
 *
 * @param servesPhones whether the site's URL has the default port
 * @param machines every name that a machine has ever had, the gateway's first. Its position is the
 *     machine's number, which gives its address and channel.
 * @param authorities the machines of the first committee, in its order; {@link AuthorityHistory}
 *     has the later ones
 * @param reported the digest of each machine's bundle, as of the last complete build
 */
record BuildRecord(
    String currency,
    String domain,
    boolean hasTls,
    boolean servesPhones,
    Link link,
    int firstPort,
    List<String> machines,
    List<String> authorities,
    List<String> stallIds,
    Map<String, String> reported) {
  /** The host addresses of a /24 network. */
  private static final int MACHINE_NUMBERS_MAX = 254;

  static final String START_OVER =
      " If no machine is installed yet, you can instead delete keys, bundles and print.";

  BuildRecord {
    machines = List.copyOf(machines);
    authorities = List.copyOf(authorities);
    stallIds = List.copyOf(stallIds);
    reported = new TreeMap<>(reported);
  }

  static BuildRecord first(SiteFile site) {
    return of(site, site.namesWith(Role.GATEWAY), site.namesWith(Role.AUTHORITY), Map.of());
  }

  private static BuildRecord of(
      SiteFile site, List<String> known, List<String> authorities, Map<String, String> reported) {
    return new BuildRecord(
        site.event().token().symbol(),
        site.web().domain(),
        site.web().tls() != null,
        site.machines().stream().anyMatch(each -> each.visitorInterface() != null),
        site.network().link(),
        site.network().firstPort(),
        Stream.concat(known.stream(), site.machines().stream().map(MachineEntry::name))
            .distinct()
            .toList(),
        authorities,
        site.stalls().stream().map(StallEntry::id).toList(),
        reported);
  }

  /**
   * Returns the record of an edited site.
   *
   * @param dropped the ids of stalls that the organiser removes on purpose
   * @param mistakes those found so far, which are reported together with this method's
   * @throws CommandFailure if there are any, or the edit would lose money or wallets
   */
  BuildRecord updatedFor(SiteFile site, Collection<String> dropped, Mistakes mistakes)
      throws CommandFailure {
    BuildRecord next = of(site, machines, authorities, reported);
    class Fixed {
      void require(boolean isSame, String setting, String reason, Object before) {
        if (!isSame) {
          mistakes.add(
              site.places().apply(setting),
              "%s; restore %s.%s".formatted(reason, before, START_OVER));
        }
      }
    }
    Fixed fixed = new Fixed();
    fixed.require(
        next.currency.equals(currency),
        "event.currency",
        "the currency cannot change, because all balances are in it",
        '"' + currency + '"');
    fixed.require(
        next.domain.equals(domain),
        "web.domain",
        "the domain cannot change, because phones keep their wallets under it",
        '"' + domain + '"');
    fixed.require(
        !next.domain.equals(domain) || (next.hasTls == hasTls && next.servesPhones == servesPhones),
        "web.domain",
        "the site's URL cannot change, because phones keep their wallets under it",
        "the certificate and visitorRadio settings of the first build");
    fixed.require(
        next.link == link && (next.firstPort == firstPort),
        "network.link",
        "the link cannot change, because the committee records its members' addresses",
        "\"%s\"%s"
            .formatted(
                link.name().toLowerCase(Locale.ROOT),
                link == Link.LOOPBACK ? " with firstPort = " + firstPort : ""));
    fixed.require(
        site.namesWith(Role.GATEWAY).contains(machines.getFirst()),
        "machine",
        "the gateway cannot move, because its ledger stays on its machine",
        "the role \"gateway\" of the machine " + machines.getFirst());
    fixed.require(
        next.machines.size() <= MACHINE_NUMBERS_MAX,
        "machine",
        "all addresses are taken",
        "a name that a machine had before");
    for (String id : stallIds) {
      if (!next.stallIds.contains(id) && !dropped.contains(id)) {
        mistakes.add(
            site.places().apply("stall"),
            ("no stall has the id %s any more, but its account may hold money. If you have renamed"
                    + " it, give it id = \"%<s\". To remove it, build with --remove-stall %<s")
                .formatted(id));
      }
    }
    mistakes.requireNone();
    for (String id : dropped) {
      if (next.stallIds.contains(id)) {
        throw CommandFailure.usage(
            "invalid --remove-stall: " + id + " is still listed; delete its lines first");
      }
    }
    return next;
  }

  BuildRecord withReported(Map<String, String> digests) {
    return new BuildRecord(
        currency,
        domain,
        hasTls,
        servesPhones,
        link,
        firstPort,
        machines,
        authorities,
        stallIds,
        digests);
  }
}
