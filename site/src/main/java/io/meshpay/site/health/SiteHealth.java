package io.meshpay.site.health;

import io.meshpay.client.command.Output;
import io.meshpay.command.client.AuthorityHealthReport;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.node.tls.CertificateStatus;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.health.SiteProblem.Code;
import io.meshpay.site.health.SiteServices.Role;
import io.meshpay.site.health.SiteServices.Service;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Judges a site by its services' status pages. It performs no I/O. The pages are not signed, so the
 * result advises an operator and never decides about money.
 */
public final class SiteHealth {
  /** Payments need no clock, but reports and the expiry of withdrawals do. */
  public static final int CLOCK_SECONDS_MAX = 60;

  private static final int BACKUPS_MISSED_MAX = 3;
  private static final int BACKUP_MINUTES_DEFAULT = 20;

  private enum State {
    OK,
    IMPAIRED,
    DOWN,
    /** Only the desk's node sees the gateway. */
    UNKNOWN
  }

  /** A service on its machine. */
  private record Seen(String machine, Role role, String name, State state) {}

  private final Instant now;
  private final Map<String, List<Seen>> machines = new LinkedHashMap<>();
  private final List<SiteProblem> problems = new ArrayList<>();
  private final Map<String, Long> powerByMachine = new HashMap<>();
  private final Map<String, Long> votingPowerByMachine = new HashMap<>();
  private final long quorum;

  /** What the desk's node reports about its machine; missing if that node is down. */
  private final JsonNode deskReport;

  private @Nullable Instant certificateExpiry;

  /**
   * @param authorities what each member of the committee has answered over its own port
   */
  public SiteHealth(
      Map<Service, Page> pages,
      Committee committee,
      List<AuthorityHealthReport> authorities,
      Instant now) {
    this.now = now;
    quorum = committee.quorum();
    JsonNode deskPage =
        pages.entrySet().stream()
            .filter(each -> each.getKey().role() == Role.DESK)
            .map(each -> each.getValue().json())
            .findFirst()
            .orElse(MissingNode.getInstance());
    deskReport = deskPage.path(DeskNodeHealth.STATUS_FIELD);
    // A replacement in standby accepts connections, but sends no heartbeats.
    boolean isAnySilent =
        !authorities.stream().allMatch(AuthorityHealthReport::canVote)
            || pages.entrySet().stream()
                .filter(each -> each.getKey().role() == Role.AUTHORITY)
                .map(each -> text(each.getValue().json(), "state"))
                .anyMatch(state -> !state.isEmpty() && !state.equals("VOTING"));
    // The committee decides who counts: a change may have added or removed an authority.
    for (AuthorityHealthReport report : authorities) {
      AuthorityMember member = report.member();
      Service listed =
          pages.keySet().stream()
              .filter(each -> each.role() == Role.AUTHORITY && each.name().equals(member.name()))
              .findFirst()
              .orElse(null);
      JsonNode page =
          listed == null ? Page.NONE.json() : pages.getOrDefault(listed, Page.NONE).json();
      // Every authority reports a missing peer, but only that peer's machine needs attention.
      if (isAnySilent
          && page instanceof ObjectNode status
          && !text(page, "contact").equals("RECOVERING")) {
        page = status.deepCopy().without("contact");
      }
      judgeAuthority(listed == null ? member.name() : listed.machine(), report.withStatus(page));
    }
    pages.forEach((service, page) -> {
      switch (service.role()) {
        case GATEWAY -> judgeGateway(service);
        case DESK, WEB -> judgeWebNode(service, page);
        case AUTHORITY -> {}
      }
    });
    judgeRoles(pages.keySet(), committee);
    machines.forEach(this::judgeMachine);
    judgeQuorum();
    judgeClocks(pages);
    // A demo's money is not real, so it need not set up backups.
    boolean needsBackup = deskReport.has("backup") || !deskPage.path("demo").asBoolean(false);
    if (!deskReport.isMissingNode() && needsBackup) {
      judgeBackup(deskReport.path("backup"));
    }
    problems.sort(Comparator.comparing(each -> !each.isError()));
  }

  /**
   * A site of one machine is left out, because a refund host's committee changes without bundles.
   */
  private void judgeRoles(Set<Service> services, Committee committee) {
    if (services.stream().map(Service::machine).distinct().count() == 1) {
      return;
    }
    String advice = "; finish the steps of \"meshpay site build\", and install the latest bundles";
    List<String> unlisted =
        new ArrayList<>(committee.members().stream().map(AuthorityMember::name).toList());
    for (Service each : services) {
      if (each.role() == Role.AUTHORITY && !unlisted.remove(each.name())) {
        add(
            Code.SERVICE_IMPAIRED,
            false,
            each,
            null,
            "%s on %s is not in the committee%s".formatted(each.name(), each.machine(), advice));
      }
    }
    for (String name : unlisted) {
      problems.add(
          new SiteProblem(
              Code.SERVICE_IMPAIRED,
              false,
              name,
              Role.AUTHORITY,
              null,
              name + " is in the committee, but not in this machine's bundle" + advice));
    }
  }

