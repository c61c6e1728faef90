package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.client.MeshPay;
import io.meshpay.committee.local.LocalAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a cluster's machines inside the test JVM, with real files, sockets and Raft. Only two of the
 * three other members run, so no payment succeeds without the cluster.
 */
final class EmbeddedCluster implements AutoCloseable {
  private static final long AWAIT_SECONDS = 60;

  final ClusterMemberFixture files;
  private final Map<Integer, Authority> machines = new TreeMap<>();
  private final List<Authority> others = new ArrayList<>();
  private final List<MeshPay> wallets = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Shrinks the files that each replica allocates, which otherwise take most of a start. */
  EmbeddedCluster(ClusterMemberFixture files) throws IOException {
    this.files = files;
    for (LocalAuthority each : files.all()) {
      Files.writeString(
          each.config(),
          Files.readString(each.config())
              .replaceFirst("(?m)^accountsMax = .*", "accountsMax = 1000")
              .replaceFirst("(?m)^segmentBytes = .*", "segmentBytes = 2097152"));
    }
  }

  /** Starts everything, and waits until all machines are ready. */
  void startAll() throws Exception {
    for (LocalAuthority other : files.others().subList(0, 2)) {
      others.add(start(AuthorityConfig.read(other.config()), false));
    }
    for (int machine = 0; machine < files.machines().size(); machine++) {
      start(machine);
    }
    for (int machine : machines.keySet()) {
      awaitReady(machine);
    }
  }

  static Authority start(AuthorityConfig config, boolean isReadOnly) throws Exception {
    return Authority.start(
        config,
        null,
        isReadOnly,
        () -> TimeUnit.MILLISECONDS.toMicros(InstantSource.system().millis()));
  }

  AuthorityConfig config(int machine) throws Exception {
    return AuthorityConfig.read(files.machines().get(machine).config());
  }

  Authority start(int machine) throws Exception {
    Authority started = start(config(machine), false);
    machines.put(machine, started);
    return started;
  }

  Authority machine(int machine) {
    return Objects.requireNonNull(machines.get(machine));
  }

  void awaitReady(int machine) throws Exception {
    awaitState(machine, AuthorityState.VOTING);
  }

  void awaitState(int machine, AuthorityState state) throws Exception {
    await(
        () -> {
          machine(machine).terminated().getNow(null); // Throws the reason of a failure.
          return machine(machine).state() == state;
        },
        () -> get(machine, "/status").body());
  }

  void stop(int machine) {
    assertTrue(Objects.requireNonNull(machines.remove(machine)).stop(), "a clean stop");
  }

  /** Waits until a machine has stopped by itself, and returns the reason. */
  Throwable awaitFailure(int machine) throws Exception {
    return Objects.requireNonNull(
        Objects.requireNonNull(machines.remove(machine))
            .terminated()
            .handle((_, failure) -> failure)
            .get(AWAIT_SECONDS, TimeUnit.SECONDS));
  }

  /** Makes a machine fail without a handover or a clean stop, by taking a lock file away. */
  void crash(int machine, int shard) throws Exception {
    Files.delete(config(machine).data().resolve("shards/" + shard + "/lock"));
    assertTrue(awaitFailure(machine) instanceof IOException);
  }

  /** Pays once from each wallet to the next. */
  void payRound(int accounts) throws Exception {
    while (wallets.size() < accounts) {
      Path committee = files.base().files().committee();
      wallets.add(
          MeshPay.open(
              committee.resolveSibling("wallets/%04d.wallet".formatted(wallets.size() + 1)),
              committee));
    }
    for (int i = 0; i < accounts; i++) {
      var _ = wallets.get(i).pay(wallets.get((i + 1) % accounts).address(), (i + 1) + " USD");
    }
  }

  HttpResponse<String> get(int machine, String path) throws Exception {
    return get(machine(machine), path);
  }

  private HttpResponse<String> get(Authority authority, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + authority.httpPort() + path);
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  JsonNode status(int machine, String query) throws Exception {
    return JsonMapper.shared().readTree(get(machine, "/status" + query).body());
  }

  /** Waits until a running machine serves a shard, and returns it. */
  int leaderOf(int shard) throws Exception {
    int[] leader = {-1};
    await(
        () -> {
          for (int machine : machines.keySet()) {
            if (status(machine, "")
                .at("/cluster/shards/" + shard + "/role")
                .asString("")
                .equals("LEADER")) {
              leader[0] = machine;
            }
          }
          return leader[0] >= 0;
        },
        () -> "shard " + shard + " has no leader");
    return leader[0];
  }

  /**
   * Waits until every machine reports the digest of the single machines, and all replicas of each
   * shard have the same journal length and Merkle root.
   */
  void awaitEqualStates(int shards) throws Exception {
    List<String> seen = new ArrayList<>();
    await(
        () -> {
          seen.clear();
          for (Authority each :
              Stream.concat(others.stream(), machines.values().stream()).toList()) {
            seen.add(
                JsonMapper.shared()
                    .readTree(get(each, "/status").body())
                    .path("stateDigest")
                    .asString("none"));
          }
          return seen.stream().distinct().count() == 1;
        },
        () -> "digests " + seen);
    for (int i = 0; i < shards; i++) {
      String query = "?shard=" + i;
      await(
          () -> {
            seen.clear();
            for (int machine : machines.keySet()) {
              JsonNode status = status(machine, query);
              if (!status.has("error")) {
                JsonNode head = status.path("treeHead");
                seen.add(head.required("treeSize") + " " + head.required("root"));
              }
            }
            return seen.stream().distinct().count() == 1;
          },
          () -> "tree heads " + seen);
    }
  }

  static void await(Callable<Boolean> condition, Callable<String> state) throws Exception {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_SECONDS);
    while (!condition.call()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        fail("timed out: " + state.call());
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  @Override
  public void close() throws IOException {
    for (MeshPay wallet : wallets) {
      wallet.close();
    }
    http.shutdownNow();
    assertEquals(
        0,
        Stream.concat(machines.values().stream(), others.stream()).toList().parallelStream()
            .filter(each -> !each.stop())
            .count(),
        "unclean stops");
  }
}
