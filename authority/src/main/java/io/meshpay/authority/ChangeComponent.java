package io.meshpay.authority;

import io.meshpay.authority.EpochContext.StartKind;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.ChangeLinks;
import io.meshpay.authority.epoch.ChangeService;
import io.meshpay.authority.epoch.LinkService;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.member.ChangeHost;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.member.ChangePorts;
import io.meshpay.core.change.member.PipelineLedger;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberHealth.Sync;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Hosts the committee change protocol during one epoch. It serves links, connects the {@link
 * ChangeParticipant} to the network, and stores the next epoch when the participant has it.
 */
final class ChangeComponent implements ChangeHost, ChangeService.Listener {
  /** The parts of a member that a change uses. */
  record Member(
      Lifecycle lifecycle,
      PeerComponent peers,
      LedgerStatsCache ledger,
      ChangeReadiness readiness) {}

  /** See {@link NonMemberAssembly#storeFirstEpoch}. */
  interface FirstEpochStore {
    boolean store(Committee next, Opening opening, EpochState state) throws IOException;
  }

  private final EpochContext context;
  private final AuthorityConfig config;
  private final Membership membership;
  private final MeshNetwork network;
  private final ChangeService service;

  /** The members that have answered that the epoch has no link yet. */
  private final Set<Integer> withoutLink = ConcurrentHashMap.newKeySet();

  private volatile @Nullable ChangeParticipant participant;
  private volatile boolean hasEnded;
  private @Nullable Member member;
  private @Nullable MemberPhase phase;
  private boolean hasSeenStop;
  private FirstEpochStore firstEpochStore = (_, _, _) -> false;

  ChangeComponent(EpochContext context, Membership membership, MeshNetwork network) {
    this.context = context;
    this.membership = membership;
    this.network = network;
    config = context.config();

    service = new ChangeService(config.name(), network.loops(), context.onFailure());
  }

  /**
   * Returns the handlers for links, for readiness polls and, unless the data is only read, for
   * changes.
   */
  Map<AuxiliaryService, MessageHandler> services(boolean isReadOnly, Telemetry telemetry) {
    return Map.of(
        AuxiliaryService.LINKS,
        new LinkService(this::chain),
        AuxiliaryService.CHANGE,
        telemetry.answeringPolls(isReadOnly ? ChangeService.REFUSING : service));
  }

  void storeFirstEpochWith(FirstEpochStore store) {
    firstEpochStore = store;
  }

  ChangeService service() {
    return service;
  }

  private CommitteeChain chain() {
    ChangeParticipant running = participant;
    return running == null || running.chain().current().epoch() < membership.newest().epoch()
        ? membership.newest().chain()
        : running.chain();
  }

  /** Returns whether the next epoch is stored, so that this one is being closed permanently. */
  boolean hasEnded() {
    return hasEnded;
  }

  private Path folder() {
    return membership.directories(config).change();
  }

  /** Takes part in changes as a member. */
  void start(
      Member member, Signer key, Pipeline pipeline, MeshSecurity security, MeshDiscovery discovery)
      throws OperatorException {
    this.member = member;
    try {
      ChangeLedger ledger = new PipelineLedger(pipeline, service::execute);
      start(
          ChangeParticipant.member(
              membership.committee(), key, ledger, ports(security, discovery)));
    } catch (IOException e) {
      throw OperatorException.refused(
          ("cannot read %s: %s. Never restore an older copy, because this member could seal two"
                  + " successors. If the file is damaged, complete the change without this member,"
                  + " give it the new committee file, and only then delete the file")
              .formatted(folder(), FailureText.describe(e)));
    }
  }

