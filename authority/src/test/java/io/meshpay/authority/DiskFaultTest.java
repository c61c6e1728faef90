package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests a real authority process under load on a file system that fills up or becomes read-only.
 * The authority must stop voting, report why and keep serving reads, and afterwards nothing that a
 * client observed may be missing.
 */
@Order(2) // Starts early, because it is long and would otherwise leave a core idle at the end.
@Timeout(180)
@Tag("system")
final class DiskFaultTest {
  private static final int MEBIBYTES = 40;
  private static final int CONNECTIONS = 4;
  private static final int PAYERS_EACH = CrashFixture.PAYERS / CONNECTIONS;
  private static final Pattern FULL = Pattern.compile("voting has stopped: no disk space");
  private static final Pattern ROOM =
      Pattern.compile("disk space is available for the journal again");
  private static final Pattern AS_IT_WAS =
      Pattern.compile("reusing the account map from the last clean stop");
  private static final Pattern FAILED = Pattern.compile("stops voting: its disk has failed");

  private final Random random = Seed.random();
  private final ExecutorService executor = Executors.newCachedThreadPool();

  @TempDir Path temporary;
  private LoopDisk disk;
  private CrashFixture folder;
  private List<CrashPayer> payers;
  private CrashRecoveryChecker check;

  @BeforeEach
  void write() throws Exception {
    disk = LoopDisk.make(temporary, MEBIBYTES);
    folder = new CrashFixture(disk.folder);
    disk.sync();
    payers =
        IntStream.range(0, CrashFixture.PAYERS).mapToObj(i -> new CrashPayer(folder, i)).toList();
    check = new CrashRecoveryChecker(folder, payers, new ReferenceState(folder.genesis), random);
  }

  @AfterEach
  void close() throws Exception {
    executor.shutdownNow();
    if (disk != null) {
      disk.unmount();
    }
  }

  @Test
  void fullDiskPausesVotingWithoutDataLoss() throws Exception {
    try (AuthorityProcess authority = start().awaitServing()) {
      check.check(authority);
      List<Future<Integer>> load = load(authority, true);
      // On a busy machine, the disk could otherwise be full before the first payment.
      Await.until(() -> payers.stream().anyMatch(payer -> payer.executed() > 0));
      disk.fill();
      assertTrue(acknowledged(load) > 0);
      authority.awaitLine(FULL);
      assertNotReady(authority, "DISK_FULL", "No space left on device");
      assertReads(authority);

      disk.empty();
      authority.awaitLine(ROOM);
      check.check(authority);
      killUnderLoad(authority);
    }
    stopGracefully();
  }

  @Test
  void startOnFullDiskServesReadsWithoutDataLoss() throws Exception {
    try (AuthorityProcess authority = start().awaitServing()) {
      killUnderLoad(authority);
    }
    disk.fill();
    try (AuthorityProcess authority = start().awaitServing()) {
      // Files discarded at startup free some space temporarily.
      List<Future<Integer>> load = load(authority, true);
      disk.fill();
      acknowledged(load);
      authority.awaitLine(FULL);
      assertNotReady(authority, "DISK_FULL", "No space left on device");
      assertReads(authority);
      disk.empty();
      authority.awaitLine(ROOM);
      check.check(authority);
      authority.process.toHandle().destroyForcibly();
      authority.awaitExit();
    }
    stopGracefully();
  }

  @Test
  void stopOnFullDiskIsClean() throws Exception {
    try (AuthorityProcess authority = start().awaitServing()) {
      List<Future<Integer>> load = load(authority, true);
      disk.fill();
      acknowledged(load);
      authority.awaitLine(FULL);
      // The failed segment allocation has released its space.
      disk.fill();
      authority.process.toHandle().destroy();
      assertEquals(0, authority.awaitExit(), () -> String.join("\n", authority.log));
      // A snapshot that is due on the full disk fails, and rightly says so.
      String log =
          String.join("\n", authority.log)
              .replaceAll("cannot create a snapshot: No space left.*", "");
      assertFalse(log.contains("payments are not affected"), log);
      assertFalse(log.contains("cannot record"), log);
    }
    assertTrue(Files.exists(folder.data.resolve(DataDirectory.CLEAN_STOP)));
    try (AuthorityProcess authority = start()) {
      authority.awaitLine(AS_IT_WAS);
      authority.awaitServing();
      assertReads(authority);
      authority.process.toHandle().destroy();
      assertEquals(0, authority.awaitExit(), () -> String.join("\n", authority.log));
    }
    disk.empty();
    stopGracefully();
  }

