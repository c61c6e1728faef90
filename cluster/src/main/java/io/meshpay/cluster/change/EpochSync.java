package io.meshpay.cluster.change;

import io.meshpay.authority.EpochContext;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.change.EpochRequest.Kind;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.config.Shape;
import io.meshpay.cluster.config.ShardCapacity;
import io.meshpay.cluster.net.AddressedCalls;
import io.meshpay.cluster.net.MachineAddress;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Anti-entropy for approvals, next keys and epochs between the machines of a cluster (the EPOCHS
 * service). It runs on every machine, and needs no Raft group: the groups of an ended epoch lose
 * their quorum as the machines move on.
 *
 * <p>In each round, a machine asks the others for their {@link Inventory} and fetches what it
 * lacks. The others are those of its cluster file, and those of every shape that it has seen, so an
 * epoch reaches its machines even if none of them was in the previous one. Machines are identified
 * by their ids here. Not thread-safe, except where noted.
 */
final class EpochSync {
  private static final Logger LOG = LoggerFactory.getLogger(EpochSync.class);

  /** How often the change directory is checked for an offer from the approving command. */
  private static final long TICK_MILLIS = 500;

  /** The pause between rounds while this machine is moving to another epoch. */
  private static final long MOVING_TICK_MILLIS = 100;

  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long INVENTORY_MILLIS = 500;
  private static final long FETCH_MILLIS = 10_000;

  /** How long a machine with a new epoch stays up for those that are still fetching it. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int REQUESTS_MAX = 256;

  /** The machine that runs the rounds. */
  interface Host {
    /** Returns the replicated files while this machine is the primary, otherwise null. */
    default @Nullable ChangeStorage primaryFiles() {
      return null;
    }

    /** Called in every round once the epoch is known to be stopped. */
    default void onStopped() {}

    /** Called once, when the machine should reopen in the epoch that it has stored. */
    void onEpochStored();
  }

  private final MachineEpochs epochs;
  private final OfferStore offers;
  private final EpochTransfer transfer;
  private final int self;
  private final Map<Integer, MachineAddress> contacts = new TreeMap<>();
  private final Host host;
  private final long epoch;
  private final Waiter waiter = new Waiter();
  private final Semaphore wakeUps = new Semaphore(0);
  private final Map<Integer, String> problems = new HashMap<>();
  private @Nullable AddressedCalls calls;
  private volatile Inventory inventory;
  private volatile boolean isStopped;
  private @Nullable Long storedNanos;
  private boolean hasMoved;

  /** Whether this machine was added, and waits for a change to include it. */
  private boolean isWaiting;

  private volatile String obstacle = "";

  EpochSync(MachineEpochs epochs, Host host) throws IOException {
    this.epochs = epochs;
    this.host = host;
    self = epochs.machine().self().id();
    Membership membership = epochs.membership();
    epoch = (epochs.opened() == null ? membership.newest() : membership.committee()).epoch();
    offers = new OfferStore(epochs.changeFiles(), epochs.keys(), epoch);
    offers.adoptApprovals();
    transfer = new EpochTransfer(epochs, offers);
    inventory = inventoryOf(List.of(), List.of());
    addContacts(epochs.machine().cluster());
  }

  private void addContacts(@Nullable ClusterFile cluster) {
    if (cluster != null) {
      cluster.addresses().forEach(each -> contacts.putIfAbsent(each.id(), each));
    }
  }

  private MachineAddress contact(int machine) {
    return Objects.requireNonNull(contacts.get(machine));
  }

