package io.meshpay.committee.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.PassphraseOption;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FilePermissions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code meshpay committee create}: writes the keys, configuration and wallets of a new committee.
 */
@Command(
    name = "create",
    description = {
      "Create a committee: its public files, and the keys and configuration of its authorities.",
      "--accounts adds wallets with an opening balance; --gateways adds gateways, which"
          + " can credit accounts later.",
      "This machine sees every key, so use it for tests, or if you operate all members. Independent operators"
          + " use \"committee init\", \"assemble\" and \"join\"."
    },
    footer = {
      "",
      "Authority i listens on base port + 10 * (i - 1) for TCP and UDP, and on the next"
          + " port for HTTP. The gateways' withdrawal ports come after the authorities'"
          + " ports: with four authorities, they are base port + 40, base port + 41, and so"
          + " on. The gateways' HTTP ports start at base port + 100, or after the last"
          + " withdrawal port if that is higher. With --hosts or --mesh, the gateways' HTTP"
          + " ports start at 7500. Each web node uses two ports, for pages and status,"
          + " starting at base port + 200 (7600 with --hosts or --mesh).",
      "DIR/committee.json    public: the members, gateways and tokens",
      "DIR/mesh.key          secret: every server and command-line wallet needs it beside committee.json",
      "DIR/genesis.json      public: the opening balances",
      "DIR/authority-1/ ...  secret: that authority's configuration, key and data",
      "DIR/wallets/          secret, with --accounts: the funded wallets, 0001.wallet ...",
      "DIR/gateway-1/ ...    secret, with --gateways: that gateway's configuration, API"
          + " token and wallet. Anyone with the API token or the wallet can issue money",
      "DIR/web-1/ ...        secret, with --web: that web node's configuration. web-1"
          + " serves the cash desk, with the first gateway's API token",
      "",
      "With --hosts or --mesh, each authority's directory includes copies of the shared"
          + " files, so its machine needs only that directory. The first authority on each"
          + " machine listens on the base port. It serves HTTP on the next port, which is"
          + " reachable only from that machine.",
      "",
      "Without --gateways or --accounts the committee has no money until a gateway is"
          + " added with \"committee change\"."
    })
