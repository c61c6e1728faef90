package io.meshpay.site.stall;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.PassphraseOption;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.client.request.StallName;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.desk.EditLock;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay web stall}: signs a stall's name into {@code stalls.json}, or removes it. */
@Command(name = "stall", description = "Sign a stall's name, so that wallets show it as verified.")
public final class StallCommand extends WebSubcommand {
  @Option(
      names = "--address",
      required = true,
      paramLabel = "ADDRESS",
      description = "The stall's address, as its till shows it.")
  String address;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name that payers see. Replaces an earlier name of this address.")
  @Nullable String name;

  @Option(
      names = "--wallet",
      paramLabel = "FILE",
      description = "A gateway's wallet, whose key signs the name. The gateway may be running.")
  @Nullable Path wallet;

  @Mixin PassphraseOption passphrase;

  @Option(
      names = "--sticker",
      paramLabel = "FILE",
      description = "Write a printable HTML page with the stall's name and QR code.")
  @Nullable Path sticker;

  @Option(names = "--remove", description = "Remove the stall from the list.")
  boolean isRemoval;

  public StallCommand() {}

  @Override
  protected int run(WebConfig config, Output output)
      throws CommandFailure, IOException, WalletException {
    PublicKey account = account();
    if (isRemoval && (name != null || sticker != null)) {
      throw CommandFailure.usage("--remove cannot be combined with --name or --sticker");
    }
    if (isRemoval) {
      Stall removed = remove(config.stallsFile(), account);
      output.result(
          Output.object()
              .put("address", removed.address())
              .put("name", removed.name())
              .put("removed", true),
          "Removed \"%s\" from %s.".formatted(removed.name(), config.stallsFile()));
      return ExitCode.DONE;
    }
    Stall stall = sign(config, account);
    if (sticker != null && Files.exists(sticker)) {
      throw CommandFailure.input("EXISTS", sticker + " already exists; choose another file name");
    }
    put(config.stallsFile(), stall);
    Sticker label = new Sticker(stall.name(), stall.address());
    String link = label.link(config.origin());
    ObjectNode json = stall.toJson().put("link", link);
    List<String> lines =
        new ArrayList<>(
            List.of(
                "Signed \"%s\" into %s.".formatted(stall.name(), config.stallsFile()),
                "Link: " + link));
    if (sticker != null) {
      DurableFiles.replace(sticker, Sticker.sheet(config.name(), config.origin(), List.of(label)));
      json.put("sticker", sticker.toString());
      lines.add("Sticker: " + sticker);
    }
    output.result(json, lines);
    return ExitCode.DONE;
  }

  private PublicKey account() throws CommandFailure {
    PublicKey account;
    try {
      account = Address.parse(address);
    } catch (InvalidAddressException e) {
      throw CommandFailure.usage("invalid --address: " + e.getMessage());
    }
    if (!AccountKeys.isAcceptable(account)) {
      throw CommandFailure.usage("invalid --address: its key is not valid for an account");
    }
    return account;
  }

  private Stall sign(WebConfig config, PublicKey account)
      throws CommandFailure, IOException, WalletException {
    if (name == null || wallet == null) {
      throw CommandFailure.usage("give --name and --wallet to sign a name, or --remove");
    }
    char[] secret = passphrase.of(wallet);
    // A view takes no lock, so the gateway can keep its wallet open.
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      return Stall.sign(
          CommitteeFile.read(config.committee()),
          Wallet.view(storage).unlock(secret),
          account,
          name);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(FailureText.describe(e));
    } finally {
      if (secret != null) {
        Arrays.fill(secret, '\0');
      }
    }
  }

  private static void put(Path file, Stall stall) throws CommandFailure, IOException {
    try (var _ = EditLock.acquire(file)) {
      List<Stall> stalls = StallFile.read(file);
      stalls.removeIf(each -> each.account().equals(stall.account()));
      for (Stall each : stalls) {
        if (each.name().equalsIgnoreCase(stall.name())) {
          throw CommandFailure.refused(
              "EXISTS",
              "the name \"%s\" belongs to %s, and payers could not tell the two apart; choose another name or remove that stall"
                  .formatted(each.name(), each.address()));
        }
      }
      if (stalls.size() >= StallName.STALLS_MAX) {
        throw CommandFailure.refused(
            "TOO_MANY",
            "%s already has %d stalls; remove one first".formatted(file, stalls.size()));
      }
      stalls.add(stall);
      StallFile.write(file, stalls);
    }
  }

  private static Stall remove(Path file, PublicKey account) throws CommandFailure, IOException {
    try (var _ = EditLock.acquire(file)) {
      List<Stall> stalls = StallFile.read(file);
      for (Stall each : stalls) {
        if (each.account().equals(account)) {
          stalls.remove(each);
          StallFile.write(file, stalls);
          return each;
        }
      }
      throw CommandFailure.refused("UNKNOWN_STALL", file + " has no stall with this address");
    }
  }
}
