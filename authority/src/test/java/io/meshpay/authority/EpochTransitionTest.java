package io.meshpay.authority;

import static io.meshpay.authority.ChangingCommittee.PAYEE;
import static io.meshpay.authority.state.AuthorityState.CHANGING;
import static io.meshpay.authority.state.AuthorityState.RECOVERING;
import static io.meshpay.authority.state.AuthorityState.VOTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import io.meshpay.authority.ChangingCommittee.Machine;
import io.meshpay.authority.change.coordinator.ChangeFailedException;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.check.Findings;
import io.meshpay.authority.command.ChangeApproval;
import io.meshpay.authority.config.KeyFile;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a committee of one to later epochs, and checks its keys and files on the way. */
@Tag("system")
final class EpochTransitionTest {
  @TempDir Path temporary;
  private ChangingCommittee committee;
  private Machine member;
  private EpochDirectories directories;
  private long first;

  @BeforeEach
  void create() throws Exception {
    committee = new ChangingCommittee(temporary, 1);
    member = committee.machine(0);
    first = committee.genesis.epoch();
    directories = new EpochDirectories(DataDirectory.DISK, member.config.data(), first);
  }

  @AfterEach
  void close() {
    committee.close();
  }

  /** Runs the coordinator until it reaches a step. */
  private void applyUntil(ChangePlan plan, ChangeStep last) {
    assertThrows(
        CancellationException.class,
        () ->
            committee.apply(
                plan,
                (step, _) -> {
                  if (step == last) {
                    throw new CancellationException();
                  }
                }));
  }

  private void assertRefusal(String part) {
    String message = assertThrows(OperatorException.class, member::start).getMessage();
    assertTrue(String.valueOf(message).contains(part), message);
  }

  @Test
  void staysStoppedAcrossRestartsAndRefusesACopyFromBeforeTheStop() throws Exception {
    member.start();
    committee.pay(10, member);
    ChangePlan plan = committee.rotation();
    var _ = member.approve(plan);
    Path before = temporary.resolve("before");
    ChangingCommittee.copy(member.config.data(), before);
    applyUntil(plan, ChangeStep.SEALING);
    // The marker as a crash would leave it, without the renewal that a clean stop adds.
    Path marker = member.folder.resolve("authority.key.used");
    String markerAtCrash = Files.readString(marker);
    Path crashed = temporary.resolve("crashed");
    ChangingCommittee.copy(member.config.data(), crashed);
    member.stop();
    Files.writeString(marker, markerAtCrash);

    ChangingCommittee.restore(before, member.config.data());
    assertRefusal("is an older copy");

    ChangingCommittee.restore(crashed, member.config.data());
    DirectoryContents.delete(directories.change());
    assertRefusal("could seal two successors");
    assertFalse(member.check().isStartPossible());

    ChangingCommittee.restore(crashed, member.config.data());
    assertEquals(CHANGING, member.start().state());
    Message answer = member.ask(committee.nextOrder(1));
    assertEquals(ErrorCode.NOT_VOTING, assertInstanceOf(ErrorMessage.class, answer).code());
    try (HttpProbe http = new HttpProbe(member.authority().httpPort())) {
      assertEquals("STOPPED", http.json("/status").path("changePhase").asString());
      assertTrue(http.get("/metrics").body().contains("change_phase{phase=\"stopped\"} 1.0"));
    }
    member.await(VOTING, committee.apply(plan).epoch());
    assertEquals(10, member.balance(PAYEE));

    member.stop();
    ChangingCommittee.restore(before, member.config.data());
    assertRefusal("this key has voted");
  }

  @Test
  void completesTheMoveAfterACrashAtEachStep() throws Exception {
    member.start();
    committee.pay(10, member);
    ChangePlan plan = committee.rotation();
    var _ = member.approve(plan);
    Path nextKey = member.folder.resolve(member.keyFiles().getLast());
    // A directory in place of the draft makes the commit point fail, and nothing else.
    Path obstacle = DurableFiles.draftOf(directories.committee(first + 1));
    Files.createDirectories(obstacle);
    Thread coordinator =
        Thread.ofPlatform()
            .start(() -> assertThrows(InterruptedException.class, () -> committee.apply(plan)));
    Await.until(() -> Files.exists(directories.opening(first + 1)));
    coordinator.interrupt();
    coordinator.join();
    member.stop();
    Files.delete(obstacle);
    Path uncommitted = temporary.resolve("uncommitted");
    ChangingCommittee.copy(member.folder, uncommitted);

    member.start();
    member.await(VOTING, first + 1);
    member.stop();
    Committee next = member.readCommittee();

    interface Step {
      void run() throws Exception;
    }
    List<Step> steps =
        List.of(
            () -> Files.writeString(directories.committee(first + 1), CommitteeJson.write(next)),
            () -> member.writeCommittee(next),
            () -> Files.write(member.config.key(), new byte[300]),
            () -> Files.move(nextKey, member.config.key(), StandardCopyOption.REPLACE_EXISTING),
            () ->
                DataDirectory.open(
                        directories.folder(first + 1),
                        new DataIdentity(next.id(), member.config.name(), member.readKey()))
                    .close());
    for (int done = 0; done <= steps.size(); done++) {
      ChangingCommittee.restore(uncommitted, member.folder);
      if (done == 0) {
        Files.delete(directories.opening(first + 1));
        Files.write(directories.state(first + 1), new byte[3]);
      }
      for (Step step : steps.subList(0, done)) {
        step.run();
      }
      member.start();
      member.await(VOTING, first + 1);
      assertEquals(10, member.balance(PAYEE), "after step " + done);
      assertEquals(next.id(), member.readCommittee().id());
      assertEquals(0, next.indexOf(member.readKey()));
      assertEquals(List.of("authority.key"), member.keyFiles());
      assertTrue(directories.isComplete(first));
      member.stop();
    }
  }

