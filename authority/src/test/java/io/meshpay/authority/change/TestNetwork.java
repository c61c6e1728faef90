package io.meshpay.authority.change;

import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeOutcome;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A committee of {@link TestNode}s on a virtual clock. The coordinator's waits run the nodes. */
final class TestNetwork implements ChangeNetwork {
  static final SigningKey ALICE = TestCommittee.key(1);
  static final SigningKey BOB = TestCommittee.key(2);
  static final SigningKey CAROL = TestCommittee.key(3);
  static final SigningKey GATEWAY = TestCommittee.key(4);
  static final SigningKey COORDINATOR = TestCommittee.key(5);

  /** Enough for a state of several chunks. */
  private static final List<PublicKey> BYSTANDERS =
      IntStream.range(1000, 1100).mapToObj(each -> TestCommittee.key(each).publicKey()).toList();

  private record Event(long dueMicros, long number, Runnable task) {}

  final SplittableRandom random;
  final SignatureVerifier verifier = SignatureVerifiers.best();
  final TestCommittee genesis;
  final List<TestNode> nodes = new ArrayList<>();
  final List<String> progress = new ArrayList<>();
  double loss;

  /** The number of further requests after which the coordinator is interrupted. */
  long requestsLeft = Long.MAX_VALUE;

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::dueMicros).thenComparingLong(Event::number));
  private final Queue<Reply> replies = new ArrayDeque<>();
  private long nowMicros;
  private long eventCount;
  private int keyCount = 200;

  TestNetwork(long... powers) {
    this(Seed.splittable(), powers);
  }

  TestNetwork(SplittableRandom random, long... powers) {
    this.random = random;
    genesis =
        TestCommittee.of(powers)
            .movedTo(IntStream.rangeClosed(1, powers.length).toArray())
            .withGateways(GATEWAY.publicKey());
    Committee committee = genesis.committee();
    for (int index = 0; index < powers.length; index++) {
      TestNode node =
          new TestNode(this, committee.members().get(index), genesis.memberKey(index), committee);
      Stream.concat(Stream.of(ALICE.publicKey(), BOB.publicKey()), BYSTANDERS.stream())
          .forEach(account -> node.ledger.credit(Buffers.of(account.toBytes()), 0, USD, 100));
      nodes.add(node);
    }
  }

  static void assertContains(@Nullable String text, String part) {
    assertTrue(text != null && text.contains(part), () -> "expected \"" + part + "\" in: " + text);
  }

  TestNode node(int index) {
    return nodes.get(index);
  }

  ChangePlan rotation(Committee base, long serial) {
    return ChangePlan.unchanged(base, serial, COORDINATOR.publicKey());
  }

  /** Plans to replace a genesis member, and starts the new member in standby as the last node. */
  ChangePlan replacing(int index, long serial) {
    ChangePlan same = rotation(genesis.committee(), serial);
    SigningKey key = TestCommittee.key(keyCount++);
    ChangePlan.Member old = same.members().get(index);
    ChangePlan.Member member =
        new ChangePlan.Member(
            old.name(), new Endpoint("127.0.0.1", keyCount), old.votingPower(), key.publicKey());
    List<ChangePlan.Member> members = new ArrayList<>(same.members());
    members.set(index, member);
    nodes.add(new TestNode(this, member.withKey(key.publicKey()), key, genesis.committee()));
    return new ChangePlan(
        same.committeeId(),
        same.epoch(),
        serial,
        same.coordinator(),
        members,
        same.gateways(),
        same.retired(),
        same.tokens());
  }

  Mandate approve(ChangePlan plan, int... indexes) throws InvalidChangeException, IOException {
    List<Approval> approvals = new ArrayList<>();
    for (int index : indexes) {
      TestNode node = node(index);
      Signer next = plan.continues(node.name) ? TestCommittee.key(keyCount++) : null;
      approvals.add(Approval.sign(node.committee, plan, node.key(), next));
      if (next != null) {
        node.keys.add(next);
      }
      ApprovalFiles.save(node.disk, plan, approvals.getLast());
    }
    run(200_000);
    return new Mandate(plan, approvals);
  }

  ChangeCoordinator coordinator(Committee known, ChangePlan plan) throws InvalidChangeException {
    replies.clear();
    return new ChangeCoordinator(
        known, plan, this, verifier, random, (step, detail) -> progress.add(step + " " + detail));
  }

  ChangeOutcome apply(ChangePlan plan) throws Exception {
    return coordinator(genesis.committee(), plan).apply(COORDINATOR, Duration.ofMinutes(2));
  }

  boolean hearsQuorum(TestNode node) {
    return 3 * nodes.stream().filter(n -> n.isUp && n.committee.equals(node.committee)).count()
        > 2L * node.committee.members().size();
  }

  void after(long delayMicros, Runnable task) {
    events.add(new Event(nowMicros + delayMicros, eventCount++, task));
  }

  void send(AuthorityMember to, Message.Request request, Consumer<Message.Response> onResponse) {
    transmit(
        () -> {
          for (TestNode node : nodes) {
            if (node.isUp && node.endpoint.equals(to.endpoint())) {
              Message.Response response = node.serve(request);
              if (response != null) {
                transmit(() -> onResponse.accept(response));
              }
            }
          }
        });
  }

  private void transmit(Runnable arrival) {
    if (random.nextDouble() >= loss) {
      after(random.nextLong(200, 1000), arrival);
    }
  }

  @Override
  public void send(AuthorityMember to, Message.Request request) {
    if (requestsLeft-- > 0) {
      send(to, request, response -> replies.add(new Reply(to, response)));
    }
  }

  @Override
  public long nowMicros() {
    return nowMicros;
  }

  @Override
  public @Nullable Reply receive(long deadlineMicros) throws InterruptedException {
    if (requestsLeft <= 0) {
      requestsLeft = Long.MAX_VALUE;
      throw new InterruptedException();
    }
    while (replies.isEmpty() && nowMicros < deadlineMicros) {
      step(deadlineMicros);
    }
    return replies.poll();
  }

  void run(long micros) {
    for (long end = nowMicros + micros; nowMicros < end; ) {
      step(end);
    }
  }

  private void step(long limitMicros) {
    long next = limitMicros;
    for (TestNode node : nodes) {
      next = node.isUp ? Math.min(next, node.participant.tick()) : next;
    }
    Event event = events.peek();
    if (event != null && event.dueMicros <= next) {
      nowMicros = event.dueMicros;
      events.remove().task.run();
    } else {
      nowMicros = next;
    }
  }
}
