package io.meshpay.state.rules;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The accounts that money comes from, which are those of the committee's gateways: their balances
 * may be below zero, by what they have issued.
 */
public final class Issuers {
  /** Of a committee that has what genesis gave it, for ever. */
  public static final Issuers NONE = new Issuers(List.of());

  private final DirectBuffer[] accounts;

  private Issuers(Collection<PublicKey> accounts) {
    this.accounts =
        accounts.stream()
            .map(account -> new UnsafeBuffer(account.toBytes()))
            .toArray(DirectBuffer[]::new);
  }

  /** These accounts. */
  public static Issuers of(Collection<PublicKey> accounts) {
    return new Issuers(accounts);
  }

  /** Whether the account whose key stands there is one. */
  boolean has(DirectBuffer account, int offset) {
    for (DirectBuffer issuer : accounts) {
      if (Bytes.areEqual(account, offset, issuer, 0, PublicKey.BYTES)) {
        return true;
      }
    }
    return false;
  }

  int size() {
    return accounts.length;
  }

  /** The key of one of them, 32 bytes from 0. */
  DirectBuffer account(int index) {
    return accounts[index];
  }

  void forEach(Consumer<DirectBuffer> visitor) {
    for (DirectBuffer issuer : accounts) {
      visitor.accept(issuer);
    }
  }
}
