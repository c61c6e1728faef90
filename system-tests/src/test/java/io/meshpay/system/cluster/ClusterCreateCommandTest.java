package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates clusters from real authorities' directories, without starting the machines. */
@Tag("slow")
final class ClusterCreateCommandTest {
  @TempDir Path folder;
  private TestSite committee;
  private Path config;
  private Path data;
  private Path machines;

  @BeforeEach
  void createCommittee() throws Exception {
    committee =
        TestSite.committee(folder.resolve("c"))
            .wallets(2)
            .set("accountsMax", 1_000)
            .set("segmentBytes", 1 << 20)
            .create();
    config = committee.files().authorityConfig(1);
    data = committee.files().authorityData(1);
    machines = folder.resolve("c/authority-1-cluster");
  }

  private void edit(String from, String to) throws IOException {
    String text = Files.readString(config);
    assertTrue(text.contains(from), text);
    Files.writeString(config, text.replace(from, to));
  }

  private CommandRun create(String... options) {
    return committee.authority(1).run("cluster create", List.of(options));
  }

  private Server startAlone() throws Exception {
    return committee.authority(1).start();
  }

  private MachineConfig machine(int number) throws OperatorException {
    return MachineConfig.read(
        AuthorityConfig.read(machines.resolve("machine-" + number + "/authority.toml")));
  }

  private void assertRefused(int exitCode, String message, String... options) throws IOException {
    Map<Path, Integer> before = FileTrees.hashes(folder);
    CommandRun run = create(options);
    assertEquals(exitCode, run.exitCode(), run.toString());
    assertTrue(run.err().contains(message), run.err());
    assertEquals(before, FileTrees.hashes(folder));
  }

  @Test
  void writesOneDirectoryForEachHostAndListsThemInTheCommitteeFile() throws Exception {
    Committee original = committee.committee();
    CommandRun run =
        create("--hosts", "10.0.0.1,10.0.0.2:7000,[fd00::3],d.example", "--shards", "8");
    assertEquals(ExitCode.DONE, run.exitCode(), run.toString());
    assertTrue(run.out().contains("floating address"), run.out());
    Committee updated = CommitteeReader.readCommittee(committee.files().committee());
    assertEquals(original.id(), updated.id());
    for (int number = 1; number <= 4; number++) {
      MachineConfig machine = machine(number);
      Path own = machine.authority().data();
      assertEquals(updated.machines(0).get(number - 1), machine.self().client());
      assertEquals(machine.self().name(), machine.readIdentity(own).peerId(1));
      assertEquals(8, ClusterLayout.readShards(own));
      assertEquals(number == 3 ? "::" : "0.0.0.0", machine.authority().mesh().host());
      assertEquals(
          updated.machines(0),
          CommitteeReader.readCommittee(machine.authority().committee()).machines(0));
    }
    assertEquals(new Endpoint("10.0.0.2", 7002), machine(2).raftBind());
    assertEquals("0.0.0.0", machine(4).raftBind().host());
    OperatorException copied =
        assertThrows(
            OperatorException.class, () -> machine(1).readIdentity(machine(2).authority().data()));
    assertTrue(
        String.valueOf(copied.getMessage()).contains("belongs to machine-2, not to machine-"));
    assertTrue(String.valueOf(copied.getMessage()).contains("If the setting cluster.machine is"));
  }

  @Test
  void refusesUnsuitableOptionsAndSettings() throws IOException {
    assertRefused(ExitCode.USAGE, "--replicas must be 3", "--replicas", "2");
    assertRefused(ExitCode.USAGE, "--shards must be from 1 to 64", "--shards", "65");
    assertRefused(ExitCode.USAGE, "too small for 9 shards", "--shards", "9");
    assertRefused(ExitCode.USAGE, "number of machines", "--hosts", "a,b");
    assertRefused(ExitCode.USAGE, "used twice", "--hosts", "a:7400,a:7402,b");
    assertRefused(ExitCode.USAGE, "is not empty; choose another --dir", "--dir", folder.toString());
    assertRefused(ExitCode.USAGE, "is not a directory", "--dir", config.toString());
    assertRefused(ExitCode.USAGE, "inside", "--dir", data.resolve("machines").toString());
    String valid = Files.readString(config);
    for (List<String> setting :
        List.of(
            List.of("sync = \"commit\"", "unsafe = true\nsync = \"none\"", "journal.sync"),
            List.of("# interface", "interface", "mesh.interface"))) {
      Files.writeString(config, valid);
      edit(setting.get(0), setting.get(1));
      assertRefused(ExitCode.USAGE, "a cluster cannot use " + setting.get(2));
      String section = "[cluster]\nfile = \"c\"\nmachine = \"m\"\ntls = \"t\"\n";
      Files.writeString(config, Files.readString(config) + section);
      assertThrows(OperatorException.class, () -> AuthorityConfig.read(config));
    }
  }

