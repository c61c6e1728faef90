package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The accounts that may issue money, namely the accounts of the committee's gateways. Issuing money
 * reduces an issuer's balance, which may therefore be negative.
 */
public final class Issuers {
  /** No issuers: the supply is fixed at genesis. */
  public static final Issuers NONE = new Issuers(List.of(), new int[0]);

  private final DirectBuffer[] accounts;

  /** The indexes of the revoked gateways. */
  private final int[] retired;

  private Issuers(Collection<PublicKey> accounts, int[] retired) {
    this.retired = retired;
    this.accounts =
        accounts.stream()
            .map(account -> new UnsafeBuffer(account.toBytes()))
            .toArray(DirectBuffer[]::new);
  }

  /** Returns the set of the given accounts. */
  public static Issuers of(Collection<PublicKey> accounts) {
    return new Issuers(accounts, new int[0]);
  }

  /** Returns the gateways of a committee, including the retired ones. */
  public static Issuers of(Committee committee) {
    List<PublicKey> accounts = committee.issuers();
    return new Issuers(
        accounts, IntStream.range(0, accounts.size()).filter(committee::isRetired).toArray());
  }

  /** Returns the index of the retired gateway with the key at {@code offset}, or -1. */
  int retiredIndex(DirectBuffer account, int offset) {
    for (int index : retired) {
      if (ByteRanges.areEqual(account, offset, accounts[index], 0, PublicKey.BYTES)) {
        return index;
      }
    }
    return -1;
  }

  boolean isRetired(int index) {
    return retiredIndex(accounts[index], 0) >= 0;
  }

  /** Returns whether the key at {@code offset} belongs to an issuer. */
  boolean has(DirectBuffer account, int offset) {
    for (DirectBuffer issuer : accounts) {
      if (ByteRanges.areEqual(account, offset, issuer, 0, PublicKey.BYTES)) {
        return true;
      }
    }
    return false;
  }

  int size() {
    return accounts.length;
  }

  /** Returns an issuer's 32-byte key, at offset 0. */
  DirectBuffer account(int index) {
    return accounts[index];
  }

  void forEach(Consumer<DirectBuffer> visitor) {
    for (DirectBuffer issuer : accounts) {
      visitor.accept(issuer);
    }
  }
}