  /** Creates the service of a machine from its configuration. */
  static EpochSync open(
      EpochContext context, Membership membership, @Nullable Lifecycle lifecycle, Host host)
      throws OperatorException {
    MachineConfig machine = MachineConfig.read(context.config());
    try {
      return new EpochSync(new MachineEpochs(machine, membership, context.keys(), lifecycle), host);
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  /** Serves the other machines and runs rounds until the epoch closes. */
  void start(EpochContext context, AddressedCalls network) {
    String name = context.config().name();
    ExecutorService server =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(REQUESTS_MAX),
            Thread.ofPlatform().daemon().name(name + "-epoch-files").factory());
    connect(network, server);
    Thread thread =
        Thread.ofPlatform().name(name + "-epoch-sync").start(() -> run(context.onFailure()));
    context
        .shutdownSteps()
        .add(
            "exchange of epochs",
            millis -> {
              waiter.close();
              wake();
              server.shutdown();
              thread.join(millis);
              if (thread.isAlive()) {
                throw new TimeoutException("an epoch is still being stored");
              }
            });
  }

  /** Serves the other machines, and reads files for them on {@code server}. */
  void connect(AddressedCalls network, Executor server) {
    calls = network;
    network.serve(MachineCalls.Service.EPOCHS, request -> handle(request, server));
  }

  MachineEpochs epochs() {
    return epochs;
  }

  OfferStore offers() {
    return offers;
  }

  /** Starts a round soon. Thread-safe. */
  void wake() {
    if (wakeUps.availablePermits() == 0) {
      wakeUps.release();
    }
  }

  /** Records that a change has stopped the epoch, and tells the other machines. Thread-safe. */
  void markStopped() {
    if (!isStopped) {
      isStopped = true;
      wake();
    }
  }

  /** Thread-safe. */
  boolean isStopped() {
    return isStopped;
  }

  /** Returns why the latest approved shape could not start now, or an empty text. Thread-safe. */
  String obstacle() {
    return obstacle;
  }

  private CompletableFuture<byte[]> handle(byte[] bytes, Executor server) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    try {
      EpochRequest request = Pieces.parse(bytes, EpochRequest::read);
      boolean readsFiles = request.kind() != Kind.INVENTORY && request.kind() != Kind.WAKE;
      if (readsFiles) {
        server.execute(() -> answer(request, response));
      } else {
        answer(request, response);
      }
    } catch (IOException | RejectedExecutionException e) {
      response.completeExceptionally(e);
    }
    return response;
  }

  private void answer(EpochRequest request, CompletableFuture<byte[]> response) {
    try {
      response.complete(
          switch (request.kind()) {
            case INVENTORY -> inventory.toBytes();
            case WAKE -> {
              wake();
              yield new byte[0];
            }
            case OFFER -> transfer.serveOffer(request.offer());
            case DESCRIBE -> transfer.describe(request.epoch());
            case OPENING, STATE -> transfer.servePiece(request);
          });
    } catch (IOException | OperatorException | RuntimeException e) {
      response.completeExceptionally(e);
    }
  }

  private void run(Consumer<Throwable> onFailure) {
    try {
      attempt(self, epochs::deleteObsolete);
      long dueNanos = System.nanoTime();
      List<String> names = List.of();
      while (!waiter.isClosed()) {
        boolean isWoken = wakeUps.drainPermits() > 0;
        List<String> before = names;
        names = listQuietly();
        boolean isMoving = !hasMoved && lacksItsEpoch();
        if (isWoken || isMoving || !names.equals(before) || System.nanoTime() - dueNanos >= 0) {
          round();
          dueNanos = System.nanoTime() + ROUND_NANOS;
        }
        boolean isUrgent = isStopped || lacksItsEpoch();
        if (wakeUps.tryAcquire(
            isUrgent ? MOVING_TICK_MILLIS : TICK_MILLIS, TimeUnit.MILLISECONDS)) {
          wake();
        }
      }
    } catch (InterruptedException | RuntimeException | Error failure) {
      onFailure.accept(failure);
    }
  }

  private boolean lacksItsEpoch() {
    return epochs.next() != null || (epochs.opened() == null && !isWaiting);
  }

  private List<String> listQuietly() {
    try {
      return epochs.changeFiles().list();
    } catch (IOException e) {
      return List.of(); // The round reports it.
    }
  }

