package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.cli.MeshPayCommand;
import io.meshpay.committee.local.ClusterAudit;
import io.meshpay.committee.local.LocalChange;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Launcher;
import io.meshpay.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Replaces a destroyed authority of a committee of real processes, under load. */
final class CommitteeChangeIT {
  private static final int PAYERS = 20;
  private static final int RATE = 100;
  private static final long BALANCE = 100_000;

  @TempDir private Path folder;

  @Test
  void paymentsContinueAfterAReplacementAndASecondFailure() throws Exception {
    Launcher.emulate();
    try (LocalCommittee first =
            LocalCommittee.start(
                folder.resolve("c"),
                new LocalCommittee.Size(4, PAYERS, BALANCE, AuthorityTuning.FOR_LOAD, List.of()),
                Commands.SILENT);
        PaymentFlowLoad payers = RecoveryBenchCommand.payers(first, Commands.SILENT)) {
      Path oldFile = Files.copy(first.files().committee(), folder.resolve("c/old-committee.json"));
      payers.setPaymentTimeout(Duration.ofMinutes(2));
      FutureTask<LocalCommittee> change =
          new FutureTask<>(() ->
              LocalChange.prepareReplacement(MeshPayCommand::commandLine, first, "authority-4")
                  .apply(System.out::println));
      Thread.ofPlatform().start(change);
      while (!change.isDone()) {
        payFor(payers, 1);
      }
      LocalCommittee second = change.get();
      assertEquals(2, second.committee().epoch());

      Await.until(second.cluster().authority("authority-4").http()::isReady);
      second.cluster().authority("authority-1").kill();
      long before = payers.confirmed();
      payFor(payers, 2);
      assertTrue(payers.confirmed() > before);
      assertEquals(0, payers.failed());

      ClusterAudit audit = second.audit(Commands.SILENT);
      assertEquals(List.of("authority-1 ended with exit code 137"), audit.differences());
      assertEveryPaymentCountsOnce(first.files(), oldFile, payers.confirmed());
    }
  }

  private static void payFor(PaymentFlowLoad payers, int seconds) throws Exception {
    payers.prepare(2L * RATE * seconds);
    var _ =
        payers.run(
            LoadSpec.Rate.ofRamp(RATE).model(), TimeUnit.SECONDS.toNanos(seconds), (_, _) -> {});
  }

  /** Each wallet pays one cent to the next, so the sequence numbers determine all balances. */
  private static void assertEveryPaymentCountsOnce(
      CommitteeLayout files, Path committee, long confirmed) {
    List<JsonNode> accounts = new ArrayList<>();
    for (int number = 1; number <= PAYERS; number++) {
      CommandRun run =
          CommandRun.of(
              "wallet",
              "balance",
              "--json",
              "--wallet",
              files.wallet(number, PAYERS).toString(),
              "--committee",
              committee.toString());
      assertEquals(0, run.exitCode(), run.err());
      accounts.add(JsonMapper.shared().readTree(run.out()));
    }
    long payments = 0;
    for (int index = 0; index < PAYERS; index++) {
      long sent = accounts.get(index).path("nextSequenceNumber").asLong();
      long received =
          accounts.get(Math.floorMod(index - 1, PAYERS)).path("nextSequenceNumber").asLong();
      assertEquals(
          LocalCommittee.TOKEN.format(BALANCE - sent + received),
          accounts.get(index).path("balances").path(0).path("amount").asString());
      payments += sent;
    }
    assertEquals(confirmed, payments);
  }
}
