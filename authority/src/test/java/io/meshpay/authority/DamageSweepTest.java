package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.ChangingCommittee.Machine;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.testing.Await;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages the files of a single authority one at a time. Each start must end in a repair or in a
 * refusal that says where the damage is, and never in a second vote or an erased key. The default
 * run takes a sample; {@code -Dmeshpay.long=true} applies every kind of damage to every file.
 */
@Tag("system")
final class DamageSweepTest {
  private static final int SAMPLE = LongRun.pick(4, Integer.MAX_VALUE);
  private static final int MAP_ENTRIES = 100;

  private enum Damage {
    FLIP,
    TRUNCATE,
    DELETE
  }

  private record Trial(Path file, Damage damage) {}

  @TempDir Path temporary;
  private final Random random = Seed.random();
  private ChangingCommittee committee;
  private Machine member;
  private Path image;

  /** Orders whose sequence numbers have another vote. */
  private final List<TransferRequest> rivals = new ArrayList<>();

  private @Nullable TransferRequest pending;

  @BeforeEach
  void payOnce() throws Exception {
    committee = new ChangingCommittee(temporary.resolve("committee"), 1);
    member = committee.machine(0);
    image = temporary.resolve("image");
    member.configure(AuthorityFixture.JOURNAL, MAP_ENTRIES);
    member.start();
    committee.pay(10, member);
  }

  @AfterEach
  void stop() {
    committee.close();
  }

  /** Pays again, takes a snapshot, and leaves a vote as the journal's last record. */
  private void voteAfterASnapshot() throws Exception {
    rivals.add(committee.nextOrder(6));
    committee.pay(5, member);
    member.stop();
    member.configure(new JournalConfig("commit", false, 1 << 20, 1, 1 << 22), MAP_ENTRIES);
    member.start();
    Await.until(() -> JournalFiles.segments(currentEpoch()).size() > 1 && hasNewSnapshot());
    member.stop();
    member.configure(AuthorityFixture.JOURNAL, MAP_ENTRIES);
    member.start();
    pending = committee.nextOrder(1);
    rivals.add(committee.nextOrder(2));
    assertInstanceOf(TransferResponse.class, member.ask(pending));
    Await.until(() -> Files.exists(currentEpoch().resolve("journal/spare")));
  }

  private Path currentEpoch() {
    long epoch = committee.current().epoch();
    return member.config.data().resolve(epoch == 1 ? "" : "epochs/" + epoch);
  }

  private boolean hasNewSnapshot() {
    long position = committee.current().epoch() == 1 ? 4 : 2;
    return Files.exists(currentEpoch().resolve("snapshots/%020d.snapshot".formatted(position)));
  }

  /** Saves the files as a crash of the idle process would leave them. */
  private void crash() throws IOException {
    ChangingCommittee.copy(member.folder, image);
    member.stop();
  }

  @Test
  void refusesACorruptLastVoteAfterACrash() throws Exception {
    voteAfterASnapshot();
    crash();
    ChangingCommittee.restore(image, member.folder);
    Path segment = JournalFiles.segments(currentEpoch()).getLast();
    byte[] intact = Files.readAllBytes(segment);
    byte[] corrupt = intact.clone();
    corrupt[usedBytes(corrupt) - 1] ^= 1;
    Files.write(segment, corrupt);

    String refusal =
        String.valueOf(assertThrows(OperatorException.class, member::start).getMessage());
    assertTrue(refusal.contains("no valid record 5, but 5 records were durable"), refusal);

    Files.write(segment, intact);
    member.start();
    assertKeepsItsVotes(true);
  }

  @Test
  void theAdviceForDamagedMarkerFilesWorks() throws Exception {
    committee.rotate(member);
    voteAfterASnapshot();
    member.stop();
    Path epoch = currentEpoch();
    Files.delete(epoch.resolve("committee.json"));
    for (String name : List.of("identity.toml", "ids", "clean-stop.toml")) {
      Files.writeString(epoch.resolve(name), "damaged");
    }

    var _ = advice("(copy \\S+committee.json there)");
    Files.copy(member.config.committee(), epoch.resolve("committee.json"));
    String lines = advice("three lines to its identity.toml: (.*)");
    Files.writeString(epoch.resolve("identity.toml"), lines.replace(", ", "\n"));
    Files.writeString(epoch.resolve("ids"), advice("write the line \"(.*)\" to \\S+ids"));
    Files.delete(Path.of(advice("(\\S+clean-stop.toml).*Delete the file")));

    member.start();
    assertKeepsItsVotes(true);
  }