  @Test
  void refusesAnOutdatedKeyFileAndChangesNothing() throws Exception {
    member.start();
    String outdated = Files.readString(member.config.key());
    Committee next = committee.rotate(member);
    member.stop();
    String current = Files.readString(member.config.key());
    member.writeKey(outdated);
    Map<String, ByteBuffer> untouched = DirectoryContents.of(member.folder);

    assertRefusal("is outdated");
    assertFalse(member.check().isStartPossible());
    assertEquals(untouched, DirectoryContents.of(member.folder));

    Path unmounted = Files.move(member.config.data(), temporary.resolve("unmounted"));
    assertRefusal("mount its disk");
    assertEquals(outdated, Files.readString(member.config.key()));
    Files.move(unmounted, member.config.data());

    member.writeKey(current);
    member.start();
    member.await(VOTING, next.epoch());
    committee.pay(10, member);
  }

  @Test
  void servesAnApprovalAsSoonAsItIsGiven() throws Exception {
    member.start();
    for (int round = 0; round < 3; round++) {
      ChangePlan plan = committee.rotation();
      assertFalse(committee.servesApproval(plan));
      var _ = member.approve(plan);
      assertTrue(committee.servesApproval(plan));
    }
  }

  @Test
  void encryptsTheNextKeyAndErasesTheOthers() throws Exception {
    char[] passphrase = "correct horse".toCharArray();
    SigningKey key = KeyDocument.read(Files.readString(member.config.key()), null);
    member.writeKey(KeyDocument.write(key, passphrase));
    member.passphrase = passphrase;
    member.start();
    ChangePlan abandoned = committee.rotation();
    ChangePlan plan = committee.rotation();

    Map<String, ByteBuffer> untouched = DirectoryContents.of(directories.change());
    assertThrows(OperatorException.class, () -> ChangeApproval.approve(member.config, plan, null));
    assertEquals(untouched, DirectoryContents.of(directories.change()));
    assertEquals(List.of("authority.key"), member.keyFiles());

    PublicKey unused = member.approve(abandoned).nextKey();
    Approval approval = member.approve(plan);
    assertEquals(approval, member.approve(plan));
    assertNotEquals(unused, approval.nextKey());
    assertEquals(3, member.keyFiles().size());
    Path hardLink = Files.createLink(temporary.resolve("old.key"), member.config.key());

    member.await(VOTING, committee.apply(plan).epoch());
    assertEquals(List.of("authority.key"), member.keyFiles());
    assertEquals(approval.nextKey(), member.readKey());
    assertTrue(KeyFile.isEncrypted(member.config.key()));
    assertFalse(FilePermissions.isOpenToOthers(member.config.key()));
    assertEquals("", Files.readString(hardLink).replace("\0", ""));
    assertThrows(OperatorException.class, () -> member.approve(plan));
  }

  @Test
  void givesWhatRootApprovesToTheOwnerOfTheData() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can change ownership");
    member.start();
    member.stop();
    int service = 4242;
    Files.setAttribute(member.config.key(), "unix:uid", service);
    Files.setAttribute(member.config.data(), "unix:uid", service);
    Files.delete(directories.change());

    var _ = member.approve(committee.rotation());