  private void judgeAuthority(String machine, AuthorityHealthReport report) {
    long power = report.member().votingPower();
    powerByMachine.merge(machine, power, Long::sum);
    votingPowerByMachine.merge(machine, report.canVote() ? power : 0, Long::sum);
    boolean isDown = !report.isAnswering() && report.state().isEmpty();
    see(
        machine,
        Role.AUTHORITY,
        report.member().name(),
        isDown,
        !report.canVote(),
        report.problems());
  }

  private void judgeWebNode(Service service, Page page) {
    JsonNode json = page.json();
    boolean isServing = text(json, "state").equals("SERVING");
    // These two states have their own problems, which name the cause.
    boolean isExplained =
        text(json, "state").equals("CERTIFICATE_EXPIRED")
            || (text(json, "state").equals("NO_QUORUM") && !canPay());
    // Unlike deskProblem, which lasts until a cashier's next request, this is the present state.
    String deskProblem =
        isGatewayServing() ? text(json.path(DeskNodeHealth.STATUS_FIELD), "deskProblem") : "";
    List<String> reasons =
        Stream.of(
                isExplained ? "" : text(json, "reason"),
                text(json, "certificateProblem"),
                deskProblem)
            .filter(each -> !each.isEmpty())
            .toList();
    see(
        service.machine(),
        service.role(),
        service.name(),
        json.isMissingNode(),
        !isServing || !deskProblem.isEmpty(),
        reasons);
    if (isGatewayServing() && json.has("gatewayProblem")) {
      add(
          Code.GATEWAY_LINK_DOWN,
          true,
          service,
          null,
          "tills at %s cannot log in or refund: %s"
              .formatted(service.machine(), text(json, "gatewayProblem")));
    }
    judgeCertificate(service, page);
  }

  private void judgeCertificate(Service service, Page page) {
    Instant expiry;
    try {
      expiry = Instant.parse(text(page.json(), "certificateExpiry"));
    } catch (DateTimeException _) {
      return; // The node serves plain HTTP, or is down.
    }
    if (certificateExpiry == null || expiry.isBefore(certificateExpiry)) {
      certificateExpiry = expiry;
    }
    String advice = "; renew it, then build and install the bundles again";
    long days = Duration.between(now, expiry).toDays();
    if (expiry.isBefore(now) || text(page.json(), "state").equals("CERTIFICATE_EXPIRED")) {
      add(
          Code.CERTIFICATE_EXPIRED,
          true,
          service,
          null,
          "the certificate on %s expired at %s, unless the clock is wrong%s"
              .formatted(service.machine(), expiry, advice));
    } else if (days < CertificateStatus.WARNING_DAYS) {
      add(
          Code.CERTIFICATE_EXPIRING,
          false,
          service,
          days,
          "the certificate on %s expires in %d days%s".formatted(service.machine(), days, advice));
    }
  }

  /** Returns whether the gateway is known to run with a ledger that agrees with the authorities. */
  public boolean isGatewayServing() {
    return text(deskReport.path("gateway"), "state").equals("SERVING");
  }

