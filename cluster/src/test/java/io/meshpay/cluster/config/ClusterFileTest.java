package io.meshpay.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterFileTest {
  private static final ClusterFile CLUSTER =
      new ClusterFile(
          UUID.fromString("00000000-0000-4000-8000-000000000001"),
          "authority-1",
          3,
          700,
          List.of(
              machine(0, "a", "10.0.0.1"),
              machine(1, "b", "fd00::2"),
              machine(70_000, "c-1", "c.example")));

  @TempDir Path folder;

  private static Machine machine(int id, String name, String host) {
    return new Machine(
        id, name, new Endpoint(host, 7400), new Endpoint(host, 7402), new Endpoint(host, 7403));
  }

  @Test
  void readsWhatItWrites() throws OperatorException {
    assertEquals(CLUSTER, ClusterFile.parse(CLUSTER.toToml(), "cluster.toml"));
  }

  @Test
  void theFirstMachinesHaveTheFileAndTheLayoutOfRelease12() {
    ClusterFile created = CLUSTER.with(CLUSTER.machines().subList(0, 2), 1);
    assertEquals("machines a,b; replicas 1", created.layout());
    assertEquals(1, created.toToml().lines().filter(line -> line.startsWith("id = ")).count());
    assertEquals("machines a,b,c-1#70000; replicas 3", CLUSTER.layout());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas = 3  | replicas = 2              | must be 3, or 1
          replicas = 3  | replica = 3               | did you mean replicas?
          name = "b"    | name = "a"                | two machines are named a
          name = "b"    | name = "B"                | machine[2].name = "B" is wrong
          name = "b"    | name = "b-0123456789abcdef" | must not end in 16 hexadecimal digits
          10.0.0.1:7402 | 10.0.0.1:7400             | 10.0.0.1:7400 is used twice
          10.0.0.1:7400 | 0.0.0.0:7400              | needs a fixed address
          10.0.0.1:7403 | 10.0.0.1                  | machine[1].internal
          Millis = 700  | Millis = 5                | from 100 to 60000
          id = 70000    | id = 1                    | two machines have the id 1
          """)
  void explainsAnInvalidFile(String valid, String invalid, String message) {
    String toml = CLUSTER.toToml().replace(valid, invalid);
    OperatorException refusal =
        assertThrows(OperatorException.class, () -> ClusterFile.parse(toml, "cluster.toml"));
    assertTrue(String.valueOf(refusal.getMessage()).contains(message), refusal.getMessage());
    assertTrue(refusal.isConfiguration());
  }

  @Test
  void placesEveryShardOnDistinctMachines() {
    for (int machines = 3; machines <= 7; machines++) {
      Placement placement = new Placement(machines, 8, 3);
      for (int shard = 0; shard < 8; shard++) {
        List<Integer> hosts = placement.machinesOf(shard);
        assertEquals(3, Set.copyOf(hosts).size());
        assertEquals(placement.preferredLeader(shard), hosts.getFirst());
        for (int machine = 0; machine < machines; machine++) {
          assertEquals(hosts.contains(machine), placement.shardsOf(machine).contains(shard));
        }
      }
    }
  }

  @Test
  void aReplacementHasANewPeerIdOnlyInTheEpochThatItJoins() throws Exception {
    MachineIdentity identity =
        MachineIdentity.replacement(CLUSTER.id(), CLUSTER.machines().getLast(), 4);
    assertNotEquals("c-1", identity.peerId(4));
    assertNotEquals(
        MachineIdentity.replacement(CLUSTER.id(), CLUSTER.machines().getLast(), 4).peerId(4),
        identity.peerId(4));
    assertEquals(2, CLUSTER.indexOfPeer(identity.peerId(4)));
    assertEquals("c-1", identity.peerId(5));
    identity.write(ClusterLayout.identity(folder));
    assertEquals(identity, MachineIdentity.read(ClusterLayout.identity(folder)));
  }

  @Test
  void damagedFilesAreReadOrRefusedWithAMessage() throws IOException {
    long seed = Seed.printed();
    Random random = new Random(seed);
    Path file = ClusterLayout.identity(folder);
    MachineIdentity.replacement(CLUSTER.id(), CLUSTER.machines().getFirst(), 1).write(file);
    String identity = Files.readString(file);
    int refused = 0;
    for (int i = 0; i < 400; i++) {
      try {
        if (i % 2 == 0) {
          ClusterFile read = ClusterFile.parse(damage(CLUSTER.toToml(), random), "cluster.toml");
          assertEquals(read, ClusterFile.parse(read.toToml(), "copy"), "seed " + seed);
        } else {
          var _ = MachineIdentity.read(Files.writeString(file, damage(identity, random)));
        }
      } catch (OperatorException e) {
        refused++;
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertTrue(refused > 50, "seed " + seed);
  }

  private static String damage(String text, Random random) {
    String alphabet = "[]\"=.:-#\n 019az";
    int at = random.nextInt(text.length() - 3);
    return text.substring(0, at)
        + alphabet.charAt(random.nextInt(alphabet.length()))
        + text.substring(at + random.nextInt(4));
  }
}
