package io.meshpay.gateway.command;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.command.PassphraseOption;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.credit.StrandedCredits;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.service.RunningGateway;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/**
 * Command-line options for a gateway's access to the mesh (committee, network, passphrase), with
 * helpers that open its wallet.
 */
final class GatewayMeshOptions {
  @Mixin CommitteeOption committee;
  @Mixin NetworkOptions network;
  @Mixin PassphraseOption passphrase;

  /** An open gateway wallet and its signing key. */
  record OpenGateway(MeshPay meshpay, SigningKey key) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      meshpay.close();
    }
  }

  /** Opens a wallet, which must belong to a gateway of the committee. */
  MeshPay open(Path wallet, Committee members) throws IOException, CommandFailure, WalletException {
    return open(wallet, passphrase.of(wallet), members, committee.file(), network.clientOptions())
        .meshpay();
  }

  /**
   * Opens a gateway's wallet and also returns its key, for signing withdrawal receipts.
   *
   * @param secret the passphrase, or null if the wallet is not encrypted; wiped afterwards
   * @param file the committee file
   */
  static OpenGateway open(
      Path wallet, char @Nullable [] secret, Committee members, Path file, ClientOptions options)
      throws IOException, CommandFailure, WalletException {
    try {
      // The view is closed first: closing any channel of a file releases all of this process's
      // locks on it (java.nio.channels.FileLock, "Platform dependencies").
      SigningKey key;
      try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
        key = Wallet.view(storage).unlock(secret);
      }
      requireGateway(members, key.publicKey(), wallet);
      return new OpenGateway(MeshPay.open(wallet, secret, file, options), key);
    } finally {
      if (secret != null) {
        Arrays.fill(secret, '\0');
      }
    }
  }

  /** Like {@link #open(Path, Committee)}; null if another process holds the wallet. */
  @Nullable MeshPay openIfFree(Path wallet, Committee members)
      throws IOException, CommandFailure, WalletException {
    var _ = gatewayAccount(members, wallet);
    try {
      try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
        storage.lock(); // Fails early, to avoid prompting for the passphrase of a wallet that is in
        // use.
      }
      return open(wallet, members);
    } catch (WalletException e) {
      if (e.reason() == WalletException.Reason.BUSY) {
        return null;
      }
      throw e;
    }
  }

  /** Returns the account of a gateway's wallet, even if the wallet is encrypted or in use. */
  static PublicKey gatewayAccount(Committee members, Path wallet)
      throws IOException, CommandFailure, WalletException {
    PublicKey account = account(wallet);
    requireGateway(members, account, wallet);
    return account;
  }

  static PublicKey account(Path wallet) throws IOException, WalletException {
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      return Wallet.view(storage).account();
    }
  }

  /** Rejects a gateway that the committee has revoked. */
  static void requireActive(Committee members, PublicKey gateway) throws CommandFailure {
    int index = members.issuers().indexOf(gateway);
    if (members.isRetired(index)) {
      throw revoked(RunningGateway.revocation(members, index));
    }
  }

  /**
   * Returns the failure of a revoked gateway. Its exit code tells a supervisor not to restart it.
   */
  static CommandFailure revoked(String message) {
    return CommandFailure.input("GATEWAY_REVOKED", message);
  }

  /**
   * Returns the newest committee. Gateway commands ask for it first, because a change may have
   * added tokens and gateways that the ledger mentions, or revoked this gateway.
   */
  Committee newestCommittee() throws CommandFailure, IOException {
    return committee.read(network, _ -> false);
  }

  /** Rejects an account that is not a gateway of the committee. */
  private static void requireGateway(Committee members, PublicKey account, Path wallet)
      throws CommandFailure {
    if (!members.issuers().contains(account)) {
      throw CommandFailure.usage(
          wallet
              + " is not a gateway wallet of this committee, which "
              + (members.gateways().isEmpty()
                  ? "has no gateways because it was created without --gateways"
                  : "has other gateways"));
    }
  }

  /** Records what became of the credit that a gateway was paying, if it has been revoked. */
  void recoverStranded(Committee members, PrimaryLedger ledger, PublicKey gateway)
      throws CommandFailure, IOException, LedgerException, NotPaidException {
    int index = members.issuers().indexOf(gateway);
    if (members.isRetired(index)) {
      try (Connection connection = network.connect(members)) {
        StrandedCredits.recover(
            ledger, new MeshAccountReader(connection.calls()), members.gateways().get(index));
      }
    }
  }
}
