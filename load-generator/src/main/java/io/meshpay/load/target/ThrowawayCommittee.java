package io.meshpay.load.target;

import io.meshpay.load.corpus.SeededKeys;
import io.meshpay.load.corpus.TestAccountKeys;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
import java.util.ArrayList;
import java.util.List;

/**
 * A load test committee whose keys are all derived from a seed. The first authority is the target,
 * and the generator signs for the others. The same seed and sizes give the same committee
 * regardless of the port, so a corpus can be reused.
 */
public final class ThrowawayCommittee {
  /** The token that is paid. */
  public static final Token TOKEN = new Token(1, "USD", 2);

  public static final String HOST = "127.0.0.1";

  private static final long EPOCH = 1;

  private final SeededKeys keys;
  private final TestAccountKeys accounts;
  private final Genesis genesis;
  private final int authorities;

  /**
   * @param authorities the number of authorities, each with voting power 1
   * @param balance the initial balance of each account
   */
  public ThrowawayCommittee(
      SeededKeys keys, TestAccountKeys accounts, int authorities, long balance) {
    this.keys = keys;
    this.accounts = accounts;
    this.authorities = authorities;
    List<OpeningBalance> balances = new ArrayList<>(accounts.size());
    for (int i = 0; i < accounts.size(); i++) {
      balances.add(new OpeningBalance(accounts.account(i), TOKEN.id(), balance));
    }
    genesis = new Genesis(balances);
  }

  /**
   * Returns the committee with its first authority on this port; the others have dummy addresses.
   */
  public Committee committee(int port) {
    return committee(new Endpoint(HOST, port));
  }

  /**
   * Returns the committee with its first authority at this address, which is not part of its id.
   */
  public Committee committee(Endpoint target) {
    List<AuthorityMember> members = new ArrayList<>();
    for (int index = 0; index < authorities; index++) {
      members.add(
          new AuthorityMember(
              "authority-" + (index + 1),
              keys.authority(index).publicKey(),
              index == 0 ? target : new Endpoint(HOST, index),
              1));
    }
    return new Committee(EPOCH, genesis.digest(), members, List.of(), List.of(TOKEN));
  }

  public TestAccountKeys accounts() {
    return accounts;
  }

  /** Returns the total supply, in the token's smallest unit. */
  public long supply() {
    return genesis.supply(TOKEN.id());
  }

  /**
   * Returns the other authorities (index 1, 2, ...) whose votes form a quorum with the target's.
   */
  public List<SigningKey> voters() {
    List<SigningKey> voters = new ArrayList<>();
    long others = committee(1).quorum() - 1;
    for (int index = 1; index <= others; index++) {
      voters.add(keys.authority(index));
    }
    return voters;
  }

  public Genesis genesis() {
    return genesis;
  }

  public MeshKeys meshKeys() {
    return keys.mesh();
  }

  /** Returns what a client needs for encrypted sessions with the target. */
  public MeshSecurity security() {
    return MeshSecurity.of(committee(1), meshKeys());
  }

  /** Returns the key of the authority under test. */
  public SigningKey targetKey() {
    return keys.authority(0);
  }
}
