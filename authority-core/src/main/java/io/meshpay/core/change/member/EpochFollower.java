package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.net.ChainDownload;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.OpeningHeader;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves an authority to the newest epoch. It pulls the link, the opening and the state from any old
 * or new member, and verifies each against the one before. New members, members that were down and
 * members whose coordinator crashed all take this path.
 */
final class EpochFollower {
  private static final Logger LOG = LoggerFactory.getLogger(EpochFollower.class);

  private static final long POLL_MICROS = 1_000_000;

  /** Limits the polls that unauthenticated wake-up calls can cause. */
  private static final long WAKE_MICROS = 50_000;

  private static final long RETRY_MICROS = 1_000_000;

  /** A step that follows a download. */
  private interface Step {
    void run() throws InvalidChangeException, IOException;
  }

  private final Committee base;
  private final ChangePorts ports;
  private final Requests requests;
  private final ContentAddressedStore blobs;
  private final BlobLoader loader;
  private final @Nullable ClosingLedger ledger;
  private final Supplier<Collection<AuthorityMember>> plannedPeers;
  private final ChainDownload links;
  private final Scope polling = new Scope();
  private Scope transition = new Scope();
  private long nextWakeMicros;
  private volatile CommitteeChain chain;

  /**
   * @param ledger null in standby
   * @param plannedPeers the members that known plans add, which may be the only ones left to ask
   */
  EpochFollower(
      Committee base,
      ChangePorts ports,
      Requests requests,
      ContentAddressedStore blobs,
      @Nullable ClosingLedger ledger,
      Supplier<Collection<AuthorityMember>> plannedPeers)
      throws IOException {
    this.base = base;
    this.ports = ports;
    this.requests = requests;
    this.blobs = blobs;
    this.ledger = ledger;
    this.plannedPeers = plannedPeers;
    loader = new BlobLoader(requests, blobs, ledger);
    chain = storedChain(base, ports);
    links = new ChainDownload(requests, ports.verifier(), chain, this::onLonger);
    nextWakeMicros = requests.nowMicros();
  }

  private static CommitteeChain storedChain(Committee base, ChangePorts ports) throws IOException {
    CommitteeChain stored = base.chain();
    while (true) {
      String name = ChangeFiles.name(stored.current().epoch(), ChangeFiles.LINK);
      byte[] link = ChangeFiles.readDocument(ports.disk(), name, FieldReader::bytes);
      if (link == null) {
        return stored;
      }
      try {
        stored = stored.extend(CommitteeLink.parse(link), ports.verifier());
      } catch (InvalidLinkException e) {
        throw new IOException("committee change file " + name + ": " + e.getMessage(), e);
      }
    }
  }

  /**
   * Starts to work at the next tick.
   *
   * @param expectsLink whether there is a reason to poll
   */
  void start(BooleanSupplier expectsLink) {
    requests.after(polling, 0, () -> pollPeriodically(expectsLink));
    if (hasLink()) {
      scheduleTransition(0);
    }
  }

  private void pollPeriodically(BooleanSupplier expectsLink) {
    requests.after(polling, POLL_MICROS, () -> pollPeriodically(expectsLink));
    if (expectsLink.getAsBoolean()) {
      links.poll(peers());
    }
  }

  CommitteeChain chain() {
    return chain;
  }

  boolean hasLink() {
    return chain.current().epoch() > base.epoch();
  }

  void wake(long epoch) {
    long now = requests.nowMicros();
    if (epoch > chain.current().epoch() && now >= nextWakeMicros && polling.isActive()) {
      nextWakeMicros = now + WAKE_MICROS;
      links.poll(peers());
    }
  }

  void adopt(CommitteeChain newer) throws InvalidLinkException {
    links.adopt(newer);
  }

  /** Returns one entry for each name and address, preferring the newest. */
  private Collection<AuthorityMember> peers() {
    Committee newest = chain.current();
    Committee previous = chain.of(Math.max(base.epoch(), newest.epoch() - 1));
    Map<String, AuthorityMember> peers = new LinkedHashMap<>();
    Stream.of(
            newest.members(),
            Objects.requireNonNull(previous).members(),
            base.members(),
            plannedPeers.get())
        .flatMap(Collection::stream)
        .forEach(member -> peers.putIfAbsent(member.name() + " " + member.endpoint(), member));
    return peers.values();
  }

  private void onLonger(CommitteeChain longer) {
    chain = longer;
    if (polling.isActive()) {
      LOG.info("Received the link to epoch {}", longer.current().epoch());
      scheduleTransition(0);
    }
  }

  private void scheduleTransition(long delayMicros) {
    transition.cancel();
    Scope scope = new Scope();
    transition = scope;
    requests.after(scope, delayMicros, () -> attempt(() -> begin(scope, chain.current())));
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (InvalidChangeException | IOException e) {
      retryAfter(e);
    }
  }

  private void retryAfter(Exception failure) {
    LOG.warn(
        "Cannot move to epoch {}, and will retry: {}",
        chain.current().epoch(),
        failure.getMessage());
    scheduleTransition(RETRY_MICROS);
  }

  private void begin(Scope scope, Committee next) throws IOException {
    if (ledger != null) {
      ledger.stop();
    }
    saveLinks();
    if (ledger == null || next.epoch() > base.epoch() + 1) {
      fetchHeader(scope, next, null);
      return;
    }
    ledger.export(export -> {
      if (scope.isActive()) {
        Digest ownAccounts = export == null ? null : export.state().accountsHash();
        attempt(() -> fetchHeader(scope, next, ownAccounts));
      }
    });
  }

  private void saveLinks() throws IOException {
    for (CommitteeLink link : chain.links()) {
      String name = ChangeFiles.name(link.epoch() - 1, ChangeFiles.LINK);
      if (link.epoch() > base.epoch() && !ports.disk().exists(name)) {
        ChangeFiles.writeDocument(ports.disk(), name, new FieldWriter().bytes(link.toBytes()));
      }
    }
  }

  /**
   * Continues with the opening's header.
   *
   * @param ownAccounts the accounts hash with which the local ledger ended the previous epoch
   */
  private void fetchHeader(Scope scope, Committee next, @Nullable Digest ownAccounts)
      throws IOException {
    boolean isMember = ports.host().hasKeyIn(next);
    if (!isMember && ownAccounts == null) {
      retire(next, false);
      return;
    }
    loader.load(
        scope,
        OpeningHeader.idOf(next),
        peers(),
        bytes ->
            attempt(() -> {
              OpeningHeader header = OpeningHeader.parse(bytes);
              boolean isComplete = header.accountsHash().equals(ownAccounts);
              if (isMember) {
                fetchBody(scope, next, header, isComplete);
              } else {
                retire(next, isComplete);
              }
            }));
  }

  private void fetchBody(Scope scope, Committee next, OpeningHeader header, boolean isComplete) {
    loader.load(
        scope,
        header.body(),
        peers(),
        body -> attempt(() -> fetchState(scope, next, Opening.parse(header, body), isComplete)));
  }

  private void fetchState(Scope scope, Committee next, Opening opening, boolean isComplete) {
    loader.loadState(
        scope,
        opening.header().state(),
        peers(),
        state ->
            attempt(() -> {
              blobs.save(next.epoch() - 1, opening, state);
              ports.host().start(next, opening, state, isComplete);
              polling.cancel();
            }),
        this::retryAfter);
  }

  private void retire(Committee next, boolean isComplete) throws IOException {
    ports.host().retire(next, isComplete);
    polling.cancel();
  }
}
