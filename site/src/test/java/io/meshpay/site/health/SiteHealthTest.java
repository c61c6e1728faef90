package io.meshpay.site.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.Output;
import io.meshpay.command.client.AuthorityHealthReport;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.health.SiteServices.Role;
import io.meshpay.site.health.SiteServices.Service;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

final class SiteHealthTest {
  private static final Instant NOW = Instant.parse("2026-08-14T12:00:00Z");
  private static final URI STATUS = URI.create("http://127.0.0.1:1");

  private final Map<Service, Page> pages = new LinkedHashMap<>();
  private final Map<String, Readiness> answers = new HashMap<>();
  private final ObjectNode desk = Output.object().put("state", "SERVING");
  private final ObjectNode report = desk.putObject("site");
  private final ObjectNode gateway = report.putObject("gateway").put("state", "SERVING");
  private final ObjectNode backup =
      report.putObject("backup").put("lastSuccessMillis", NOW.toEpochMilli());
  private Committee committee = TestCommittee.of(1).committee();

  @Test
  void eachFailedMachineIsNamedAndUsesUpTheTolerance() {
    site("a", "b", "c", "d", "e", "f", "g");
    assertProblems();
    assertEquals(2, health().failuresTolerated());
    replace("g", new Page(Output.object().put("state", "VOTING").put("contact", "DEGRADED"), 0L));
    assertProblems("SERVICE_IMPAIRED g");
    stop("a");
    assertProblems("MACHINE_DOWN a");
    assertEquals(1, health().failuresTolerated());
    stop("b");
    assertProblems("MACHINE_DOWN a", "MACHINE_DOWN b", "NO_SPARE_MACHINE");
    stop("c");
    gateway.put("state", "NO_QUORUM");
    desk.put("state", "NO_QUORUM").put("reason", "too few");
    assertProblems("MACHINE_DOWN a", "MACHINE_DOWN b", "MACHINE_DOWN c", "NO_QUORUM");
    assertFalse(health().canPay());
    assertTrue(health().isFaultTolerant());
  }

  @Test
  void anAuthorityThatRunsWithoutVotingIsTheOnlyOneNamed() {
    site("a", "b", "c", "d");
    replace("a", new Page(Output.object().put("state", "VOTING").put("contact", "DEGRADED"), 0L));
    replace("d", new Page(Output.object().put("state", "STANDBY"), 0L));
    assertEquals(
        List.of("d"),
        health().problems().stream().map(SiteProblem::machine).filter(Objects::nonNull).toList());
  }

  @Test
  void withoutItsPageAnAuthorityCountsOnlyIfItSaysThatItWouldVote() {
    site("a", "b", "c", "d");
    replace("a", Page.NONE);
    replace("b", Page.NONE);
    assertProblems();

    answers.put(committee.members().get(0).name(), new Readiness("STALLED"));
    answers.remove(committee.members().get(1).name());

    assertProblems("SERVICE_IMPAIRED a", "MACHINE_DOWN b", "NO_QUORUM");
  }

  @Test
  void authoritiesThatShareAMachineFailTogether() {
    site("a", "a", "b", "c");
    assertFalse(health().isFaultTolerant());
    assertEquals(0, health().failuresTolerated());
  }

  @Test
  void oneMachineIsNotFaultTolerantButHealthy() {
    site("desk");
    assertProblems();
    assertTrue(health().canPay());
    assertFalse(health().isFaultTolerant());
  }

  @Test
  void anAuthorityThatAnswersButDoesNotVoteIsNoSpare() {
    site("a", "b", "c", "d");
    replace(
        "a", new Page(Output.object().put("state", "READ_ONLY").put("reason", "disk full"), 0L));
    assertProblems("SERVICE_IMPAIRED a", "NO_SPARE_MACHINE");
  }

  @Test
  void bundlesThatDisagreeWithTheCommitteeAreNamed() {
    site("a", "b", "c", "d");
    pages.keySet().removeIf(each -> each.machine().equals("d"));
    pages.put(new Service("e", Role.AUTHORITY, "authority-5", STATUS), Page.NONE);
    assertProblems(
        "SERVICE_IMPAIRED e", "SERVICE_IMPAIRED " + committee.members().getLast().name());
    assertEquals(1, health().failuresTolerated());
  }

  @Test
  void aWrongClockIsBlamedOnItsMachineEvenIfThatOneChecks() {
    site("a", "b", "c", "d");
    pages.replaceAll(
        (service, page) -> new Page(page.json(), service.machine().equals("desk") ? 0L : 3_600L));
    assertProblems("CLOCK_WRONG desk -3600");
  }

