package io.meshpay.load.flow;

import io.meshpay.client.command.Launcher;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.WalletView;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A wallet that a load test pays from. Its file is never modified.
 *
 * @param name the file name
 * @param signer null if the wallet cannot pay
 * @param obstacle why it cannot pay; null if it can
 */
record PayingWallet(
    String name, PublicKey account, @Nullable Signer signer, @Nullable String obstacle) {
  private static final String SUFFIX = ".wallet";

  /** Reads all wallets in a directory, sorted by name. */
  static List<PayingWallet> readAll(Path directory, Progress progress) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
    }
    if (files.isEmpty()) {
      throw new NoSuchFileException(directory + "/*" + SUFFIX);
    }
    AtomicInteger done = new AtomicInteger();
    progress.start();
    try {
      return files.parallelStream()
          .map(file -> {
            PayingWallet wallet = read(file);
            progress.update("reading wallets", done.incrementAndGet(), files.size());
            return wallet;
          })
          .toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      progress.clear();
    }
  }

  /** Returns the keys of the wallets that can pay, by account. */
  static Map<PublicKey, Signer> keysOf(List<PayingWallet> wallets) {
    Map<PublicKey, Signer> keys = new HashMap<>();
    for (PayingWallet wallet : wallets) {
      if (wallet.signer != null) {
        keys.put(wallet.account, wallet.signer);
      }
    }
    return keys;
  }

  private static PayingWallet read(Path file) {
    try (DiskWalletStorage storage = new DiskWalletStorage(file)) {
      WalletView view = Wallet.view(storage);
      String name = file.getFileName().toString();
      if (view.isEncrypted()) {
        return new PayingWallet(name, view.account(), null, "is encrypted with a passphrase");
      }
      if (view.pending() != null) {
        return new PayingWallet(
            name,
            view.account(),
            null,
            "has a pending payment; finish it with: "
                + Launcher.command("wallet", "resume", "--wallet", file, "--committee", "FILE"));
      }
      if (view.isExported()) {
        return new PayingWallet(name, view.account(), null, "has a printed recovery card");
      }
      return new PayingWallet(name, view.account(), view.unlock(null), null);
    } catch (WalletException e) {
      throw new UncheckedIOException(new IOException(e.getMessage(), e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
