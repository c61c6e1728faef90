package io.meshpay.cli.bench;

import io.meshpay.authority.change.InvalidChangeException;
import io.meshpay.authority.change.plan.ChangePlan;
import io.meshpay.authority.change.plan.ChangePlanJson;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.ArrayNode;
import io.meshpay.cli.CommandRun;
import io.meshpay.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.CommitteeReader;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import io.meshpay.cli.cluster.LauncherEnvironment;
import io.meshpay.cli.cluster.LocalCommittee;
import io.meshpay.cli.cluster.LocalChange;
import io.meshpay.cli.cluster.ClusterAudit;
import io.meshpay.cli.committee.CommitteeLayout;
import io.meshpay.load.flow.PaymentFlowLoad;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.concurrent.FutureTask;

/** Replaces a destroyed authority of a committee of real processes, under load. */
final class CommitteeChangeIT {
  private static final int PAYERS = 20;
  private static final int RATE = 100;
  private static final long BALANCE = 100_000;

  @TempDir private Path folder;

  @Test
  void paymentsContinueAfterAReplacementAndASecondFailure() throws Exception {
    LauncherEnvironment.emulate();
    Progress quiet = new Progress(new PrintWriter(Writer.nullWriter()), false, System::nanoTime);
    try (LocalCommittee first = LocalCommittee.start(folder.resolve("c"), new LocalCommittee.Size(4, PAYERS, BALANCE), quiet);
        PaymentFlowLoad payers = RecoveryBenchCommand.payers(first, quiet)) {
      Path oldFile = Files.copy(first.files().committee(), folder.resolve("old-committee.json"));
      payers.setPaymentTimeout(Duration.ofMinutes(2));
      FutureTask<LocalCommittee> change =
          new FutureTask<>(() -> LocalChange.prepareReplacement(first, "authority-4").apply(System.out::println));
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

      ClusterAudit audit = second.audit(quiet);
      assertEquals(List.of("authority-1 ended with exit code 137"), audit.differences());
      assertEveryPaymentCountsOnce(first.files(), oldFile, payers.confirmed());
    }
  }

  private static void payFor(PaymentFlowLoad payers, int seconds) throws Exception {
    payers.prepare(2L * RATE * seconds);
    var _ = payers.run(LoadSpec.Rate.ofRamp(RATE).model(), TimeUnit.SECONDS.toNanos(seconds), (_, _) -> {});
  }

  /** Each wallet pays one cent to the next, so the sequence numbers determine all balances. */
  private static void assertEveryPaymentCountsOnce(CommitteeLayout files, Path committee, long confirmed) {
    List<JsonNode> accounts = new ArrayList<>();
    for (int number = 1; number <= PAYERS; number++) {
      CommandRun run = CommandRun.of("wallet", "balance", "--json", "--wallet", files.wallet(number, PAYERS).toString(), "--committee", committee.toString());
      assertEquals(0, run.exitCode(), run.err());
      accounts.add(JsonMapper.shared().readTree(run.out()));
    }
    long payments = 0;
    for (int index = 0; index < PAYERS; index++) {
      long sent = accounts.get(index).path("nextSequenceNumber").asLong();
      long received = accounts.get(Math.floorMod(index - 1, PAYERS)).path("nextSequenceNumber").asLong();
      assertEquals(LocalCommittee.TOKEN.format(BALANCE - sent + received), accounts.get(index).path("balances").path(0).path("amount").asString());
      payments += sent;
    }
    assertEquals(confirmed, payments);
  }
}