  @Test
  void readOnlyFileSystemStopsVotingWithoutDataLoss() throws Exception {
    try (AuthorityProcess authority = start().awaitServing()) {
      List<Future<Integer>> load = load(authority, true);
      assertFalse(authority.process.waitFor(300, TimeUnit.MILLISECONDS));
      disk.fail();
      acknowledged(load);
      authority.awaitLine(FAILED);
      assertNotReady(authority, "READ_ONLY", "the journal is broken");
      assertReads(authority);
      authority.process.toHandle().destroyForcibly();
      authority.awaitExit();
    }
    try (AuthorityProcess authority = start()) {
      assertFalse(authority.awaitExit() == 0);
      String log = String.join("\n", authority.log);
      assertTrue(log.contains("Read-only file system"), log);
      assertFalse(log.contains("\tat "), log);
    }
    disk.repair();
    stopGracefully();
  }

  private AuthorityProcess start() throws IOException {
    return AuthorityProcess.start(folder.config);
  }

  private List<Future<Integer>> load(AuthorityProcess authority, boolean mayStopVoting)
      throws IOException {
    List<Future<Integer>> load = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      List<CrashPayer> some = payers.subList(i * PAYERS_EACH, (i + 1) * PAYERS_EACH);
      load.add(
          executor.submit(
              new CrashLoad(
                  authority.meshPort,
                  some,
                  folder.committee.epoch(),
                  new Random(random.nextLong()),
                  mayStopVoting)));
    }
    return load;
  }

  private static int acknowledged(List<Future<Integer>> load) throws Exception {
    int acknowledged = 0;
    for (Future<Integer> each : load) {
      acknowledged += each.get(60, TimeUnit.SECONDS);
    }
    return acknowledged;
  }

  private void killUnderLoad(AuthorityProcess authority) throws Exception {
    List<Future<Integer>> load = load(authority, false);
    assertFalse(authority.process.waitFor(300, TimeUnit.MILLISECONDS));
    authority.process.toHandle().destroyForcibly();
    authority.awaitExit();
    acknowledged(load);
  }

  private static void assertNotReady(AuthorityProcess authority, String state, String reason)
      throws Exception {
    try (HttpProbe http = new HttpProbe(authority.httpPort)) {
      HttpResponse<String> ready = http.get("/ready");
      assertEquals(503, ready.statusCode());
      JsonNode body = JsonTrees.parse(ready.body());
      assertEquals(state, body.path("state").asString(), ready.body());
      assertTrue(body.path("reason").asString().contains(reason), ready.body());
      String metric = "meshpay_state{state=\"" + state.toLowerCase(Locale.ROOT) + "\"} 1.0";
      assertTrue(http.get("/metrics").body().contains(metric), metric);
    }
  }

  /**
   * Asserts that reads are served, except for accounts changed by the failed batch, whose
   * durability is unknown.
   */
  private void assertReads(AuthorityProcess authority) throws IOException {
    List<Message.Request> requests = new ArrayList<>();
    for (PublicKey account : folder.accounts) {
      requests.add(new AccountInfoRequest(requests.size(), account));
    }
    int served = 0;
    try (CrashConnection connection = new CrashConnection(authority.meshPort)) {
      for (Message.Response answer : connection.ask(requests)) {
        if (answer instanceof ErrorMessage error) {
          assertEquals(ErrorCode.NOT_VOTING, error.code());
        } else {
          assertInstanceOf(AccountInfoResponse.class, answer);
          served++;
        }
      }
    }
    assertTrue(served > 0);
  }

  private void stopGracefully() throws Exception {
    try (AuthorityProcess authority = start().awaitServing()) {
      check.check(authority);
      authority.process.toHandle().destroy();
      assertEquals(0, authority.awaitExit(), () -> String.join("\n", authority.log));
    }
  }
}