public final class CommitteeCreateCommand extends JsonCommand {
  static final String DEFAULT_TOKEN = "USD:2";
  private static final int WEB_NODES_MAX = 100;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "The directory to create; it may already exist if it is empty.")
  private Path folder;

  @Mixin private PlacementOptions placement;

  @Option(
      names = "--token",
      paramLabel = "SYMBOL:DECIMALS",
      description =
          "A token (currency) and its decimal places; may be repeated (default: "
              + DEFAULT_TOKEN
              + ").")
  private List<String> tokenTexts = List.of(DEFAULT_TOKEN);

  @Option(
      names = "--accounts",
      paramLabel = "N",
      defaultValue = "0",
      description = "Number of funded wallets to create (default: ${DEFAULT-VALUE}).")
  private int accounts;

  @Option(
      names = "--balance",
      paramLabel = "AMOUNT",
      description = "Each wallet's opening balance in each token, such as 100.00.")
  private @Nullable String balance;

  @Option(
      names = "--gateways",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of gateways, which move money in and out; use one per cash desk or"
              + " machine. See meshpay gateway (default: ${DEFAULT-VALUE}).")
  private int gateways;

  @Option(
      names = "--web",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of web nodes, which serve the wallet, till and desk pages to phones. See"
              + " meshpay web (default: ${DEFAULT-VALUE}).")
  private int webNodes;

  @Option(
      names = "--unfreeze",
      description =
          "Let payers unfreeze their accounts from the first day. Clients of versions without"
              + " \"committee change\" cannot use such a committee (default: only with --web).")
  private boolean isUnfreezingWanted;

  @Option(names = "--no-unfreeze", description = "Do not enable unfreezing, even with --web.")
  private boolean isUnfreezingDeclined;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "Encrypt the authorities' keys with the passphrase on the first line of this"
              + " file. Each authority then needs the passphrase to start. The same"
              + " passphrase encrypts the wallets, unless --wallet-passphrase-file is given.")
  private @Nullable Path passphraseFile;

  @Option(
      names = "--wallet-passphrase-file",
      paramLabel = "FILE",
      description =
          "Encrypt the wallets with a separate passphrase, read from the first line of"
              + " this file. Authority operators do not need to know this passphrase.")
  private @Nullable Path walletPassphraseFile;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    CommitteePlan plan = plan();
    Committee committee = create(plan);
    CommitteeCreationReport report =
        new CommitteeCreationReport(
            committee, plan, folder, passphraseFile, walletPassphraseFile());
    output.result(report.json(), report.lines());
    placement.warnings().forEach(output::warn);
    warnOfPassphraseFile(output);
    if (plan.accounts() == 0 && plan.gateways() == 0) {
      output.warn(report.noFundsWarning());
    }
    return ExitCode.DONE;
  }

  /** Without {@code --json}, the root command reports I/O errors, with its exit codes. */
  @Override
  protected @Nullable CommandFailure failureOf(Exception thrown) {
    return isJson() ? super.failureOf(thrown) : null;
  }

  /**
   * Warns now, because an authority refuses a passphrase file that other users can read, and copies
   * keep the permissions.
   */
  private void warnOfPassphraseFile(Output output) throws IOException {
    if (passphraseFile != null && FilePermissions.isOpenToOthers(passphraseFile)) {
      output.warn(
          "authorities refuse to start with a passphrase file that is open to others;"
              + " before you copy the file, run: chmod 600 "
              + passphraseFile);
    }
  }

  private Committee create(CommitteePlan plan) throws IOException, CommandFailure {
    char @Nullable [] keyPassphrase = passphrase(passphraseFile);
    char @Nullable [] walletPassphrase = passphrase(walletPassphraseFile());
    try {
      return new CommitteeCreator(plan, Progress.onStderr())
          .withUnfreezing(isUnfreezingWanted || (webNodes > 0 && !isUnfreezingDeclined))
          .create(folder, keyPassphrase, walletPassphrase);
    } finally {
      wipe(keyPassphrase);
      wipe(walletPassphrase);
    }
  }

  /**
   * Defaults to the keys' passphrase, so that wallets are encrypted whenever a passphrase is given.
   */
  private @Nullable Path walletPassphraseFile() {
    return walletPassphraseFile == null ? passphraseFile : walletPassphraseFile;
  }

  static char @Nullable [] passphrase(@Nullable Path file) throws IOException, CommandFailure {
    return file == null ? null : PassphraseOption.read(file);
  }

  static void wipe(char @Nullable [] passphrase) {
    if (passphrase != null) {
      Arrays.fill(passphrase, '\0');
    }
  }

  private CommitteePlan plan() {
    if (accounts < 0 || accounts > CommitteePlan.ACCOUNTS_MAX) {
      throw usageError("--accounts must be 0 to " + CommitteePlan.ACCOUNTS_MAX);
    }
    if (webNodes < 0 || webNodes > WEB_NODES_MAX) {
      throw usageError("--web must be 0 to " + WEB_NODES_MAX);
    }
    if (isUnfreezingWanted && isUnfreezingDeclined) {
      throw usageError("--unfreeze cannot be combined with --no-unfreeze");
    }
    if ((accounts > 0) != (balance != null)) {
      throw usageError("--accounts and --balance must be given together");
    }
    try {
      List<Token> tokens = tokens();
      return new CommitteePlan(
          placement.authorityAddresses(),
          placement.usesSeparateMachines(),
          tokens,
          accounts,
          tokens.stream().map(this::balanceOf).toList(),
          AuthorityTuning.DEFAULT,
          gateways,
          placement.gateways(gateways),
          placement.gatewayHttpPort(gateways),
          placement.webNodes(webNodes, gateways));
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
  }

  private List<Token> tokens() {
    return TokenList.append(List.of(), "--token", tokenTexts);
  }

  private long balanceOf(Token token) {
    if (balance == null) {
      return 0;
    }
    long amount = token.parseAmount(balance);
    if (amount > Long.MAX_VALUE / accounts) {
      throw usageError(
          "%d accounts with %s %s each exceed the maximum supply of 2^63-1 smallest units"
              .formatted(accounts, balance, token.symbol()));
    }
    return amount;
  }
}