  /** Takes part in changes as a standby or retired member. */
  void start(MeshSecurity security, MeshDiscovery discovery) throws OperatorException {
    PublicKey key = membership.key();
    try {
      ChangePorts ports = ports(security, discovery);
      start(
          key == null
              ? ChangeParticipant.retired(membership.committee(), ports)
              : ChangeParticipant.standby(membership.committee(), membership.plan(), key, ports));
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  private ChangePorts ports(MeshSecurity security, MeshDiscovery discovery) {
    ChangeLinks links =
        new ChangeLinks(
            network, security, config.mesh().networkInterface(), discovery, this::onResponse);
    context.shutdownSteps().add("change links", _ -> links.close());
    return new ChangePorts(
        openDisk(), this, links, SignatureVerifiers.best(), ChangeService::nowMicros);
  }

  private Disk openDisk() {
    try {
      return FileDisk.open(folder());
    } catch (IOException e) {
      // A full disk must not prevent a start. Approving a plan creates the directory too.
      Authority.LOG.warn("cannot create {}: {}", folder(), FailureText.describe(e));
      return FileDisk.forInspection(folder());
    }
  }

  private void start(ChangeParticipant created) {
    participant = created;
    phase = created.phase();
    context.changeProgress().set(ChangeReadiness.progress(created.phase()));
    context.shutdownSteps().add("committee change", service::close);
    if (membership.isSuperseded()) {
      adopt(membership.newest());
    }
    service.start(created, this);
  }

  /** Follows a later committee that was found in the committee file. Thread-safe. */
  void adopt(Committee later) {
    service.execute(() -> {
      try {
        Objects.requireNonNull(participant).adopt(later.chain());
      } catch (InvalidLinkException e) {
        Authority.LOG.error(
            "committee file {} contradicts the links that {} has verified, and is ignored: {}",
            config.committee(),
            config.name(),
            e.getMessage());
      }
    });
  }

  private void onResponse(AuthorityMember from, Message.Response response) {
    int index = membership.committee().indexOf(from.key());
    if (index >= 0
        && response instanceof LinkResponse link
        && link.epoch() == membership.committee().epoch()) {
      withoutLink.add(index);
    }
    service.onResponse(from, response);
  }

  @Override
  public void beforeStatusQuery() {
    Member own = member;
    if (own != null && phase == MemberPhase.VOTING) {
      var _ = own.ledger().refresh().join();
    }
  }

  @Override
  public void afterStep(MemberPhase now) throws OperatorException {
    MemberPhase before = phase;
    if (now == before) {
      return;
    }
    phase = now;
    hasSeenStop |= before == MemberPhase.VOTING && now == MemberPhase.STOPPED;
    context.changeProgress().set(ChangeReadiness.progress(now));
    Member own = member;
    try {
      if (own != null) {
        own.lifecycle().onChangeStep(now);
      }
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  @Override
  public MemberHealth health() {
    Member own = member;
    return own != null
        ? own.readiness()
            .health(own.peers().view(), own.peers().hasHeardOfLaterEpoch(), own.ledger().last())
        : new MemberHealth(false, false, false, Sync.IN_SYNC, 0, config.limits().accountsMax(), "");
  }

  @Override
  public boolean canLoadNextKey(PublicKey key) {
    return context.keys().preload(key);
  }

  @Override
  public boolean hasKeyIn(Committee next) {
    if (config.cluster() != null && isNamedIn(next)) {
      return true; // The cluster may have rotated its key before this machine's first start.
    }
    try {
      context.keys().requireReadableNextKeys();
      // A member whose approved key is missing waits for that file, and keeps its other keys.
      return context.keys().find(next) != null
          || ApprovalFiles.list(FileDisk.forInspection(folder()), membership.committee().epoch())
              .stream()
              .map(each -> each.approval().nextKey())
              .anyMatch(key -> key != null && next.indexOf(key) >= 0);
    } catch (OperatorException unreadable) {
      // The key may be in that file. Starting the epoch reports the problem, whereas retiring is
      // irreversible.
      return isNamedIn(next);
    }
  }

  private boolean isNamedIn(Committee next) {
    return next.members().stream().anyMatch(each -> each.name().equals(config.name()));
  }

  @Override
  public void start(Committee next, Opening opening, EpochState state, boolean isHistoryComplete)
      throws IOException {
    try {
      PublicKey key = context.keys().find(next);
      if (key == null) {
        context.keys().requireReadableNextKeys();
        throw new IOException(
            ("no key file beside %s belongs to the next epoch. Restore the next key that this"
                    + " authority approved, or replace this member")
                .formatted(config.key()));
      }
      var _ = context.keys().load(key);
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
    Member own = member;
    if (own == null) {
      if (firstEpochStore.store(next, opening, state)) {
        return;
      }
      membership.directories(config).install(next, opening, state);
    } else {
      own.lifecycle().endEpoch(isHistoryComplete);
      own.lifecycle().switchEpoch(next, opening, state);
    }
    moveOn();
  }

  @Override
  public void retire(Committee next, boolean isHistoryComplete) throws IOException {
    Member own = member;
    if (own == null) {
      membership.directories(config).install(next);
    } else {
      own.lifecycle().endEpoch(isHistoryComplete);
      own.lifecycle().retire(next);
    }
    moveOn();
  }

  private void moveOn() {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    List<AuthorityMember> members = membership.committee().members();
    long power = withoutLink.stream().mapToLong(index -> members.get(index).votingPower()).sum();
    boolean isWitnessed = hasSeenStop || power >= membership.committee().quorum();
    context.onEpochStored().accept(isWitnessed ? StartKind.WITNESSED : StartKind.FOLLOWED);
  }
}
