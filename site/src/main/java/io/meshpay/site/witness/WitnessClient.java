package io.meshpay.site.witness;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.site.witness.LeaderSearch.DeclinedException;
import io.meshpay.site.witness.WitnessGroup.Member;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * Uses a site's log through whichever witness leads it. Every request can be repeated. Thread-safe.
 */
public final class WitnessClient implements LedgerLog {
  private static final long ATTEMPT_MILLIS = 2_000;

  /** The first handshakes of a process take this long on a small machine. */
  private static final long HANDSHAKE_MILLIS = 2_000;

  private static final long PAGE_MILLIS = 20_000;

  /** A long request gets the time that it takes at 0.4 Mbit/s. */
  private static final int BYTES_PER_MILLISECOND = 50;

  private final WitnessGroup group;
  private final SSLContext context;
  private final Map<Member, Deque<WitnessConnection>> idle = new ConcurrentHashMap<>();
  private final LeaderSearch search;

  public WitnessClient(WitnessGroup group) {
    this.group = group;
    context = group.sslContext();
    search = new LeaderSearch(group.members(), Waiting.ASLEEP, System::nanoTime);
  }

  @Override
  public LogState submit(LogCommand command) throws IOException {
    byte[] request =
        WitnessConnection.encode(WitnessConnection.SUBMIT, out -> out.write(command.toBytes()));
    return LogState.read(
        askLeader(request, ATTEMPT_MILLIS + request.length / BYTES_PER_MILLISECOND));
  }

  @Override
  public List<Entry> entriesAfter(long index) throws IOException {
    DataInputStream reply =
        askLeader(
            WitnessConnection.encode(WitnessConnection.ENTRIES, out -> out.writeLong(index)),
            PAGE_MILLIS);
    List<Entry> entries = new ArrayList<>();
    while (reply.available() > 0) {
      long at = reply.readLong();
      entries.add(
          new Entry(at, LogCommand.fromBytes(reply.readNBytes(Math.max(0, reply.readInt())))));
    }
    return entries;
  }

  @Override
  public List<Copy> copies() {
    Map<Member, WitnessStatus> statuses = statuses();
    return group.members().stream()
        .map(member -> {
          WitnessStatus status = statuses.get(member);
          return status == null
              ? new Copy(member.machine(), null, "does not answer")
              : new Copy(member.machine(), status.state(), status.problem());
        })
        .toList();
  }

  @Override
  public List<String> notReading(FormatLevel level) {
    List<Member> unconfirmed = new ArrayList<>(group.members());
    // On a busy machine, a command's own start can use up the first timeout.
    for (int attempt = 0; attempt < 2 && !unconfirmed.isEmpty(); attempt++) {
      statuses()
          .forEach((member, status) -> {
            if (status.formatLevelMax() >= level.number()) {
              unconfirmed.remove(member);
            }
          });
    }
    return unconfirmed.stream().map(Member::machine).toList();
  }

  /** Asks all witnesses at once, and returns the answers. */
  Map<Member, WitnessStatus> statuses() {
    Map<Member, WitnessStatus> statuses = new ConcurrentHashMap<>();
    // A virtual thread that loads a class keeps its carrier (JEP 491). On two cores, the handshakes
    // of a starting process can take all carriers while they wait for a lock that is due to
    // another.
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
      for (Member member : group.members()) {
        // A failure only leaves out its witness.
        var _ =
            threads.submit(() ->
                statuses.put(
                    member,
                    WitnessStatus.read(
                        ask(
                            member,
                            WitnessConnection.encode(WitnessConnection.STATUS, _ -> {}),
                            ATTEMPT_MILLIS))));
      }
    }
    statuses.entrySet().stream()
        .filter(each -> each.getValue().isLeader())
        .forEach(each -> search.onLeaderReached(each.getKey()));
    return statuses;
  }

  private DataInputStream askLeader(byte[] request, long millisMax) throws IOException {
    return search.ask(route -> send(route, request, millisMax));
  }

  DataInputStream send(LeaderSearch.Route route, byte[] request, long millisMax)
      throws IOException {
    Member leader = route.relayTo();
    if (leader == null) {
      return ask(route.witness(), request, millisMax);
    }
    WitnessConnection.Body relayed =
        out -> {
          out.writeUTF(leader.machine());
          out.writeLong(millisMax);
          out.write(request);
        };
    // The request takes two hops, and the relay should time out first.
    return ask(
        route.witness(),
        WitnessConnection.encode(WitnessConnection.RELAY, relayed),
        3 * millisMax / 2);
  }

  /** Sends one witness a request whose body is a text. */
  DataInputStream ask(Member member, byte kind, String text) throws IOException {
    return ask(member, WitnessConnection.encode(kind, out -> out.writeUTF(text)), ATTEMPT_MILLIS);
  }

  DataInputStream ask(Member member, byte[] request, long millisMax) throws IOException {
    Deque<WitnessConnection> pool =
        idle.computeIfAbsent(member, _ -> new ConcurrentLinkedDeque<>());
    long startNanos = System.nanoTime();
    for (WitnessConnection old = pool.poll(); old != null; old = pool.poll()) {
      try {
        return exchange(old, pool, request, millisMax);
      } catch (IOException e) {
        // A witness that has restarted, or has closed an idle connection, fails it at once.
        if (e instanceof DeclinedException
            || System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(millisMax)) {
          throw e;
        }
      }
    }
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.connect(member.clients(), Math.toIntExact(ATTEMPT_MILLIS));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    return exchange(
        new WitnessConnection(socket, context, true), pool, request, millisMax + HANDSHAKE_MILLIS);
  }

  private static DataInputStream exchange(
      WitnessConnection connection, Deque<WitnessConnection> pool, byte[] request, long millisMax)
      throws IOException {
    Future<?> deadline = connection.closeAfter(millisMax);
    WitnessConnection.Frame reply;
    try {
      connection.send(request);
      reply = connection.receive();
    } catch (IOException e) {
      connection.close();
      throw e;
    } finally {
      deadline.cancel(false);
    }
    pool.push(connection);
    if (reply.kind() != WitnessConnection.DONE) {
      throw new DeclinedException(
          reply.body().readUTF(), WitnessGroup.referredBy(reply.body().readUTF()));
    }
    return reply.body();
  }
}
