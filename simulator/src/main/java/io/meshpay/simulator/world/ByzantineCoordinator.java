package io.meshpay.simulator.world;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.Accept;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.ballot.Successor;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.PendingList;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.epoch.MalformedStateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator that turns Byzantine once it has the reports. In each of a few ballots it proposes
 * different openings, some of them unjustified, ignores all locks, and asks for seals with whatever
 * accepts it gets. It never hands a link over, so an honest coordinator must finish the change.
 */
final class ByzantineCoordinator implements Node {
  private static final int BALLOTS = 2;
  private static final long STEP_MICROS = TimeUnit.MILLISECONDS.toMicros(8);

  /** Leaves time for the stop, two proposals and their seals. */
  private static final long BALLOT_MICROS = 8 * STEP_MICROS;

  private record Proposal(ReportQuorum reports, Successor successor) {}

  private final SimulatedWorld world;
  private final SimulatedEpoch epoch;
  private final Committee base;
  private final Mandate mandate;
  private final SplittableRandom random;
  private final Signer key;
  private final ChangeSignatures signatures;
  private final List<Proposal> proposals = new ArrayList<>();
  private final Map<Proposal, Map<Integer, Accept>> accepts = new HashMap<>();
  private Ballot ballot;

  /** Above those that the coordinator has used while it was honest. */
  private long sequence = 1000;

  ByzantineCoordinator(SimulatedWorld world, Command.Stop stop, SplittableRandom random) {
    this.world = world;
    this.random = random;
    mandate = stop.mandate();
    ballot = stop.ballot().ballot();
    epoch = world.epoch(mandate.plan().epoch());
    base = epoch.committee();
    key = world.signerOf(mandate.plan().coordinator());
    signatures = new ChangeSignatures(base, world.scenario().signatures().verifier());
  }

  @Override
  public String name() {
    return "rogue";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  /** Starts from the reports that the coordinator was about to propose. */
  void start(ReportQuorum honest) {
    EpochState state = stateNamedBy(honest);
    if (state == null) {
      return;
    }
    for (ReportQuorum reports : List.of(honest, variantOf(honest), variantOf(honest))) {
      try {
        Digest opening = Opening.derive(signatures, reports, state).digest();
        proposals.add(new Proposal(reports, Successor.of(mandate.successor(base, opening))));
      } catch (InvalidChangeException e) {
        throw Invariant.NO_EXCEPTION.violation("a coordinator has used an invalid mandate", e);
      }
    }
    for (int i = 0; i < BALLOTS; i++) {
      world.scheduler().after(i * BALLOT_MICROS, this::runBallot);
    }
  }

  private @Nullable EpochState stateNamedBy(ReportQuorum reports) {
    for (AuthorityHost member : epoch.members()) {
      byte[] bytes = member.storedBlob(reports.state());
      try {
        if (bytes.length == reports.state().bytes()) {
          return EpochState.parse(bytes);
        }
      } catch (MalformedStateException e) {
        throw Invariant.NO_EXCEPTION.violation(member.name() + " serves a malformed state", e);
      }
    }
    return null;
  }

  /** Leaves a report out, which may leave no quorum, or conceals all pending orders. */
  private ReportQuorum variantOf(ReportQuorum honest) {
    List<ReportQuorum.Entry> entries = new ArrayList<>(honest.entries());
    if (entries.size() == 1 || random.nextInt(3) == 0) {
      entries.replaceAll(each -> new ReportQuorum.Entry(each.report(), new PendingList(List.of())));
    } else {
      entries.remove(random.nextInt(entries.size()));
    }
    return new ReportQuorum(entries);
  }

  private void runBallot() {
    ballot = new Ballot(ballot.plan(), ballot.attempt() + 1);
    accepts.clear();
    byte[] stop = new Command.Stop(SignedBallot.sign(key, base, ballot), mandate).toBytes();
    for (int member = 0; member < base.members().size(); member++) {
      send(member, CommandChunk.STOP, stop);
    }
    world.scheduler().after(STEP_MICROS, this::propose);
    if (random.nextBoolean()) {
      world.scheduler().after(4 * STEP_MICROS, this::propose);
    }
  }

  private void propose() {
    Proposal usual = anyProposal();
    for (int member = 0; member < base.members().size(); member++) {
      Proposal proposal = random.nextInt(6) == 0 ? anyProposal() : usual;
      request(member, new Command.Propose(proposal.reports));
    }
  }

  private Proposal anyProposal() {
    return proposals.get(random.nextInt(proposals.size()));
  }

  /** Sends a command, and asks for its result by repeating it. */
  private void request(int member, Command command) {
    long number = sequence++;
    byte[] bytes = command.toBytes();
    send(member, number, bytes);
    world.scheduler().after(STEP_MICROS, () -> send(member, number, bytes));
  }

  private void send(int member, long number, byte[] command) {
    for (int index = 0; index < CommandChunk.count(command.length); index++) {
      byte[] chunk = CommandChunk.sign(key, base, ballot, member, number, command, index).toBytes();
      byte[] request = SimulatorMessages.encode(new ChangeRequest(0, chunk));
      world.network().send(this, epoch.members().get(member), request);
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    int member = epoch.indexOf(from);
    if (epoch.isHonest(from)
        && SimulatorMessages.decodeOrNull(message) instanceof ChangeResponse response
        && ChangeMessages.answer(response) instanceof Answer.Signed(Signature signature)) {
      Accept accept = new Accept(member, signature);
      proposals.stream()
          .filter(proposal -> accept.isGenuine(signatures, ballot, proposal.successor))
          .findFirst()
          .ifPresent(proposal -> count(proposal, accept));
    }
  }

  private void count(Proposal proposal, Accept accept) {
    Map<Integer, Accept> given = accepts.computeIfAbsent(proposal, this::faultyAccepts);
    boolean hadQuorum = VoteCollector.isQuorum(base, given.keySet());
    given.put(accept.authority(), accept);
    if (hadQuorum || !(VoteCollector.isQuorum(base, given.keySet()) || random.nextInt(8) == 0)) {
      return;
    }
    AcceptQuorum quorum = new AcceptQuorum(ballot, proposal.successor, List.copyOf(given.values()));
    epoch.seals().onSealCommand(quorum);
    for (int member = 0; member < base.members().size(); member++) {
      if (random.nextInt(5) != 0) {
        send(member, sequence++, new Command.Seal(quorum).toBytes());
      }
    }
  }

  private Map<Integer, Accept> faultyAccepts(Proposal proposal) {
    Map<Integer, Accept> given = new TreeMap<>();
    for (int member = 0; member < base.members().size(); member++) {
      if (epoch.byzantine(member) != null) {
        Signer signer = world.signerOf(base.members().get(member).key());
        given.put(member, Accept.sign(signer, base, ballot, proposal.successor));
      }
    }
    return given;
  }
}