  /** Exchanges files with the machines that answer. */
  void round() {
    attempt(self, this::announce);
    Map<Integer, Inventory> others = askOthers();
    MachineEpochs.Stored opened = epochs.opened();
    if (epochs.next() == null && (opened == null || opened.key() != null)) {
      fetchEpoch(others, opened == null && !isWaiting ? epoch : epoch + 1);
    }
    if (epochs.next() == null && (isWaiting || (opened != null && opened.key() != null))) {
      Map<Integer, Inventory> peers = new TreeMap<>(others);
      peers.values().removeIf(each -> !each.isIn(epoch));
      peers.forEach((machine, theirs) -> attempt(machine, () -> fetchOffers(machine, theirs)));
      attempt(self, this::announce);
      attempt(self, () -> publish(others));
      attempt(self, () -> obstacle = findObstacle(others));
      if (peers.values().stream().anyMatch(Inventory::isStopped)) {
        isStopped = true;
      }
      if (isStopped) {
        host.onStopped();
      }
    }
    attempt(self, this::announce);
    moveIfDue(others);
  }

  /** Updates the inventory, and wakes the other machines if it has changed. */
  private void announce() throws IOException {
    List<Digest> held = new ArrayList<>();
    List<Digest> published = new ArrayList<>();
    for (Offer offer : epochs.next() == null ? offers.held() : List.<Offer>of()) {
      addContacts(offer.shape().cluster());
      attempt(
          self,
          () -> {
            requireAllowed(offer.shape());
            held.add(offer.id());
          });
      if (offers.isPublished(offer)) {
        published.add(offer.id());
      }
    }
    Inventory current = inventoryOf(held, published);
    if (!current.equals(inventory)) {
      inventory = current;
      var _ = callOthers(Kind.WAKE);
    }
  }

