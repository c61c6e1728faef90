package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the steps of a change that need no running authority. */
@Tag("system")
final class ChangeCommandTest {
  @TempDir private Path folder;
  private Path committee;
  private ChangeDirectory change;

  @BeforeEach
  void createCommittee() throws IOException {
    List<Integer> free = FreePorts.onLoopback(8);
    List<AuthorityPorts> ports =
        Stream.of(0, 2, 4, 6).map(i -> new AuthorityPorts(free.get(i), free.get(i + 1))).toList();
    CommitteePlan plan =
        new CommitteePlan(
            "127.0.0.1",
            ports,
            List.of(new Token(1, "USD", 2)),
            1,
            List.of(100L),
            AuthorityTuning.DEFAULT);
    new CommitteeCreator(plan, Progress.onStderr()).create(folder.resolve("c"), null, null);
    committee = folder.resolve("c/committee.json");
    change = new ChangeDirectory(folder.resolve("change"));
  }

  @Test
  void planWritesEveryEditAndKeepsAnOperatorsOwnKeyOut() throws Exception {
    Path keyFile = folder.resolve("own.key");
    String key = run("keygen --key-file " + keyFile).out().strip();
    assertEquals(2, run("keygen --key-file " + keyFile).exitCode());

    CommandRun run =
        plan(
            "--remove authority-1 --replace authority-2 --add extra=127.0.0.1:1 --key extra="
                + key
                + " --weight authority-3=2 --add-gateway desk --add-token PTS:0");
    assertEquals(0, run.exitCode(), run.err());

    ChangePlan plan = PlanFile.readPlan(change.plan());
    assertEquals(
        List.of("authority-2 1 new", "authority-3 2 stays", "authority-4 1 stays", "extra 1 new"),
        plan.members().stream()
            .map(each ->
                each.name() + " " + each.votingPower() + (each.key() == null ? " stays" : " new"))
            .toList());
    assertEquals(PublicKey.fromHex(key), plan.members().getLast().key());
    assertEquals(new Token(2, "PTS", 0), plan.tokens().getLast());
    assertTrue(Files.exists(change.member("authority-2").resolve("authority.key")));
    assertFalse(Files.exists(change.member("extra").resolve("authority.key")));
    assertEquals(plan, PlanFile.readPlan(change.member("desk").resolve("plan.json")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --replace authority-9               | no authority named authority-9
          --add authority-1=127.0.0.1:1       | exists already
          --add ../up=127.0.0.1:1             | a name has 1 to 32 characters
          --weight authority-1=0              | at least 1
          --key authority-1=00                | only for authorities named in
          --revoke-gateway gateway-1          | it has none
          --add-token USD:2                   | exists already
          """)
  void planRefusesImpossibleEditsAndWritesNothing(String edits, String expected)
      throws IOException {
    CommandRun run = plan(edits);
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains(expected), run.err());
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(folder.resolve("c")), files.toList());
    }
  }

  @Test
  void planKeepsALocalAddressOutAndWarnsOfLostTolerance() throws Exception {
    Authority first =
        Authority.start(
            AuthorityConfig.read(folder.resolve("c/authority-1/authority.toml")),
            null,
            false,
            () -> 0);
    Committee created = CommitteeReader.readCommittee(committee);
    List<AuthorityMember> members = new ArrayList<>(created.members());
    List<Integer> ports = FreePorts.onLoopback(2);
    for (int index = 0; index < 2; index++) {
      AuthorityMember each = members.get(index);
      members.set(
          index,
          new AuthorityMember(
              each.name(), each.key(), new Endpoint("127.0.0.1", ports.get(index)), 1));
    }
    committee = committee.resolveSibling("edited.json");
    Files.writeString(
        committee, CommitteeJson.write(created.withEndpointsOf(members, created.gateways())));

    CommandRun run;
    try {
      run = plan("--remove authority-4");
    } finally {
      first.stop();
    }

    assertEquals(0, run.exitCode(), run.err());
    List<ChangePlan.Member> planned = PlanFile.readPlan(change.plan()).members();
    assertEquals(created.members().get(0).endpoint(), planned.get(0).endpoint());
    assertEquals(members.get(1).endpoint(), planned.get(1).endpoint());
    assertTrue(run.out().contains("move authority-2 from"), run.out());
    assertTrue(run.out().contains("1 of 4 now, 0 of 3 after"), run.out());
    assertTrue(run.out().contains("warning: the next committee tolerates no fault"), run.out());
  }

  @Test
  void approveNeedsConsentAndAnIntactPlan() throws Exception {
    assertEquals(0, plan("--add-token PTS:0").exitCode());
    Path home = folder.resolve("c/authority-1");
    String approve =
        "approve --plan " + change.plan() + " --config " + home.resolve("authority.toml");
    assertTrue(
        Authority.start(AuthorityConfig.read(home.resolve("authority.toml")), null, false, () -> 0)
            .stop());
    List<Path> before = filesIn(home);

    assertTrue(run(approve).err().contains("--yes"));
    String text = Files.readString(change.plan());
    Files.writeString(change.plan(), text.substring(0, text.length() / 2));
    assertEquals(2, run(approve + " --yes").exitCode());
    assertEquals(before, filesIn(home));

    Files.writeString(change.plan(), "\uFEFF" + text.replace("\n", "\r\n"));
    CommandRun approved = run(approve + " --yes");
    assertEquals(0, approved.exitCode(), approved.err());
    assertNotEquals(before, filesIn(home));
  }

  @ParameterizedTest
  @CsvSource({
    "--gateways 1, false",
    "--unfreeze, true",
    "--web 1, true",
    "--web 1 --no-unfreeze, false"
  })
  void createEnablesUnfreezingOnRequestAndForWebSites(String options, boolean expected)
      throws IOException {
    Path other = folder.resolve("other");
    assertEquals(
        0,
        CommandRun.of(("committee create --dir " + other + " " + options).split(" ")).exitCode());
    assertEquals(
        expected, CommitteeReader.readCommittee(other.resolve("committee.json")).requiresEpochs());
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }

  private CommandRun plan(String edits) {
    return run("plan --committee " + committee + " --dir " + change.root() + " " + edits);
  }

  private static CommandRun run(String words) {
    return CommandRun.of(("committee change " + words).split(" +"));
  }
}