  @Test
  void scrubberReportsDecayInTheFilesOfEarlierEpochs() throws Exception {
    committee.rotate(member);
    committee.rotate(member);
    Path data = member.config.data();
    for (Path file :
        List.of(JournalFiles.segments(data).getFirst(), data.resolve("epochs/2/state"))) {
      member.stop();
      byte[] intact = Files.readAllBytes(file);
      byte[] corrupt = intact.clone();
      corrupt[usedBytes(corrupt) - 1] ^= 1;
      Files.write(file, corrupt);
      try (HttpProbe http = new HttpProbe(member.start().httpPort())) {
        Await.until(() -> http.get("/metrics").body().contains("meshpay_journal_checks_total 1.0"));
        String damage = http.json("/status").path("journalDamage").asString();
        assertTrue(damage.contains(String.valueOf(file.getFileName())), damage);
      }
      Files.write(file, intact);
    }
  }

  /** Returns a part of the refusal to start. */
  private String advice(String pattern) {
    String refusal =
        String.valueOf(assertThrows(OperatorException.class, member::start).getMessage());
    Matcher found = Pattern.compile(pattern).matcher(refusal);
    assertTrue(found.find(), refusal);
    return found.group(1);
  }

  @Test
  void afterACrashInTheGenesisEpoch() throws Exception {
    voteAfterASnapshot();
    crash();
    sweep(true);
  }

  @Test
  void afterACleanStopInALaterEpoch() throws Exception {
    committee.rotate(member);
    voteAfterASnapshot();
    member.stop();
    ChangingCommittee.copy(member.folder, image);
    sweep(true);
  }

  @Test
  void afterACrashDuringACommitteeChange() throws Exception {
    voteAfterASnapshot();
    ChangePlan plan = committee.rotation();
    var _ = member.approve(plan);
    assertThrows(
        CancellationException.class,
        () ->
            committee.apply(
                plan,
                (step, _) -> {
                  if (step == ChangeStep.SEALING) {
                    throw new CancellationException();
                  }
                }));
    member.await(AuthorityState.CHANGING, 1);
    Await.until(() -> Files.exists(member.config.data().resolve("stopped")));
    member.stop();
    ChangingCommittee.copy(member.folder, image);
    Files.delete(image.resolve("data/clean-stop.toml"));
    sweep(false);
  }

  private void sweep(boolean mayVote) throws IOException {
    List<Trial> trials = new ArrayList<>();
    try (Stream<Path> files = Files.walk(image)) {
      for (Path file : files.sorted().map(image::relativize).toList()) {
        if (file.startsWith("data") || file.endsWith("authority.key.used")) {
          boolean hasBytes =
              Files.isRegularFile(image.resolve(file)) && Files.size(image.resolve(file)) > 0;
          Stream.of(Damage.values())
              .filter(damage -> hasBytes || damage == Damage.DELETE)
              .forEach(damage -> trials.add(new Trial(file, damage)));
        }
      }
    }
    Collections.shuffle(trials, random);
    assertAll(trials.stream().limit(SAMPLE).<Executable>map(trial -> () -> run(trial, mayVote)));
  }

  private void run(Trial trial, boolean mayVote) throws Exception {
    ChangingCommittee.restore(image, member.folder);
    List<String> keys = member.keyFiles();
    String what = trial + " " + damage(member.folder.resolve(trial.file), trial.damage);
    try {
      member.start();
      assertKeepsItsVotes(mayVote);
      System.out.println(what + ": repaired");
    } catch (OperatorException refusal) {
      String message = String.valueOf(refusal.getMessage());
      System.out.println(what + ": " + message);
      assertTrue(
          message.contains(member.folder.toString()) || message.contains("journal"), message);
      assertTrue(message.contains(". ") || message.contains("; "), "no advice: " + message);
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(what + ": " + failure, failure);
    } finally {
      member.stop();
    }
    assertEquals(keys, member.keyFiles(), what);
  }

  private void assertKeepsItsVotes(boolean mayVote) throws Exception {
    for (TransferRequest rival : rivals) {
      assertInstanceOf(ErrorMessage.class, member.ask(rival));
    }
    Message repeated = member.ask(Objects.requireNonNull(pending));
    if (mayVote) {
      assertInstanceOf(TransferResponse.class, repeated);
      assertEquals(15, member.balance(ChangingCommittee.PAYEE));
    } else {
      assertFalse(repeated instanceof TransferResponse, "it votes after the stop");
      assertEquals(AuthorityState.CHANGING, member.authority().state());
    }
  }

  /** Damages a file where it holds data, and describes the place. */
  private String damage(Path file, Damage damage) throws IOException {
    if (damage == Damage.DELETE) {
      DirectoryContents.delete(file);
      return "";
    }
    byte[] bytes = Files.readAllBytes(file);
    int[] used = IntStream.range(0, bytes.length).filter(i -> bytes[i] != 0).toArray();
    int at = used.length == 0 ? 0 : used[random.nextInt(used.length)];
    if (damage == Damage.TRUNCATE) {
      Files.write(file, Arrays.copyOf(bytes, at));
      return "to " + at;
    }
    int bit = random.nextInt(Byte.SIZE);
    bytes[at] ^= (byte) (1 << bit);
    Files.write(file, bytes);
    return "at byte " + at + ", bit " + bit;
  }

  private static int usedBytes(byte[] bytes) {
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }
}