  @Test
  void theDesksMachineReportsTheLedgerTheCertificateAndTheBackups() {
    site("a");
    desk.put("certificateExpiry", NOW.plus(Duration.ofDays(3)).toString())
        .put("gatewayProblem", "no response");
    report.put("topUpsMissing", 2);
    gateway.put("creditsOwed", "4").put("status", "waiting").put("withdrawalsHeld", "5");
    backup
        .put("lastSuccessMillis", NOW.minus(Duration.ofMinutes(45)).toEpochMilli())
        .put("everyMinutes", "15")
        .put("problem", "no disk");
    assertProblems(
        "GATEWAY_LINK_DOWN desk",
        "CREDITS_WAITING desk 4",
        "DESK_NOT_IN_LEDGER desk 2",
        "BACKUP_FAILED",
        "CERTIFICATE_EXPIRING desk 3",
        "WITHDRAWALS_HELD desk 5",
        "BACKUP_OLD 45");

    report.removeAll();
    desk.put("certificateExpiry", NOW.minusSeconds(1).toString());
    assertProblems("CERTIFICATE_EXPIRED desk", "SERVICE_DOWN desk", "BACKUP_MISSING");
    stop("desk");
    assertProblems("MACHINE_DOWN desk");
  }

  @Test
  void aDamagedOrNewerServicesFileIsRefused(@TempDir Path directory) throws IOException {
    site("a", "b");
    SiteServices services = new SiteServices(List.copyOf(pages.keySet()), "07".repeat(32));
    Path file = Files.writeString(directory.resolve(SiteServices.FILE), services.toJson());
    assertEquals(services, SiteServices.read(file));
    Files.writeString(file, services.toJson().replace("\"version\" : 1", "\"version\" : 2"));
    assertThrows(IOException.class, () -> SiteServices.read(file));
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 300; round++) {
      StringBuilder text = new StringBuilder(services.toJson().strip());
      text.setCharAt(random.nextInt(text.length() - 1), (char) random.nextInt(256));
      text.setLength(random.nextInt(text.length() / 2, text.length() + 1));
      Files.writeString(file, text);
      try {
        assertTrue(SiteServices.read(file).services().size() <= pages.size());
      } catch (IOException e) {
        assertTrue(String.valueOf(e.getMessage()).contains("bundle again"), e::getMessage);
      }
    }
  }

  /** Puts one authority on each named machine, and the gateway and the desk on {@code desk}. */
  private void site(String... machines) {
    committee =
        TestCommittee.of(LongStream.generate(() -> 1).limit(machines.length).toArray()).committee();
    for (int i = 0; i < machines.length; i++) {
      String name = committee.members().get(i).name();
      answers.put(name, Readiness.VOTING);
      pages.put(
          new Service(machines[i], Role.AUTHORITY, name, STATUS),
          new Page(Output.object().put("state", "VOTING"), 0L));
    }
    pages.put(new Service("desk", Role.DESK, "web-1", STATUS), new Page(desk, 0L));
    pages.put(new Service("desk", Role.GATEWAY, "gateway-1", STATUS), Page.NONE);
  }

  private void stop(String machine) {
    replace(machine, Page.NONE);
    pages.keySet().stream()
        .filter(each -> each.machine().equals(machine))
        .forEach(each -> answers.remove(each.name()));
  }

  private void replace(String machine, Page page) {
    pages.replaceAll((service, old) -> service.machine().equals(machine) ? page : old);
  }

  private SiteHealth health() {
    List<AuthorityHealthReport> authorities = new ArrayList<>();
    for (AuthorityMember member : committee.members()) {
      Readiness answer = answers.getOrDefault(member.name(), Readiness.UNKNOWN);
      authorities.add(
          new AuthorityHealthReport(member, answer.isKnown(), answer, Page.NONE.json()));
    }
    return new SiteHealth(pages, committee, authorities, NOW);
  }

  private void assertProblems(String... expected) {
    assertEquals(
        List.of(expected),
        health().problems().stream()
            .map(each ->
                (each.code() + " " + each.machine() + " " + each.figure()).replace(" null", ""))
            .toList());
  }

  @Test
  void aClockThatIsSetBackDoesNotMakeTheLastBackupRecent() {
    site("a");
    backup.put("lastSuccessMillis", NOW.plusSeconds(600 * 60).toEpochMilli());

    assertProblems("BACKUP_OLD 600");
  }
}