  @Test
  void refusesDataThatIsRunningUncleanOutdatedOrUnshardable() throws Exception {
    try (var _ = startAlone()) {
      CommandRun run = create();
      assertEquals(ExitCode.REFUSED, run.exitCode(), run.toString());
      assertTrue(run.err().contains("is running"), run.err());
      assertFalse(Files.exists(machines));
    }
    assertRefused(ExitCode.USAGE, "the shard count is fixed for an epoch", "--shards", "2");
    Files.delete(data.resolve("clean-stop.toml"));
    assertRefused(ExitCode.REFUSED, "did not stop cleanly");
    Files.writeString(data.resolve("ids"), UUID.randomUUID() + "\n");
    assertRefused(ExitCode.USAGE, "is an older copy");
  }

  @Test
  void convertsUsedDataOnceAndNeverRunsItAloneAgain() throws Exception {
    startAlone().close();
    Map<Path, Integer> journal = FileTrees.hashes(data.resolve("journal"));
    Path key = committee.files().authorityKey(1);
    Path savedKey = Files.copy(key, folder.resolve("saved.key"));
    // An earlier attempt was killed between the two steps of the fence, and another while copying.
    Files.move(data.resolve("journal"), data.resolve("journal.converted"));
    assertThrows(OperatorException.class, this::startAlone);
    Path draft = machines.resolveSibling(".authority-1-cluster.draft");
    Files.createDirectories(draft.resolve("machine-1/data"));

    CommandRun run = create();

    assertEquals(ExitCode.DONE, run.exitCode(), run.toString());
    for (int number = 1; number <= 3; number++) {
      Path replica = ClusterLayout.shard(machine(number).authority().data(), 0);
      assertEquals(journal, FileTrees.hashes(replica.resolve("journal")));
    }
    assertFalse(Files.exists(key));
    Files.copy(savedKey, key);
    assertThrows(OperatorException.class, this::startAlone);

    // Killed after the commit point: the repeat publishes the same machines, whatever its options.
    Map<Path, Integer> written = FileTrees.hashes(machines);
    Files.move(machines, draft);
    try (var _ = DataDirectory.lockRoot(data)) { // Another run is about to publish the draft.
      assertRefused(ExitCode.REFUSED, "in use");
    }
    assertEquals(ExitCode.DONE, create("--dir", folder.resolve("other").toString()).exitCode());
    assertEquals(written, FileTrees.hashes(machines));
    assertFalse(Files.exists(folder.resolve("other")));
    assertFalse(Files.exists(key));

    Files.move(machines, folder.resolve("moved"));
    assertRefused(ExitCode.REFUSED, "never written twice");
  }

  @Test
  void replaceWritesNothingWithoutAMajority() throws Exception {
    Server machine = committee.convertToCluster(1, ClusterShape.DEMO).getFirst();
    Map<Path, Integer> before = FileTrees.hashes(folder);
    CommandRun run =
        machine.run(
            "cluster replace", "--machine", "machine-2", "--dir", folder.resolve("new").toString());
    assertEquals(ExitCode.NO_QUORUM, run.exitCode(), run.toString());
    assertEquals(before, FileTrees.hashes(folder));
    assertEquals(ExitCode.NO_QUORUM, machine.run("cluster status").exitCode());
    assertEquals(ExitCode.NO_QUORUM, machine.run("cluster handover").exitCode());
  }
}