  private void judgeGateway(Service service) {
    // A desk that uses the gateway's TLS listener reaches its ledger, but not its status page.
    if (deskReport.isMissingNode()
        || (deskReport.has("topUpsMissing") && !deskReport.has("gateway"))) {
      see(new Seen(service.machine(), Role.GATEWAY, service.name(), State.UNKNOWN));
      return;
    }
    JsonNode json = deskReport.path("gateway");
    String state = text(json, "state");
    boolean isBehind = state.equals("LEDGER_BEHIND");
    boolean isExplained =
        isGatewayServing() || isBehind || (state.equals("NO_QUORUM") && !canPay());
    see(
        service.machine(),
        Role.GATEWAY,
        service.name(),
        json.isMissingNode(),
        !isGatewayServing(),
        isExplained
            ? List.of()
            : List.of(text(json, "reason").isEmpty() ? state : text(json, "reason")));
    long owed = json.path("creditsOwed").asLong(0);
    long held =
        json.path("withdrawalsHeld").asLong(0) + json.path("withdrawalsContradicted").asLong(0);
    long missing = deskReport.path("topUpsMissing").asLong(0);
    if (isBehind) {
      // The gateway's own reason names a command that needs further options at a site.
      add(
          Code.LEDGER_BEHIND,
          true,
          service,
          null,
          "the ledger is out of date, so money could be paid twice; run \"sudo meshpay site restore\" on "
              + service.machine());
    } else if (owed > 0 && text(json, "status").equals("waiting")) {
      add(
          Code.CREDITS_WAITING,
          true,
          service,
          owed,
          "%d top-ups have not reached their wallets: %s".formatted(owed, text(json, "reason")));
    }
    if (json.has("ledgerCopiesProblem")) {
      long current = json.path("ledgerCopies").asLong(0);
      add(
          Code.LEDGER_COPIES_MISSING,
          false,
          service,
          current,
          "%d of the ledger's %s copies are current: %s; see \"journalctl -e -u meshpay-witness\" there"
              .formatted(
                  current, text(json, "ledgerCopiesExpected"), text(json, "ledgerCopiesProblem")));
    }
    if (missing > 0) {
      add(
          Code.DESK_NOT_IN_LEDGER,
          true,
          service,
          missing,
          "the ledger lacks %d of the desk's top-ups; if it was restored, repeat them under Health in the console"
              .formatted(missing));
    }
    if (held > 0) {
      add(
          Code.WITHDRAWALS_HELD,
          false,
          service,
          held,
          "%d withdrawals are on hold; see Payouts in the console".formatted(held));
    }
  }

  private void see(
      String machine,
      Role role,
      String name,
      boolean isDown,
      boolean hasFailed,
      List<String> reasons) {
    State state = isDown ? State.DOWN : hasFailed || !reasons.isEmpty() ? State.IMPAIRED : State.OK;
    see(new Seen(machine, role, name, state));
    if (!isDown && !reasons.isEmpty()) {
      String detail = "%s on %s: %s".formatted(name, machine, String.join("; ", reasons));
      problems.add(new SiteProblem(Code.SERVICE_IMPAIRED, hasFailed, machine, role, null, detail));
    }
  }

  private void see(Seen service) {
    machines.computeIfAbsent(service.machine(), _ -> new ArrayList<>()).add(service);
  }

  private static boolean isUp(List<Seen> services) {
    return services.stream()
        .anyMatch(each -> each.state() == State.OK || each.state() == State.IMPAIRED);
  }

  private void judgeMachine(String machine, List<Seen> services) {
    List<Seen> down = services.stream().filter(each -> each.state() == State.DOWN).toList();
    if (!isUp(services) && !down.isEmpty()) {
      String detail =
          "%s (%s) does not answer; check its power and its radio or cable, and that its bundle is installed"
              .formatted(machine, String.join(", ", services.stream().map(Seen::name).toList()));
      problems.add(new SiteProblem(Code.MACHINE_DOWN, true, machine, null, null, detail));
      return;
    }
    for (Seen each : down) {
      String detail =
          "%s on %s does not answer; run \"sudo meshpay site install BUNDLE\" there again, which says what it is waiting for"
              .formatted(each.name(), machine);
      problems.add(new SiteProblem(Code.SERVICE_DOWN, true, machine, each.role(), null, detail));
    }
  }

  private void judgeQuorum() {
    if (!canPay()) {
      add(
          Code.NO_QUORUM,
          true,
          "too few authorities vote, so no payment can complete; start the others");
    } else if (failuresTolerated() == 0 && isFaultTolerant()) {
      add(Code.NO_SPARE_MACHINE, false, "payments stop if one more authority's machine fails");
    }
  }

  /** Compares with the median, so that a wrong clock on this machine does not blame the others. */
  private void judgeClocks(Map<Service, Page> pages) {
    Map<String, Long> ahead = new LinkedHashMap<>();
    pages.forEach((service, page) -> {
      if (page.secondsAhead() != null) {
        ahead.putIfAbsent(service.machine(), page.secondsAhead());
      }
    });
    List<Long> sorted = ahead.values().stream().sorted().toList();
    ahead.forEach((machine, seconds) -> {
      long error = seconds - sorted.get(sorted.size() / 2);
      if (Math.abs(error) > CLOCK_SECONDS_MAX) {
        String detail =
            "the clock of %s is %d s %s the others; set the clocks under Health in the console, or with \"sudo date -s\""
                .formatted(machine, Math.abs(error), error > 0 ? "ahead of" : "behind");
        problems.add(new SiteProblem(Code.CLOCK_WRONG, false, machine, null, error, detail));
      }
    });
  }

