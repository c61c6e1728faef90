package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.system.released.ReleasedArchive;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the cluster that a release wrote, in the test's JVM. It is the only member of its committee,
 * so each of its votes decides a payment. {@code cluster.md} beside the data describes it. Machines
 * and accounts are numbered from 1.
 */
final class RecordedCluster {
  /** The lock for the machines' ports, which are fixed because the Raft logs contain them. */
  static final String PORTS = "the recorded cluster's ports";

  private static final long EPOCH = 2;
  private static final long SEQUENCE_NUMBER = 2;
  private static final int TIMEOUT_MILLIS = 60_000;

  private final Path folder;
  private final Committee committee;
  private final Map<Integer, Authority> running = new TreeMap<>();

  RecordedCluster(Path folder) throws IOException {
    this("7f9eca79", folder);
  }

  RecordedCluster(String version, Path folder) throws IOException {
    this.folder = folder;
    ReleasedArchive.unpack(version, "cluster.zip", folder);
    committee = CommitteeFile.read(home(1).resolve("committee.json"));
  }

  Path home(int machine) {
    return folder.resolve("machine-" + machine);
  }

  Path data(int machine) {
    return home(machine).resolve("data");
  }

  /** Returns the folder of the current epoch. */
  Path epoch(int machine) {
    return data(machine).resolve("epochs/" + EPOCH);
  }

  void start(int... machines) throws Exception {
    for (int machine : machines) {
      running.put(
          machine,
          EmbeddedCluster.start(
              AuthorityConfig.read(home(machine).resolve("authority.toml")), false));
    }
  }

  Authority machine(int machine) {
    return Objects.requireNonNull(running.get(machine));
  }

  /** Waits until all running machines are ready. */
  void awaitVoting() throws Exception {
    for (int each : running.keySet()) {
      EmbeddedCluster.await(
          () -> {
            machine(each).terminated().getNow(null); // Throws the reason of a failure.
            return machine(each).state() == AuthorityState.VOTING;
          },
          () -> run(each, "cluster", "status").toString());
    }
  }

  /** Waits until a machine has stopped by itself, and returns the reason. */
  String awaitFailure(int machine) throws Exception {
    return Objects.requireNonNull(running.remove(machine))
        .terminated()
        .handle((_, failure) -> String.valueOf(failure))
        .get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Waits until {@code cluster status} prints a text, and returns that run. */
  CommandRun awaitStatus(int machine, String text) throws Exception {
    List<CommandRun> runs = new ArrayList<>();
    EmbeddedCluster.await(
        () -> runs.add(run(machine, "cluster", "status")) && runs.getLast().out().contains(text),
        () -> runs.getLast().toString());
    return runs.getLast();
  }

  void stop(int machine) {
    var _ = Objects.requireNonNull(running.remove(machine)).stop();
  }

  CommandRun run(int machine, String... command) {
    Stream<String> config =
        Stream.of("--config", home(machine).resolve("authority.toml").toString());
    return CommandRun.of(Stream.concat(Stream.of(command), config).toArray(String[]::new));
  }

  /** Follows the advice for a damaged machine that is stopped, and starts it. */
  void replace(int machine) throws Exception {
    Files.move(data(machine), folder.resolve("damaged-" + UUID.randomUUID()));
    CommandRun replace = run(machine, "cluster", "replace");
    assertEquals(0, replace.exitCode(), replace::toString);
    start(machine);
  }

  static SigningKey key(int account) {
    byte[] seed = new byte[SigningKey.SEED_BYTES];
    Arrays.fill(seed, (byte) account);
    return SigningKey.fromSeed(seed);
  }

  AccountInfo account(int machine, int account) throws Exception {
    Message response = ask(machine, new AccountInfoRequest(1, key(account).publicKey()));
    return assertInstanceOf(AccountInfoResponse.class, response).info();
  }

  /** Asks for a vote for an account's next payment. Each amount is another order. */
  Message vote(int machine, int payer, long amount) throws Exception {
    TransferOrder order =
        TransferOrder.sign(
            key(payer),
            committee.signingContext(),
            new UUID(payer, amount),
            key(payer % 6 + 1).publicKey(),
            1,
            amount,
            SEQUENCE_NUMBER,
            1);
    return ask(machine, new TransferRequest(1, EPOCH, order));
  }

  void assertNoSecondVote(int machine, int payer) throws Exception {
    Message response = vote(machine, payer, 999);
    assertEquals(
        ErrorCode.CONFLICTING_ORDER,
        assertInstanceOf(ErrorMessage.class, response, "a second vote").code());
  }

  /** Sends a request, and repeats it while the answer asks for that. */
  Message ask(int machine, Message.Request request) throws Exception {
    List<Message> answers = new ArrayList<>();
    EmbeddedCluster.await(
        () ->
            answers.add(askOnce(machine, request))
                && !(answers.getLast() instanceof ErrorMessage error
                    && Set.of(ErrorCode.OVERLOADED, ErrorCode.NOT_VOTING).contains(error.code())),
        () -> answers.getLast().toString());
    return answers.getLast();
  }

  Message askOnce(int machine, Message.Request request) throws Exception {
    byte[] bytes = MessageCodec.encode(request);
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), machine(machine).meshPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(Integer.reverseBytes(bytes.length));
      out.write(bytes);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] response = in.readNBytes(Integer.reverseBytes(in.readInt()));
      return MessageCodec.decode(new UnsafeBuffer(response), 0, response.length);
    }
  }

  /** Replaces a directory by a copy of another. */
  static void copy(Path from, Path to) throws IOException {
    delete(to);
    for (Path file : walk(from)) {
      Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  static void delete(Path root) throws IOException {
    for (Path file : Files.exists(root) ? walk(root).reversed() : List.<Path>of()) {
      Files.delete(file);
    }
  }

  static List<Path> walk(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.sorted().toList();
    }
  }

  /** Stops the machines that run. They can be started again. */
  void stopAll() throws InterruptedException {
    List<Thread> stops =
        running.values().stream().map(each -> Thread.ofPlatform().start(each::stop)).toList();
    running.clear();
    for (Thread stop : stops) {
      stop.join();
    }
  }
}
