package io.meshpay.authority.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.config.OpeningBalances;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.EpochOpening;
import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.authority.data.RebuildLog;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.HeapAccountStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Starts the next epoch from a backup, when a whole committee has been lost with one machine. Its
 * keys sign only the link, while no authority runs, and are then erased.
 *
 * <p>Unlike a committee change, this loses the payments that were certified after the backup, and a
 * second call seals a fork. The caller must account for the former, and prevent the latter.
 */
public final class BackupSuccession {
  private record Member(AuthorityConfig config, SigningKey oldKey, PublicKey newKey) {}

  private BackupSuccession() {}

  /**
   * Backs up the data of the member with the longest journal, even while it runs.
   *
   * @return those of the authorities that are in the newest committee
   */
  public static List<AuthorityConfig> backUp(List<AuthorityConfig> authorities, Path to)
      throws OperatorException, IOException {
    TreeMap<Long, Committee> byEpoch = new TreeMap<>();
    for (AuthorityConfig config : authorities) {
      Committee known = EpochStore.read(config).newest();
      byEpoch.put(known.epoch(), known);
    }
    List<AuthorityConfig> members = new ArrayList<>();
    TreeMap<Long, Path> byPosition = new TreeMap<>();
    for (AuthorityConfig config : authorities) {
      Committee newest = byEpoch.lastEntry().getValue();
      if (newest.members().stream().anyMatch(each -> each.name().equals(config.name()))) {
        members.add(config);
        Path folder = directories(config, newest).folder(newest.epoch());
        byPosition.put(DurableMark.read(FileDisk.forInspection(folder)), config.data());
      }
    }
    if (members.isEmpty()) {
      throw new IOException("no member of the committee is on this machine");
    }
    var _ =
        DataBackup.update(byPosition.lastEntry().getValue(), to, byEpoch.lastEntry().getValue());
    return members;
  }

  /** Erases the key of a replaced authority, and the next keys beside it. */
  public static void eraseKeys(Path key) throws IOException {
    try (KeyRing keys = new KeyRing(key, null)) {
      keys.keepOnly(null, Long.MAX_VALUE);
    }
  }

  /**
   * Gives each authority a new key and the next epoch. Discard the directories after a failure.
   *
   * @param authorities a quorum, each with its key and a copy of one backup as its data
   */
  public static void seal(List<AuthorityConfig> authorities) throws OperatorException, IOException {
    Committee old = EpochStore.read(authorities.getFirst()).newest();
    Ledger ledger = replay(authorities.getFirst(), old);
    EpochState state = EpochState.export(ledger);
    List<Order> carried = new ArrayList<>(state.carried());
    ledger.pendingOrders().stream()
        .filter(each -> state.carried(each.payer()).isEmpty())
        .filter(each -> state.canCarry(each, old, AccountKeys::isAcceptable))
        .forEach(carried::add);
    Opening opening = Opening.of(old.id(), state, List.of(), carried);

    Map<Integer, Member> members = new TreeMap<>();
    for (AuthorityConfig config : authorities) {
      try (KeyRing keys = new KeyRing(config.key(), null)) {
        SigningKey key = keys.load(keys.find(old));
        PublicKey next = keys.nextKey(old.epoch(), opening.digest()).publicKey();
        members.put(old.indexOf(key.publicKey()), new Member(config, key, next));
        keys.keepOnly(next, old.epoch() + 1);
      }
    }
    if (members.containsKey(-1) || old.power(members::containsKey) < old.quorum()) {
      throw new IOException("it lacks the keys of a quorum of epoch " + old.epoch());
    }
    try {
      Committee next = successor(old, opening, members);
      for (Member each : members.values()) {
        directories(each.config(), old).markComplete(old.epoch(), true);
        directories(each.config(), old).install(next, opening, state);
        var _ = CommitteeUpdater.update(each.config().committee(), next);
      }
    } catch (InvalidLinkException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Committee successor(Committee old, Opening opening, Map<Integer, Member> members)
      throws InvalidLinkException {
    List<AuthorityMember> next = new ArrayList<>();
    members.forEach((index, each) -> {
      AuthorityMember was = old.members().get(index);
      next.add(new AuthorityMember(was.name(), each.newKey(), was.endpoint(), was.votingPower()));
    });
    Committee draft =
        old.successor(opening.digest(), next, old.gateways(), old.retiredGateways(), old.tokens());
    byte[] message = CommitteeLink.sealMessage(draft, opening.digest());
    List<CommitteeLink.Seal> seals = new ArrayList<>();
    members.forEach(
        (index, each) -> seals.add(new CommitteeLink.Seal(index, each.oldKey().sign(message))));
    CommitteeLink link = CommitteeLink.of(draft, opening.digest(), seals);
    return old.chain().extend(link, SignatureVerifiers.ready()).current();
  }

  private static Ledger replay(AuthorityConfig config, Committee committee)
      throws OperatorException, IOException {
    Path folder = directories(config, committee).folder(committee.epoch());
    if (!DataDirectory.isBackup(folder)) {
      throw new IOException(folder + " is not a backup");
    }
    EpochOpening opening =
        committee.epoch() == committee.genesisEpoch() ? null : EpochOpening.read(folder, committee);
    List<Order> carried = opening == null ? List.of() : opening.carried();
    FileDisk journal = FileDisk.existing(folder.resolve(DataDirectory.JOURNAL));
    try (OfflineDataDirectory data = OfflineDataDirectory.open(folder, committee);
        JournalReader reader = JournalReader.open(journal, data.journalIdentity())) {
      FileDisk snapshots = FileDisk.open(folder.resolve(DataDirectory.SNAPSHOTS));
      return new StateRebuilder(
              journal,
              data.journalIdentity(),
              new SnapshotStore(snapshots, data.journalIdentity()),
              store ->
                  Ledger.open(
                      store,
                      committee,
                      carried,
                      AccountKeys::isAcceptable,
                      new SecureRandom()::nextLong,
                      Shard.WHOLE),
              opening != null
                  ? opening
                  : new OpeningBalances(
                      config.genesis(), committee, TokenSet.of(committee), Integer.MAX_VALUE))
          .rebuildAt(
              reader.findEnd(0).position(),
              () -> new HeapAccountStore(Integer.MAX_VALUE),
              new RebuildLog())
          .ledger();
    }
  }

  private static EpochDirectories directories(AuthorityConfig config, Committee committee) {
    return new EpochDirectories(DataDirectory.DISK, config.data(), committee.genesisEpoch());
  }
}