  /** A machine whose settings refuse a shape would not start in that epoch. */
  private void requireAllowed(Shape shape) throws IOException {
    MachineConfig machine = epochs.machine();
    try {
      if (shape.cluster() != null && shape.includes(machine.self())) {
        ShardCapacity.require(machine.authority(), shape.shards());
      }
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Inventory inventoryOf(List<Digest> held, List<Digest> published) {
    MachineEpochs.Stored newest = epochs.newest();
    if (newest == null) {
      return new Inventory(null, false, false, held, List.of());
    }
    long stored = newest.committee().epoch();
    return stored == epoch
        ? new Inventory(stored, newest.isClusterMember(), isStopped, held, published)
        : new Inventory(stored, newest.isClusterMember(), false, List.of(), List.of());
  }

  private Map<Integer, CompletableFuture<byte[]>> callOthers(Kind kind) {
    byte[] request = EpochRequest.of(kind).toBytes();
    Map<Integer, CompletableFuture<byte[]>> responses = new TreeMap<>();
    for (MachineAddress machine : contacts.values()) {
      if (machine.id() != self) {
        responses.put(
            machine.id(),
            Objects.requireNonNull(calls)
                .call(machine, MachineCalls.Service.EPOCHS, request, INVENTORY_MILLIS));
      }
    }
    return responses;
  }

  private Map<Integer, Inventory> askOthers() {
    Map<Integer, Inventory> answers = new TreeMap<>();
    callOthers(Kind.INVENTORY)
        .forEach((machine, response) -> {
          try {
            answers.put(machine, Pieces.parse(waiter.await(response), Inventory::read));
          } catch (IOException e) {
            LOG.trace("{} did not send its inventory", contact(machine), e);
          }
        });
    return answers;
  }

  /**
   * Tries the newest epoch first. A retirement erases keys, so it is accepted only if no machine
   * contradicts it.
   */
  private void fetchEpoch(Map<Integer, Inventory> others, long epochMin) {
    List<Integer> sources = new ArrayList<>(others.keySet());
    sources.removeIf(machine -> !Objects.requireNonNull(others.get(machine)).hasReached(epochMin));
    sources.sort(
        Comparator.comparing((Integer machine) ->
                Objects.requireNonNull(Objects.requireNonNull(others.get(machine)).epoch()))
            .reversed());
    for (int machine : sources) {
      Inventory theirs = Objects.requireNonNull(others.get(machine));
      boolean isDisputed =
          !theirs.isMember()
              && others.values().stream()
                  .anyMatch(
                      each -> each.isMember() && Objects.equals(each.epoch(), theirs.epoch()));
      if (epochs.next() == null && !isDisputed) {
        attempt(
            machine,
            () ->
                isWaiting |=
                    !transfer.fetchEpoch(
                        peer(machine), epochMin, shape -> addContacts(shape.cluster())));
      }
    }
  }

  private void fetchOffers(int machine, Inventory theirs) throws IOException {
    for (Digest id : theirs.held()) {
      if (offers.list().stream()
          .noneMatch(each -> each.id().equals(id) && offers.hasKeyFile(each))) {
        transfer.fetchOffer(peer(machine), id);
      }
    }
    for (Offer offer : offers.list()) {
      if (theirs.published().contains(offer.id())) {
        offers.markPublished(offer);
      }
    }
  }

  private EpochTransfer.Peer peer(int machine) {
    return request ->
        waiter.await(
            Objects.requireNonNull(calls)
                .call(
                    contact(machine),
                    MachineCalls.Service.EPOCHS,
                    request.toBytes(),
                    FETCH_MILLIS));
  }

  /** On the primary, commits the first offer of each plan that the machines have. */
  private void publish(Map<Integer, Inventory> others) throws IOException {
    ChangeStorage replicated = host.primaryFiles();
    if (replicated == null) {
      return;
    }
    for (Offer offer : offers.held()) {
      Approval committed = ApprovalFiles.find(replicated, offer.plan());
      if (committed == null && isShared(offer, others)) {
        ApprovalFiles.save(replicated, offer.plan(), offer.approval());
        committed = offer.approval();
      }
      if (offer.approval().equals(committed)) {
        offers.markPublished(offer);
      }
    }
  }

  /** Requires every machine that runs this epoch, and a majority of each shard of the next one. */
  private boolean isShared(Offer offer, Map<Integer, Inventory> others) {
    return inventory.held().contains(offer.id())
        && others.values().stream()
            .allMatch(each -> !each.isIn(epoch) || each.held().contains(offer.id()))
        && missingMachines(offer, others).isEmpty();
  }

  /** Returns the names of the machines for whose lack a shard of the next epoch has no majority. */
  private Set<String> missingMachines(Offer offer, Map<Integer, Inventory> others) {
    ClusterFile cluster = offer.shape().clusterAfter(epochs.machine().cluster());
    Placement next = cluster.placement(offer.shape().shards());
    Set<String> missing = new TreeSet<>();
    for (int shard = 0; shard < next.shards(); shard++) {
      List<String> absent = new ArrayList<>();
      for (int index : next.machinesOf(shard)) {
        Machine machine = cluster.machines().get(index);
        Inventory theirs = machine.id() == self ? inventory : others.get(machine.id());
        if (theirs == null
            || !(theirs.held().contains(offer.id()) || theirs.hasReached(epoch + 1))) {
          absent.add(machine.name());
        }
      }
      if (next.replicas() - absent.size() < next.majority()) {
        missing.addAll(absent);
      }
    }
    return missing;
  }

  /** A machine can fail between an approval and its change. */
  private String findObstacle(Map<Integer, Inventory> others) throws IOException {
    for (Offer offer : offers.list()) {
      if (offers.isPublished(offer)) {
        Set<String> missing =
            offer.shape().cluster() == null ? Set.of() : missingMachines(offer, others);
        return missing.isEmpty()
            ? ""
            : "its next epoch needs machines that are not ready: " + String.join(", ", missing);
      }
    }
    return "";
  }

  private void moveIfDue(Map<Integer, Inventory> others) {
    MachineEpochs.Stored next = epochs.next();
    if (next == null || hasMoved) {
      return;
    }
    long nowNanos = System.nanoTime();
    if (storedNanos == null) {
      storedNanos = nowNanos;
    }
    if (others.values().stream().allMatch(each -> each.hasReached(next.committee().epoch()))
        || nowNanos - storedNanos >= LINGER_NANOS) {
      hasMoved = true;
      host.onEpochStored();
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  /** Runs a step that a later round repeats, and logs each machine's latest problem once. */
  private void attempt(int machine, Step step) {
    try {
      step.run();
    } catch (IOException e) {
      String problem = FailureText.describe(e);
      if (!waiter.isClosed() && !problem.equals(problems.put(machine, problem))) {
        LOG.warn(
            "Cannot exchange the files of a committee change with {}, and will retry: {}",
            contact(machine).name(),
            problem);
      }
    }
  }
}
