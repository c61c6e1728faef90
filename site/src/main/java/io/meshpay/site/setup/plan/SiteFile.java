package io.meshpay.site.setup.plan;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import io.meshpay.site.print.Logo;
import io.meshpay.site.setup.bundle.MachineManifest.Backup;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.plan.Mistakes.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checked contents of {@code site.toml} and its lists; see docs/reference/site-file.md.
 *
 * @param warnings what is allowed, but probably not intended
 * @param places finds the line of a setting such as {@code event.currency}
 */
public record SiteFile(
    Event event,
    Web web,
    Organisation organiser,
    Connection network,
    Backup backup,
    CardLimits cards,
    RefundTerms refunds,
    List<MachineEntry> machines,
    List<CashierEntry> cashiers,
    List<StallEntry> stalls,
    List<String> warnings,
    Function<String, Place> places) {
  public static final String NAME = "site.toml";

  /** The table {@code [event]}. */
  public record Event(
      String name,
      Token token,
      String country,
      ZoneId timeZone,
      LocalTime businessDayStart,
      long balanceCapUnits,
      boolean feeOnTips,
      @Nullable Logo logo) {}

  /** The table {@code [web]}; {@code tls} is null for plain HTTP on localhost. */
  public record Web(String domain, @Nullable PemFiles tls, String wifiName) {}

  /** The table {@code [organiser]}; {@code iban} is empty without a bank account. */
  public record Organisation(
      String name,
      String iban,
      DebtorDetails details,
      boolean hasCardTerminal,
      List<String> logins,
      List<String> readOnlyLogins) {
    /** Returns the names of the full logins, and then those of the read-only ones. */
    public List<String> allLogins() {
      return Stream.concat(logins.stream(), readOnlyLogins.stream()).toList();
    }
  }

  /** The table {@code [network]}. */
  public record Connection(Link link, int meshChannel, int firstPort) {}

  /**
   * A {@code [[machine]]}.
   *
   * @param networkInterface its link to the other machines; null on loopback
   * @param visitorInterface null if it has no access point, or serves only this computer
   * @param visitorChannel 0 to let the build choose
   */
  public record MachineEntry(
      String name,
      Set<Role> roles,
      @Nullable String networkInterface,
      @Nullable String visitorInterface,
      boolean hasVisitorRadio,
      int visitorChannel,
      Place place) {
    public boolean has(Role role) {
      return roles.contains(role);
    }
  }

  /** A {@code [[cashier]]}. */
  public record CashierEntry(String name, long limitUnits) {}

  /** A {@code [[stall]]} or a row of the stall list; {@code iban} is empty for cash. */
  public record StallEntry(
      String id,
      String name,
      int feeBasisPoints,
      String payee,
      String iban,
      int tills,
      long refundLimitUnits,
      long returnLimitUnits,
      String town,
      List<SitePlan.Product> products) {
    public StallSettings settings() {
      return new StallSettings(
          name, feeBasisPoints, payee, iban, refundLimitUnits, returnLimitUnits, town);
    }
  }

  /**
   * Reads the file in an organiser's directory.
   *
   * @param now the time at which the certificate must be valid
   * @throws CommandFailure with all mistakes, their lines and their remedies
   */
  public static SiteFile read(Path directory, Instant now) throws CommandFailure, IOException {
    SiteFileReader reader = new SiteFileReader(directory, NAME, now);
    return reader.read(reader.parse());
  }

  /** Returns the names of the machines that have a role. */
  public List<String> namesWith(Role role) {
    return machines.stream().filter(each -> each.has(role)).map(MachineEntry::name).toList();
  }

  /** Returns how many authorities may fail while payments continue: f of 3f + 1. */
  public int toleratedFaults() {
    return network.link() == Link.LOOPBACK ? 0 : (namesWith(Role.AUTHORITY).size() - 1) / 3;
  }
}
