package io.meshpay.site.setup.build;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.build.Logins.Credential;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.plan.Mistakes;
import io.meshpay.site.setup.plan.SiteFile;
import io.meshpay.site.setup.plan.SiteFile.MachineEntry;
import io.meshpay.site.setup.plan.SiteFile.StallEntry;
import io.meshpay.site.setup.print.LoginCard;
import io.meshpay.site.setup.print.PrintPack;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a site in an organiser's directory. Bundles and printouts are functions of {@code
 * site.toml} and {@code keys}, which is written first, so repeating an interrupted build completes
 * it. A change of authorities and the bundles' digests are recorded last, so the repeat still
 * reports them.
 */
public final class SiteBuild {
  public static final String BUNDLES = "bundles";
  public static final String PRINT = "print";

  /** How a bundle differs from that of the last complete build. */
  public enum Change {
    NEW,
    CHANGED,
    UNCHANGED
  }

  /** The bundle of a machine. */
  public record BuiltBundle(Path file, MachineManifest manifest, Change change) {}

  /**
   * The machines that gain and lose the role "authority".
   *
   * @param isReturn whether an earlier build had the same authorities, so the committee may still
   *     have them
   */
  public record AuthorityChange(
      @Nullable String added, @Nullable String removed, boolean isReturn) {}

  /**
   * The outcome of a build.
   *
   * @param bundles the gateway's first
   * @param removedMachines those that the last build had, and this one has not
   * @param printouts the files of the print pack that are new or have changed
   * @param authorityChange null if the last complete build had the same authorities
   */
  public record Result(
      SiteFile site,
      List<BuiltBundle> bundles,
      List<String> removedMachines,
      List<Path> printouts,
      @Nullable AuthorityChange authorityChange) {
    public String url() {
      return bundles.getFirst().manifest().site().url();
    }
  }

  private final Path directory;
  private final KeyDirectory keys;

  public SiteBuild(Path directory) {
    this.directory = directory;
    keys = new KeyDirectory(directory);
  }

  public Result run() throws CommandFailure, IOException {
    return run(List.of(), List.of());
  }

  /** Builds a site whose file is not in the directory. */
  public Result run(SiteFile site) throws CommandFailure, IOException {
    return run(site, List.of(), List.of());
  }

  /**
   * Builds the site. A refused build changes nothing.
   *
   * @param newLogins the {@linkplain Credential#name names} of logins that get new codes
   * @param removedStalls the ids of stalls that have left {@code site.toml} on purpose
   */
  public Result run(Collection<String> newLogins, Collection<String> removedStalls)
      throws CommandFailure, IOException {
    return run(SiteFile.read(directory, Instant.now()), newLogins, removedStalls);
  }

  private Result run(SiteFile site, Collection<String> newLogins, Collection<String> removedStalls)
      throws CommandFailure, IOException {
    try (var _ = DirectoryGuard.lock(directory)) {
      KeyEraser.requireKeysNotErased(directory);
      boolean isFirst = !keys.exists();
      BuildRecord last = isFirst ? BuildRecord.first(site) : keys.record();
      AuthorityHistory history = keys.authorities(last);
      Mistakes mistakes = new Mistakes();
      AuthorityChange change = history.changeFor(site, mistakes);
      BuildRecord record = last.updatedFor(site, removedStalls, mistakes);
      Logins logins = (isFirst ? new Logins(List.of()) : keys.logins()).updatedFor(site, newLogins);
      SiteLayout layout =
          new SiteLayout(site, record, change == null ? history : history.followedBy(site));
      if (isFirst) {
        keys.create(layout);
      }
      Map<String, String> secrets = keys.readKeys();
      keys.store(record);
      keys.store(logins);
      return write(layout, secrets, logins, change);
    }
  }

  private Result write(
      SiteLayout layout,
      Map<String, String> secrets,
      Logins logins,
      @Nullable AuthorityChange change)
      throws IOException {
    Map<String, String> before = layout.record().reported();
    Map<String, String> digests = new TreeMap<>();
    List<BuiltBundle> bundles = new ArrayList<>();
    for (MachineEntry machine : layout.machines()) {
      Bundle bundle = new BundleAssembler(layout, secrets, logins, machine).assemble();
      bundle.write(bundleFile(machine.name()));
      digests.put(machine.name(), bundle.digest());
      String old = before.get(machine.name());
      bundles.add(
          new BuiltBundle(
              bundleFile(machine.name()),
              bundle.manifest(),
              old == null
                  ? Change.NEW
                  : old.equals(bundle.digest()) ? Change.UNCHANGED : Change.CHANGED));
    }
    for (String name : layout.record().machines()) {
      if (!digests.containsKey(name)) {
        Files.deleteIfExists(bundleFile(name));
      }
    }
    CustodialKeys custodialKeys =
        CustodialKeys.parse(Objects.requireNonNull(secrets.get(KeyDirectory.SITE_SECRET)));
    List<Path> printouts = new ArrayList<>();
    for (Map.Entry<String, String> page :
        printPack(layout, custodialKeys, logins).files().entrySet()) {
      Path file = directory.resolve(PRINT).resolve(page.getKey());
      if (PrivateFiles.update(file, page.getValue().getBytes(StandardCharsets.UTF_8))) {
        printouts.add(file);
      }
    }
    if (change != null) {
      keys.store(layout.history());
    }
    keys.store(layout.record().withReported(digests));
    List<String> removed =
        before.keySet().stream().filter(name -> !digests.containsKey(name)).toList();
    return new Result(layout.site(), bundles, removed, printouts, change);
  }

  private static PrintPack printPack(
      SiteLayout layout, CustodialKeys custodialKeys, Logins logins) {
    SiteFile site = layout.site();
    List<LoginCard> cards = new ArrayList<>();
    for (String name : site.organiser().logins()) {
      cards.add(card(LoginCard.Page.CONSOLE, name, logins.organiser(name)));
    }
    for (String name : site.organiser().readOnlyLogins()) {
      cards.add(card(LoginCard.Page.READ_ONLY_CONSOLE, name, logins.organiser(name)));
    }
    for (SiteFile.CashierEntry cashier : site.cashiers()) {
      cards.add(card(LoginCard.Page.DESK, cashier.name(), logins.cashier(cashier.name())));
    }
    for (StallEntry stall : site.stalls()) {
      for (int number = 1; number <= stall.tills(); number++) {
        String holder = stall.name() + " · " + number;
        cards.add(card(LoginCard.Page.TILL, holder, logins.till(stall.id(), number)));
      }
    }
    return new PrintPack(
        site,
        layout.url(layout.gateway()),
        id -> Address.format(custodialKeys.stallAccount(id)),
        cards);
  }

  private static LoginCard card(LoginCard.Page page, String holder, Credential login) {
    return new LoginCard(page, holder, login.name(), login.code(), login.pin());
  }

  private Path bundleFile(String machine) {
    return directory.resolve(BUNDLES).resolve(machine + ".zip");
  }
}
