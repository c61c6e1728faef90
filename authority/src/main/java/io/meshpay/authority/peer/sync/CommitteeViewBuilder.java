package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import java.util.ArrayList;
import java.util.List;

/** Derives the {@link CommitteeView} from the state of each peer. */
final class CommitteeViewBuilder {
  private final Committee committee;
  private final List<String> unheard = new ArrayList<>();
  private final List<String> unreachable = new ArrayList<>();
  private final List<String> rolledBack = new ArrayList<>();
  private final List<String> historyGap = new ArrayList<>();
  private long alivePower;
  private long inSyncPower;
  private long gapPower;
  private boolean lacksConnection;

  CommitteeViewBuilder(Committee committee, int self) {
    this.committee = committee;
    alivePower = committee.members().get(self).votingPower();
    inSyncPower = alivePower;
  }

  void add(PeerState peer, boolean isAlive) {
    AuthorityMember member = committee.members().get(peer.authority);
    if (peer.progress.hasGap()) {
      historyGap.add(member.name());
      gapPower += member.votingPower();
    }
    if (peer.isRolledBack()) {
      rolledBack.add(member.name());
    }
    if (!isAlive) {
      unheard.add(member.name());
      return;
    }
    alivePower += member.votingPower();
    inSyncPower += peer.mayBeAhead() ? 0 : member.votingPower();
    lacksConnection |= peer.isUnreachable();
    if (peer.isOneWay()) {
      unreachable.add(member.name());
    }
  }

  CommitteeView build(long certificatesFetched) {
    // Refusals are unsigned, so they are believed only from more than f voting power.
    boolean hasGap = gapPower > committee.totalPower() - committee.quorum();
    return new CommitteeView(
        contact(hasGap),
        unheard,
        unreachable,
        rolledBack,
        hasGap ? historyGap : List.of(),
        certificatesFetched);
  }

  private ContactState contact(boolean hasGap) {
    if (alivePower < committee.quorum()) {
      return ContactState.PARTITIONED;
    }
    if (inSyncPower < committee.quorum()) {
      return ContactState.RECOVERING;
    }
    boolean isHealthy = inSyncPower == committee.totalPower() && !lacksConnection && !hasGap;
    return isHealthy ? ContactState.CONNECTED : ContactState.DEGRADED;
  }
}