  private void judgeBackup(JsonNode backup) {
    if (backup.has("problem")) {
      add(Code.BACKUP_FAILED, true, "the last backup failed: " + text(backup, "problem"));
    }
    Long minutes = backupAgeMinutes();
    if (minutes == null && !backup.has("problem")) {
      add(
          Code.BACKUP_MISSING,
          false,
          backup.isMissingNode()
              ? "no backups are set up, so a broken disk would lose the ledger"
              : "there is no backup yet; run \"sudo meshpay site backup\" on the gateway's machine");
    } else if (minutes != null
        && minutes / BACKUPS_MISSED_MAX
            >= backup.path("everyMinutes").asLong(BACKUP_MINUTES_DEFAULT)) {
      add(
          Code.BACKUP_OLD,
          false,
          null,
          minutes,
          "the last backup is %d minutes old; run \"sudo meshpay site backup\" on the gateway's machine"
              .formatted(minutes));
    }
  }

  /** Adds a problem of the whole site. */
  private void add(Code code, boolean isError, String detail) {
    add(code, isError, null, null, detail);
  }

  private void add(
      Code code, boolean isError, @Nullable Service service, @Nullable Long figure, String detail) {
    problems.add(
        service == null
            ? new SiteProblem(code, isError, null, null, figure, detail)
            : new SiteProblem(code, isError, service.machine(), service.role(), figure, detail));
  }

  private static String text(JsonNode json, String field) {
    return json.path(field).asString("");
  }

  /** Returns how many of the machines with most power may fail; -1 if there is no quorum. */
  private int spareMachines(Map<String, Long> power) {
    long remaining = power.values().stream().mapToLong(Long::longValue).sum();
    int failed = -1;
    for (long next : power.values().stream().sorted(Comparator.reverseOrder()).toList()) {
      if (remaining < quorum) {
        break;
      }
      failed++;
      remaining -= next;
    }
    return failed;
  }

  public boolean canPay() {
    return spareMachines(votingPowerByMachine) >= 0;
  }

  /** Returns how many more of the authorities' machines may fail, whichever they are. */
  public int failuresTolerated() {
    return Math.max(0, spareMachines(votingPowerByMachine));
  }

  /** Returns whether the complete site tolerates the failure of any one authority's machine. */
  public boolean isFaultTolerant() {
    return spareMachines(powerByMachine) > 0;
  }

  /** Returns the earliest expiry of the web nodes' certificates; null if none serves HTTPS. */
  public @Nullable Instant certificateExpiry() {
    return certificateExpiry;
  }

  /**
   * Returns null if no backup is known. One that is dated ahead of the clock is not recent either.
   */
  public @Nullable Long backupAgeMinutes() {
    long millis = deskReport.path("backup").path("lastSuccessMillis").asLong(0);
    return millis <= 0
        ? null
        : Duration.between(Instant.ofEpochMilli(millis), now).abs().toMinutes();
  }

  /** Returns how many other machines have the whole ledger; null if the site keeps no copies. */
  public @Nullable Long ledgerCopies() {
    JsonNode copies = deskReport.path("gateway").path("ledgerCopies");
    return copies.isMissingNode() ? null : copies.asLong(0);
  }

  public Set<String> machineNames() {
    return machines.keySet();
  }

  /** Returns the problems, errors first. */
  public List<SiteProblem> problems() {
    return List.copyOf(problems);
  }

  /** Returns the response of the console's {@code health}. */
  public ObjectNode toJson() {
    ObjectNode json =
        Output.object()
            .put(
                "status",
                problems.isEmpty() ? "ok" : problems.getFirst().isError() ? "error" : "warning")
            .put("nowMillis", Long.toString(now.toEpochMilli()))
            .put("faultTolerant", isFaultTolerant())
            .put("canPay", canPay())
            .put("failuresTolerated", failuresTolerated());
    ArrayNode list = json.putArray("machines");
    machines.forEach((name, services) -> {
      ArrayNode states =
          list.addObject().put("name", name).put("up", isUp(services)).putArray("services");
      for (Seen each : services) {
        states
            .addObject()
            .put("name", each.name())
            .put("role", each.role().text())
            .put("state", each.state().name().toLowerCase(Locale.ROOT));
      }
    });
    if (certificateExpiry != null) {
      json.put("certificateExpiryMillis", Long.toString(certificateExpiry.toEpochMilli()));
    }
    Long copies = ledgerCopies();
    if (copies != null) {
      json.put("ledgerCopies", copies);
    }
    if (deskReport.has("backup")) {
      json.set("backup", deskReport.path("backup"));
    }
    json.putArray("problems").addAll(problems.stream().map(SiteProblem::toJson).toList());
    return json;
  }
}
