package io.meshpay.site.print;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay web recovery-cards}: prints the keys of wallet files as links for a phone. */
@Command(
    name = "recovery-cards",
    description = {
      "Export wallet files as printable recovery cards, which a phone opens.",
      "An exported file no longer pays, because two copies of a wallet can freeze its account."
          + " \"wallet reclaim\" undoes that."
    })
public final class RecoveryCardsCommand extends WebSubcommand {
  private static final int WALLETS_MAX = 10_000;

  @Parameters(
      arity = "1..*",
      paramLabel = "WALLET",
      description = "Wallet files, or the directory of \"gateway credit --new-wallets\".")
  private List<Path> paths = List.of();

  @Option(
      names = "--out",
      required = true,
      paramLabel = "FILE",
      description = "The HTML file to print. It must not exist yet.")
  private Path sheetFile;

  @Mixin LanguageOption languages;

  public RecoveryCardsCommand() {}

  @Override
  protected int run(WebConfig config, Output output) throws CommandFailure, IOException {
    requireWritable("--out", sheetFile);
    CardSheet sheet = languages.sheet(config.name());
    Committee committee = committee(config);
    List<String> cards = new ArrayList<>();
    ObjectNode json = Output.object();
    ArrayNode exported = json.putArray("cards");
    ArrayNode problems = json.putArray("problems");
    for (Path file : walletFiles()) {
      try {
        SigningKey key = export(file, committee);
        String seed = Base64.getUrlEncoder().withoutPadding().encodeToString(key.exportSeed());
        String link = config.origin() + "/#restore=" + seed;
        cards.add(sheet.recoveryCard(link, owner(file)));
        exported
            .addObject()
            .put("wallet", file.toString())
            .put("address", Address.format(key.publicKey()))
            .put("link", link);
      } catch (WalletException | IOException e) {
        String problem = file + " is left out: " + FailureText.describe(e);
        problems.add(problem);
        output.warn(SavedText.printable(problem));
      }
    }
    if (cards.isEmpty()) {
      throw CommandFailure.input(
          "BAD_FILE", "no wallet could be exported; name .wallet files or their directory");
    }
    OwnerOnlyFiles.writeDurably(sheetFile, sheet.page(cards));
    output.result(
        json.put("status", problems.isEmpty() ? "written" : "incomplete")
            .put("sheet", sheetFile.toString()),
        "Recovery cards: %d. Print %s, and then delete it: its codes can spend the money."
            .formatted(cards.size(), sheetFile));
    output.warn(
        "these wallet files no longer pay, but still hold their keys. Keep them locked away; later"
            + " lists still credit them");
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static Committee committee(WebConfig config) throws CommandFailure, IOException {
    try {
      return CommitteeFile.read(config.committee());
    } catch (InvalidCommitteeException e) {
      throw CommandFailure.input("BAD_FILE", FailureText.describe(e));
    }
  }

  private List<Path> walletFiles() throws CommandFailure, IOException {
    Set<Path> files = new LinkedHashSet<>();
    for (Path path : paths) {
      try (Stream<Path> found =
          Files.isDirectory(path)
              ? Files.list(path).filter(each -> each.toString().endsWith(".wallet"))
              : Stream.of(path)) {
        found.limit(WALLETS_MAX + 1L).map(Path::normalize).sorted().forEach(files::add);
      }
    }
    if (files.size() > WALLETS_MAX) {
      throw CommandFailure.usage("export at most " + WALLETS_MAX + " wallets at a time");
    }
    return List.copyOf(files);
  }

  /** Returns the key once the file refuses to pay, so that no card exists for a file that pays. */
  private static SigningKey export(Path file, Committee committee)
      throws WalletException, IOException {
    try (DiskWalletStorage storage = new DiskWalletStorage(file);
        Wallet wallet = Wallet.open(storage)) {
      wallet.checkLedger(committee);
      String obstacle = obstacle(wallet, committee);
      if (obstacle != null) {
        throw new IOException(obstacle);
      }
      SigningKey key = wallet.unlock(null);
      wallet.setExported(true);
      return key;
    }
  }

  private static @Nullable String obstacle(Wallet wallet, Committee committee) {
    if (committee.issuers().contains(wallet.account())) {
      return "it is a gateway's wallet, which can issue money and must never be printed";
    }
    if (wallet.view().isEncrypted()) {
      return "it has a passphrase, which a card would not; pay its money to a phone instead";
    }
    // The phone would sign another order under the same sequence number.
    boolean isUnfinished =
        wallet.pendingOrder() != null
            || wallet.unconfirmedFrom() != null
            || wallet.openWithdrawal() != null
            || wallet.view().thaw() != null;
    return isUnfinished ? "it has an unfinished payment; run \"meshpay wallet resume\"" : null;
  }

  /** {@code gateway credit} names a file after its owner, followed by a hash. */
  private static String owner(Path file) {
    return String.valueOf(file.getFileName()).replaceFirst("(-[0-9a-f]{12})?\\.wallet$", "");
  }
}
