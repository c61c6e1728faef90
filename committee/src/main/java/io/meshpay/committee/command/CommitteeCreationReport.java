package io.meshpay.committee.command;

import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.committee.setup.WebPorts;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The output of {@code committee create}: what was created and which commands to run next.
 *
 * @param folder the directory, as given by the user
 * @param passphraseFile the passphrase file of the authorities' keys; null if they are not
 *     encrypted
 * @param walletPassphraseFile the passphrase file of the wallets; null if they are not encrypted
 */
record CommitteeCreationReport(
    Committee committee,
    CommitteePlan plan,
    Path folder,
    @Nullable Path passphraseFile,
    @Nullable Path walletPassphraseFile) {

  ObjectNode json() {
    CommitteeLayout files = new CommitteeLayout(folder);
    ObjectNode json = Output.object();
    json.put("status", "created");
    json.put("committeeId", committee.id().toHex());
    json.put("quorum", Long.toString(committee.quorum()));
    json.put("committee", files.committee().toString());
    json.put("meshKey", files.meshKey().toString());
    json.put("genesis", files.genesis().toString());
    json.put("encrypted", passphraseFile != null);
    ArrayNode authorities = json.putArray("authorities");
    for (int number = 1; number <= committee.members().size(); number++) {
      authorities
          .addObject()
          .put("name", CommitteeLayout.authorityName(number))
          .put("config", files.authorityConfig(number).toString())
          .put("endpoint", committee.members().get(number - 1).endpoint().toString())
          .put("httpPort", plan.places().get(number - 1).httpPort());
    }
    ArrayNode gateways = json.putArray("gateways");
    for (int number = 1; number <= plan.gateways(); number++) {
      GatewayMember gateway = committee.gateways().get(number - 1);
      ObjectNode each =
          gateways
              .addObject()
              .put("name", gateway.name())
              .put("config", files.gatewayConfig(number).toString())
              .put("wallet", files.gatewayWallet(number).toString())
              .put("address", Address.format(gateway.key()));
      Endpoint endpoint = gateway.endpoint();
      if (endpoint != null) {
        each.put("endpoint", endpoint.toString());
      }
    }
    ArrayNode webNodes = json.putArray("webNodes");
    for (int number = 1; number <= plan.webNodes().size(); number++) {
      WebPorts ports = plan.webNodes().get(number - 1);
      webNodes
          .addObject()
          .put("name", CommitteeLayout.webName(number))
          .put("config", files.webConfig(number).toString())
          .put("port", ports.http())
          .put("statusPort", ports.status());
    }
    json.put("wallets", files.wallets().toString());
    json.put("accounts", plan.accounts());
    json.put("walletsEncrypted", plan.accounts() > 0 && walletPassphraseFile != null);
    return json;
  }

  List<String> lines() {
    CommitteeLayout files = new CommitteeLayout(folder);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Created a committee of %d in %s; a quorum is %d."
            .formatted(committee.members().size(), folder, committee.quorum()));
    lines.add("");
    if (plan.isForMachines()) {
      lines.addAll(new DeploymentInstructions(plan, folder, passphraseFile).lines());
      lines.add("");
      lines.add("Give every payer %s and %s.".formatted(files.committee(), files.meshKey()));
      if (plan.accounts() > 0) {
        lines.add(
            ("All money is in %s, in %d %s. Give each wallet to its owner, not to an"
                    + " authority.")
                .formatted(
                    files.wallets(), plan.accounts(), plan.accounts() == 1 ? "wallet" : "wallets"));
      }
    } else {
      addSharedSteps(files, lines);
    }
    lines.add("");
    lines.add(
        ("%s is the secret mesh key. Every server and command-line wallet needs it beside its"
                + " committee.json, and anyone who has it can read all accounts.")
            .formatted(files.meshKey()));
    if (plan.gateways() > 0) {
      addGatewaySteps(files, lines);
    }
    if (!plan.webNodes().isEmpty()) {
      addWebSteps(files, lines);
    }
    if (plan.accounts() > 0) {
      lines.add(
          walletPassphraseFile == null
              ? "The wallets are not encrypted: anyone who can read a wallet file can"
                  + " spend its money."
              : "The wallets are encrypted: their money cannot be spent without the"
                  + " passphrase.");
      lines.add(
          "The funded wallets exist only in "
              + folder
              + " until you copy them elsewhere; deleting them loses their money.");
    }
    return lines;
  }

  private void addGatewaySteps(CommitteeLayout files, List<String> lines) {
    lines.add("");
    lines.add("Then top up an account:");
    lines.add(
        "  "
            + withWallet(
                "gateway",
                "credit",
                "--wallet",
                files.gatewayWallet(1),
                "--committee",
                files.committee(),
                "--to",
                "ADDRESS",
                "--amount",
                "AMOUNT"));
    lines.add("Or run the gateway, to serve its HTTP API and settle withdrawals:");
    lines.add("  " + withWallet("gateway", "run", "--config", files.gatewayConfig(1)));
    if (plan.gatewayEndpoints().isEmpty()) {
      lines.add(
          ("Nobody can withdraw until %s contains a gateway's address. In every copy of"
                  + " that file, add \"endpoint\" with HOST:PORT to the gateway's entry, or"
                  + " create the committee again with --gateway-hosts.")
              .formatted(files.committee()));
    }
    lines.add(
        "Anyone with a gateway's wallet or API token can issue unlimited money. Both"
            + " are in the gateway's directory: keep them at the cash desk.");
    lines.add(
        ("Do not delete %s until you have copied each gateway's directory elsewhere:"
                + " it has the only copy of the gateway's key.")
            .formatted(folder));
  }

  private void addWebSteps(CommitteeLayout files, List<String> lines) {
    lines.add("");
    lines.add(
        "Then run the web node, and open http://127.0.0.1:%d on its machine:"
            .formatted(plan.webNodes().getFirst().http()));
    lines.add("  " + Launcher.command("web", "run", "--config", files.webConfig(1)));
    lines.add(
        "Phones need HTTPS: set url, [http] and [tls] in that file. See docs/operate/web-node.md.");
    if (plan.gateways() > 0) {
      lines.add(
          ("%s has a copy of the first gateway's API token, for the cash desk. Run it on that"
                  + " gateway's machine, and guard it like the gateway.")
              .formatted(files.web(1)));
    }
  }

  /** Formats a command that opens a wallet, adding the passphrase option if needed. */
  private String withWallet(Object... command) {
    List<Object> words = new ArrayList<>(List.of(command));
    if (walletPassphraseFile != null) {
      words.addAll(List.of("--passphrase-file", walletPassphraseFile));
    }
    return Launcher.command(words.toArray());
  }

  private void addSharedSteps(CommitteeLayout files, List<String> lines) {
    lines.add("Start each authority in a separate terminal:");
    for (int number = 1; number <= committee.members().size(); number++) {
      lines.add("  " + start(files.authorityConfig(number)));
    }
    if (plan.accounts() > 1) {
      lines.add("");
      lines.add("Then pay from one wallet to another:");
      lines.add(
          "  "
              + Launcher.command(
                  "wallet", "address", "--wallet", files.wallet(2, plan.accounts())));
      lines.add("  " + pay(files) + " --to ADDRESS");
    }
    lines.add("");
    lines.add("To run the authorities on separate machines, distribute:");
    lines.add("  to all authorities and all payers:         " + files.committee());
    lines.add("  to the same, over an encrypted channel:    " + files.meshKey());
    lines.add("  to all authorities:                        " + files.genesis());
    lines.add("  to each authority, its secret directory:   " + files.authority(1) + " ...");
    if (plan.accounts() > 0) {
      lines.add("  to each owner, their secret wallet from:   " + files.wallets());
    }
  }

  /** Returns the warning for a committee with neither accounts nor gateways. */
  String noFundsWarning() {
    return ("There is no money in this committee and no gateway to add any, so nobody will be able"
            + " to pay. Delete %s and create it again with --gateways 1 to top up accounts later,"
            + " or with --accounts 1 --balance AMOUNT for one wallet that holds all the money")
        .formatted(folder);
  }

  private String start(Path config) {
    List<Object> words = new ArrayList<>(List.of("authority", "run", "--config", config));
    if (passphraseFile != null) {
      words.addAll(List.of("--passphrase-file", passphraseFile));
    }
    return Launcher.command(words.toArray());
  }

  /** Formats an example payment of one whole token, or of the opening balance if that is less. */
  private String pay(CommitteeLayout files) {
    Token token = plan.tokens().getFirst();
    long amount = Math.min(token.parseAmount("1"), plan.balances().getFirst());
    List<Object> words =
        new ArrayList<>(
            List.of(
                "wallet",
                "pay",
                "--wallet",
                files.wallet(1, plan.accounts()),
                "--committee",
                files.committee(),
                "--amount",
                token.format(amount)));
    if (plan.tokens().size() > 1) {
      words.addAll(List.of("--token", token.symbol()));
    }
    return withWallet(words.toArray());
  }
}