    Path nextKey = member.folder.resolve(member.keyFiles().getLast());
    try (Stream<Path> approvals = Files.walk(directories.change())) {
      List<Path> written = Stream.concat(Stream.of(nextKey), approvals).toList();
      assertTrue(written.size() >= 3, written.toString());
      for (Path file : written) {
        assertEquals(service, Files.getAttribute(file, "unix:uid"), file.toString());
      }
    }
  }

  @Test
  void refusesAStateThatTheMapCannotHoldBeforeTheStop() throws Exception {
    member.configure(AuthorityFixture.JOURNAL, 4);
    member.start();
    committee.pay(10, member);
    ChangePlan same = committee.rotation();
    List<GatewayMember> gateways = new ArrayList<>(same.gateways());
    for (int i = 0; i < 3; i++) {
      gateways.add(
          new GatewayMember(
              "added-" + i,
              TestCommittee.key(50 + i).publicKey(),
              new Endpoint("127.0.0.1", i + 1)));
    }
    ChangePlan plan =
        new ChangePlan(
            same.committeeId(),
            same.epoch(),
            same.serial(),
            same.coordinator(),
            same.members(),
            gateways,
            same.retired(),
            same.tokens());
    var _ = member.approve(plan);

    String message =
        assertThrows(ChangeFailedException.class, () -> committee.apply(plan)).getMessage();
    assertTrue(String.valueOf(message).contains("raise limits.accountsMax"), message);
    assertEquals(VOTING, member.authority().state());
    committee.pay(1, member);
  }

  @Test
  void backsUpChecksAndArchivesAcrossEpochs() throws Exception {
    Path archive = Files.createDirectory(temporary.resolve("archive"));
    member.configure(AuthorityFixture.JOURNAL.with(new SegmentPolicy("archive", archive, 0)), 1000);
    Path backup = temporary.resolve("backup");
    member.start();
    committee.pay(10, member);
    var _ = DataBackup.update(member.config.data(), backup, committee.current());
    Path outdated = temporary.resolve("outdated");
    ChangingCommittee.copy(backup, outdated);
    committee.pay(10, member);
    var _ = committee.rotate(member);
    assertTrue(Files.exists(directories.archive(archive, first + 1).resolve("archive.toml")));
    committee.pay(10, member);

    // An empty mount point neither stops the next epoch nor receives its segments.
    Files.move(archive, temporary.resolve("unmounted"));
    Files.createDirectory(archive);
    Committee last = committee.rotate(member);
    assertFalse(Files.exists(archive.resolve(EpochDirectories.EPOCHS)));
    committee.pay(10, member);
    assertTrue(member.check().isRunning());
    DataBackup made = DataBackup.update(member.config.data(), backup, last);
    assertEquals(List.of(last.epoch(), 2L), List.of(made.epoch(), made.journalPosition()));
    member.stop();

    member.writeCommittee(committee.genesis);
    Findings findings = member.check();
    assertTrue(findings.isStartPossible(), findings.all().toString());
    assertEquals(RECOVERING, member.start(true).state());
    assertEquals(40, member.balance(PAYEE));
    member.stop();
    assertEquals(first, member.readCommittee().epoch());
    assertEquals(VOTING, member.start().state());
    assertEquals(last.id(), member.readCommittee().id());
    member.stop();

    ChangingCommittee.restore(backup, member.config.data());
    assertEquals(RECOVERING, member.start().state());
    assertEquals(40, member.balance(PAYEE));
    assertTrue(directories.isComplete(first) && directories.isComplete(first + 1));
    member.stop();
    assertThrows(OperatorException.class, () -> member.approve(committee.rotation()));

    ChangingCommittee.restore(outdated, member.config.data());
    assertRefusal("is a backup from an earlier epoch");
    Files.delete(member.folder.resolve("authority.key.used"));
    assertRefusal("is a backup from an earlier epoch");
  }

  @Test
  void refusesACorruptStateAndAForeignCommitteeFile() throws Exception {
    member.start();
    Committee next = committee.rotate(member);
    member.stop();

    member.writeCommittee(TestCommittee.of(1, 1).committee());
    assertRefusal("contradicts");
    member.writeCommittee(next);

    Path state = directories.state(next.epoch());
    byte[] bytes = Files.readAllBytes(state);
    bytes[bytes.length / 2] ^= 1;
    Files.write(state, bytes);
    Files.delete(directories.folder(next.epoch()).resolve(DataDirectory.CLEAN_STOP));
    assertRefusal("state is corrupt");
  }

  @Test
  void leaksNoThreadsOrFilesOverManyEpochs() throws Exception {
    member.start();
    var _ = committee.rotate(member);
    int threads = threads().size();
    long files = openFiles();
    int epochs = 6;
    for (int i = 0; i < epochs; i++) {
      committee.pay(1, member);
      var _ = committee.rotate(member);
    }
    assertEquals(epochs, member.balance(PAYEE));
    Await.until(
        () -> threads().size() < threads + epochs && openFiles() < files + epochs,
        () ->
            "open files rose from %d to %d; threads from %d to %s"
                .formatted(files, openFiles(), threads, threads()));
  }

  /** Omits Vert.x's bounded worker pools, which grow with use. A leaked Vert.x has event loops. */
  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> !name.matches("vert.x-(worker|internal-blocking)-.*"))
        .toList();
  }

  private static long openFiles() {
    return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getOpenFileDescriptorCount();
  }
}
